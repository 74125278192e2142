package org.gatun.engine.runtime;

import java.io.File;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.linux.ProcessSyscalls;

/**
 * A bash process that sends an {@link ExitNotice} by UDP when this process has exited.
 *
 * <p>The companion reads its script and the notice from a pipe, so neither appears in the process list. Its standard
 * output is the {@link PipeMailbox} of the destinations, which it reads only at the end. It sends only if two independent conditions hold: the pipe is at end of file, and this process no
 * longer has an address space. The kernel releases the address space of a process before it closes its descriptors. If
 * the pipe is closed for any other reason, the companion exits without sending.
 *
 * <p>The script detaches from the shell that the JVM started. For a child that is still running, the JDK keeps a thread
 * in {@code waitpid}, which delays every exit of the JVM by 300 ms.
 *
 * <p>Not thread-safe. All methods may block.
 *
 * @param pipe the pipe to the companion. It is a raw file descriptor, so that the garbage collector never closes it
 */
record ExitNoticeProcess(int pipe) implements AutoCloseable {
    /** The name that identifies the exit notice process in ps output. It follows the process id of the engine. */
    private static final String NAME = "gatun-exit-notice";

    /**
     * The bash script that sends the exit notice. It is one compound command, so that bash has parsed all of it before
     * {@code read} consumes the lines that follow. It ignores the signals that systemd and terminals send to it
     * together with the engine.
     */
    private static final String SCRIPT = """
        trap '' HUP INT QUIT TERM; {
          read -r notice
          while read -r; do :; done
          [[ ! -e /proc/$1/exe ]] && read -r -t 1 destinations </proc/self/fd/1 || exit
          send() { for to in $destinations; do printf %s "$notice" >"/dev/udp/$to"; done; }
          send; sleep 0.01; send; sleep 0.03; send
        } <&0 & exit
        """;

    /**
     * Starts a companion. It inherits no other descriptor, environment or real-time priority.
     *
     * @param bash the path of the shell
     * @param destinations holds words of the form {@code address/port}, with numeric addresses
     */
    static ExitNoticeProcess start(final String bash, final ExitNotice notice, final PipeMailbox destinations)
            throws IOException {
        final int readEnd;
        final ExitNoticeProcess companion;
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment ends = arena.allocate(ValueLayout.JAVA_INT, 2);
            final int result = FileSyscalls.pipe2(ends, LinuxAbi.O_CLOEXEC);
            if (result < 0) {
                throw new IOException(Errno.describe("pipe2", result));
            }
            readEnd = ends.getAtIndex(ValueLayout.JAVA_INT, 0);
            companion = new ExitNoticeProcess(ends.getAtIndex(ValueLayout.JAVA_INT, 1));
        }
        boolean started = false;
        try {
            final ProcessBuilder builder = new ProcessBuilder(
                            bash, "--norc", "-s", Integer.toString(ProcessSyscalls.getpid()), NAME)
                    .directory(new File("/"))
                    .redirectInput(new File("/proc/self/fd/" + readEnd))
                    .redirectOutput(destinations.path())
                    .redirectError(ProcessBuilder.Redirect.DISCARD);
            builder.environment().clear();
            final Process shell = builder.start();
            // The shell is still waiting for its script, so the companion that it forks inherits this policy.
            ProcessSyscalls.schedSetscheduler((int) shell.pid(), LinuxAbi.SCHED_OTHER, 0);
            companion.write(SCRIPT + notice.text() + "\n");
            started = true;
            return companion;
        } finally {
            FileSyscalls.close(readEnd);
            if (!started) {
                companion.close();
            }
        }
    }

    /**
     * Checks that the companion is still running.
     *
     * @throws IOException if the companion has exited
     */
    void checkAlive() throws IOException {
        write("\n");
    }

    private void write(final String text) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment bytes =
                    arena.allocateFrom(ValueLayout.JAVA_BYTE, text.getBytes(StandardCharsets.US_ASCII));
            long offset = 0;
            while (offset < bytes.byteSize()) {
                final long result = FileSyscalls.write(pipe, bytes, offset, bytes.byteSize() - offset);
                if (result >= 0) {
                    offset += result;
                } else if (result != -LinuxAbi.EINTR) {
                    throw new IOException(
                            result == -LinuxAbi.EPIPE ? "it has exited" : Errno.describe("write", result));
                }
            }
        }
    }

    /** Makes the companion process exit without sending the exit notice. */
    @Override
    public void close() {
        FileSyscalls.close(pipe);
    }
}
