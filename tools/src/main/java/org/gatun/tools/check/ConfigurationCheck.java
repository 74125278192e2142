package org.gatun.tools.check;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.tools.observe.EngineState;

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
                findings.addAll(file.misspelledKeys());
                findings.addAll(file.quorumProblems());
                if (i == 0) {
                    findings.addAll(file.loopbackWarnings());
                    findings.addAll(HostPlatform.LOCAL.checkLocalCopy(path));
                }
                if (file.lacksKey()) {
                    findings.add(CheckFinding.warning(
                            file.name(), "authentication key not compared, file not found: " + file.keyFile()));
                }
            } catch (final ConfigurationException e) {
                findings.add(CheckFinding.error(path.toString(), e.getMessage()));
            }
        }
        findings.addAll(ConfigFileComparison.compare(valid));
        return new ConfigurationCheck(findings, engine.map(running -> reload(running, file(paths.getFirst()), names)));
    }

    private static List<CheckFinding> reload(
            final EngineState engine, final Path file, final NodelistHostResolver names) {
        try {
            return ReloadPreview.of(engine, file, names);
        } catch (final ConfigurationException e) {
            return List.of(CheckFinding.error(file.toString(), "is invalid: " + e.getMessage()));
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
