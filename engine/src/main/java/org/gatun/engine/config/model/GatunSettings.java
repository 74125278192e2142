package org.gatun.engine.config.model;

import static org.gatun.engine.config.parser.ConfigurationException.EXIT_CONFIGURATION;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;

/**
 * The {@code gatun} section, which C corosync ignores. Immutable. All keys have defaults that are compatible with mixed
 * clusters.
 *
 * @param ipcNameSuffix {@code ipc_name_suffix}: appended to the IPC service names so that one host can run several
 *     engines. Up to 32 letters, digits, {@code .}, {@code _} and {@code -}; empty by default
 * @param pidFile {@code pid_file}: the lock file; /run/corosync.pid by default
 * @param idle {@code idle_strategy}: {@code block} (default) or {@code spin}
 * @param knet {@code knet_implementation}: {@code auto} (default), {@code java} or {@code libknet}
 * @param crypto {@code crypto_provider}: the provider for {@link Knet#JAVA}, {@code auto} (default), {@code openssl},
 *     {@code java} or {@code bouncycastle}
 * @param failureDetection {@code failure_detection}: {@code fast} (default) or {@code timeout}
 * @param sessions {@code session_keys} and {@code rekey_interval}
 */
public record GatunSettings(
        String ipcNameSuffix,
        Path pidFile,
        Idle idle,
        Knet knet,
        Crypto crypto,
        FailureDetection failureDetection,
        SessionSettings sessions) {
    /** The default lock file. */
    public static final Path DEFAULT_PID_FILE = Path.of("/run/corosync.pid");

    private static final String PREFIX = "gatun.";
    private static final List<String> NAMES = List.of(
            "ipc_name_suffix",
            "pid_file",
            "idle_strategy",
            "knet_implementation",
            "crypto_provider",
            "failure_detection",
            "session_keys",
            "rekey_interval",
            "json_log");

    /** Returns the full names of all keys in this section. */
    public static List<String> keys() {
        return NAMES.stream().map(PREFIX::concat).toList();
    }

    /** The idle strategies, from lowest CPU usage to lowest latency. */
    public enum Idle {
        /** An idle thread blocks in the kernel. */
        BLOCK,
        /** An idle thread busy-spins, so the engine occupies one CPU. */
        SPIN
    }

    /** How the failure of a member is detected. */
    public enum FailureDetection {
        /**
         * A member's failure is detected by the token and consensus timeouts, or earlier by an authenticated notice
         * that its engine has exited.
         */
        FAST,
        /** A member's failure is detected only by the token and consensus timeouts, as in C corosync. */
        TIMEOUT
    }

    /** The implementation of the knet protocol. */
    public enum Knet {
        /** Uses Gatun's Java implementation of knet if it supports all configured features, and libknet otherwise. */
        AUTO,
        /** Uses the C library libknet, which runs its own threads. */
        LIBKNET,
        /** Uses Gatun's Java implementation of knet, which runs on the ring thread. */
        JAVA
    }

    /** The crypto provider of the Java knet implementation. All use the same wire format. */
    public enum Crypto {
        /** Uses OpenSSL if it is installed and permits the configured algorithms, and the JDK's providers otherwise. */
        AUTO,
        /** Encrypts with OpenSSL's libcrypto, version 3 or 1.1. */
        OPENSSL,
        /** Encrypts with the JDK's crypto providers. */
        JAVA,
        /** Encrypts with the Bouncy Castle library. */
        BOUNCYCASTLE
    }

    /**
     * Reads the {@code gatun} section of the configuration file.
     *
     * @throws ConfigurationException with exit status 8 for an unknown key or value
     */
    public static GatunSettings read(final ConfigFile file) throws ConfigurationException {
        final ConfigMap keys = file.keys();
        for (final String key : keys.list(PREFIX)) {
            if (!NAMES.contains(key.substring(PREFIX.length()))) {
                throw file.invalid(key, "unknown key; valid keys are " + String.join(", ", NAMES));
            }
        }
        final String suffix = keys.getString(PREFIX + "ipc_name_suffix", "");
        if (!suffix.matches("[A-Za-z0-9._-]{0,32}")) {
            throw file.invalid(
                    PREFIX + "ipc_name_suffix", "must consist of at most 32 letters, digits, '.', '_' and '-'");
        }
        return new GatunSettings(
                suffix,
                file.path(PREFIX + "pid_file", DEFAULT_PID_FILE),
                choice(file, "idle_strategy", Idle.BLOCK),
                choice(file, "knet_implementation", Knet.AUTO),
                choice(file, "crypto_provider", Crypto.AUTO),
                choice(file, "failure_detection", FailureDetection.FAST),
                new SessionSettings(choice(file, "session_keys", SessionSettings.DEFAULT.mode()), rekeyInterval(file)));
    }

    private static int rekeyInterval(final ConfigFile file) throws ConfigurationException {
        final String key = PREFIX + "rekey_interval";
        final String text = file.keys().getString(key);
        if (text == null) {
            return SessionSettings.DEFAULT.rekeyIntervalS();
        }
        final int seconds = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : 0;
        if (seconds < 1 || seconds > SessionSettings.REKEY_INTERVAL_MAX_S) {
            throw file.unexpected(EXIT_CONFIGURATION, key, "1 to " + SessionSettings.REKEY_INTERVAL_MAX_S + " seconds");
        }
        return seconds;
    }

    /**
     * Returns the idle strategy to use with the given number of CPUs. On a single CPU it is {@link Idle#BLOCK}, because
     * a spinning real-time thread would starve the engine's other threads.
     */
    public Idle idleOn(final int cpus) {
        return cpus > 1 ? idle : Idle.BLOCK;
    }

    private static <E extends Enum<E>> E choice(final ConfigFile file, final String name, final E defaultValue)
            throws ConfigurationException {
        final E[] choices = defaultValue.getDeclaringClass().getEnumConstants();
        final String[] words = Arrays.stream(choices)
                .map(choice -> choice.name().toLowerCase(Locale.ROOT))
                .toArray(String[]::new);
        final String word = file.choice(EXIT_CONFIGURATION, PREFIX + name, words[defaultValue.ordinal()], words);
        return choices[List.of(words).indexOf(word)];
    }

    /** Returns whether the knet transport runs the given links with the Java implementation rather than libknet. */
    public boolean usesJavaKnet(final List<LinkSettings> links) {
        return knet == Knet.JAVA || (knet == Knet.AUTO && links.stream().noneMatch(LinkSettings::knetSctp));
    }
}
