package org.gatun.bench.coordination;

/** A session with this node's server, and one key. All methods block. Thread-safe. */
interface CoordinationClient {
    /** Releases a lock. */
    interface Release {
        void unlock() throws Exception;
    }

    /** Replaces the key's value durably. */
    void put(byte[] value) throws Exception;

    /** Returns the key's value, which reflects all writes that have returned. */
    byte[] get() throws Exception;

    /** Waits for a lock, which the same thread must release. */
    Release lock(String name) throws Exception;

    /** Returns whether this node's server is the leader. */
    boolean leads() throws Exception;
}
