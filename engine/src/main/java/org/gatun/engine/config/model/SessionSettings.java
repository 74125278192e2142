package org.gatun.engine.config.model;

/**
 * The settings for session keys, which add replay protection and forward secrecy to an encrypted knet ring. Immutable.
 *
 * @param mode {@code gatun.session_keys}
 * @param rekeyIntervalS {@code gatun.rekey_interval}: the lifetime of a key, 1 to {@value #REKEY_INTERVAL_MAX_S} seconds
 */
public record SessionSettings(Mode mode, int rekeyIntervalS) {
    /** The longest rekey interval, in seconds. */
    public static final int REKEY_INTERVAL_MAX_S = 3600;
    /** The settings of a file that has neither key. */
    public static final SessionSettings DEFAULT = new SessionSettings(Mode.AUTO, 300);
    /** The settings of a node that behaves like libknet. */
    public static final SessionSettings OFF = new SessionSettings(Mode.OFF, DEFAULT.rekeyIntervalS);

    /** With which peers session keys are used. */
    public enum Mode {
        /** Uses session keys with each peer that supports them, and the shared key with the others. */
        AUTO,
        /** Refuses peers that do not support session keys. */
        REQUIRED,
        /** Uses only the shared key, as C corosync does. */
        OFF
    }
}
