package org.gatun.engine.service.cmap;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Map;
import java.util.function.Supplier;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.cmap.ConfigValueType;
import org.gatun.engine.service.ClientSession;
import org.gatun.engine.service.EngineControl;
import org.gatun.engine.service.ServiceTimers;
import org.gatun.engine.service.cmap.CmapConnection.ClientTrack;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CmapMessages;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.server.UserQuota;

/** Handles cmap client requests. Not thread-safe. */
final class CmapRequestHandler {
    /**
     * Largest value buffer, in bytes, that a get request may specify. The response must fit into the client's response
     * ring.
     */
    private static final long VALUE_CAPACITY_MAX = (1 << 20) - CmapMessages.GET_RESPONSE_VALUE;

    /**
     * Prefix of the keys that trigger a dump. The response is delayed until the dump is written, because the client
     * reads it next.
     */
    private static final String DUMP_KEY_PREFIX = "runtime.blackbox.";

    private final EngineControl control;
    private final CmapView[] maps;
    /** Limit on iterations and tracks across all clients. Each uses memory, and every key change scans all tracks. */
    private static final int HANDLES_MAX = 8192;

    private final UserQuota handles = new UserQuota(HANDLES_MAX);
    private final MemorySegment largeResponse =
            Arena.ofAuto().allocate(CmapMessages.GET_RESPONSE_VALUE + VALUE_CAPACITY_MAX, 8);
    private final MemorySegment response = Arena.ofAuto().allocate(CmapMessages.NEXT_RESPONSE_LENGTH, 8);
    private final TrackEventDispatcher events;
    private final TrackReaper trackReaper;

    /**
     * Creates the request handler.
     *
     * @param maps the selectable maps, indexed by the map number in client requests
     */
    CmapRequestHandler(final EngineControl control, final ServiceTimers timers, final CmapView... maps) {
        this.control = control;
        this.events = new TrackEventDispatcher(timers);
        this.trackReaper = new TrackReaper(timers);
        this.maps = maps;
    }

    void connected(final ClientSession session) {
        session.attach(new CmapConnection(maps[CmapMessages.MAP_ICMAP]));
    }

    void disconnected(final ClientSession session) {
        final CmapConnection connection = connection(session);
        final int uid = session.uid();
        for (final ClientTrack track : connection.tracks.values()) {
            track.recipient().cancel();
            trackReaper.add(() -> {
                close(track);
                handles.release(uid, 1);
            });
        }
        events.onDisconnected(session);
        handles.release(uid, connection.iterations.size());
        connection.tracks.clear();
        connection.iterations.clear();
        trackReaper.drain();
    }

    void set(final ClientSession session, final MemorySegment request, final long offset, final int length) {
        final long valueLength = Marshal.getLong(request, offset + CmapMessages.SET_VALUE_LENGTH);
        final ConfigValueType type = ConfigValueType.of(Marshal.getU8(request, offset + CmapMessages.SET_TYPE));
        ConfigValue value = null;
        if (type != null && valueLength >= 0 && valueLength <= length - CmapMessages.SET_VALUE) {
            value = ConfigValue.fromBytes(
                    type,
                    request.asSlice(offset + CmapMessages.SET_VALUE, valueLength)
                            .toArray(ValueLayout.JAVA_BYTE));
        }
        final String key = key(request, offset);
        replyToChange(
                session,
                CmapMessages.SET,
                key,
                events.isFull() ? CsError.TRY_AGAIN : connection(session).map.set(key, value));
    }

    void delete(final ClientSession session, final MemorySegment request, final long offset, final int length) {
        final String key = key(request, offset);
        replyToChange(
                session,
                CmapMessages.DELETE,
                key,
                events.isFull() ? CsError.TRY_AGAIN : connection(session).map.delete(key));
    }

    void get(final ClientSession session, final MemorySegment request, final long offset, final int length) {
        final long capacity = Marshal.getLong(request, offset + CmapMessages.GET_VALUE_LENGTH);
        final ConfigValue value = connection(session).map.get(key(request, offset));
        final CsError error;
        if (value == null) {
            error = CsError.NOT_EXIST;
        } else if (capacity < 0 || capacity > VALUE_CAPACITY_MAX) {
            error = CsError.NO_MEMORY;
        } else if (capacity > 0 && capacity < value.length()) {
            error = CsError.INVALID_PARAM;
        } else {
            error = CsError.OK;
        }
        if (error == CsError.OK) {
            final int replyLength = CmapMessages.GET_RESPONSE_VALUE + (int) capacity;
            final MemorySegment reply = largeResponse;
            Marshal.clear(reply, 0, replyLength);
            Marshal.putLong(reply, CmapMessages.GET_RESPONSE_VALUE_LENGTH, value.length());
            Marshal.putU8(reply, CmapMessages.GET_RESPONSE_TYPE, value.type().code());
            value.copyTo(reply, CmapMessages.GET_RESPONSE_VALUE, (int) capacity);
            session.reply(reply, CmapMessages.GET, replyLength, error);
        } else {
            Marshal.clear(response, 0, CmapMessages.GET_RESPONSE_VALUE);
            session.reply(response, CmapMessages.GET, CmapMessages.GET_RESPONSE_VALUE, error);
        }
    }

    void adjust(final ClientSession session, final MemorySegment request, final long offset, final int length) {
        session.reply(
                response,
                CmapMessages.ADJUST,
                events.isFull()
                        ? CsError.TRY_AGAIN
                        : connection(session)
                                .map
                                .adjust(
                                        key(request, offset),
                                        Marshal.getInt(request, offset + CmapMessages.ADJUST_STEP)));
    }

    void iterationInitialise(
            final ClientSession session, final MemorySegment request, final long offset, final int length) {
        final CmapConnection connection = connection(session);
        Marshal.clear(response, 0, CmapMessages.HANDLE_RESPONSE_LENGTH);
        final CsError error = handles.tryAcquire(session.uid(), 1) ? CsError.OK : CsError.NO_MEMORY;
        if (error == CsError.OK) {
            final long handle = connection.newHandle();
            connection.iterations.put(handle, connection.map.iterate(trackedName(request, offset)));
            Marshal.putLong(response, CmapMessages.RESPONSE_HANDLE, handle);
        }
        session.reply(response, CmapMessages.ITERATION_INITIALISE, CmapMessages.HANDLE_RESPONSE_LENGTH, error);
    }

    void iterationNext(final ClientSession session, final MemorySegment request, final long offset, final int length) {
        final CmapConnection connection = connection(session);
        final Supplier<String> iteration =
                connection.iterations.get(Marshal.getLong(request, offset + CmapMessages.HANDLE));
        Marshal.clear(response, 0, CmapMessages.NEXT_RESPONSE_LENGTH);
        final CsError error = iteration == null ? CsError.BAD_HANDLE : putNext(connection.map, iteration);
        session.reply(response, CmapMessages.ITERATION_NEXT, CmapMessages.NEXT_RESPONSE_LENGTH, error);
    }

    private CsError putNext(final CmapView map, final Supplier<String> iteration) {
        final String key = iteration.get();
        final ConfigValue value = key == null ? null : map.get(key);
        if (value == null) {
            return CsError.NO_SECTIONS;
        }
        Marshal.putName(response, CmapMessages.NEXT_KEY, key);
        Marshal.putLong(response, CmapMessages.NEXT_VALUE_LENGTH, map.listedLength(value));
        Marshal.putU8(response, CmapMessages.NEXT_TYPE, value.type().code());
        return CsError.OK;
    }

    void iterationFinalise(
            final ClientSession session, final MemorySegment request, final long offset, final int length) {
        final boolean known =
                connection(session).iterations.remove(Marshal.getLong(request, offset + CmapMessages.HANDLE)) != null;
        if (known) {
            handles.release(session.uid(), 1);
        }
        session.reply(response, CmapMessages.ITERATION_FINALISE, known ? CsError.OK : CsError.BAD_HANDLE);
    }

    void trackAdd(final ClientSession session, final MemorySegment request, final long offset, final int length) {
        final CmapConnection connection = connection(session);
        final int flags = Marshal.getInt(request, offset + CmapMessages.TRACK_FLAGS);
        final long instance = Marshal.getLong(request, offset + CmapMessages.TRACK_INSTANCE);
        long handle = 0;
        CsError error = CsError.NO_MEMORY;
        if (handles.tryAcquire(session.uid(), 1)) {
            final TrackEventDispatcher.Recipient recipient = new TrackEventDispatcher.Recipient(session, instance);
            final AutoCloseable track = connection.map.track(
                    trackedName(request, offset),
                    flags,
                    (key, kind, newValue, oldValue) -> events.report(recipient, key, kind, newValue, oldValue));
            error = track == null ? connection.map.trackError(flags) : CsError.OK;
            if (track != null) {
                handle = connection.newHandle();
                connection.tracks.put(handle, new ClientTrack(track, recipient));
            } else {
                handles.release(session.uid(), 1);
            }
        }
        Marshal.putLong(response, CmapMessages.RESPONSE_HANDLE, handle);
        session.reply(response, CmapMessages.TRACK_ADD, CmapMessages.HANDLE_RESPONSE_LENGTH, error);
    }

    void trackDelete(final ClientSession session, final MemorySegment request, final long offset, final int length) {
        final Map<Long, ClientTrack> tracks = connection(session).tracks;
        final ClientTrack track = tracks.remove(Marshal.getLong(request, offset + CmapMessages.HANDLE));
        if (track != null) {
            close(track);
            handles.release(session.uid(), 1);
        }
        Marshal.putLong(
                response,
                CmapMessages.RESPONSE_HANDLE,
                track == null ? 0 : track.recipient().instance());
        session.reply(
                response,
                CmapMessages.TRACK_DELETE,
                CmapMessages.HANDLE_RESPONSE_LENGTH,
                track == null ? CsError.BAD_HANDLE : CsError.OK);
    }

    void setCurrentMap(final ClientSession session, final MemorySegment request, final long offset, final int length) {
        final CmapConnection connection = connection(session);
        final int number = Marshal.getInt(request, offset + CmapMessages.HANDLE);
        final CsError error;
        if (connection.isBusy()) {
            error = CsError.BUSY;
        } else if (number < 0 || number >= maps.length) {
            error = CsError.NOT_EXIST;
        } else {
            connection.map = maps[number];
            error = CsError.OK;
        }
        session.reply(response, CmapMessages.SET_CURRENT_MAP_RESPONSE, error);
    }

    private static void close(final ClientTrack track) {
        track.recipient().cancel();
        try {
            track.track().close();
        } catch (final Exception e) {
            throw new IllegalStateException("cannot close a cmap tracker", e);
        }
    }

    private static CmapConnection connection(final ClientSession session) {
        return (CmapConnection) session.attachment();
    }

    private static String key(final MemorySegment request, final long offset) {
        return Marshal.getName(request, offset + CmapMessages.KEY);
    }

    /** Returns the prefix or key name of a request. The length field only indicates whether a name is present. */
    private static String trackedName(final MemorySegment request, final long offset) {
        return Marshal.nameLength(request, offset + CmapMessages.KEY) == 0 ? "" : key(request, offset);
    }

    private void replyToChange(final ClientSession session, final int id, final String key, final CsError error) {
        if (key.startsWith(DUMP_KEY_PREFIX)) {
            control.logs().afterDump(() -> session.reply(response, id, error));
        } else {
            session.reply(response, id, error);
        }
    }
}
