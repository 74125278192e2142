package org.gatun.engine.runtime.queue;

import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.MessageKind;
import org.gatun.engine.totem.Packet;

/** A preallocated, reusable queue slot. The producer writes it, and the consumer reads it after publication. */
final class QueueSlot {
    /** The type of event or command in a slot. */
    enum Kind {
        MESSAGE,
        CONFIGURATION,
        SYNCHRONISATION,
        UNACKNOWLEDGED_MESSAGES,
        TOKEN_SENT,
        SYNCHRONISATION_COMPLETE,
        TOKEN_CALLBACK,
        FORCE_GATHER
    }

    Kind kind;
    GroupName group;
    MessageKind messageKind;
    Packet packet;
    long payload;
    int length;
    /** The number of the configuration in which a command was issued. */
    long configuration;

    DeliveryQueue.Change change;
}
