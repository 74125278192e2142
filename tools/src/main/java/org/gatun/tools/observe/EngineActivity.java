package org.gatun.tools.observe;

import java.io.File;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.engine.config.parser.TextFiles;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.linux.SocketAddresses;
import org.gatun.natives.linux.Sockets;

/** Finds out from the kernel whether an engine that does not respond gets CPU time. Thread-safe. */
public final class EngineActivity {
    private final IpcEndpoint endpoint;
    /** Kept while the process exists, because each connection stays in the listen backlog of a hung engine. */
    private int pid = -1;

    public EngineActivity(final IpcEndpoint endpoint) {
        this.endpoint = endpoint;
    }

    /** Returns text that changes whenever the engine's main thread runs, or "" if the process is not visible. */
    synchronized String sample() {
        if (pid != 0 && !new File("/proc/" + pid).exists()) {
            pid = listenerPid();
        }
        final Path process = Path.of("/proc/" + pid);
        final String name = TextFiles.readOrEmpty(process.resolve("comm"));
        // Unlike the JVM's periodic threads, the ring thread has the name of the process.
        return Stream.of(Objects.requireNonNullElse(
                        process.resolve("task").toFile().listFiles(), new File[0]))
                .filter(task -> name.equals(TextFiles.readOrEmpty(task.toPath().resolve("comm"))))
                .map(task -> TextFiles.readOrEmpty(task.toPath().resolve("schedstat")))
                .collect(Collectors.joining());
    }

    /** Returns the pid, 0 in another PID namespace, or -1. The engine need not accept the connection. */
    public int listenerPid() {
        final int fd = Sockets.socket(LinuxAbi.AF_UNIX, LinuxAbi.SOCK_STREAM | LinuxAbi.SOCK_NONBLOCK, 0);
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment address = arena.allocate(SocketAddresses.SOCKADDR_MAX, Long.BYTES);
            // The pid is the first field of the credentials.
            return Sockets.connect(fd, address, endpoint.address(address, "cmap")) < 0
                    ? -1
                    : Sockets.getsockoptInt(fd, LinuxAbi.SOL_SOCKET, LinuxAbi.SO_PEERCRED);
        } finally {
            FileSyscalls.close(fd);
        }
    }
}
