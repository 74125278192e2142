package org.gatun.ipc.api;

import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.abi.Platform;
import org.gatun.natives.linux.LibraryFiles;
import org.gatun.natives.linux.SocketAddresses;

/**
 * Maps service names to the addresses of an engine's listening Unix sockets. Immutable.
 *
 * <p>An address is either an abstract name in the process's network namespace, zero-padded to the full
 * {@code sockaddr_un} as in libqb, or the file {@code socketDirectory/name}. An optional prefix and suffix around the
 * service name let several engines share a network namespace. C corosync and its clients use neither.
 */
public final class IpcEndpoint implements ClientEndpoint {
    /** If this file exists when libqb first checks, it uses socket files instead of abstract names. */
    public static final Path FORCE_FILESYSTEM_SOCKETS = Path.of("/etc/libqb/force-filesystem-sockets");
    /** The directory in which Debian's libqb creates socket files, and Gatun on a host without libqb. */
    public static final Path DEFAULT_SOCKET_DIRECTORY = Path.of("/tmp");
    /** The directory in which queues and control files are created. */
    public static final String SHARED_MEMORY = "/dev/shm";
    /** The environment variable that selects the engine with the same {@code gatun.ipc_name_suffix}. */
    public static final String NAME_SUFFIX_VARIABLE = "GATUN_IPC_NAME_SUFFIX";

    private static final int ABSTRACT_NAME_MAX = LinuxAbi.SIZEOF_SUN_PATH - 2;
    private static final int PATH_MAX = LinuxAbi.SIZEOF_SUN_PATH - 1;

    private final Path socketDirectory;
    private final String prefix;
    private final String suffix;
    private final int connectTimeoutMs;

    private IpcEndpoint(
            final Path socketDirectory, final String prefix, final String suffix, final int connectTimeoutMs) {
        Platform.requireSupported();
        this.socketDirectory = socketDirectory;
        this.prefix = Objects.requireNonNull(prefix);
        this.suffix = Objects.requireNonNull(suffix);
        this.connectTimeoutMs = connectTimeoutMs;
    }

    /**
     * Returns the endpoint that this host's C libraries use, honoring {@link #FORCE_FILESYSTEM_SOCKETS}, with the suffix in
     * {@link #NAME_SUFFIX_VARIABLE} if that is set.
     */
    public static IpcEndpoint standard() {
        final IpcEndpoint plain =
                Files.exists(FORCE_FILESYSTEM_SOCKETS) ? filesystem(socketDirectoryOfLibqb()) : abstractNames();
        return plain.withNames("", Objects.requireNonNullElse(System.getenv(NAME_SUFFIX_VARIABLE), ""));
    }

    /** The directory is compiled into libqb, which has no function that returns it. Its makers' default is {@code /var/run}. */
    private static Path socketDirectoryOfLibqb() {
        final boolean isUpstream = Stream.of("libqb.so.100", "libqb.so.0")
                .flatMap(name -> LibraryFiles.content(name).stream())
                .limit(1)
                .anyMatch(library -> !library.contains("\0" + DEFAULT_SOCKET_DIRECTORY + "\0"));
        return isUpstream ? Path.of("/var/run") : DEFAULT_SOCKET_DIRECTORY;
    }

    /** Returns an endpoint that uses abstract socket names. */
    public static IpcEndpoint abstractNames() {
        return new IpcEndpoint(null, "", "", -1);
    }

    /** Returns an endpoint that uses socket files in an existing directory. */
    public static IpcEndpoint filesystem(final Path socketDirectory) {
        return new IpcEndpoint(Objects.requireNonNull(socketDirectory), "", "", -1);
    }

    /** Returns a copy of this endpoint with the given prefix and suffix around service names. */
    public IpcEndpoint withNames(final String newPrefix, final String newSuffix) {
        return new IpcEndpoint(socketDirectory, newPrefix, newSuffix, connectTimeoutMs);
    }

    @Override
    public IpcEndpoint withConnectTimeout(final int timeoutMs) {
        return new IpcEndpoint(socketDirectory, prefix, suffix, timeoutMs);
    }

    /** Returns what follows the service names. */
    public String suffix() {
        return suffix;
    }

    /** Returns the connect timeout in milliseconds, or -1 to wait indefinitely, as the C libraries do. */
    public int connectTimeoutMs() {
        return connectTimeoutMs;
    }

    /** Returns false, because another engine may later bind the same addresses. */
    @Override
    public boolean isClosed() {
        return false;
    }

    /** Returns the socket file of a service, or {@code null} if abstract names are used. */
    public Path socketFile(final String service) {
        return socketDirectory == null ? null : socketDirectory.resolve(prefix + service + suffix);
    }

    /**
     * Writes the address of a service's listening socket.
     *
     * @return the address length
     * @throws IllegalArgumentException if the name is too long
     */
    public int address(final MemorySegment sockaddr, final String service) {
        final Path file = socketFile(service);
        final String name = file == null ? prefix + service + suffix : file.toString();
        if (name.length() > (file == null ? ABSTRACT_NAME_MAX : PATH_MAX)) {
            throw new IllegalArgumentException("socket name too long: name=" + name);
        }
        if (file == null) {
            return SocketAddresses.setUnixAbstract(sockaddr, 0, name);
        }
        // libqb's address length excludes the terminating NUL; the kernel resolves both forms to the same file.
        return SocketAddresses.setUnixPath(sockaddr, 0, name);
    }

    @Override
    public String toString() {
        return (socketDirectory == null ? "@" : socketDirectory + "/") + prefix + "*" + suffix;
    }
}
