package org.gatun.engine.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * The {@code gatun} section: what corosync does not know, and ignores. Immutable. All keys have defaults, with which a
 * cluster may have C engines, too.
 *
 * @param ipcNameSuffix {@code ipc_name_suffix}: appended to the names of the local services, so that several engines
 *     fit one host; letters, digits, {@code .}, {@code _} and {@code -}, at most 32; default empty
 * @param pidFile {@code pid_file}: the lock file; default /run/corosync.pid
 * @param threading {@code threading}: {@code shared} (default) or {@code dedicated}
 * @param idle {@code idle_strategy}: what a thread does that has nothing to do: {@code block} (default), {@code
 *     backoff}, {@code yield} or {@code spin}
 * @param recorder {@code flight_recorder}: whether the Java VM records its own events, for the black box: {@code off}
 *     (default) or {@code on}, which costs some tenths of a second of a processor at the start, and 16 MiB
 * @param knet {@code knet_implementation}: who speaks knet, {@code auto} (default), {@code java} or {@code libknet}
 * @param crypto {@code crypto_provider}: who encrypts and hashes for {@link Knet#JAVA}, {@code auto} (default), {@code
 *     openssl}, {@code java} or {@code bouncycastle}
 * @param tokenStay {@code token_linger}: whether the token waits for clients, for some rotations at most: {@code on}
 *     (default) or {@code off}
 * @param failureDetection {@code failure_detection}: {@code fast} (default) or {@code timeout}
 */
public record GatunSettings(String ipcNameSuffix, Path pidFile, Threading threading,
    Idle idle, Switch recorder, Knet knet, Crypto crypto, Switch tokenStay, FailureDetection failureDetection) {
    /** The lock file when none is configured. */
    public static final Path DEFAULT_PID_FILE = Path.of("/run/corosync.pid");

    private static final String PREFIX = "gatun.";
    private static final List<String> NAMES =
        List.of("ipc_name_suffix", "pid_file", "threading", "idle_strategy", "flight_recorder", "knet_implementation",
        "crypto_provider", "token_linger", "failure_detection", "json_log");

    /** All keys. */
    static List<String> keys() {
        return NAMES.stream().map(PREFIX::concat).toList();
    }

    /** How the agents share threads. */
    public enum Threading {
        /** One thread for ring and services. */
        SHARED,
        /** A thread for the ring, one for the services. */
        DEDICATED
    }

    /** What a thread without work does, from the thriftiest to the quickest. */
    public enum Idle {
        /** Waits in the kernel. */
        BLOCK,
        /** Looks for work for 50 microseconds after the last, then waits in the kernel. */
        BACKOFF,
        /** Never sleeps, but yields the processor between two looks for work. */
        YIELD,
        /** Never sleeps: burns a processor for each thread. */
        SPIN
    }

    /** What can be had or not. */
    public enum Switch {
        OFF,
        ON
    }

    /** How the failure of a member is detected. */
    public enum FailureDetection {
        /** By the token and consensus timeouts, or earlier by an authenticated notice that its engine has exited. */
        FAST,
        /** By the token and consensus timeouts only, as in C corosync. */
        TIMEOUT
    }

    /** Who speaks knet on the wire. */
    public enum Knet {
        /** {@link #JAVA}, where it has all that the configuration wants. */
        AUTO,
        /** The library of the C engine, on its own threads. */
        LIBKNET,
        /** This engine itself, on the ring's thread. */
        JAVA
    }

    /** Who encrypts and hashes what knet in Java sends. The wire is the same. */
    public enum Crypto {
        /** {@link #OPENSSL} where it is installed and may do what is wanted, else {@link #JAVA}. */
        AUTO,
        /** OpenSSL's libcrypto, version 3 or 1.1. */
        OPENSSL,
        /** The Java runtime. */
        JAVA,
        /** Bouncy Castle. */
        BOUNCYCASTLE
    }

    /**
     * Reads the section.
     *
     * @throws ConfigurationException with exit status 8 for an unknown key or value
     */
    public static GatunSettings read(final ConfigFile file) throws ConfigurationException {
        final ConfigMap keys = file.keys();
        final KeyCursor cursor = keys.iterate(PREFIX);
        for (String key = cursor.next(); key != null; key = cursor.next()) {
            if (!NAMES.contains(key.substring(PREFIX.length()))) {
                throw file.refuse(key, "unknown key; valid keys are " + String.join(", ", NAMES));
            }
        }
        final String suffix = keys.getString(PREFIX + "ipc_name_suffix");
        if (suffix != null && !suffix.matches("[A-Za-z0-9._-]{0,32}")) {
            throw file.refuse(PREFIX + "ipc_name_suffix", "must consist of at most 32 letters, digits, '.', '_' and '-'");
        }
        return new GatunSettings(
            suffix == null ? "" : suffix,
            file.path(PREFIX + "pid_file", DEFAULT_PID_FILE),
            choice(file, "threading", Threading.values(), Threading.SHARED),
            choice(file, "idle_strategy", Idle.values(), Idle.BLOCK),
            choice(file, "flight_recorder", Switch.values(), Switch.OFF),
            choice(file, "knet_implementation", Knet.values(), Knet.AUTO),
            choice(file, "crypto_provider", Crypto.values(), Crypto.AUTO),
            choice(file, "token_linger", Switch.values(), Switch.ON),
            choice(file, "failure_detection", FailureDetection.values(), FailureDetection.FAST));
    }

    /**
     * What a thread without work does where the engine may use so many processors: {@link #idle}, unless it never
     * sleeps and so, with its real-time priority, keeps the engine's other threads off the last one.
     */
    public Idle idleOn(final int processors) {
        final boolean isAwake = idle == Idle.YIELD || idle == Idle.SPIN;
        return isAwake && processors <= (threading == Threading.DEDICATED ? 2 : 1) ? Idle.BLOCK : idle;
    }

    private static <E extends Enum<E>> E choice(final ConfigFile file, final String name, final E[] choices,
        final E otherwise)
        throws ConfigurationException {
        final String text = file.keys().getString(PREFIX + name);
        if (text == null) {
            return otherwise;
        }
        final StringBuilder words = new StringBuilder();
        for (final E choice : choices) {
            final String word = choice.name().toLowerCase(Locale.ROOT);
            if (word.equals(text)) {
                return choice;
            }
            words.append(words.isEmpty() ? "" : ", ").append(word);
        }
        throw file.refuse(PREFIX + name, "expected " + words + ", but \"" + text + "\" was given");
    }
}
