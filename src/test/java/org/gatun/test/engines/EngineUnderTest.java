package org.gatun.test.engines;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.gatun.engine.runtime.logging.LogCatalogEntry;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.Host;
import org.gatun.test.hosts.TimeoutFactor;

/**
 * The corosync or Gatun daemon on one host of a test cluster. It runs in its own mount namespace with an empty /run, so
 * that pid files and sockets do not collide. It can be restarted after it exits. Not thread-safe.
 */
public abstract class EngineUnderTest {
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");
    static final Duration TOOL_TIMEOUT = TimeoutFactor.scale(Duration.ofSeconds(10));
    private static final String JVM_OPTIONS = "GATUN_JAVA_OPTIONS";

    private final EngineKind kind;
    private final Host host;
    private final Path configuration;
    private final Path log;
    private final Map<String, String> environment = new HashMap<>();
    private List<String> wrapper = List.of();
    private Path sharedMemory = SHARED_MEMORY;
    /** The root file system that provides /usr, or {@code null} for this machine's. */
    private Path distribution;

    private Path image = CheckoutPaths.image();

    private Process process;
    /** Size of the log in bytes at the last start. */
    private long logStart;

    EngineUnderTest(final EngineKind kind, final Host host, final Path configuration, final Path directory) {
        this.kind = kind;
        this.host = host;
        this.configuration = configuration;
        log = directory.resolve("log");
    }

    /** Returns the command line that runs the daemon in the foreground, logging to standard error. */
    abstract List<String> command(Path configurationFile);

    /** Edits the configuration file. The change takes effect at the daemon's next start or reload. */
    public final void editConfiguration(final UnaryOperator<String> edit) {
        try {
            Files.writeString(configuration, edit.apply(Files.readString(configuration)));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the path of the configuration file. */
    public final Path configuration() {
        return configuration;
    }

    public final EngineKind kind() {
        return kind;
    }

    public final Host host() {
        return host;
    }

    public final int nodeId() {
        return host.index();
    }

    /** Sets the JVM options of a Gatun engine, effective from its next start. */
    public final void setJvmOptions(final String options) {
        environment.put(JVM_OPTIONS, options);
    }

    /** Sets an environment variable for the daemon, effective from its next start. */
    public final void setEnvironment(final String name, final String value) {
        environment.put(name, value);
    }

    /** Sets a command that wraps the daemon's command line, effective from its next start. */
    public final void setWrapper(final String... command) {
        wrapper = List.of(command);
    }

    /** Sets the directory that the daemon, from its next start, and its clients ({@link #onHost}) see as /dev/shm. */
    public final void setSharedMemory(final Path directory) {
        sharedMemory = directory;
    }

    /** Makes the daemon, from its next start, and its clients use the programs and libraries of another root. */
    public final void setDistribution(final Path root) {
        distribution = root;
    }

    /** Makes a Gatun engine run from another image than this checkout's, from its next start. */
    public final void setImage(final Path directory) {
        image = directory;
    }

    final Path image() {
        return image;
    }

    /** Creates an engine of another kind with this one's configuration, state, log and distribution. */
    final EngineUnderTest replacement(final EngineKind other) {
        final EngineUnderTest engine = other.create(host, configuration, log.getParent());
        engine.distribution = distribution;
        return engine;
    }

    /**
     * Wraps a command so that it runs on the engine's host and sees its mounts. The wrappers exec, so the command
     * keeps the started process's pid.
     */
    public final List<String> onHost(final List<String> command) {
        final List<String> all = new ArrayList<>();
        if (!bindMounts().isEmpty()) {
            all.addAll(List.of("unshare", "-m", "sh", "-c", bindMounts() + "exec \"$@\"", "client"));
        }
        all.addAll(command);
        return host.onHost(all);
    }

    private String bindMounts() {
        return (sharedMemory.equals(SHARED_MEMORY) ? "" : "mount --bind " + sharedMemory + " " + SHARED_MEMORY + " && ")
                + (distribution == null ? "" : "mount --bind -o ro " + distribution + "/usr /usr && ");
    }

    /** Starts the daemon without waiting for it to join the ring. */
    public final void start() {
        if (isRunning()) {
            throw new IllegalStateException("engine is already running: " + this);
        }
        // Run in a separate session, as a daemon does. The kernel divides CPU time among sessions first, so the engine
        // does not queue behind the test's other processes.
        final List<String> command = new ArrayList<>(List.of(
                "setsid",
                "ip",
                "netns",
                "exec",
                host.namespace(),
                "unshare",
                "-m",
                "sh",
                "-c",
                bindMounts() + "mount -t tmpfs tmpfs /run && exec \"$@\"",
                "engine"));
        command.addAll(wrapper);
        command.addAll(command(configuration));
        try {
            logStart = Files.exists(log) ? Files.size(log) : 0;
            final ProcessBuilder builder = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectInput(
                            ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
            builder.environment().putAll(environment);
            process = builder.start();
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot start " + this, e);
        }
    }

    /** Sends SIGTERM and waits for the daemon to leave its ring and exit. On timeout, kills it and throws. */
    public final void stop() {
        process.destroy();
        if (!awaitExit(Await.TIMEOUT)) {
            kill();
            throw new IllegalStateException("engine did not exit on SIGTERM: " + this + "\n" + lastLogLines(40));
        }
    }

    /** Sends SIGKILL and waits for the exit. Removes leftover shared memory, also if the engine had already exited. */
    public final void kill() {
        process.destroyForcibly();
        if (!awaitExit(Await.TIMEOUT)) {
            throw new IllegalStateException("engine did not exit on SIGKILL: " + this);
        }
        removeSharedMemory(pid());
    }

    /** Removes the shared memory files that a killed process left: its clients' queues and corosync's blackbox. */
    final void removeSharedMemory(final long killed) {
        final String prefix = " " + sharedMemory + "/qb-";
        CommandRunner.run("sh", "-c", "rm -rf" + prefix + killed + "-*" + prefix + "corosync-" + killed + "-*")
                .orThrow();
    }

    /** Suspends the daemon with SIGSTOP, unless it has already exited. */
    public final void pause() {
        signal("STOP");
    }

    /** Resumes the daemon with SIGCONT, unless it has already exited. */
    public final void resume() {
        signal("CONT");
    }

    private void signal(final String name) {
        CommandRunner.signal(process, name);
    }

    /**
     * Waits for the daemon to exit.
     *
     * @return false on timeout
     */
    public final boolean awaitExit(final Duration timeout) {
        try {
            return process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    public final boolean isRunning() {
        return process != null && process.isAlive();
    }

    /** Returns the process of the last run. Unlike its pid, this never stands for another process after the exit. */
    public final ProcessHandle process() {
        return process.toHandle();
    }

    public final long pid() {
        return process.pid();
    }

    /** Returns the exit status of the last run, which must have ended. A signal gives 128 plus its number. */
    public final int exitStatus() {
        return process.exitValue();
    }

    /** Returns the daemon's resident memory in KiB. */
    public final long residentKib() {
        return ProcessUsage.residentKib(pid());
    }

    /** Returns everything the daemon has logged, across all runs. */
    public final List<String> log() {
        return log(0);
    }

    /** Returns what the daemon has logged since its last start. */
    public final List<String> logOfLastRun() {
        return log(logStart);
    }

    /**
     * Returns how often the daemon has logged a message of the catalog, across all runs. Unlike a count of a phrase,
     * this does not drop to 0 when the message is reworded.
     *
     * @throws IllegalArgumentException if the catalog has no such id
     */
    public final long logged(final String messageId) {
        return count(log(), messageId);
    }

    /** Like {@link #logged}, but since the daemon's last start. */
    public final long loggedInLastRun(final String messageId) {
        return count(logOfLastRun(), messageId);
    }

    private static long count(final List<String> lines, final String messageId) {
        if (LogCatalogEntry.byId(messageId) == null) {
            throw new IllegalArgumentException("unknown message id: " + messageId);
        }
        return lines.stream()
                .map(line -> LogCatalogEntry.find(line.replaceFirst(".*?\\[[A-Z ]+] ", "")))
                .filter(found -> found != null && found.message().id().equals(messageId))
                .count();
    }

    private List<String> log(final long from) {
        try {
            final byte[] all = Files.exists(log) ? Files.readAllBytes(log) : new byte[0];
            return new String(all, (int) from, all.length - (int) from, StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the last lines of the log, for a failure message. */
    public final String lastLogLines(final int count) {
        final List<String> lines = log();
        return String.join("\n", lines.subList(Math.max(0, lines.size() - count), lines.size()));
    }

    /** Runs a tool against this engine. After {@link #TOOL_TIMEOUT} it is stopped, with exit status 124. */
    public final CommandRunner.Result run(final String... command) {
        return CommandRunner.run(onHost(asTool(TOOL_TIMEOUT, command)), "");
    }

    /**
     * Wraps a tool so that it is stopped after a timeout. It runs in a separate session, as it would from an
     * administrator's shell. In the session of the tests, it would share one engine's CPU time with all load clients.
     */
    static List<String> asTool(final Duration timeout, final String... command) {
        final List<String> all = new ArrayList<>(List.of("setsid", "timeout", "-k", "1", timeout.toSeconds() + "s"));
        all.addAll(List.of(command));
        return all;
    }

    @Override
    public final String toString() {
        return "node " + nodeId() + " (" + kind + (isRunning() ? ", pid " + pid() : ", not running") + ")";
    }
}
