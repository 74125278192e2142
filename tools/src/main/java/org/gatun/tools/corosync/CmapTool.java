package org.gatun.tools.corosync;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.gatun.client.Cmap;
import org.gatun.client.CmapMap;
import org.gatun.client.CmapType;
import org.gatun.client.CmapValue;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.Tool;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.text.Json;
import picocli.CommandLine.Command;

/** The {@code corosync-cmapctl} command, which reads, writes and tracks cmap keys. */
@Command(
        name = "cmapctl",
        aliases = "corosync-cmapctl",
        description =
                "Reads, writes and tracks the configuration map. Without an action, lists the keys with the given "
                        + "prefixes, or all keys. If several actions are given, only the last is performed.")
public final class CmapTool extends Tool {
    private static final List<String> COUNTERS = List.of("knet", "ipc", "totem", "schedmiss", "all");
    private static final int SET_PARAMETERS = 3;

    private enum Action {
        LIST,
        SET,
        DELETE,
        DELETE_PREFIX,
        GET,
        TRACK,
        TRACK_PREFIX,
        LOAD,
        CLEAR
    }

    private Action action = Action.LIST;
    private CmapMap map = CmapMap.ICMAP;
    private String file;
    private String counters;

    private boolean isBinary;
    private boolean isQuiet;
    private boolean isJson;
    private Cmap cmap;
    private final List<String> words = new ArrayList<>();
    private final List<Json> entries = new ArrayList<>();

    @Override
    protected void declare(final OptionTable options) {
        options.flag("-b", "Show binary values.", () -> isBinary = true);
        options.flag("-q", "Show values only.", () -> isQuiet = true);
        options.flag("--json", "Print JSON; when listing, and with -g.", () -> isJson = true);
        options.flag(
                "-s",
                "Set a key. Arguments: key, type (i8, u8, ... u64, flt, dbl, str, bin) and value. For bin, "
                        + "the value is a file name.",
                () -> action = Action.SET);
        options.flag("-d", "Delete keys.", () -> action = Action.DELETE);
        options.flag("-D", "Delete all keys with the given prefixes.", () -> action = Action.DELETE_PREFIX);
        options.flag("-g", "Show keys.", () -> action = Action.GET);
        options.flag("-t", "Track changes to keys.", () -> action = Action.TRACK);
        options.flag("-T", "Track changes to all keys with the given prefixes.", () -> action = Action.TRACK_PREFIX);
        options.value(
                "-p",
                "<file>",
                "Load keys from a file with lines of key, type and value. ^key deletes a key, ^^prefix deletes all "
                        + "keys with that prefix, # starts a comment.",
                this::load);
        options.value("-C", "<what>", "Clear statistics: knet, ipc, totem, schedmiss or all.", this::clear);
        options.value("-m", "<map>", "Map: icmap (default) or stats.", this::map);
        options.flag("-h", "Show this help.", this::help);
        options.operands("<word>", OptionTable.UNLIMITED, "Keys, prefixes, or the arguments of -s.", words::add);
    }

    private void load(final String name) {
        action = Action.LOAD;
        file = name;
    }

    private void clear(final String what) {
        action = Action.CLEAR;
        counters = what;
        map = CmapMap.STATS;
        if (!COUNTERS.contains(what)) {
            throw invalid("argument to -C should be 'knet', 'totem', 'ipc', 'schedmiss' or 'all'");
        }
    }

    private void map(final String name) {
        map = switch (name) {
            case "icmap", "default" -> CmapMap.ICMAP;
            case "stats" -> CmapMap.STATS;
            default -> throw invalid("invalid map name, must be 'default', 'icmap' or 'stats'");
        };
    }

    @Override
    protected int run() throws CsException {
        if (words.isEmpty() && action != Action.LIST && action != Action.LOAD && action != Action.CLEAR) {
            throw new ToolFailure("Expected key after options");
        }
        final String failure = "Failed to initialize the cmap API. Error ";
        try (Cmap opened = connect(() -> Cmap.open(endpoint(), map), e -> ToolFailure.withSymbol(failure, e))) {
            cmap = opened;
            return runAction();
        }
    }

    private int runAction() throws CsException {
        switch (action) {
            case GET -> get();
            case SET -> {
                if (words.size() < SET_PARAMETERS) {
                    throw new ToolFailure("At least 3 parameters are expected for set");
                }
                set(words.get(0), words.get(1), words.get(2));
            }
            case DELETE -> words.forEach(this::delete);
            case DELETE_PREFIX -> {
                for (final String prefix : words) {
                    deletePrefix(prefix);
                }
            }
            case LOAD -> applyFile();
            case CLEAR ->
                ToolFailure.check(
                        cmap.set("stats.clear." + counters, CmapValue.ofU32(1)),
                        "Failed to clear " + counters + " statistics. Error ");
            case TRACK, TRACK_PREFIX ->
                new CmapWatch(cmap, output(), isBinary).run(words, action == Action.TRACK_PREFIX);
            default -> {
                return list();
            }
        }
        return 0;
    }

    private void get() {
        for (final String key : words) {
            final CmapValue value;
            try {
                value = retry(() -> cmap.get(key));
            } catch (final CsException e) {
                throw new ToolFailure(
                        "Can't get key " + key + ". Error " + e.error().symbol());
            }
            show(key, value);
        }
        printJson();
    }

    private int list() throws CsException {
        boolean isEmpty = true;
        for (final String prefix : words.isEmpty() ? List.of("") : words) {
            for (final String key : cmap.keys(prefix)) {
                isEmpty = false;
                // A key may be deleted after it was listed.
                final CmapValue value = retry(() -> cmap.find(key)).orElse(null);
                if (value != null) {
                    show(key, value);
                }
            }
        }
        printJson();
        return isEmpty ? 1 : 0;
    }

    /** Prints the key as text or, with {@code --json}, adds it to the entries for {@link #printJson}. */
    private void show(final String key, final CmapValue value) {
        if (isJson) {
            entries.add(new Json()
                    .put("key", key)
                    .put("type", value.type().shortName())
                    .put("value", json(value)));
        } else {
            CmapValueFormat.print(output(), key, value, isQuiet, isBinary);
        }
    }

    private static Object json(final CmapValue value) {
        return switch (value.type()) {
            case STRING, BINARY -> value.toString();
            // JSON cannot represent NaN or infinity as a number.
            case FLOAT, DOUBLE ->
                Double.isFinite(value.asDouble()) ? value.asDouble() : CmapValueFormat.real(value.asDouble());
            default -> new BigInteger(value.toString());
        };
    }

    private void printJson() {
        if (isJson) {
            output().line(Json.array(entries.stream()));
        }
    }

    /**
     * Parses a value and sets a key to it.
     *
     * @throws ToolFailure if the value is invalid or the key cannot be set
     */
    private void set(final String key, final String type, final String value) {
        final CmapValue parsed = CmapValueFormat.parse(type, value);
        // Like the C tool, which cannot mmap an empty file, rejects an empty binary value.
        final boolean isEmptyBinary = parsed.type() == CmapType.BINARY && parsed.bytes().length == 0;
        ToolFailure.check(
                isEmptyBinary ? CsError.INVALID_PARAM : cmap.set(key, parsed), "Failed to set key " + key + ". Error ");
    }

    /**
     * Deletes a key.
     *
     * @throws ToolFailure if the key cannot be deleted
     */
    private void delete(final String key) {
        ToolFailure.check(cmap.delete(key), "Can't delete key " + key + ". Error ");
    }

    /** Deletes all keys with a prefix. Reports each key that cannot be deleted and continues. */
    private void deletePrefix(final String prefix) throws CsException {
        cmap.keys(prefix).forEach(this::deleteOrWarn);
    }

    private void deleteOrWarn(final String key) {
        try {
            delete(key);
        } catch (final ToolFailure e) {
            output().error(e.getMessage());
        }
    }

    /**
     * Applies the lines of the settings file. An unreadable file is reported but is not a failure.
     *
     * @throws ToolFailure at the first line whose key cannot be set
     */
    private void applyFile() throws CsException {
        final String text;
        try {
            text = Files.readString(Path.of(file), StandardCharsets.UTF_8);
        } catch (final IOException e) {
            output().error("Couldn't open file.: " + ToolFailure.reason(e));
            return;
        }
        for (final String line : text.split("[\r\n]+")) {
            final String setting = line.stripLeading();
            if (!setting.isEmpty() && setting.charAt(0) != '#') {
                applyLine(setting.split(" +", 4));
            }
        }
    }

    private void applyLine(final String[] fields) throws CsException {
        final String key = fields[0];
        if (key.startsWith("^^")) {
            deletePrefix(key.substring(2));
        } else if (key.startsWith("^")) {
            deleteOrWarn(key.substring(1));
        } else if (fields.length < 3 || fields[2].isEmpty()) {
            throw new ToolFailure("Both type and value for key " + key + " are required");
        } else {
            set(key, fields[1], fields[2]);
        }
    }
}
