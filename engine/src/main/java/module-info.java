/** The engine: configuration, the Totem protocol, transports, services and the daemon that wires them together. */
module org.gatun.engine {
    requires aircompressor.v3;
    requires static ch.qos.logback.classic;
    requires static ch.qos.logback.core;
    requires com.lmax.disruptor;
    requires java.management;
    requires jdk.jfr;
    requires transitive org.gatun.ipc;
    requires org.bouncycastle.provider;
    requires transitive org.gatun.natives;
    requires transitive org.slf4j;
    requires org.tukaani.xz;
    requires static tools.jackson.core;

    exports org.gatun.engine.config;
    exports org.gatun.engine.log;
    exports org.gatun.engine.runtime;
    exports org.gatun.engine.runtime.logging;
    exports org.gatun.engine.service;
    exports org.gatun.engine.service.cfg;
    exports org.gatun.engine.service.cmap;
    exports org.gatun.engine.service.cpg;
    exports org.gatun.engine.service.history;
    exports org.gatun.engine.service.quorum;
    exports org.gatun.engine.service.stats;
    exports org.gatun.engine.service.sync;
    exports org.gatun.engine.service.votequorum;
    exports org.gatun.engine.totem;
    exports org.gatun.engine.totem.pg;
    exports org.gatun.engine.totem.srp;
    exports org.gatun.engine.transport;
    exports org.gatun.engine.transport.knet;
    exports org.gatun.engine.transport.libknet;
    exports org.gatun.engine.transport.udp;
}
