package org.gatun.engine.service.pload;

/**
 * Wire format of the pload service's executive messages.
 * <pre>
 *  message  fn  length        offset  type  field
 *  START     0      24            16  u32   messages that each node sends
 *                                 20  u32   their size n
 *  LOAD      1  16, or n ≥ 16     16        anything
 * </pre>
 * The size field in a LOAD header is 16 + n, regardless of the actual length. Source: corosync exec/pload.c.
 */
final class PloadExecMessages {
    static final int START = 0;
    static final int LOAD = 1;

    static final int START_COUNT = 16;
    static final int START_SIZE = 20;
    static final int START_LENGTH = 24;

    private PloadExecMessages() {}
}
