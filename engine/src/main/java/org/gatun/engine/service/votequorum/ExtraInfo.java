package org.gatun.engine.service.votequorum;

import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.gatun.engine.service.MessageReader;
import org.gatun.engine.service.MessageWriter;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.VoteQuorumMessages;
import org.gatun.ipc.server.ConnectedClient;

/** The extra information: bytes that the quorum device of a member publishes to the others. Confined to the ring thread. */
final class ExtraInfo {
    private static final byte[] NONE = {};

    private final QuorumCalculator count;
    private final VoteMessages messages;
    private final BiConsumer<Integer, byte[]> listener;
    private final MessageWriter writer = new MessageWriter();
    /** By node id, without empty values. A node's entry may arrive before its votes are counted. */
    private final Map<Integer, byte[]> infos = new HashMap<>();

    ExtraInfo(final QuorumCalculator count, final VoteMessages messages, final BiConsumer<Integer, byte[]> listener) {
        this.count = count;
        this.messages = messages;
        this.listener = listener;
    }

    void set(final ConnectedClient client, final MessageReader request) {
        final byte[] info = read(request, VoteQuorumMessages.ARGUMENT, VoteQuorumMessages.SET_EXTRA_INFO_BYTES);
        final CsError result;
        if (isBarred()) {
            result = CsError.ACCESS;
        } else if (info == null) {
            result = CsError.INVALID_PARAM;
        } else if (!count.us.is(VoteNode.FLAG_QDEVICE_REGISTERED)) {
            result = CsError.NOT_EXIST;
        } else if (messages.sendExtraInfo(count.us.id, info)) {
            store(count.us.id, info);
            result = CsError.OK;
        } else {
            result = CsError.TRY_AGAIN;
        }
        writer.replyStatus(client, VoteQuorumMessages.STATUS_RESPONSE, result);
    }

    void get(final ConnectedClient client, final MessageReader request) {
        final int id = request.getInt(VoteQuorumMessages.ARGUMENT);
        final boolean isKnown = id == 0 || count.find(id) != null;
        final byte[] info = isBarred() ? NONE : infos.getOrDefault(id, NONE);
        writer.begin(VoteQuorumMessages.EXTRA_INFO_LENGTH + info.length)
                .putInt(VoteQuorumMessages.EXTRA_INFO_SIZE, info.length)
                .putBytes(VoteQuorumMessages.EXTRA_INFO_BYTES, MemorySegment.ofArray(info))
                .reply(
                        client,
                        VoteQuorumMessages.EXTRA_INFO_RESPONSE,
                        isBarred() ? CsError.ACCESS : isKnown ? CsError.OK : CsError.NOT_EXIST);
    }

    private boolean isBarred() {
        return count.settings.device() != null && !count.settings.device().canOperate();
    }

    void onMessage(final MessageReader message, final int from) {
        final byte[] info = read(message, VoteMessages.EXTRA_INFO_SIZE, VoteMessages.EXTRA_INFO_BYTES);
        if (info != null) {
            // This node may have set a later value since.
            if (from != count.us.id) {
                store(from, info);
            }
            listener.accept(from, info);
        }
    }

    /** Forgets the other members' information, which they send again to a new ring. */
    void onSyncInit() {
        infos.keySet().removeIf(id -> id != count.us.id);
    }

    /** Sends this node's information, if it has any. Returns false if the send queue is full. */
    boolean announce() {
        return !infos.containsKey(count.us.id) || messages.sendExtraInfo(count.us.id, infos.get(count.us.id));
    }

    /** Clears this node's information. Sends nothing if there is none, because older engines warn of the message. */
    void withdraw() {
        if (infos.remove(count.us.id) != null) {
            messages.sendExtraInfo(count.us.id, NONE);
        }
    }

    void forEach(final BiConsumer<Integer, byte[]> action) {
        infos.forEach(action);
    }

    private void store(final int nodeId, final byte[] info) {
        infos.compute(nodeId, (_, _) -> info.length == 0 ? null : info);
        final VoteNode node = count.find(nodeId);
        if (node != null) {
            node.assign(VoteNode.FLAG_QDEVICE_EXTRA_INFO, info.length > 0);
        }
    }

    /** Returns the bytes of a message, or {@code null} if their size is invalid. */
    private static byte[] read(final MessageReader message, final int sizeField, final int bytesField) {
        final int size = message.getInt(sizeField);
        if (size < 0 || size > Math.min(VoteQuorumMessages.EXTRA_INFO_MAX, message.length() - bytesField)) {
            return null;
        }
        final byte[] info = new byte[size];
        message.getBytes(bytesField, info, size);
        return info;
    }
}
