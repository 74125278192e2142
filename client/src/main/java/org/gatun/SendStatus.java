package org.gatun;

/** Whether a group has taken a message, or why not. */
public enum SendStatus {
    OK,
    /** The cluster cannot take more messages at the moment. */
    BACKPRESSURE,
    /** The engine is down, or this process has not rejoined the group yet. With caller polling, it does so in a poll. */
    NO_ENGINE
}
