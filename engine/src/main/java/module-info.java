/** The engine: configuration, the Totem protocol, transports, services and the daemon that wires them together. */
@SuppressWarnings("module") // The targets of the qualified exports are built later.
module org.gatun.engine {
    requires aircompressor.v3;
    requires static ch.qos.logback.classic;
    requires static ch.qos.logback.core;
    requires com.lmax.disruptor;
    requires java.management;
    requires jdk.unsupported; // For aircompressor, an automatic module.
    requires transitive org.gatun.ipc;
    requires static org.bouncycastle.provider;
    requires transitive org.gatun.natives;
    requires transitive org.slf4j;
    requires org.tukaani.xz;
    requires static tools.jackson.core;

    exports org.gatun.engine.config to
            org.gatun.embedded,
            org.gatun.tools;
    exports org.gatun.engine.config.cmap to
            org.gatun.embedded,
            org.gatun.tools;
    exports org.gatun.engine.config.model to
            org.gatun.embedded,
            org.gatun.tools;
    exports org.gatun.engine.config.parser to
            org.gatun.embedded,
            org.gatun.tools;
    exports org.gatun.engine.runtime to
            org.gatun.embedded,
            org.gatun.tools;
    exports org.gatun.engine.runtime.daemon to
            org.gatun.tools;
    exports org.gatun.engine.runtime.logging to
            org.gatun.tools;
    exports org.gatun.engine.service to
            org.gatun.embedded,
            org.gatun.tools;
    exports org.gatun.engine.journal to
            org.gatun.tools;
    exports org.gatun.engine.service.votequorum to
            org.gatun.tools;
    exports org.gatun.engine.totem to
            org.gatun.tools;
    exports org.gatun.engine.totem.srp.stats to
            org.gatun.tools;
    exports org.gatun.engine.transport to
            org.gatun.embedded,
            org.gatun.tools;

    uses org.gatun.engine.log.Loggers.Provider;
}
