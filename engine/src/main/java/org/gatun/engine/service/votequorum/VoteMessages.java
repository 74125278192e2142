package org.gatun.engine.service.votequorum;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.service.MessageWriter;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.totem.MessageKind;

/**
 * Encodes and sends the executive messages of votequorum.
 * <pre>
 *  fn  name               size  layout after the 16-byte header
 *   0  node info            32  u32 nodeid @16, u32 votes @20, u32 expected votes @24, u32 flags @28
 *   1  reconfigure          32  u32 nodeid @16, u32 value @20,
 *                               u8 param @24 (1 expected votes, 2 votes, 3 cancel wait for all)
 *   2  qdevice (un)register 280 u32 operation @16 (1 register, 0 unregister), char[255] name @20
 *   3  qdevice rename       528 char[255] old @16, char[255] new @271
 *   4  extra information  24+n  u32 nodeid @16, u32 n @20, bytes @24
 * </pre>
 * Source: corosync {@code exec/votequorum.c}, 3.2.0. Confined to the ring thread.
 */
final class VoteMessages {
    static final int NODE_INFO = 0;
    static final int RECONFIGURE = 1;
    static final int QDEVICE_REGISTER = 2;
    static final int QDEVICE_RENAME = 3;
    static final int EXTRA_INFO = 4;
    static final int EXTRA_INFO_SIZE = 20;
    static final int EXTRA_INFO_BYTES = 24;
    static final int NODE_INFO_LENGTH = 32;
    static final int RECONFIGURE_LENGTH = 32;
    static final int REGISTER_LENGTH = 280;
    static final int RENAME_LENGTH = 528;
    static final int PARAM_EXPECTED_VOTES = 1;
    static final int PARAM_VOTES = 2;
    static final int PARAM_CANCEL_WAIT_FOR_ALL = 3;
    static final int NAME_CAPACITY = 255;
    static final int REGISTER_NAME = 20;
    static final int RENAME_OLD = 16;
    static final int RENAME_NEW = 271;

    private static final int OPERATION_UNREGISTER = 0;
    private static final int OPERATION_REGISTER = 1;

    private final ServiceContext context;
    private final MessageWriter writer = new MessageWriter();
    private MessageKind kind = MessageKind.NEW_PACKET;

    VoteMessages(final ServiceContext context) {
        this.context = context;
    }

    /**
     * Makes the messages that an action sends share the packet of the previous one. Those of other nodes then cannot come
     * between them, as they cannot within one token visit of C corosync.
     */
    void append(final Runnable sends) {
        kind = MessageKind.AGREED;
        sends.run();
        kind = MessageKind.NEW_PACKET;
    }

    private boolean send(final int function) {
        return context.multicast(function, writer.length(), kind, writer, writer.segment(), 0, 0);
    }

    boolean sendNodeInfo(final VoteNode node) {
        writer.begin(NODE_INFO_LENGTH).putInts(16, new int[] {node.id, node.votes, node.expectedVotes, node.flags});
        return send(NODE_INFO);
    }

    boolean sendReconfigure(final int nodeId, final int value, final int param) {
        writer.begin(RECONFIGURE_LENGTH).putInt(16, nodeId).putInt(20, value).putU8(24, param);
        return send(RECONFIGURE);
    }

    boolean sendRegister(final String name) {
        return sendRegistration(OPERATION_REGISTER, name);
    }

    boolean sendUnregister(final String name) {
        return sendRegistration(OPERATION_UNREGISTER, name);
    }

    private boolean sendRegistration(final int operation, final String name) {
        writer.begin(REGISTER_LENGTH).putInt(16, operation).putText(REGISTER_NAME, NAME_CAPACITY, name);
        return context.multicast(QDEVICE_REGISTER, writer);
    }

    boolean sendRename(final String oldName, final String newName) {
        writer.begin(RENAME_LENGTH).putText(RENAME_OLD, NAME_CAPACITY, oldName);
        return context.multicast(QDEVICE_RENAME, writer.putText(RENAME_NEW, NAME_CAPACITY, newName));
    }

    boolean sendExtraInfo(final int nodeId, final byte[] info) {
        writer.begin(EXTRA_INFO_BYTES + info.length).putInt(16, nodeId).putInt(EXTRA_INFO_SIZE, info.length);
        return context.multicast(EXTRA_INFO, writer.putBytes(EXTRA_INFO_BYTES, MemorySegment.ofArray(info)));
    }
}
