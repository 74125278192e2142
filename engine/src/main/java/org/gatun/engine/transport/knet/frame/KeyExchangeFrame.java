package org.gatun.engine.transport.knet.frame;

/**
 * Wire format of the frames that set up sessions. They start like a ping, with the {@link KnetFrame} header and the link
 * number, and are never sent to a peer that has not offered session keys. Integers are big-endian.
 * <pre>
 *  offset  size  field      meaning
 *  offer, under the shared key; the reply to a ping that offers session keys:
 *       7    19  echo       the rest of the ping
 *      26     8  instance   sender's instance id
 *      34     8  cookie     larger in each offer; valid for one initiation
 *      42     4  key id     sender's newest key
 *  initiation and response, under the shared key:
 *       7     8  cookie     from the offer
 *      15     8  initiator  instance id of the process that requests keys
 *      23     8  responder  instance id of the process that owns them
 *      31     n  message    Noise message. The initiation's payload is a {@code ClusterIdentity}, and the
 *                           response's is one or two {@code SessionKey}s
 *  key status, under the session key:
 *       7     4  own key    id of the sender's newest key
 *      11     4  held key   id of the receiver's newest key that the sender holds
 *      15     1  reply      1 = the receiver must reply with its key status
 *      16    16  counts     the highest count received under the held key, for each stream
 *  close, under the session key: no further fields
 * </pre>
 * Source: {@code docs/PROTOCOL.md}, "Session keys".
 */
public final class KeyExchangeFrame {
    public static final int OFFER = 0x85;
    public static final int INITIATION = 0x86;
    public static final int RESPONSE = 0x87;
    public static final int KEY_STATUS = 0x88;
    public static final int CLOSE = 0x89;

    public static final int OFFER_INSTANCE = 26;
    public static final int OFFER_COOKIE = 34;
    public static final int OFFER_KEY_ID = 42;
    public static final int OFFER_LENGTH = 46;

    public static final int COOKIE = 7;
    public static final int INITIATOR = 15;
    public static final int RESPONDER = 23;
    public static final int MESSAGE = 31;

    public static final int OWN_KEY_ID = 7;
    public static final int HELD_KEY_ID = 11;
    public static final int REPLY = 15;
    public static final int COUNTS = 16;
    public static final int KEY_STATUS_LENGTH = 32;

    public static final int CLOSE_LENGTH = 7;

    private KeyExchangeFrame() {}
}
