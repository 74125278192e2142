package org.gatun.client;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.gatun.client.MessageReader.MalformedException;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.message.CmapMessages;
import org.gatun.ipc.message.Marshal;
import org.jspecify.annotations.Nullable;

/**
 * A connection to one of an engine's key-value maps. A key has 3 to 255 characters from {@code a-z A-Z 0-9 . _ - / :},
 * and a value is typed and at most 16,384 bytes.
 */
public final class Cmap extends ServiceClient {
    /** The kinds of change that can be tracked. */
    public enum Event {
        DELETE(DELETE_FLAG),
        MODIFY(MODIFY_FLAG),
        ADD(ADD_FLAG);

        private final int flag;

        Event(final int flag) {
            this.flag = flag;
        }
    }

    private static final int KEY_MAX = 255;
    private static final int VALUE_MAX = 16_384;
    /** The maximum length in bytes of a value that is read, including a string's terminating NUL. */
    private static final int GET_MAX = VALUE_MAX + 1;

    private static final int DELETE_FLAG = 1;
    private static final int MODIFY_FLAG = 2;
    private static final int ADD_FLAG = 4;
    private static final int PREFIX_FLAG = 8;

    /** The listeners by track instance. One thread may add and remove them while another dispatches. */
    private final Map<Long, CmapListener> listeners = new ConcurrentHashMap<>();

    private long nextInstance = 1;

    private Cmap(final ClientEndpoint endpoint) throws CsException {
        super(endpoint, "cmap", CmapMessages.SET_VALUE + VALUE_MAX, CmapMessages.GET_RESPONSE_VALUE + GET_MAX);
    }

    /** Connects to the local engine's configuration map. See {@link #open(ClientEndpoint, CmapMap)}. */
    public static Cmap open() throws CsException {
        return open(IpcEndpoint.standard(), CmapMap.ICMAP);
    }

    /**
     * Connects to a map.
     *
     * @throws CsException TRY_AGAIN if the engine is starting; ACCESS if permission is denied; LIBRARY or NOT_EXIST if
     *     no engine is running
     */
    public static Cmap open(final ClientEndpoint endpoint, final CmapMap map) throws CsException {
        Objects.requireNonNull(map);
        final Cmap cmap = new Cmap(endpoint);
        cmap.putU32(CmapMessages.HANDLE, map == CmapMap.STATS ? CmapMessages.MAP_STATS : CmapMessages.MAP_ICMAP);
        final CsError error = cmap.call(CmapMessages.SET_CURRENT_MAP, CmapMessages.HANDLE_REQUEST_LENGTH);
        if (error != CsError.OK) {
            cmap.close();
            throw new CsException("map", error);
        }
        return cmap;
    }

    /**
     * Writes the key into the request buffer.
     *
     * @return false if the key is too long
     */
    private boolean putKey(final String key) {
        if (key.getBytes(StandardCharsets.UTF_8).length > KEY_MAX) {
            return false;
        }
        Marshal.putName(request, CmapMessages.KEY, key);
        return true;
    }

    /**
     * Returns the value of a key.
     *
     * @throws CsException NOT_EXIST if there is no such key; NAME_TOO_LONG; TRY_AGAIN
     */
    public CmapValue get(final String key) throws CsException {
        check(key, putKey(key) ? CsError.OK : CsError.NAME_TOO_LONG);
        Marshal.putLong(request, CmapMessages.GET_VALUE_LENGTH, GET_MAX);
        final long length =
                query(key, CmapMessages.GET, CmapMessages.GET_LENGTH).getLong(CmapMessages.GET_RESPONSE_VALUE_LENGTH);
        final CmapValue value =
                value(response, CmapMessages.GET_RESPONSE_TYPE, CmapMessages.GET_RESPONSE_VALUE, length);
        if (value == null) {
            throw response.malformed();
        }
        return value;
    }

    private static @Nullable CmapValue value(
            final MessageReader message, final int typeOffset, final long offset, final long length)
            throws MalformedException {
        return CmapValue.of(CmapType.of(message.getU8(typeOffset)), message.getBytes(offset, length));
    }

    /**
     * Returns the value like {@link #get(String)}, and checks its type.
     *
     * @throws CsException additionally INVALID_PARAM if the value has another type
     */
    public CmapValue get(final String key, final CmapType type) throws CsException {
        final CmapValue value = get(key);
        check(key, value.type() == type ? CsError.OK : CsError.INVALID_PARAM);
        return value;
    }

    /** Returns the value like {@link #get(String)}, or empty if there is no such key. */
    public Optional<CmapValue> find(final String key) throws CsException {
        try {
            return Optional.of(get(key));
        } catch (final CsException e) {
            if (e.error() == CsError.NOT_EXIST) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /**
     * Creates a key, or replaces its value and type.
     *
     * @return OK; ACCESS if the key is read-only; NAME_TOO_LONG if the name is invalid; INVALID_PARAM if the value is
     *     too long; NO_MEMORY
     */
    public CsError set(final String key, final CmapValue value) {
        final byte[] bytes = value.bytes();
        // The engine appends a string's terminating NUL, which does not count towards the limit.
        final int length = value.type() == CmapType.STRING ? bytes.length - 1 : bytes.length;
        if (length > VALUE_MAX) {
            return CsError.INVALID_PARAM;
        }
        if (!putKey(key)) {
            return CsError.NAME_TOO_LONG;
        }
        Marshal.putLong(request, CmapMessages.SET_VALUE_LENGTH, length);
        Marshal.putLong(request, CmapMessages.SET_TYPE, value.type().number());
        MemorySegment.copy(bytes, 0, request, ValueLayout.JAVA_BYTE, CmapMessages.SET_VALUE, length);
        return call(CmapMessages.SET, CmapMessages.SET_VALUE + length);
    }

    /**
     * Deletes a key.
     *
     * @return OK; NOT_EXIST; ACCESS if the key is read-only; NAME_TOO_LONG
     */
    public CsError delete(final String key) {
        return putKey(key) ? call(CmapMessages.DELETE, CmapMessages.KEY_REQUEST_LENGTH) : CsError.NAME_TOO_LONG;
    }

    /**
     * Adds to an integer value, wrapping around on overflow.
     *
     * @return OK; NOT_EXIST; INVALID_PARAM if the value is not an integer; ACCESS if the key is read-only
     */
    public CsError adjust(final String key, final int step) {
        if (!putKey(key)) {
            return CsError.NAME_TOO_LONG;
        }
        putU32(CmapMessages.ADJUST_STEP, step);
        return call(CmapMessages.ADJUST, CmapMessages.ADJUST_LENGTH);
    }

    /** Returns the keys with the given prefix in ascending byte order. An empty prefix matches all keys. */
    public List<String> keys(final String prefix) throws CsException {
        return list(prefix).stream().map(CmapKey::name).toList();
    }

    /** Returns the same keys as {@link #keys}, with the types and lengths of their values. */
    public List<CmapKey> list(final String prefix) throws CsException {
        check(prefix, putKey(prefix) ? CsError.OK : CsError.NAME_TOO_LONG);
        query("iteration", CmapMessages.ITERATION_INITIALISE, CmapMessages.KEY_REQUEST_LENGTH);
        return iterate(
                CmapMessages.ITERATION_NEXT,
                CmapMessages.ITERATION_FINALISE,
                at -> new CmapKey(
                        response.getName(at + CmapMessages.NEXT_KEY),
                        CmapType.of(response.getU8(at + CmapMessages.NEXT_TYPE)),
                        response.getLong(at + CmapMessages.NEXT_VALUE_LENGTH)));
    }

    /**
     * Subscribes to changes of a key, which need not exist yet.
     *
     * @param eventTypes the kinds of change to report; the statistics map rejects some combinations
     * @throws CsException INVALID_PARAM; NOT_SUPPORTED; NAME_TOO_LONG
     */
    public CmapTrack track(final String key, final Collection<Event> eventTypes, final CmapListener listener)
            throws CsException {
        return track(key, eventTypes, 0, listener);
    }

    /** Subscribes to changes of all keys with the given prefix; see {@link #track}. */
    public CmapTrack trackPrefix(final String prefix, final Collection<Event> eventTypes, final CmapListener listener)
            throws CsException {
        return track(prefix, eventTypes, PREFIX_FLAG, listener);
    }

    private CmapTrack track(
            final String key, final Collection<Event> eventTypes, final int moreFlags, final CmapListener listener)
            throws CsException {
        Objects.requireNonNull(listener);
        check(key, putKey(key) ? CsError.OK : CsError.NAME_TOO_LONG);
        int flags = moreFlags;
        for (final Event event : eventTypes) {
            flags |= event.flag;
        }
        final long instance = nextInstance++;
        Marshal.putLong(request, CmapMessages.TRACK_FLAGS, flags);
        Marshal.putLong(request, CmapMessages.TRACK_INSTANCE, instance);
        listeners.put(instance, listener);
        try {
            query(key, CmapMessages.TRACK_ADD, CmapMessages.TRACK_ADD_LENGTH);
            final long handle = response.getLong(CmapMessages.RESPONSE_HANDLE);
            return new CmapTrack(() -> deleteTrack(instance, handle));
        } catch (final CsException e) {
            listeners.remove(instance);
            throw e;
        }
    }

    private CsError deleteTrack(final long instance, final long handle) {
        listeners.remove(instance);
        Marshal.putLong(request, CmapMessages.HANDLE, handle);
        return call(CmapMessages.TRACK_DELETE, CmapMessages.HANDLE_REQUEST_LENGTH);
    }

    @Override
    void onEvent(final int id, final MessageReader event) throws MalformedException {
        if (id != CmapMessages.TRACK_EVENT) {
            throw event.malformed();
        }
        final CmapListener.Change change = switch (event.getInt(CmapMessages.EVENT_KIND)) {
            case DELETE_FLAG -> CmapListener.Change.DELETED;
            case MODIFY_FLAG -> CmapListener.Change.MODIFIED;
            case ADD_FLAG -> CmapListener.Change.ADDED;
            default -> throw event.malformed();
        };
        final long newLength = event.getLong(CmapMessages.EVENT_NEW_LENGTH);
        final long oldLength = event.getLong(CmapMessages.EVENT_OLD_LENGTH);
        // An event may still be in flight after its track has been deleted.
        final CmapListener listener = listeners.get(event.getLong(CmapMessages.EVENT_INSTANCE));
        if (listener != null) {
            listener.changed(
                    change,
                    event.getName(CmapMessages.EVENT_KEY),
                    value(event, CmapMessages.EVENT_NEW_TYPE, CmapMessages.EVENT_VALUES, newLength),
                    value(event, CmapMessages.EVENT_OLD_TYPE, CmapMessages.EVENT_VALUES + newLength, oldLength));
        }
    }
}
