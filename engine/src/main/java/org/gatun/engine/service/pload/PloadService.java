package org.gatun.engine.service.pload;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Locale;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.log.LogMarkers;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.service.MessageReader;
import org.gatun.engine.service.MessageWriter;
import org.gatun.engine.service.Service;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.totem.MessageKind;
import org.gatun.ipc.message.RequestHeader;
import org.slf4j.Logger;

/**
 * The pload load generator (service id 4). Setting a cmap key starts it on all nodes. Each node multicasts as fast as
 * the ring allows and exits abruptly once it has received the requested number of messages.
 * <pre>
 *  message  fn  length        offset  type  field
 *  START     0      24            16  u32   messages that each node sends
 *                                 20  u32   their size n
 *  LOAD      1  16, or n ≥ 16     16        anything
 * </pre>
 * The size field in a LOAD header is 16 + n, regardless of the actual length. Source: corosync exec/pload.c. Confined
 * to the ring thread.
 */
public final class PloadService extends Service {
    /** The id of the pload service in node-to-node messages. */
    public static final int ID = 4;
    /** Maximum message size in bytes. */
    static final int SIZE_MAX = 1 << 20;

    private static final int START = 0;
    private static final int LOAD = 1;
    private static final int START_COUNT = 16;
    private static final int START_SIZE = 20;
    private static final int START_LENGTH = 24;

    private static final Logger LOGGER = Loggers.get("PLOAD");
    private static final String KEYS = "pload.";
    private static final String CONSENT = "i_totally_understand_pload_will_crash_my_cluster_and_kill_corosync_on_exit";
    private static final long COUNT_DEFAULT = 1_500_000;
    private static final long SIZE_DEFAULT = 300;
    private static final int EXIT_STATUS = 99;
    private static final double NANOS = 1e9;
    private static final double MEBIBYTE = 1 << 20;

    private final MessageWriter writer = new MessageWriter();
    private ServiceContext context;
    private MemorySegment body = MemorySegment.NULL;
    private boolean started;
    private int targetCount;
    private int size;
    private int sent;
    private int delivered;
    private long firstNs;

    public PloadService() {
        super(ID, "pload", "corosync profile loading service", null);
    }

    @Override
    public void start(final ServiceContext serviceContext) {
        context = serviceContext;
        context.onMessage(START, START_LENGTH, this::onStart);
        context.onMessage(LOAD, 0, (message, nodeId) -> onLoad());
        context.config().track(KEYS, ConfigMap.TRACK_ALL, (key, event, newValue, oldValue) -> keyChanged());
    }

    private void keyChanged() {
        final ConfigMap config = context.config();
        final long count = config.getU32(KEYS + "count", COUNT_DEFAULT);
        long bytes = config.getU32(KEYS + "size", SIZE_DEFAULT);
        if (bytes > SIZE_MAX) {
            bytes = SIZE_MAX;
            LOGGER.warn("pload size limited to {}", SIZE_MAX);
        }
        if (!started && CONSENT.equals(config.getString(KEYS + "start"))) {
            LOGGER.warn("Starting pload!");
            writer.begin(START_LENGTH).putInt(START_COUNT, (int) count).putInt(START_SIZE, (int) bytes);
            context.multicast(START, writer);
        }
    }

    private void onStart(final MessageReader message, final int nodeId) {
        if (started) {
            return;
        }
        final int bytes = message.getInt(START_SIZE);
        if (Integer.compareUnsigned(bytes, SIZE_MAX) > 0) {
            LOGGER.warn(
                    "Rejected the pload request from node {}: size={}, limit={}",
                    Integer.toUnsignedString(nodeId),
                    Integer.toUnsignedString(bytes),
                    SIZE_MAX);
            return;
        }
        started = true;
        targetCount = message.getInt(START_COUNT);
        size = bytes;
        body = Arena.ofAuto().allocate(Math.max(0, size - RequestHeader.LENGTH));
        context.onNextToken(this::send);
    }

    /** Sends messages until the send queue is full, then continues after the next token visit. */
    private void send() {
        final int declaredSize = RequestHeader.LENGTH + size;
        writer.begin(RequestHeader.LENGTH);
        do {
            if (!context.multicast(LOAD, declaredSize, MessageKind.AGREED, writer, body, 0, (int) body.byteSize())) {
                context.onNextToken(this::send);
                return;
            }
            sent++;
        } while (Integer.compareUnsigned(sent, targetCount) < 0);
        if (sent != targetCount) {
            // As in corosync, a count of 0 keeps sending until the counter wraps.
            context.onNextToken(this::send);
        }
    }

    private void onLoad() {
        if (delivered == 0) {
            firstNs = System.nanoTime();
        }
        delivered++;
        if (delivered == targetCount) {
            report((System.nanoTime() - firstNs) / NANOS);
            LOGGER.warn("Stopping corosync the hard way");
            context.control().exitNow(EXIT_STATUS, "the pload test has finished");
        }
    }

    private void report(final double seconds) {
        final double messages = Integer.toUnsignedLong(delivered);
        LOGGER.info(
                LogMarkers.NOTICE,
                "{}",
                String.format(
                        Locale.ROOT,
                        "%5d Writes %d bytes per write %7.3f seconds runtime, %9.3f TP/S, %9.3f MB/S.",
                        delivered,
                        size,
                        seconds,
                        messages / seconds,
                        messages * size / seconds / MEBIBYTE));
    }
}
