package org.gatun.tools.check;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.gatun.engine.config.ComparableSettings.Setting;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.KeyConsistencyRule;
import org.gatun.engine.config.LoggingConfigReader;
import org.gatun.engine.config.TotemConfigReader;
import org.gatun.engine.config.model.SystemSettings;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigSource;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.runtime.EngineConfiguration;
import org.gatun.engine.runtime.logging.LogFile;
import org.gatun.tools.cli.Tool;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.text.TerminalText;

/**
 * The result of checking the configuration files of several nodes. The first file is the local node's.
 *
 * @param files the findings from validating each file and comparing them with each other
 * @param reload the findings about a reload of the first file, or empty if no engine is running here
 */
public record ConfigurationCheck(List<CheckFinding> files, Optional<List<CheckFinding>> reload) {
    private static final Path NAME = Path.of("corosync.conf");

    /**
     * Reads and compares the files.
     *
     * @param paths at least one path, each a configuration file or a directory that contains {@code corosync.conf}
     */
    public static ConfigurationCheck of(
            final List<Path> paths, final Optional<EngineState> engine, final HostResolver host) {
        final List<CheckFinding> findings = new ArrayList<>();
        final List<NodeConfigFiles> valid = new ArrayList<>();
        final NodelistHostResolver names = NodelistHostResolver.unnamed(host);
        for (int i = 0; i < paths.size(); i++) {
            final Path path = file(paths.get(i));
            try {
                final NodeConfigFiles file = NodeConfigFiles.read(path, i == 0, names);
                valid.add(file);
                findings.addAll(file.ineffectiveKeys());
                findings.addAll(DeviceCheck.of(file.file()));
                findings.addAll(file.quorumProblems());
                findings.addAll(file.duplicates());
                if (i == 0) {
                    findings.addAll(file.loopbackWarnings());
                    findings.addAll(HostPlatform.LOCAL.checkLocalCopy(path));
                    findings.addAll(DeviceCheck.ofHost(file.file()));
                    findings.addAll(environment());
                }
                if (i == 0 && engine.isEmpty()) {
                    findings.addAll(CheckFinding.ofHost(file.nodes(), 0, host));
                }
                if (file.lacksKey()) {
                    findings.add(CheckFinding.warning(
                            file.name(), "authentication key not compared, file not found: " + file.keyFile()));
                }
                if (i == 0 && findings.stream().noneMatch(finding -> finding.level() == CheckFinding.Level.ERROR)) {
                    validateForThisHost(path, host);
                }
            } catch (final ConfigurationException e) {
                findings.add(CheckFinding.error(path.toString(), e.getMessage()));
            }
        }
        findings.addAll(compare(valid));
        return new ConfigurationCheck(findings, engine.map(running -> reload(running, file(paths.getFirst()), names)));
    }

    /** Returns what the engine's launcher finds in the unit's environment files. */
    private static List<CheckFinding> environment() {
        return Optional.ofNullable(System.getenv(Tool.HOME_VARIABLE)).stream()
                .flatMap(home -> MigrationHostState.output(home + "/sbin/gatund", "--check-environment")
                        .lines())
                .map(line -> line.contains("has no effect")
                        ? CheckFinding.warning("environment", line)
                        : CheckFinding.error("environment", line))
                .toList();
    }

    /** Repeats the validation of {@code gatund -t}. The other nodes' files need not suit this host. */
    private static void validateForThisHost(final Path path, final HostResolver host) throws ConfigurationException {
        final ConfigSource source = ConfigSource.of(path);
        final ConfigFile file = source.read();
        LogFile.checkLocations(LoggingConfigReader.read(file));
        EngineConfiguration.validate(
                source, file, new TotemConfigReader(file, host), SystemSettings.DEFAULT_STATE_DIRECTORY);
    }

    /** Returns one finding for each setting that differs. {@link KeyConsistencyRule} determines its severity. */
    private static List<CheckFinding> compare(final List<NodeConfigFiles> files) {
        final TreeSet<String> names = new TreeSet<>();
        files.forEach(file -> names.addAll(file.settings().keySet()));
        final List<CheckFinding> findings = new ArrayList<>();
        for (final String name : names) {
            final Map<String, List<String>> locations = new LinkedHashMap<>();
            Setting any = null;
            boolean isSet = false;
            for (final NodeConfigFiles file : files) {
                final Setting setting = file.settings().get(name);
                if (setting == null && name.equals(NodeConfigFiles.KEY)) {
                    // The key is missing or not needed on that node, which is reported separately.
                    continue;
                }
                isSet |= setting != null && file.sets(setting);
                any = setting == null ? any : setting;
                locations
                        .computeIfAbsent(setting == null ? "unset" : setting.text(), text -> new ArrayList<>())
                        .add(setting == null ? file.name() : file.where(setting));
            }
            if (isSet && locations.size() > 1) {
                findings.add(difference(name, KeyConsistencyRule.of(any.key()), locations));
            }
        }
        return findings;
    }

    private static CheckFinding difference(
            final String name, final KeyConsistencyRule rule, final Map<String, List<String>> locations) {
        final String values = locations.entrySet().stream()
                .map(entry -> entry.getKey() + " in " + TerminalText.someOf(entry.getValue()))
                .collect(Collectors.joining("; "));
        return switch (rule.agreement()) {
            case NEEDED -> CheckFinding.error(name, values + ": " + rule.whenNodesDiffer());
            case WANTED -> CheckFinding.warning(name, values + ": " + rule.whenNodesDiffer());
            case FREE -> CheckFinding.note(name, values);
        };
    }

    private static List<CheckFinding> reload(
            final EngineState engine, final Path file, final NodelistHostResolver names) {
        try {
            return ReloadPreview.of(engine, file, names);
        } catch (final ConfigurationException e) {
            return List.of(
                    CheckFinding.error(file.toString(), "the engine would refuse to reload it: " + e.getMessage()));
        }
    }

    private static Path file(final Path path) {
        return Files.isDirectory(path) ? path.resolve(NAME) : path;
    }

    /** Returns true if there are no errors or warnings. */
    public boolean isGood() {
        return files.stream().allMatch(CheckFinding::isNote)
                && reload.stream().flatMap(List::stream).allMatch(CheckFinding::isNote);
    }
}
