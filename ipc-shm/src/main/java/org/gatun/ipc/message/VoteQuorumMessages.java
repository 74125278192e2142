package org.gatun.ipc.message;

/**
 * Wire format of the IPC messages of the votequorum service (socket {@code votequorum}). Offsets are from the start of
 * the message.
 * <pre>
 *  request             id  length   offset  type       field
 *  GET_INFO             0      24       16  u32        node id, 0 = this node
 *  SET_EXPECTED         1      24       16  u32        votes
 *  SET_VOTES            2      24       16  u32        votes
 *                                       20  u32        node id (no pad before it)
 *  TRACK_START          3      32       16  u64        context
 *                                       24  u32        flags: 1 current, 2 changes, 4 changes only, 8 see {@link #TRACK_EXTRA_INFO}
 *  TRACK_STOP           4      16
 *  QDEVICE_REGISTER     5     272       16  char[255]  name
 *  QDEVICE_UNREGISTER   6     272       16  char[255]  name
 *  QDEVICE_UPDATE       7     528       16  char[255]  old name
 *                                      271  char[255]  new name
 *  QDEVICE_POLL         8     296       16  char[255]  name
 *                                      272  u32        cast vote
 *                                      280  u32        ring representative
 *                                      288  u64        ring sequence
 *  QDEVICE_MASTER_WINS  9     280       16  char[255]  name
 *                                      272  u32        allow
 *  SET_EXTRA_INFO      10    24+n       16  u32        n
 *                                       20  n          bytes
 *  GET_EXTRA_INFO      11      24       16  u32        node id
 *
 *  response            id  length
 *  GET_INFO             1     320       24  u32        node id, and so on, each four bytes on: state, votes, expected
 *                                                      votes, highest expected, total votes, quorum, flags,
 *                                                      qdevice votes
 *                                       60  char[255]  qdevice name
 *  GET_EXTRA_INFO       6    32+n       24  u32        n
 *                                       28  n          bytes
 *  all others           0      24
 *
 *  event               id  length
 *  QUORUM               3   48+8n       24  u32        quorate
 *                                       32  u64        context
 *                                       40  u32        n
 *                                       48  8n         u32 node id, u32 state
 *  EXPECTED_VOTES       4      40       24  u64        context
 *                                       32  u32        expected votes
 *  NODELIST             5   56+4n       24  u64        context
 *                                       32  u32        ring representative
 *                                       40  u64        ring sequence
 *                                       48  u32        n
 *                                       56  4n         node ids
 *  EXTRA_INFO           7    48+n       24  u64        context
 *                                       32  u32        node id
 *                                       40  u32        n
 *                                       48  n          bytes
 * </pre>
 * Source: corosync 3.2.0, {@code include/corosync/ipc_votequorum.h}.
 */
public final class VoteQuorumMessages {
    public static final int GET_INFO = 0;
    public static final int SET_EXPECTED = 1;
    public static final int SET_VOTES = 2;
    public static final int TRACK_START = 3;
    public static final int TRACK_STOP = 4;
    public static final int QDEVICE_REGISTER = 5;
    public static final int QDEVICE_UNREGISTER = 6;
    public static final int QDEVICE_UPDATE = 7;
    public static final int QDEVICE_POLL = 8;
    public static final int QDEVICE_MASTER_WINS = 9;
    public static final int SET_EXTRA_INFO = 10;
    public static final int GET_EXTRA_INFO = 11;

    public static final int STATUS_RESPONSE = 0;
    public static final int INFO_RESPONSE = 1;
    public static final int QUORUM_EVENT = 3;
    public static final int EXPECTED_VOTES_EVENT = 4;
    public static final int NODELIST_EVENT = 5;
    public static final int EXTRA_INFO_RESPONSE = 6;
    public static final int EXTRA_INFO_EVENT = 7;

    /** Offset of a request's first field, which is a number or a name. */
    public static final int ARGUMENT = 16;

    public static final int ARGUMENT_REQUEST_LENGTH = 24;
    public static final int SET_VOTES_NODE = 20;
    public static final int TRACK_CONTEXT = 16;
    public static final int TRACK_FLAGS = 24;
    public static final int TRACK_START_LENGTH = 32;
    public static final int TRACK_CURRENT = 1;
    public static final int TRACK_CHANGES = 2;
    public static final int TRACK_CHANGES_ONLY = 4;
    /** Tells Gatun that the client can read {@link #EXTRA_INFO_EVENT}. C corosync ignores the flag. */
    public static final int TRACK_EXTRA_INFO = 8;

    public static final int EXTRA_INFO_MAX = 4096;
    public static final int SET_EXTRA_INFO_BYTES = 20;
    public static final int EXTRA_INFO_SIZE = 24;
    public static final int EXTRA_INFO_BYTES = 28;
    public static final int EXTRA_INFO_LENGTH = 32;

    public static final int NAME_CAPACITY = 255;
    public static final int NAME_REQUEST_LENGTH = 272;
    public static final int UPDATE_NEW_NAME = 271;
    public static final int UPDATE_LENGTH = 528;
    public static final int POLL_CAST_VOTE = 272;
    public static final int POLL_RING = 280;
    public static final int POLL_LENGTH = 296;
    public static final int MASTER_WINS_ALLOW = 272;
    public static final int MASTER_WINS_LENGTH = 280;

    public static final int INFO_NODE = 24;
    public static final int INFO_STATE = 28;
    public static final int INFO_VOTES = 32;
    public static final int INFO_EXPECTED = 36;
    public static final int INFO_HIGHEST = 40;
    public static final int INFO_TOTAL = 44;
    public static final int INFO_QUORUM = 48;
    public static final int INFO_FLAGS = 52;
    public static final int INFO_QDEVICE_VOTES = 56;
    public static final int INFO_QDEVICE_NAME = 60;
    public static final int INFO_LENGTH = 320;

    public static final int INFO_FLAG_TWO_NODE = 1;
    public static final int INFO_FLAG_QUORATE = 2;
    public static final int INFO_FLAG_WAIT_FOR_ALL = 4;
    public static final int INFO_FLAG_LAST_MAN_STANDING = 8;
    public static final int INFO_FLAG_AUTO_TIE_BREAKER = 16;
    public static final int INFO_FLAG_ALLOW_DOWNSCALE = 32;
    public static final int INFO_FLAG_QDEVICE_REGISTERED = 64;
    public static final int INFO_FLAG_QDEVICE_ALIVE = 128;
    public static final int INFO_FLAG_QDEVICE_CAST_VOTE = 256;
    public static final int INFO_FLAG_QDEVICE_MASTER_WINS = 512;
    public static final int INFO_FLAG_QDEVICE_HAS_EXTRA_INFO = 1024;

    public static final int EVENT_QUORATE = 24;
    public static final int EVENT_QUORUM_CONTEXT = 32;
    public static final int EVENT_QUORUM_COUNT = 40;
    public static final int EVENT_QUORUM_NODES = 48;
    public static final int EVENT_CONTEXT = 24;
    public static final int EVENT_EXPECTED = 32;
    public static final int EVENT_EXPECTED_LENGTH = 40;
    public static final int EVENT_NODELIST_RING = 32;
    public static final int EVENT_NODELIST_COUNT = 48;
    public static final int EVENT_NODELIST_NODES = 56;
    public static final int EVENT_EXTRA_INFO_NODE = 32;
    public static final int EVENT_EXTRA_INFO_SIZE = 40;
    public static final int EVENT_EXTRA_INFO_BYTES = 48;

    private VoteQuorumMessages() {}
}
