package org.gatun.engine.transport.nozzle;

/** Forwards the nozzle device's frames over the knet links. Called on the nozzle thread. */
public interface NozzleCarrier {
    /** The knet channel for nozzle frames. */
    int CHANNEL = 1;

    /**
     * Starts forwarding frames from and to a file descriptor.
     *
     * @return 0, or -errno
     */
    int attach(int fd);

    /**
     * Stops using a file descriptor, which the caller then closes.
     *
     * @return 0, or -errno
     */
    int detach(int fd);
}
