package org.gatun.client;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.gatun.client.MessageReader.MalformedException;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.MailboxMessages;

/** Decodes CPG events into listener calls. Delivering an unfragmented message does not allocate. Not thread-safe. */
final class CpgEventDecoder {
    /** A partly received message. Its buffer grows with the bytes received, not with the announced length. */
    private static final class PartialMessage {
        private final int length;
        private MemorySegment bytes = MemorySegment.ofArray(new byte[0]);
        private int received;

        PartialMessage(final int length) {
            this.length = length;
        }

        boolean append(final MemorySegment source, final long offset, final int fragmentLength) {
            if (fragmentLength > length - received) {
                return false;
            }
            final long needed = (long) received + fragmentLength;
            if (needed > bytes.byteSize()) {
                final long size = Math.min(length, Math.max(needed, 2 * bytes.byteSize()));
                bytes = Arena.ofAuto().allocate(size, 8).copyFrom(bytes);
            }
            MemorySegment.copy(source, offset, bytes, received, fragmentLength);
            received += fragmentLength;
            return true;
        }
    }

    private record Sender(int nodeId, int pid) {}

    final CpgListener listener;
    private final Map<Sender, PartialMessage> partialMessages = new HashMap<>();
    /** Whether a fragmented message is dropped if it spans a configuration change, as only some members may have it. */
    volatile boolean dropsSpanningMessages;

    CpgEventDecoder(final CpgListener listener) {
        this.listener = listener;
    }

    void handle(final int id, final MessageReader event) throws MalformedException {
        switch (id) {
            case CpgMessages.DELIVER_EVENT -> {
                final int length = event.getInt(CpgMessages.DELIVER_MESSAGE_LENGTH);
                final long offset = event.locate(CpgMessages.DELIVER_DATA, length);
                final int nodeId = event.getInt(CpgMessages.DELIVER_NODE_ID);
                listener.deliver(nodeId, event.getInt(CpgMessages.DELIVER_PID), event.segment(), offset, length);
            }
            case CpgMessages.PARTIAL_DELIVER_EVENT -> onFragment(event);
            case CpgMessages.CONFIGURATION_EVENT -> {
                dropSpanningMessages();
                onConfiguration(event);
            }
            case CpgMessages.TOTEM_CONFIGURATION_EVENT -> {
                dropSpanningMessages();
                listener.totemConfigurationChange(
                        event.getInt(CpgMessages.TOTEM_RING_NODE_ID),
                        event.getLong(CpgMessages.TOTEM_RING_SEQUENCE),
                        event.getInts(CpgMessages.TOTEM_NODE_IDS, event.getInt(CpgMessages.TOTEM_COUNT)));
            }
            case CpgMessages.DATAGRAM_EVENT -> {
                final int length = event.getInt(CpgMessages.DATAGRAM_EVENT_LENGTH);
                final long offset = event.locate(CpgMessages.DATAGRAM_EVENT_DATA, length);
                final int nodeId = event.getInt(CpgMessages.DATAGRAM_EVENT_NODE_ID);
                final int pid = event.getInt(CpgMessages.DATAGRAM_EVENT_PID);
                listener.datagram(nodeId, pid, event.segment(), offset, length);
            }
            case CpgMessages.RING_END_EVENT -> listener.ringEnd();
            case CpgMessages.QUORUM_LOST_EVENT -> listener.quorumLost();
            case MailboxMessages.MESSAGE_EVENT -> {
                final CpgMember from = new CpgMember(
                        event.getInt(MailboxMessages.EVENT_NODE_ID),
                        event.getInt(MailboxMessages.EVENT_PID),
                        event.getLong(MailboxMessages.EVENT_INCARNATION),
                        CpgReason.UNDEFINED);
                final int length = event.length() - MailboxMessages.EVENT_DATA;
                listener.mailboxMessage(
                        from, event.segment().asSlice(event.locate(MailboxMessages.EVENT_DATA, length), length));
            }
            case MailboxMessages.EXIT_EVENT -> listener.mailboxExited(event.getLong(MailboxMessages.EVENT_INCARNATION));
            default -> throw event.malformed();
        }
    }

    private void dropSpanningMessages() {
        if (dropsSpanningMessages) {
            partialMessages.clear();
        }
    }

    /**
     * Adds a fragment, and delivers the message if it is now complete. A message is dropped if its first fragment is
     * missing or its fragments do not match the announced length.
     */
    private void onFragment(final MessageReader event) throws MalformedException {
        final int length = event.getInt(CpgMessages.PARTIAL_DELIVER_MESSAGE_LENGTH);
        if (length < 0) {
            throw event.malformed();
        }
        final int fragmentLength = event.getInt(CpgMessages.PARTIAL_DELIVER_FRAGMENT_LENGTH);
        final long offset = event.locate(CpgMessages.PARTIAL_DELIVER_DATA, fragmentLength);
        final int type = event.getInt(CpgMessages.PARTIAL_DELIVER_TYPE);
        final Sender sender = new Sender(
                event.getInt(CpgMessages.PARTIAL_DELIVER_NODE_ID), event.getInt(CpgMessages.PARTIAL_DELIVER_PID));
        if (type == CpgMessages.PARTIAL_FIRST) {
            partialMessages.put(sender, new PartialMessage(length));
        }
        final PartialMessage message = partialMessages.get(sender);
        if (message == null || message.length != length || !message.append(event.segment(), offset, fragmentLength)) {
            partialMessages.remove(sender);
        } else if (type == CpgMessages.PARTIAL_LAST) {
            partialMessages.remove(sender);
            if (message.received == length) {
                listener.deliver(sender.nodeId(), sender.pid(), message.bytes, 0, length);
            }
        }
    }

    private void onConfiguration(final MessageReader event) throws MalformedException {
        final int memberCount = event.getInt(CpgMessages.CONFIGURATION_MEMBERS);
        final int leftCount = event.getInt(CpgMessages.CONFIGURATION_LEFT);
        final int joinedCount = event.getInt(CpgMessages.CONFIGURATION_JOINED);
        if (memberCount < 0 || leftCount < 0 || joinedCount < 0) {
            throw event.malformed();
        }
        final List<CpgMember> all = records(event, (long) memberCount + leftCount + joinedCount);
        final List<CpgMember> members = all.subList(0, memberCount);
        final List<CpgMember> left = all.subList(memberCount, memberCount + leftCount);
        final List<CpgMember> joined = all.subList(memberCount + leftCount, all.size());
        if (!partialMessages.isEmpty()) {
            left.forEach(member -> partialMessages.remove(new Sender(member.nodeId(), member.pid())));
        }
        listener.configurationChange(members, left, joined);
    }

    /** Decodes all records of a configuration event, with their incarnations if the engine has appended them. */
    private static List<CpgMember> records(final MessageReader event, final long count) throws MalformedException {
        final List<CpgMember> records =
                members(event, CpgMessages.CONFIGURATION_RECORDS, Math.clamp(count, 0, Integer.MAX_VALUE));
        long offset = CpgMessages.configurationLength(records.size());
        if (event.length() != offset + count * Long.BYTES) {
            return records;
        }
        final List<CpgMember> complete = new ArrayList<>();
        for (final CpgMember record : records) {
            complete.add(new CpgMember(record.nodeId(), record.pid(), event.getLong(offset), record.reason()));
            offset += Long.BYTES;
        }
        return List.copyOf(complete);
    }

    static List<CpgMember> members(final MessageReader message, final long offset, final int count)
            throws MalformedException {
        return message.getList(offset, count, CpgMessages.RECORD_LENGTH, at -> {
            final long record = message.locate(at, CpgMessages.RECORD_LENGTH);
            return new CpgMember(
                    CpgMessages.recordNodeId(message.segment(), record),
                    CpgMessages.recordPid(message.segment(), record),
                    CpgReason.of(CpgMessages.recordReason(message.segment(), record)));
        });
    }
}
