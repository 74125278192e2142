/**
 * The client and server sides of local IPC: libqb-compatible channels and the codecs of all corosync library messages.
 */
module org.gatun.ipc {
    requires org.gatun.natives;

    exports org.gatun.ipc;
    exports org.gatun.ipc.message;
}
