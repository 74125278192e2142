package org.gatun.natives.knet;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.gatun.natives.knet.generated.LibKnet;
import org.gatun.natives.knet.generated.knet_log_msg;

/**
 * Decodes the records that libknet writes to its log descriptor. Each record is a single write of {@link #SIZE} bytes.
 * Stateless.
 */
public final class KnetLog {
    public static final int ERR = LibKnet.KNET_LOG_ERR();
    public static final int WARN = LibKnet.KNET_LOG_WARN();
    public static final int INFO = LibKnet.KNET_LOG_INFO();
    public static final int DEBUG = LibKnet.KNET_LOG_DEBUG();
    /** {@code KNET_LOG_TRACE}, which is newer than the bindings. libknet 1.25 rejects it with EINVAL. */
    public static final int TRACE = DEBUG + 1;
    /** Size of a log record in bytes. */
    public static final int SIZE = (int) knet_log_msg.sizeof();

    private KnetLog() {}

    /** Returns the text of the record at {@code offset}. */
    public static String text(final MemorySegment messages, final long offset) {
        return messages.getString(offset + knet_log_msg.msg$offset());
    }

    /** Returns the number of the libknet subsystem that wrote the record at {@code offset}. */
    public static int subsystem(final MemorySegment messages, final long offset) {
        return Byte.toUnsignedInt(messages.get(ValueLayout.JAVA_BYTE, offset + knet_log_msg.subsystem$offset()));
    }

    /** Returns the level of the record at {@code offset}, from {@link #ERR} to {@link #TRACE}. */
    public static int level(final MemorySegment messages, final long offset) {
        return Byte.toUnsignedInt(messages.get(ValueLayout.JAVA_BYTE, offset + knet_log_msg.msglevel$offset()));
    }
}
