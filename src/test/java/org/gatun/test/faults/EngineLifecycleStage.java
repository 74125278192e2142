package org.gatun.test.faults;

/** The stages of an engine's life cycle in a fault injection run, in order. */
enum EngineLifecycleStage {
    /** The engine starts, joins the ring and accepts clients. */
    START,
    /** Messages are exchanged. */
    MESSAGES,
    /** Clients of all services connect, make requests and disconnect. */
    CLIENTS,
    /** The configuration is reloaded. */
    RELOAD,
    /** Another node leaves. */
    LEAVE,
    /** The other node rejoins. */
    JOIN,
    /** The engine is shut down. */
    STOP
}
