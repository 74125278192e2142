package org.gatun.engine.runtime.queue;

import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.MessageKind;
import org.gatun.engine.totem.RingId;

/** A preallocated, reusable queue slot. The producer writes it, and the consumer reads it after publication. */
final class QueueSlot {
    /** The type of event or command in a slot. */
    enum Kind {
        MESSAGE,
        CONFIGURATION,
        SYNCHRONISATION,
        TOKEN_SENT,
        SYNCHRONISATION_COMPLETE,
        TOKEN_CALLBACK,
        FORCE_GATHER
    }

    Kind kind;
    GroupName group;
    MessageKind messageKind;
    int nodeId;
    boolean foreignOrder;
    long payload;
    int length;
    /** The number of the configuration being reported, or of the one in which a command was issued. */
    long configuration;

    boolean transitional;
    RingId ringId;
    int[] members;
    int[] left;
    int[] joined;

    /** Clears references, so that an idle slot does not keep objects reachable. */
    void clear() {
        ringId = null;
        members = null;
        left = null;
        joined = null;
    }
}
