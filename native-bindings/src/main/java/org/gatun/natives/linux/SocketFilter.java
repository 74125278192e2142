package org.gatun.natives.linux;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import org.gatun.natives.abi.LinuxAbi;

/**
 * Classic BPF programs ({@code linux/filter.h}) that filter a socket's incoming messages, also on Unix sockets. A
 * rejected message is dropped when it is sent: the receiver is not woken, and the sender sees success.
 *
 * <p>An instruction is a {@code long} holding a {@code struct sock_filter} in little-endian byte order.
 */
public final class SocketFilter {
    private SocketFilter() {}

    /** Encodes a BPF instruction. A jump has the number of instructions to skip if true and if false. */
    static long encode(final int code, final int operand, final int ifTrue, final int ifFalse) {
        return code
                | (long) ifTrue << (Byte.SIZE * LinuxAbi.SOCK_FILTER_JT)
                | (long) ifFalse << (Byte.SIZE * LinuxAbi.SOCK_FILTER_JF)
                | (long) operand << (Byte.SIZE * LinuxAbi.SOCK_FILTER_K);
    }

    /**
     * Attaches a program with {@code SO_ATTACH_FILTER}, replacing any existing filter. Returns 0, or -EINVAL if the
     * program is invalid.
     */
    public static int attach(final int fd, final long... program) {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment value = arena.allocate(LinuxAbi.SIZEOF_SOCK_FPROG, Long.BYTES);
            value.set(ValueLayout.JAVA_SHORT, LinuxAbi.SOCK_FPROG_LEN, (short) program.length);
            value.set(
                    ValueLayout.ADDRESS,
                    LinuxAbi.SOCK_FPROG_FILTER,
                    arena.allocateFrom(ValueLayout.JAVA_LONG, program));
            return Sockets.setsockopt(fd, LinuxAbi.SOL_SOCKET, LinuxAbi.SO_ATTACH_FILTER, value);
        }
    }

    /** Removes the filter with {@code SO_DETACH_FILTER}. Returns 0, or -ENOENT if the socket has none. */
    public static int detach(final int fd) {
        return Sockets.setsockopt(fd, LinuxAbi.SOL_SOCKET, LinuxAbi.SO_DETACH_FILTER, 0);
    }

    /**
     * Builds a BPF program. A message is accepted at the first {@link #accept} that it reaches, and dropped if it fails
     * a check or reaches none. Comparisons are {@code BPF_JEQ}, {@code BPF_JGT} and {@code BPF_JGE}, unsigned, on the
     * accumulator. Not thread-safe.
     */
    public static final class ProgramBuilder {
        private static final int NEXT = 0;
        private static final int DROP = -1;

        private record Instruction(int code, int operand, int ifTrue, int ifFalse) {}

        private final List<Instruction> instructions = new ArrayList<>();

        /** Creates an empty program, which drops every message. */
        public ProgramBuilder() {}

        /** Loads the length of the message. */
        public ProgramBuilder loadLength() {
            return add(LinuxAbi.BPF_LD | LinuxAbi.BPF_W | LinuxAbi.BPF_LEN, 0);
        }

        /** Loads the message byte at {@code offset}. A message that is too short is dropped. */
        public ProgramBuilder loadByte(final int offset) {
            return add(LinuxAbi.BPF_LD | LinuxAbi.BPF_B | LinuxAbi.BPF_ABS, offset);
        }

        /** Loads two bytes in network byte order. A message that is too short is dropped. */
        public ProgramBuilder loadHalf(final int offset) {
            return add(LinuxAbi.BPF_LD | LinuxAbi.BPF_H | LinuxAbi.BPF_ABS, offset);
        }

        /** Loads four bytes in network byte order. A message that is too short is dropped. */
        public ProgramBuilder loadWord(final int offset) {
            return add(LinuxAbi.BPF_LD | LinuxAbi.BPF_W | LinuxAbi.BPF_ABS, offset);
        }

        public ProgramBuilder subtract(final int operand) {
            return add(LinuxAbi.BPF_ALU | LinuxAbi.BPF_SUB | LinuxAbi.BPF_K, operand);
        }

        /** Copies the accumulator to the X register. */
        public ProgramBuilder copyToX() {
            return add(LinuxAbi.BPF_MISC | LinuxAbi.BPF_TAX, 0);
        }

        /** Multiplies the accumulator by the X register. */
        public ProgramBuilder multiplyByX() {
            return add(LinuxAbi.BPF_ALU | LinuxAbi.BPF_MUL | LinuxAbi.BPF_X, 0);
        }

        /** Drops the message unless the comparison with the operand is true. */
        public ProgramBuilder require(final int comparison, final int operand) {
            return jump(comparison | LinuxAbi.BPF_K, operand, NEXT, DROP);
        }

        /** Drops the message unless the comparison with the X register is true. */
        public ProgramBuilder requireX(final int comparison) {
            return jump(comparison | LinuxAbi.BPF_X, 0, NEXT, DROP);
        }

        /** Drops the message if the comparison with the operand is true. */
        public ProgramBuilder dropIf(final int comparison, final int operand) {
            return jump(comparison | LinuxAbi.BPF_K, operand, DROP, NEXT);
        }

        /** If the comparison is true, runs the given checks and accepts the message if it passes them. */
        public ProgramBuilder when(final int comparison, final int operand, final ProgramBuilder checks) {
            jump(comparison | LinuxAbi.BPF_K, operand, NEXT, checks.instructions.size() + 1);
            instructions.addAll(checks.instructions);
            return accept();
        }

        /** Accepts the message. */
        public ProgramBuilder accept() {
            return add(LinuxAbi.BPF_RET | LinuxAbi.BPF_K, -1);
        }

        /** Returns the encoded program for {@link SocketFilter#attach}. */
        public long[] program() {
            final int last = instructions.size();
            final long[] program = new long[last + 1];
            for (int i = 0; i < last; i++) {
                final Instruction it = instructions.get(i);
                final int toDrop = last - i - 1;
                final int ifTrue = it.ifTrue == DROP ? toDrop : it.ifTrue;
                program[i] = encode(it.code, it.operand, ifTrue, it.ifFalse == DROP ? toDrop : it.ifFalse);
            }
            program[last] = encode(LinuxAbi.BPF_RET | LinuxAbi.BPF_K, 0, NEXT, NEXT);
            return program;
        }

        private ProgramBuilder add(final int code, final int operand) {
            instructions.add(new Instruction(code, operand, NEXT, NEXT));
            return this;
        }

        private ProgramBuilder jump(final int comparison, final int operand, final int ifTrue, final int ifFalse) {
            instructions.add(new Instruction(LinuxAbi.BPF_JMP | comparison, operand, ifTrue, ifFalse));
            return this;
        }
    }
}
