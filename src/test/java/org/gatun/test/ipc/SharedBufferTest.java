package org.gatun.test.ipc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.gatun.ipc.CsErrorMapper;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.client.IpcClient;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.ResponseHeader;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.CpgRecorderGroup;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.hosts.HostThread;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that other clients lose no messages when one client truncates its zero-copy buffer files or sends oversized
 * messages from them.
 */
@Tag("interop")
class SharedBufferTest {
    private static final String LOAD = "200:1:1400 5:1:100000";
    private static final int ROUNDS = 60;
    private static final int TOO_LONG = 2_000_000;
    private static final int LONG = 150_000;
    private static final int TOKEN = 8;
    private static final int REQUEST = 16;

    static Stream<EngineMix> mixes() {
        return EngineMix.selected("GC");
    }

    @ParameterizedTest
    @MethodSource("mixes")
    void shouldDeliverOtherMessagesWhenZeroCopyBufferIsInvalid(final EngineMix mix) throws IOException {
        try (Cluster cluster = new Cluster(mix, ClusterSettings.QUICK, 55).start();
                CpgRecorderGroup group = new CpgRecorderGroup(cluster, "others").join(mix.nodeIds());
                HostThread host = new HostThread(cluster.engine(1).host());
                IpcClient client = host.call(() -> IpcClient.connect(IpcEndpoint.abstractNames(), "cpg"))) {
            group.mark("hostile");
            join(client);
            for (int i = 0; i < ROUNDS; i++) {
                if (i % (ROUNDS / 3) == 0) {
                    group.send(mix.nodeIds(), i, LOAD);
                }
                assertEquals(CsError.INVALID_PARAM, send(client, TOO_LONG, /* truncate= */ false));
                assertEquals(CsError.LIBRARY, send(client, LONG, /* truncate= */ true));
            }
            group.awaitSent(mix.nodeIds(), 3);
            group.mark("after");
            group.assertSameSection("hostile", mix.nodeIds());
            assertEquals(List.of(), group.changes(1, "hostile"));
        }
    }

    private static CsError call(final IpcClient client, final MemorySegment request) {
        final MemorySegment response = MemorySegment.ofArray(new byte[CpgMessages.MEMBERSHIP_RESPONSE_LENGTH]);
        final int rc = client.call(request, (int) request.byteSize(), MemorySegment.NULL, 0, 0, response);
        return rc < 0 ? CsErrorMapper.ofResult(rc) : CsError.of(ResponseHeader.error(response, 0));
    }

    private static MemorySegment request(final int id, final int length) {
        final MemorySegment request = MemorySegment.ofArray(new byte[length]);
        RequestHeader.put(request, 0, id, length);
        return request;
    }

    private static CsError callWithRetry(final IpcClient client, final MemorySegment request) {
        final CsError[] error = new CsError[1];
        Await.holdsWithin(Await.TIMEOUT, Duration.ZERO, () -> (error[0] = call(client, request)) != CsError.TRY_AGAIN);
        return error[0];
    }

    private static void join(final IpcClient client) {
        final MemorySegment request = MemorySegment.ofArray(new byte[CpgMessages.JOIN_LENGTH]);
        CpgMessages.putJoin(
                request,
                0,
                "hostile".getBytes(StandardCharsets.US_ASCII),
                (int) ProcessHandle.current().pid(),
                0);
        assertEquals(CsError.OK, callWithRetry(client, request));
    }

    /**
     * Sends a zero-copy message of the given length from a new file, optionally truncating the file to one page first.
     */
    private static CsError send(final IpcClient client, final int length, final boolean truncate) throws IOException {
        final int size = REQUEST + CpgMessages.MULTICAST_DATA + length;
        final Path file = Files.createTempFile(Path.of("/dev/shm"), "gatun-test-", "");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            final ByteBuffer view =
                    channel.map(FileChannel.MapMode.READ_WRITE, 0, size).order(ByteOrder.nativeOrder());
            final MemorySegment allocate = request(CpgMessages.ZERO_COPY_ALLOC, CpgMessages.ALLOC_LENGTH);
            Marshal.putLong(allocate, CpgMessages.ALLOC_MAP_SIZE, size);
            Marshal.putText(allocate, CpgMessages.ALLOC_PATH, CpgMessages.ALLOC_PATH_CAPACITY, file.toString());
            assertEquals(CsError.OK, callWithRetry(client, allocate));
            final long token = view.getLong(TOKEN);
            assertTrue(token != 0 && Files.notExists(file));
            view.putInt(REQUEST + CpgMessages.MULTICAST_MESSAGE_LENGTH, length);
            if (truncate) {
                channel.truncate(4096);
            }
            final MemorySegment execute = request(CpgMessages.ZERO_COPY_EXECUTE, CpgMessages.EXECUTE_LENGTH);
            Marshal.putLong(execute, CpgMessages.EXECUTE_SERVER_ADDRESS, token);
            final CsError error = callWithRetry(client, execute);
            final MemorySegment free = request(CpgMessages.ZERO_COPY_FREE, CpgMessages.FREE_LENGTH);
            Marshal.putLong(free, CpgMessages.FREE_SERVER_ADDRESS, token);
            assertEquals(CsError.OK, callWithRetry(client, free));
            return error;
        }
    }
}
