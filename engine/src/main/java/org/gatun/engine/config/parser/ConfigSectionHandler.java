package org.gatun.engine.config.parser;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.cmap.ConfigValueType;
import org.gatun.engine.config.cmap.DecimalParser;
import org.gatun.ipc.api.CsError;

/**
 * Converts the sections and keys of {@code corosync.conf} into cmap entries. Most sections only contribute their path
 * as a key prefix. Keys of links, nodes and log subsystems are stored under the section's number or name, which may be
 * known only when it closes. Keys of a section nested in a node or log subsystem keep their relative path, as
 * in corosync 3.1.10.
 */
public final class ConfigSectionHandler implements ConfigParserCallback<ConfigSectionHandler.Section> {
    static final Section TOP = new Section(Kind.PLAIN, "", List.of());

    private static final String SUBSYSTEMS = "logging.logger_subsys.";
    private static final String DAEMONS = "logging.logging_daemon.";
    /** The largest accepted value of a numeric link setting. Larger values are ignored, as in corosync. */
    private static final long LINK_NUMBER_MAX = Integer.MAX_VALUE;

    private static final Map<String, Kind> KINDS = Map.of(
            "totem.interface", Kind.INTERFACE,
            "totem.interface.member", Kind.MEMBER,
            "logging.logger_subsys", Kind.LOGGER_SUBSYS,
            "logging.logging_daemon", Kind.LOGGING_DAEMON,
            "nodelist", Kind.NODELIST,
            "nodelist.node", Kind.NODE,
            "uidgid", Kind.UIDGID,
            "resources", Kind.RESOURCES,
            "resources.system", Kind.POLLED_RESOURCES,
            "resources.process", Kind.POLLED_RESOURCES);

    private final ConfigFile file;
    private final AccountResolver accounts;
    private int node;

    public ConfigSectionHandler(final ConfigFile file, final AccountResolver accounts) {
        this.file = file;
        this.accounts = accounts;
    }

    enum Kind {
        PLAIN,
        INTERFACE,
        MEMBER,
        LOGGER_SUBSYS,
        LOGGING_DAEMON,
        NODELIST,
        NODE,
        UIDGID,
        RESOURCES,
        POLLED_RESOURCES
    }

    /** An open section, with the keys that are buffered until it closes. */
    static final class Section {
        private final Kind kind;
        private final Section owner;
        private final Map<String, PendingValue> pending;
        private final List<PendingValue> members;
        private final String path;

        private Section(final Kind kind, final String path, final List<PendingValue> members) {
            this.kind = kind;
            this.owner = this;
            this.pending = new LinkedHashMap<>();
            this.members = members;
            this.path = path;
        }

        /** Creates a nested section that shares its parent's state. */
        private Section(final Section parent) {
            this.kind = parent.kind;
            this.owner = parent.owner;
            this.pending = parent.pending;
            this.members = parent.members;
            this.path = parent.path;
        }

        /** Returns a key's path relative to the section that owns it. */
        private String relative(final String key) {
            return key.substring(path.length() + 1);
        }
    }

    private record PendingValue(ConfigValue value, SourceLine where) {}

    @Override
    public Section open(final Section parent, final String path) throws ConfigSyntaxException {
        if (parent.kind == Kind.UIDGID || parent.kind == Kind.MEMBER) {
            throw new ConfigSyntaxException("Section " + parent.path + " cannot contain sections");
        }
        final Kind kind = KINDS.get(path);
        if (kind == null) {
            return parent == TOP ? new Section(Kind.PLAIN, path, new ArrayList<>()) : new Section(parent);
        }
        if (kind == Kind.NODELIST) {
            node = 0;
        }
        return new Section(kind, path, parent.kind == Kind.INTERFACE ? parent.members : new ArrayList<>());
    }

    @Override
    public void key(
            final Section section, final String path, final String name, final byte[] value, final SourceLine where)
            throws ConfigSyntaxException {
        final String full = path.isEmpty() ? name : path + '.' + name;
        switch (section.kind) {
            case PLAIN, NODELIST -> store(full, typed(full, full, value), where);
            case INTERFACE -> linkKey(section, full, name, value, where);
            case MEMBER -> memberKey(section, name, value, where);
            case LOGGER_SUBSYS, LOGGING_DAEMON ->
                section.pending.put(section.relative(full), new PendingValue(ConfigValue.text(value), where));
            case NODE -> {
                final String key = "nodelist.node." + node + '.' + section.relative(full);
                store(key, typed(full, key, value), where);
            }
            case UIDGID -> accessKey(name, value, where);
            case RESOURCES ->
                store(
                        full,
                        typed(name.equals("watchdog_timeout") ? ConfigValueType.U32 : ConfigValueType.STR, full, value),
                        where);
            case POLLED_RESOURCES ->
                store(
                        full,
                        typed(name.equals("poll_period") ? ConfigValueType.U64 : ConfigValueType.STR, full, value),
                        where);
        }
    }

    @Override
    public void close(final Section section, final SourceLine where) throws ConfigSyntaxException {
        if (section.owner != section) {
            return;
        }
        switch (section.kind) {
            case INTERFACE -> endLink(section);
            case LOGGER_SUBSYS -> endSubsystem(section);
            case LOGGING_DAEMON -> endDaemon(section);
            case NODE -> node++;
            default -> {}
        }
    }

    /** Handles a key of a {@code uidgid} section. */
    void accessKey(final String name, final byte[] value, final SourceLine where) throws ConfigSyntaxException {
        final String text = new String(value, StandardCharsets.UTF_8);
        if (!name.equals("uid") && !name.equals("gid")) {
            throw new ConfigSyntaxException("Section uidgid allows only the keys uid and gid, not \"" + name + '"');
        }
        final boolean isUser = name.equals("uid");
        final long number = isUser ? accounts.user(text) : accounts.group(text);
        if (number < 0) {
            throw new ConfigSyntaxException((isUser ? "No such user: \"" : "No such group: \"") + text + '"');
        }
        store("uidgid.config." + name + '.' + number, ConfigValue.ofU8(1), where);
    }

    private void linkKey(
            final Section section, final String full, final String name, final byte[] value, final SourceLine where)
            throws ConfigSyntaxException {
        final ConfigValueType type = KeyTypes.of(full);
        if (type != ConfigValueType.STR) {
            final ConfigValue number = typed(type, full, value);
            if (number.asLong() <= LINK_NUMBER_MAX) {
                section.pending.put(name, new PendingValue(number, where));
            }
            return;
        }
        switch (full) {
            case "totem.interface.bindnetaddr",
                    "totem.interface.mcastaddr",
                    "totem.interface.broadcast",
                    "totem.interface.knet_transport" ->
                section.pending.put(name, new PendingValue(ConfigValue.text(value), where));
            default -> store(full, ConfigValue.text(value), where);
        }
    }

    private static void memberKey(final Section section, final String name, final byte[] value, final SourceLine where)
            throws ConfigSyntaxException {
        if (!name.equals("memberaddr")) {
            throw new ConfigSyntaxException("Section member allows only the key memberaddr, not \"" + name + '"');
        }
        section.members.addFirst(new PendingValue(ConfigValue.text(value), where));
    }

    private void endLink(final Section section) throws ConfigSyntaxException {
        final PendingValue number = section.pending.remove("linknumber");
        final String prefix =
                "totem.interface." + (number == null ? 0 : number.value().asLong()) + '.';
        for (final Map.Entry<String, PendingValue> entry : section.pending.entrySet()) {
            store(prefix + entry.getKey(), entry.getValue());
        }
        for (int i = 0; i < section.members.size(); i++) {
            store(prefix + "member." + i, section.members.get(i));
        }
    }

    private void endSubsystem(final Section section) throws ConfigSyntaxException {
        final PendingValue subsystem = section.pending.get("subsys");
        if (subsystem == null) {
            throw new ConfigSyntaxException("Section logger_subsys has no key subsys");
        }
        storeAll(section, SUBSYSTEMS + subsystem.value().asString() + '.');
    }

    private void endDaemon(final Section section) throws ConfigSyntaxException {
        final PendingValue name = section.pending.get("name");
        if (name == null) {
            throw new ConfigSyntaxException("Section logging_daemon has no key name");
        }
        final PendingValue subsystem = section.pending.get("subsys");
        final String daemon = name.value().asString();
        if (daemon.equals("corosync")) {
            section.pending.remove("name");
            storeAll(
                    section,
                    subsystem == null
                            ? "logging."
                            : SUBSYSTEMS + subsystem.value().asString() + '.');
        } else {
            storeAll(
                    section,
                    DAEMONS
                            + daemon
                            + (subsystem == null ? "." : '.' + subsystem.value().asString() + '.'));
        }
    }

    private void storeAll(final Section section, final String prefix) throws ConfigSyntaxException {
        for (final Map.Entry<String, PendingValue> entry : section.pending.entrySet()) {
            store(prefix + entry.getKey(), entry.getValue());
        }
    }

    private static ConfigValue typed(final String path, final String key, final byte[] value)
            throws ConfigSyntaxException {
        if (path.equals("totem.ip_dscp")) {
            final String text = new String(value, StandardCharsets.UTF_8);
            final int dscp = DscpParser.parse(text);
            if (dscp == DscpParser.INVALID) {
                throw invalidValue(key, "a number from 0 to 63 or a DSCP name", text);
            }
            return ConfigValue.ofU8(dscp);
        }
        final ConfigValue typed = typed(KeyTypes.of(path), key, value);
        final List<String> words = KeyTypes.allowedValues(path);
        if (words != null && !words.contains(typed.asString())) {
            throw invalidValue(key, "one of " + String.join(", ", words), typed.asString());
        }
        return typed;
    }

    private static ConfigValue typed(final ConfigValueType type, final String key, final byte[] value)
            throws ConfigSyntaxException {
        if (type == ConfigValueType.STR) {
            return ConfigValue.text(value);
        }
        final String text = new String(value, StandardCharsets.UTF_8);
        final ConfigValue number = DecimalParser.parse(type, text);
        if (number == null) {
            throw invalidValue(key, "an integer from " + type.min() + " to " + Long.toUnsignedString(type.max()), text);
        }
        return number;
    }

    private static ConfigSyntaxException invalidValue(final String key, final String wanted, final String given) {
        return new ConfigSyntaxException("Key \"" + key + "\" must be " + wanted + ", but is \"" + given + '"');
    }

    private void store(final String key, final PendingValue pending) throws ConfigSyntaxException {
        store(key, pending.value(), pending.where());
    }

    private void store(final String key, final ConfigValue value, final SourceLine where) throws ConfigSyntaxException {
        final CsError error = file.keys().set(key, value);
        if (error != CsError.OK) {
            throw new ConfigSyntaxException("Key \"" + key + "\" cannot be stored: " + error.symbol());
        }
        file.recordLocation(key, where);
    }
}
