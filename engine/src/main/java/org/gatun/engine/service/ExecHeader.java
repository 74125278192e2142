package org.gatun.engine.service;

import java.lang.foreign.MemorySegment;
import org.gatun.ipc.message.RequestHeader;

/**
 * The header of an executive (node-to-node) message of a service: a {@link RequestHeader} whose id is {@code (service
 * << 16) | function}. Stateless.
 */
public final class ExecHeader {
    /** The header length in bytes. */
    public static final int LENGTH = RequestHeader.LENGTH;

    private ExecHeader() {}

    public static int id(final int service, final int function) {
        return service << 16 | function;
    }

    public static int service(final int id) {
        return id >>> 16;
    }

    public static int function(final int id) {
        return id & 0xffff;
    }

    /** Writes the complete 16-byte header. */
    public static void put(
            final MemorySegment segment, final long offset, final int service, final int function, final int size) {
        RequestHeader.put(segment, offset, id(service, function), size);
    }
}
