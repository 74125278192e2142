package org.gatun.spi;

import java.io.IOException;

/** Injects the test kit's disk faults into a replica. Thread-safe. */
public interface DiskGate {
    /**
     * Called before each synced write to a replica's directory. Blocks while the disk hangs.
     *
     * @throws IOException if the disk has failed
     * @throws java.util.concurrent.CancellationException if the host has crashed
     */
    void beforeWrite() throws IOException;
}
