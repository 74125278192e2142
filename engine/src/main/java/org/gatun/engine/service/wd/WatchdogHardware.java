package org.gatun.engine.service.wd;

/**
 * The host operations used by the watchdog service: the watchdog device, reboot and power-off. Called on the ring
 * thread.
 */
interface WatchdogHardware {
    /** An open watchdog device, which resets the host unless {@link #keepAlive} is called in time. */
    interface Device {
        /** Returns the device's identity string, or an empty string if it is unavailable. */
        String identity();

        /** Returns whether the device's timeout can be set. */
        boolean supportsSetTimeout();

        /** Returns the device's timeout in seconds, or {@code otherwise} if it cannot be read. */
        int timeout(int otherwise);

        void setTimeout(int seconds);

        void enable();

        void keepAlive();

        /**
         * Writes the magic close character, so that closing the device disarms it.
         *
         * @return a negative errno on failure
         */
        int magicClose();
    }

    boolean isWritable(String path);

    /**
     * Opens a watchdog device, which starts its countdown.
     *
     * @return the device, or {@code null} if it cannot be opened
     */
    Device open(String path);

    /** Reboots the host immediately. Returns only on failure. */
    void reboot();

    /** Powers off the host immediately. Returns only on failure. */
    void powerOff();
}
