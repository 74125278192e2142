package org.gatun.engine.service.cmap;

import static org.gatun.engine.service.ClientRequestType.unthrottled;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Supplier;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.cmap.ConfigValueType;
import org.gatun.engine.config.cmap.KeyChangeListener;
import org.gatun.engine.config.model.ConfigSummary;
import org.gatun.engine.service.MessageReader;
import org.gatun.engine.service.MessageWriter;
import org.gatun.engine.service.Service;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.service.ServiceTimers;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CmapMessages;
import org.gatun.ipc.server.ConnectedClient;
import org.gatun.ipc.server.UserQuota;

/**
 * The cmap service (id 0): gives local clients access to this node's configuration keys and statistics. Confined to the
 * ring thread.
 */
public final class CmapService extends Service {
    /** The id of the cmap service in node-to-node messages. */
    public static final int ID = 0;

    private static final long POLL_NS = 1_500_000_000L;
    /** Largest value buffer of a get request, in bytes. The response must fit into the client's response ring. */
    private static final long VALUE_CAPACITY_MAX = (1 << 20) - CmapMessages.GET_RESPONSE_VALUE;
    /** Prefix of the keys that trigger a dump. The response waits for the dump, because the client reads it next. */
    private static final String DUMP_KEY_PREFIX = "runtime.blackbox.";
    /** Limit on iterations and tracks across all clients. Each uses memory, and every key change scans all tracks. */
    private static final int HANDLES_MAX = 8192;
    /** The handles that each connection may hold besides, so that a tool works even if a program has taken the rest. */
    private static final int OWN_HANDLES = 4;

    private final StatisticsMap statistics;
    private final UserQuota handles = new UserQuota(HANDLES_MAX);
    private final MessageWriter writer = new MessageWriter();
    /** The actions that close the tracks of disconnected clients. */
    private final Queue<Runnable> abandonedTracks = new ArrayDeque<>();

    private ServiceContext context;
    private ConfigVersionExchange versions;
    private String summary = "";
    private TrackEventDispatcher events;
    private ServiceTimers.Timer closeTimer;
    private ServiceTimers.Timer poll;

    /** Creates the service. Clients can select the given statistics instead of the configuration map. */
    public CmapService(final StatisticsMap statistics) {
        super(ID, "cmap", "corosync configuration map access", "cmap");
        this.statistics = statistics;
    }

    /** Sets the summary of this node's configuration, and reports a change to the other members. */
    public void setSummary(final ConfigSummary latest) {
        final String before = summary;
        summary = latest.toText();
        if (versions != null && !summary.equals(before)) {
            versions.announce();
        }
    }

    @Override
    public void start(final ServiceContext serviceContext) {
        context = serviceContext;
        events = new TrackEventDispatcher(context.timers());
        closeTimer = context.timers().create(this::closeAbandonedTracks);
        context.onRequests(
                unthrottled(CmapMessages.SET_VALUE, this::set),
                unthrottled(CmapMessages.KEY_REQUEST_LENGTH, this::delete),
                unthrottled(CmapMessages.GET_LENGTH, this::get),
                unthrottled(CmapMessages.ADJUST_LENGTH, this::adjust),
                unthrottled(CmapMessages.KEY_REQUEST_LENGTH, this::iterationInitialise),
                unthrottled(CmapMessages.HANDLE_REQUEST_LENGTH, this::iterationNext),
                unthrottled(CmapMessages.HANDLE_REQUEST_LENGTH, this::iterationFinalise),
                unthrottled(CmapMessages.TRACK_ADD_LENGTH, this::trackAdd),
                unthrottled(CmapMessages.HANDLE_REQUEST_LENGTH, this::trackDelete),
                unthrottled(CmapMessages.HANDLE_REQUEST_LENGTH, this::setCurrentMap));
        versions = new ConfigVersionExchange(context, statistics, () -> summary);
        context.onSynchronisation(versions);
        poll = context.timers().create(() -> {
            statistics.poll();
            poll.start(POLL_NS);
        });
        poll.start(POLL_NS);
    }

    @Override
    public void stop() {
        poll.cancel();
    }

    @Override
    public void membershipChanged(final int[] left, final int[] joined) {
        for (final int nodeId : left) {
            statistics.removeUntracked(ConfigSummary.key(nodeId));
        }
    }

    @Override
    public void connected(final ConnectedClient client) {
        client.attach(new CmapConnection(context.config(), statistics));
    }

    @Override
    public void disconnected(final ConnectedClient client) {
        final CmapConnection connection = connection(client);
        final int uid = client.uid();
        final int shared = Math.max(0, connection.handles() - OWN_HANDLES);
        for (final CmapConnection.ClientTrack track : connection.tracks.values()) {
            track.recipient().cancel();
            abandonedTracks.add(track.unsubscribe());
        }
        abandonedTracks.add(() -> handles.release(uid, shared));
        events.onDisconnected(client);
        connection.tracks.clear();
        connection.iterations.clear();
        closeAbandonedTracks();
    }

    /** Closes tracks for one duty cycle at a time. Each scans all keys and tracks, and a client may have thousands. */
    private void closeAbandonedTracks() {
        final long beginNs = System.nanoTime();
        while (!abandonedTracks.isEmpty() && System.nanoTime() - beginNs < TrackEventDispatcher.CYCLE_BUDGET_NS) {
            abandonedTracks.remove().run();
        }
        if (!abandonedTracks.isEmpty()) {
            closeTimer.start(0);
        }
    }

    private void set(final ConnectedClient client, final MessageReader request) {
        final long length = request.getLong(CmapMessages.SET_VALUE_LENGTH);
        final ConfigValueType type = ConfigValueType.of(request.getU8(CmapMessages.SET_TYPE));
        ConfigValue value = null;
        if (type != null && length >= 0 && length <= request.length() - CmapMessages.SET_VALUE) {
            final MemorySegment bytes = request.segment().asSlice(request.offsetOf(CmapMessages.SET_VALUE), length);
            value = ConfigValue.fromBytes(type, bytes.toArray(ValueLayout.JAVA_BYTE));
        }
        final String key = request.getName(CmapMessages.KEY);
        final CsError error =
                events.isFull() ? CsError.TRY_AGAIN : connection(client).set(key, value);
        replyToChange(client, CmapMessages.SET, key, error);
    }

    private void delete(final ConnectedClient client, final MessageReader request) {
        final String key = request.getName(CmapMessages.KEY);
        final CsError error =
                events.isFull() ? CsError.TRY_AGAIN : connection(client).delete(key);
        replyToChange(client, CmapMessages.DELETE, key, error);
    }

    private void replyToChange(final ConnectedClient client, final int id, final String key, final CsError error) {
        if (key.startsWith(DUMP_KEY_PREFIX)) {
            context.control().logs().afterDump(() -> writer.replyStatus(client, id, error));
        } else {
            writer.replyStatus(client, id, error);
        }
    }

    private void get(final ConnectedClient client, final MessageReader request) {
        final long capacity = request.getLong(CmapMessages.GET_VALUE_LENGTH);
        final ConfigValue value = connection(client).read(request.getName(CmapMessages.KEY), capacity);
        writer.begin(CmapMessages.GET_RESPONSE_VALUE);
        CsError error = CsError.OK;
        if (value == null) {
            error = CsError.NOT_EXIST;
        } else if (capacity < 0 || capacity > VALUE_CAPACITY_MAX) {
            error = CsError.NO_MEMORY;
        } else if (capacity > 0 && capacity < value.length()) {
            error = CsError.INVALID_PARAM;
        } else {
            writer.begin(CmapMessages.GET_RESPONSE_VALUE + (int) capacity)
                    .putLong(CmapMessages.GET_RESPONSE_VALUE_LENGTH, value.length())
                    .putU8(CmapMessages.GET_RESPONSE_TYPE, value.type().code());
            value.copyTo(writer.segment(), CmapMessages.GET_RESPONSE_VALUE, (int) capacity);
        }
        writer.reply(client, CmapMessages.GET, error);
    }

    private void adjust(final ConnectedClient client, final MessageReader request) {
        final String key = request.getName(CmapMessages.KEY);
        final int step = request.getInt(CmapMessages.ADJUST_STEP);
        final CsError error =
                events.isFull() ? CsError.TRY_AGAIN : connection(client).adjust(key, step);
        writer.replyStatus(client, CmapMessages.ADJUST, error);
    }

    private void iterationInitialise(final ConnectedClient client, final MessageReader request) {
        if (!acquireHandle(client)) {
            replyHandle(client, CmapMessages.ITERATION_INITIALISE, 0, CsError.NO_MEMORY);
            return;
        }
        final CmapConnection connection = connection(client);
        final long handle = connection.newHandle();
        connection.iterations.put(handle, connection.iterate(optionalKey(request)));
        replyHandle(client, CmapMessages.ITERATION_INITIALISE, handle, CsError.OK);
    }

    private void iterationNext(final ConnectedClient client, final MessageReader request) {
        final CmapConnection connection = connection(client);
        final Supplier<String> iteration = connection.iterations.get(request.getLong(CmapMessages.HANDLE));
        final String key = iteration == null ? null : iteration.get();
        final ConfigValue value = key == null ? null : connection.get(key);
        writer.begin(CmapMessages.NEXT_RESPONSE_LENGTH);
        if (value == null) {
            final CsError error = iteration == null ? CsError.BAD_HANDLE : CsError.NO_SECTIONS;
            writer.reply(client, CmapMessages.ITERATION_NEXT, error);
        } else {
            writer.putName(CmapMessages.NEXT_KEY, key)
                    .putLong(CmapMessages.NEXT_VALUE_LENGTH, connection.listedLength(value))
                    .putU8(CmapMessages.NEXT_TYPE, value.type().code())
                    .reply(client, CmapMessages.ITERATION_NEXT, CsError.OK);
        }
    }

    private void iterationFinalise(final ConnectedClient client, final MessageReader request) {
        final boolean known = connection(client).iterations.remove(request.getLong(CmapMessages.HANDLE)) != null;
        if (known) {
            releaseHandle(client);
        }
        writer.replyStatus(client, CmapMessages.ITERATION_FINALISE, known ? CsError.OK : CsError.BAD_HANDLE);
    }

    private void trackAdd(final ConnectedClient client, final MessageReader request) {
        if (!acquireHandle(client)) {
            replyHandle(client, CmapMessages.TRACK_ADD, 0, CsError.NO_MEMORY);
            return;
        }
        final CmapConnection connection = connection(client);
        final int flags = request.getInt(CmapMessages.TRACK_FLAGS);
        final var recipient = new TrackEventDispatcher.Recipient(client, request.getLong(CmapMessages.TRACK_INSTANCE));
        final KeyChangeListener listener = (key, kind, now, before) -> events.report(recipient, key, kind, now, before);
        final boolean isValid = (flags & ~ConfigMap.TRACK_ALL) == 0;
        final Runnable unsubscribe = isValid ? connection.track(optionalKey(request), flags, listener) : null;
        if (unsubscribe == null) {
            releaseHandle(client);
            replyHandle(client, CmapMessages.TRACK_ADD, 0, isValid ? CsError.NOT_SUPPORTED : CsError.INVALID_PARAM);
        } else {
            final long handle = connection.newHandle();
            connection.tracks.put(handle, new CmapConnection.ClientTrack(recipient, unsubscribe));
            replyHandle(client, CmapMessages.TRACK_ADD, handle, CsError.OK);
        }
    }

    private void trackDelete(final ConnectedClient client, final MessageReader request) {
        final var track = connection(client).tracks.remove(request.getLong(CmapMessages.HANDLE));
        if (track == null) {
            replyHandle(client, CmapMessages.TRACK_DELETE, 0, CsError.BAD_HANDLE);
        } else {
            track.recipient().cancel();
            track.unsubscribe().run();
            releaseHandle(client);
            replyHandle(client, CmapMessages.TRACK_DELETE, track.recipient().instance, CsError.OK);
        }
    }

    private void setCurrentMap(final ConnectedClient client, final MessageReader request) {
        final CsError error = connection(client).select(request.getInt(CmapMessages.HANDLE));
        writer.replyStatus(client, CmapMessages.SET_CURRENT_MAP_RESPONSE, error);
    }

    /** Called before a handle is added to its connection. */
    private boolean acquireHandle(final ConnectedClient client) {
        return connection(client).handles() < OWN_HANDLES || handles.tryAcquire(client.uid(), 1);
    }

    /** Called after a handle has been removed from its connection. */
    private void releaseHandle(final ConnectedClient client) {
        if (connection(client).handles() >= OWN_HANDLES) {
            handles.release(client.uid(), 1);
        }
    }

    private void replyHandle(final ConnectedClient client, final int id, final long handle, final CsError error) {
        writer.begin(CmapMessages.HANDLE_RESPONSE_LENGTH).putLong(CmapMessages.RESPONSE_HANDLE, handle);
        writer.reply(client, id, error);
    }

    private static CmapConnection connection(final ConnectedClient client) {
        return (CmapConnection) client.attachment();
    }

    /** Returns the prefix or key name of a request. The length field only indicates whether a name is present. */
    private static String optionalKey(final MessageReader request) {
        return request.getU16(CmapMessages.KEY) == 0 ? "" : request.getName(CmapMessages.KEY);
    }
}
