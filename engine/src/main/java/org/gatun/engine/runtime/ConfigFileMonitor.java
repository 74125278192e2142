package org.gatun.engine.runtime;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.engine.config.ConfigDifference;
import org.gatun.engine.config.ConfigReload;
import org.gatun.engine.config.CryptoConfigReader;
import org.gatun.engine.config.HostCheck;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.model.ConfigSummary.Finding;
import org.gatun.engine.config.model.EffectiveConfig;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.config.parser.FileErrorFormatter;
import org.gatun.engine.service.votequorum.QuorumPrediction;
import org.gatun.engine.worker.BlockingTaskExecutor;

/**
 * Finds the drift between the running configuration and what the engine would load now, with {@link ConfigReload#compare}.
 * It compares when a file, the host's name or its addresses have changed, and periodically, because a name server
 * announces no change. Confined to the ring thread; all I/O runs in the background, one task at a time.
 */
final class ConfigFileMonitor {
    static final long INTERVAL_NS = 1_000_000_000L;
    /** The polls between two comparisons while nothing changes on this host. */
    static final int REFRESH_POLLS = 30;
    /** The polls after which an unfinished comparison is reported. */
    static final int OVERDUE_POLLS = 60;
    /** The polls between two comparisons while an error is reported. */
    static final int RETRY_POLLS = 3;

    /** Listing the host's addresses takes real-time CPU and heap, so one poll is skipped for each of this many. */
    private static final int ADDRESSES_PER_POLL = 16;

    private static final int NAMES_MAX = 5;
    /** A file that was copied here by mistake must not exhaust the heap. The largest cluster needs a tenth of this. */
    private static final int FILE_LENGTH_MAX = 1 << 20;

    private static final Path HOSTS = Path.of("/etc/hosts");

    private final Supplier<EffectiveConfig> configuration;
    private final Runnable onChange;
    /** The running configuration, or {@code null} if it has changed since the last poll. */
    private EffectiveConfig running;

    private Map<Finding, String> findings = Map.of();
    /** The polls since the unfinished task was submitted, including that one, or 0. */
    private int busyPolls;

    /**
     * Creates a monitor, which has no findings until {@link #poll}.
     *
     * @param configuration returns the running configuration, with keys that are never modified
     * @param onChange called when a poll has changed the {@link #findings}
     */
    ConfigFileMonitor(final Supplier<EffectiveConfig> configuration, final Runnable onChange) {
        this.configuration = configuration;
        this.onChange = onChange;
    }

    /** Records that the running configuration has changed. The result of an unfinished comparison is discarded. */
    void invalidate() {
        running = null;
    }

    /** Records a successful reload, which leaves only the differences in the keys that it has ignored, and an upgrade. */
    void onReload(final List<String> ignored) {
        invalidate();
        findings = besidesUpgrade(Finding.RESTART, someOf(ignored));
    }

    /** Returns one finding, and that of an upgrade, which only a restart ends. */
    private Map<Finding, String> besidesUpgrade(final Finding finding, final String text) {
        final String installed = findings.get(Finding.INSTALLED);
        return installed == null ? Map.of(finding, text) : Map.of(finding, text, Finding.INSTALLED, installed);
    }

    Map<Finding, String> findings() {
        return findings;
    }

    /**
     * Starts a check, unless the last one still waits for the disk or a name server.
     *
     * @param background an executor for this alone, so that a hung check delays no reload
     */
    void poll(final Reader reader, final BlockingTaskExecutor background, final int[] members) {
        if (busyPolls++ > 0) {
            if (busyPolls > OVERDUE_POLLS) {
                publish(besidesUpgrade(Finding.INVALID, "the disk or a name server does not respond"));
            }
            return;
        }
        if (running == null) {
            running = configuration.get();
        }
        final EffectiveConfig compared = running;
        background.execute(
                () -> {
                    final Map<Finding, String> found = reader.check(compared, members);
                    return () -> {
                        busyPolls = 0;
                        if (running != null) {
                            publish(found);
                        }
                    };
                },
                () -> busyPolls = 0);
    }

    private void publish(final Map<Finding, String> found) {
        if (!found.equals(findings)) {
            findings = found;
            onChange.run();
        }
    }

    /** Lists the first few of the selected differences. */
    static String summarise(final List<ConfigDifference> differences, final Predicate<ConfigDifference> isSelected) {
        return someOf(differences.stream()
                .filter(isSelected)
                .map(ConfigDifference::summary)
                .toList());
    }

    private static String someOf(final List<String> names) {
        return String.join(", ", names.subList(0, Math.min(names.size(), NAMES_MAX)))
                + (names.size() > NAMES_MAX ? " and " + (names.size() - NAMES_MAX) + " more" : "");
    }

    /** The part that may block. Confined to the background thread. */
    static final class Reader {
        private final Path path;
        private final HostResolver host;
        private final boolean isEmbedded;
        private final Map<Finding, String> found = new EnumMap<>(Finding.class);
        private final Optional<Installation> installation;
        private Path keyFile;
        private List<Object> lastStamp = List.of();
        private List<InetAddress> addresses = List.of();
        private int pollsSinceListing;
        private int pollsLeft;
        private boolean hasFailed;
        /** The file's keys if they change nodes or votes, otherwise {@code null}. */
        private ConfigMap votingKeys;

        Reader(final Path path, final HostResolver host, final boolean isEmbedded) {
            this.path = path;
            this.host = host;
            this.isEmbedded = isEmbedded;
            installation = isEmbedded ? Optional.empty() : Installation.ofThisProcess();
        }

        private Map<Finding, String> check(final EffectiveConfig running, final int[] members) {
            if (pollsSinceListing++ >= addresses.size() / ADDRESSES_PER_POLL) {
                pollsSinceListing = 0;
                addresses = host.interfaceAddresses();
            }
            boolean hasChanged = false;
            try {
                final List<Path> files = new ArrayList<>(ConfigFile.accessFilesOf(path));
                files.add(path);
                final List<Object> stamp =
                        new ArrayList<>(List.of(running.keys(), host.nodeName(), addresses, stamp(HOSTS)));
                files.forEach(file -> stamp.add(stamp(file)));
                stamp.add(keyFile == null ? "" : stamp(keyFile));
                hasChanged = !stamp.equals(lastStamp);
                if (hasChanged || --pollsLeft <= 0) {
                    lastStamp = stamp;
                    pollsLeft = REFRESH_POLLS;
                    checkLengths(files);
                    compare(running);
                    hasFailed = false;
                }
            } catch (final ConfigurationException e) {
                // If nothing has changed here, one failure may be a lost query or a lack of descriptors.
                if (hasChanged || hasFailed) {
                    found.clear();
                    found.put(Finding.INVALID, e.getMessage());
                    votingKeys = null;
                    pollsLeft = RETRY_POLLS;
                }
                hasFailed = true;
            }
            if (votingKeys != null) {
                final int self = running.totem().localNode().nodeId();
                final Set<Integer> present = Arrays.stream(members).boxed().collect(Collectors.toSet());
                found.put(
                        Finding.VOTES,
                        Stream.of(false, true)
                                .map(deviceVotes -> QuorumPrediction.of(votingKeys, self, present, deviceVotes))
                                .map(prediction -> prediction.quorum() + " " + prediction.votes())
                                .collect(Collectors.joining(" ")));
            }
            found.compute(
                    Finding.INSTALLED,
                    (_, _) -> installation.flatMap(Installation::replacement).orElse(null));
            return Map.copyOf(found);
        }

        private void compare(final EffectiveConfig running) throws ConfigurationException {
            if (isSpecial(path)) {
                return;
            }
            final ConfigFile file = ConfigFile.read(path);
            keyFile = CryptoConfigReader.keyFile(file);
            if (keyFile != null && isSpecial(keyFile)) {
                return;
            }
            final ConfigReload reload = ConfigReload.compare(file, running, host, isEmbedded);
            final TotemSettings totem = reload.effective().totem();
            final List<ConfigDifference> differences =
                    reload.differences(running.totem().key().fingerprint());
            totem.key().eraseUnless(running.totem().key());
            found.clear();
            found.put(Finding.FILE, summarise(differences, one -> one.kind() != ConfigDifference.Kind.NEEDS_RESTART));
            found.put(Finding.RESTART, someOf(reload.ignoredKeys()));
            found.put(
                    Finding.HOST,
                    someOf(HostCheck.problems(totem.nodes(), totem.localNode().nodeId(), isEmbedded, host)));
            found.values().removeIf(String::isEmpty);
            final boolean changesVotes = differences.stream()
                    .anyMatch(
                            one -> one.key().startsWith("quorum.") || one.key().startsWith("nodelist."));
            votingKeys = changesVotes && file.keys().get("quorum.provider") != null ? file.keys() : null;
        }

        private static void checkLengths(final List<Path> files) throws ConfigurationException {
            for (final Path file : files) {
                final long length = file.toFile().length();
                if (length > FILE_LENGTH_MAX) {
                    throw new ConfigurationException(file + ": it has " + length + " bytes, too many to compare");
                }
            }
        }

        /** A read would consume the contents of a pipe. */
        private static boolean isSpecial(final Path file) {
            return Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file);
        }

        /** Returns a value that changes with a file's content or permissions, even if its modification time is preserved. */
        private static Object stamp(final Path file) {
            try {
                return Files.readAttributes(file, "unix:fileKey,ctime,size");
            } catch (final IOException e) {
                return FileErrorFormatter.reason(e);
            }
        }
    }
}
