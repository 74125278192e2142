/** Thin, typed wrappers for the system calls and native libraries that Gatun uses. */
@SuppressWarnings("module") // The targets of the qualified exports are built later.
module org.gatun.natives {
    exports org.gatun.natives.abi to
            org.gatun.client,
            org.gatun.embedded,
            org.gatun.engine,
            org.gatun.ipc,
            org.gatun.tools;
    exports org.gatun.natives.crypto to
            org.gatun.engine;
    exports org.gatun.natives.jit to
            org.gatun.engine,
            org.gatun.ipc;
    exports org.gatun.natives.knet to
            org.gatun.engine;
    exports org.gatun.natives.linux to
            org.gatun.client,
            org.gatun.embedded,
            org.gatun.engine,
            org.gatun.ipc,
            org.gatun.tools;
    exports org.gatun.natives.memory to
            org.gatun.client,
            org.gatun.engine,
            org.gatun.ipc;
    exports org.gatun.natives.nozzle to
            org.gatun.engine;
}
