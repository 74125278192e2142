package org.gatun.engine.config.parser;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.cmap.ConfigValueType;
import org.gatun.engine.config.cmap.DecimalParser;
import org.gatun.engine.config.parser.ConfigParser.Item;
import org.gatun.ipc.api.CsError;
import org.gatun.natives.linux.ProcessSyscalls;

/**
 * Converts the sections and keys of one file into cmap entries. Most sections only contribute their path as a key
 * prefix. Keys of links, nodes and log subsystems are stored under the section's number or name, which may be known
 * only when it closes. Keys of a section nested in a node or log subsystem keep their relative path, as in corosync.
 * User and group names are looked up in the host's name services, which may block.
 */
final class SectionReader {
    private static final String SUBSYSTEMS = "logging.logger_subsys.";
    private static final String DAEMONS = "logging.logging_daemon.";
    private static final String ONLY_UIDGID = "Files in uidgid.d may contain only uidgid sections, not ";
    /** The largest accepted value of a numeric link setting. Larger values are ignored, as in corosync. */
    private static final long LINK_NUMBER_MAX = Integer.MAX_VALUE;

    private static final long ACCOUNT_ID_MAX = 0xffff_fffeL;
    /** The string keys that belong to one link. Any other is stored without a link number. */
    private static final Set<String> LINK_STRINGS = Set.of(
            "totem.interface.bindnetaddr",
            "totem.interface.mcastaddr",
            "totem.interface.broadcast",
            "totem.interface.knet_transport");

    private interface KeyHandler {
        void accept(Item key) throws ConfigurationException;
    }

    private final ConfigFile file;
    private final ConfigParser parser;
    /** The members of the current link, last one first. */
    private final List<Item> members = new ArrayList<>();

    private int nodes;

    SectionReader(final ConfigFile file, final ConfigParser parser) {
        this.file = file;
        this.parser = parser;
    }

    /** Reads {@code corosync.conf}. */
    void readConfiguration() throws ConfigurationException {
        read("", key -> storeTyped(key.path(), key));
    }

    /** Reads a file of {@code uidgid.d}. */
    void readAccess() throws ConfigurationException {
        for (Item section = parser.next(""); section != null; section = parser.next("")) {
            parser.check(section.isSection(), ONLY_UIDGID + "the key \"" + section.name() + '"');
            parser.check(section.path().equals("uidgid"), ONLY_UIDGID + '"' + section.path() + '"');
            for (Item key = parser.next("uidgid"); key != null; key = parser.next("uidgid")) {
                parser.check(!key.isSection(), ONLY_UIDGID + '"' + key.path() + '"');
                storeAccount(key);
            }
        }
    }

    /** Reads a section to its end. The handler also gets the keys of nested sections that have no rule of their own. */
    private void read(final String section, final KeyHandler handler) throws ConfigurationException {
        for (Item item = parser.next(section); item != null; item = parser.next(section)) {
            if (item.isSection()) {
                readNested(item.path(), handler);
            } else {
                handler.accept(item);
            }
        }
    }

    private void readNested(final String section, final KeyHandler outer) throws ConfigurationException {
        switch (section) {
            case "totem.interface" -> readLink(section);
            case "totem.interface.member" -> readFlat(section, this::addMember);
            case "logging.logger_subsys" -> readSubsystem(section);
            case "logging.logging_daemon" -> readDaemon(section);
            case "nodelist" -> {
                nodes = 0;
                read(section, outer);
            }
            case "nodelist.node" -> {
                final String prefix = section + '.' + nodes++;
                read(section, key -> storeTyped(prefix + key.path().substring(section.length()), key));
            }
            case "uidgid" -> readFlat(section, this::storeAccount);
            case "resources" -> read(section, key -> storeResource(key, "watchdog_timeout", ConfigValueType.U32));
            case "resources.system", "resources.process" ->
                read(section, key -> storeResource(key, "poll_period", ConfigValueType.U64));
            default -> read(section, outer);
        }
    }

    private void readFlat(final String section, final KeyHandler handler) throws ConfigurationException {
        for (Item key = parser.next(section); key != null; key = parser.next(section)) {
            parser.check(!key.isSection(), "Section " + section + " cannot contain sections");
            handler.accept(key);
        }
    }

    private void readLink(final String section) throws ConfigurationException {
        members.clear();
        final Map<String, Item> keys = new LinkedHashMap<>();
        read(section, key -> {
            final ConfigValueType type = KeyTypes.of(key.path());
            if (type != ConfigValueType.STR) {
                final Item number = number(key.path(), key, type);
                if (number.value().asLong() <= LINK_NUMBER_MAX) {
                    keep(keys, key.name(), number);
                }
            } else if (LINK_STRINGS.contains(key.path())) {
                keep(keys, key.name(), key);
            } else {
                store(key.path(), key);
            }
        });
        for (int i = 0; i < members.size(); i++) {
            keys.put("member." + i, members.get(i));
        }
        final Item link = keys.remove("linknumber");
        storeAll(section + '.' + (link == null ? 0 : link.value().asLong()) + '.', keys);
    }

    private void addMember(final Item key) throws ConfigurationException {
        parser.check(
                key.name().equals("memberaddr"),
                "Section member allows only the key memberaddr, not \"" + key.name() + '"');
        members.addFirst(key);
    }

    private void readSubsystem(final String section) throws ConfigurationException {
        final Map<String, Item> keys = collect(section);
        parser.check(keys.containsKey("subsys"), "Section logger_subsys has no key subsys");
        storeAll(SUBSYSTEMS + keys.get("subsys").text() + '.', keys);
    }

    private void readDaemon(final String section) throws ConfigurationException {
        final Map<String, Item> keys = collect(section);
        parser.check(keys.containsKey("name"), "Section logging_daemon has no key name");
        final String daemon = keys.get("name").text();
        final String subsystem = keys.containsKey("subsys") ? keys.get("subsys").text() + '.' : "";
        if (daemon.equals("corosync")) {
            keys.remove("name");
            storeAll(subsystem.isEmpty() ? "logging." : SUBSYSTEMS + subsystem, keys);
        } else {
            storeAll(DAEMONS + daemon + '.' + subsystem, keys);
        }
    }

    /** Reads a section and returns its keys by their relative path. */
    private Map<String, Item> collect(final String section) throws ConfigurationException {
        final Map<String, Item> keys = new LinkedHashMap<>();
        read(section, key -> keep(keys, key.path().substring(section.length() + 1), key));
        return keys;
    }

    private void keep(final Map<String, Item> keys, final String name, final Item key) {
        final Item earlier = keys.put(name, key);
        if (earlier != null && !earlier.value().equals(key.value())) {
            file.recordRepetition(key.path(), earlier.where(), key.where());
        }
    }

    private void storeAccount(final Item key) throws ConfigurationException {
        final boolean isUser = key.name().equals("uid");
        parser.check(
                isUser || key.name().equals("gid"),
                "Section uidgid allows only the keys uid and gid, not \"" + key.name() + '"');
        final ConfigValue number = DecimalParser.parse(ConfigValueType.U32, key.text());
        long id = number == null || number.asLong() > ACCOUNT_ID_MAX ? -1 : number.asLong();
        if (id < 0 && !key.text().isEmpty()) {
            id = isUser ? ProcessSyscalls.userId(key.text()) : ProcessSyscalls.groupId(key.text());
        }
        parser.check(id >= 0, (isUser ? "No such user: \"" : "No such group: \"") + key.text() + '"');
        store("uidgid.config." + key.name() + '.' + id, key.with(ConfigValue.ofU8(1)));
    }

    private void storeResource(final Item key, final String numericName, final ConfigValueType type)
            throws ConfigurationException {
        store(key.path(), key.name().equals(numericName) ? number(key.path(), key, type) : key);
    }

    private void storeTyped(final String name, final Item key) throws ConfigurationException {
        final ConfigValueType type = KeyTypes.of(key.path());
        final List<String> words = KeyTypes.allowedValues(key.path());
        if (words != null) {
            checkValue(words.contains(key.text()), name, key, "one of " + String.join(", ", words));
        }
        if (key.path().equals("totem.ip_dscp")) {
            final int dscp = DscpParser.parse(key.text());
            checkValue(dscp != DscpParser.INVALID, name, key, "a number from 0 to 63 or a DSCP name");
            store(name, key.with(ConfigValue.ofU8(dscp)));
        } else {
            store(name, type == ConfigValueType.STR ? key : number(name, key, type));
        }
    }

    private Item number(final String name, final Item key, final ConfigValueType type) throws ConfigurationException {
        final ConfigValue number = DecimalParser.parse(type, key.text());
        checkValue(
                number != null,
                name,
                key,
                "an integer from " + type.min() + " to " + Long.toUnsignedString(type.max()));
        return key.with(number);
    }

    private void checkValue(final boolean isValid, final String name, final Item key, final String wanted)
            throws ConfigurationException {
        parser.check(isValid, "Key \"" + name + "\" must be " + wanted + ", but is \"" + key.text() + '"');
    }

    private void storeAll(final String prefix, final Map<String, Item> keys) throws ConfigurationException {
        for (final Map.Entry<String, Item> key : keys.entrySet()) {
            store(prefix + key.getKey(), key.getValue());
        }
    }

    private void store(final String name, final Item key) throws ConfigurationException {
        if (file.sets(name) && !key.value().equals(file.keys().get(name))) {
            file.recordRepetition(name, file.where(name), key.where());
        }
        final CsError error = file.keys().set(name, key.value());
        parser.check(error == CsError.OK, "Key \"" + name + "\" cannot be stored: " + error.symbol());
        file.recordLocation(name, key.where());
    }
}
