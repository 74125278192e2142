package org.gatun.replica;

import java.io.IOException;

/** An embedded store whose keys are sorted as unsigned bytes. Ranges exclude their end. Not thread-safe. */
interface KeyValueStore extends AutoCloseable {
    /** Receives the entries of a range. */
    interface Visitor {
        void visit(byte[] key, byte[] value) throws IOException;
    }

    /** Visits the committed entries of a range in order. */
    void scan(byte[] from, byte[] to, Visitor visitor) throws IOException;

    /** Adds a write to the next commit. */
    void put(byte[] key, byte[] value) throws IOException;

    /** Adds a deletion to the next commit. */
    void deleteRange(byte[] from, byte[] to) throws IOException;

    /** Applies the added changes in order, and returns when they are on disk. A crash keeps all of them or none. */
    void commit() throws IOException;

    @Override
    void close();
}
