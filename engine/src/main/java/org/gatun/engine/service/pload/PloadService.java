package org.gatun.engine.service.pload;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Locale;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.log.LogMarkers;
import org.gatun.engine.service.ExecHeader;
import org.gatun.engine.service.Service;
import org.gatun.engine.service.ServiceContext;
import org.gatun.ipc.message.Marshal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The pload load generator (service id 4). Setting a cmap key starts it on all nodes. Each node multicasts as fast as
 * the ring allows and exits abruptly once it has received the requested number of messages. Confined to the service
 * thread.
 */
public final class PloadService extends Service {
    /** The id of the pload service in node-to-node messages. */
    public static final int ID = 4;
    /** Maximum message size in bytes. */
    static final int SIZE_MAX = 1 << 20;

    private static final Logger LOGGER = LoggerFactory.getLogger("PLOAD");
    private static final String KEYS = "pload.";
    private static final String CONSENT = "i_totally_understand_pload_will_crash_my_cluster_and_kill_corosync_on_exit";
    private static final long COUNT_DEFAULT = 1_500_000;
    private static final long SIZE_DEFAULT = 300;
    private static final int EXIT_STATUS = 99;
    private static final double NANOS = 1e9;
    private static final double MEBIBYTE = 1 << 20;

    private final MemorySegment head = Arena.ofAuto().allocate(PloadExecMessages.START_LENGTH, 8);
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
        registerExecHandlers(this::onStart, this::onLoad);
    }

    @Override
    public void start(final ServiceContext serviceContext) {
        context = serviceContext;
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
            ExecHeader.put(head, 0, ID, PloadExecMessages.START, PloadExecMessages.START_LENGTH);
            Marshal.putInt(head, PloadExecMessages.START_COUNT, (int) count);
            Marshal.putInt(head, PloadExecMessages.START_SIZE, (int) bytes);
            context.multicast(this, PloadExecMessages.START, head, PloadExecMessages.START_LENGTH);
        }
    }

    private void onStart(final int nodeId, final MemorySegment message, final long offset, final int length) {
        if (started || length < PloadExecMessages.START_LENGTH) {
            return;
        }
        final int bytes = Marshal.getInt(message, offset + PloadExecMessages.START_SIZE);
        if (Integer.compareUnsigned(bytes, SIZE_MAX) > 0) {
            LOGGER.warn(
                    "Rejected the pload request from node {}: size={}, limit={}",
                    Integer.toUnsignedString(nodeId),
                    Integer.toUnsignedString(bytes),
                    SIZE_MAX);
            return;
        }
        started = true;
        targetCount = Marshal.getInt(message, offset + PloadExecMessages.START_COUNT);
        size = bytes;
        body = Arena.ofAuto().allocate(Math.max(0, size - ExecHeader.LENGTH));
        context.onNextToken(this::send);
    }

    /** Sends messages until the send queue is full, then continues after the next token visit. */
    private void send() {
        ExecHeader.put(head, 0, ID, PloadExecMessages.LOAD, ExecHeader.LENGTH + size);
        do {
            if (!context.multicast(
                    this, PloadExecMessages.LOAD, false, head, 0, ExecHeader.LENGTH, body, 0, (int) body.byteSize())) {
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

    private void onLoad(final int nodeId, final MemorySegment message, final long offset, final int length) {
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
