/**
 * The client and server sides of local IPC: libqb-compatible channels and the codecs of all corosync library messages.
 * Only {@code org.gatun.ipc.api} is public API.
 */
@SuppressWarnings("module") // The targets of the qualified exports are built later.
module org.gatun.ipc {
    requires org.gatun.natives;

    exports org.gatun.ipc.api;
    exports org.gatun.ipc to
            org.gatun.client,
            org.gatun.embedded,
            org.gatun.engine,
            org.gatun.tools;
    exports org.gatun.ipc.client to
            org.gatun.client,
            org.gatun.tools;
    exports org.gatun.ipc.message to
            org.gatun.client,
            org.gatun.engine,
            org.gatun.tools;
    exports org.gatun.ipc.queue to
            org.gatun.engine,
            org.gatun.tools;
    exports org.gatun.ipc.server to
            org.gatun.engine;
    exports org.gatun.ipc.transport to
            org.gatun.engine;
}
