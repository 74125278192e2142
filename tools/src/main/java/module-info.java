/** The {@code gatun} command and its subcommands. */
module org.gatun.tools {
    requires io.prometheus.metrics.model;
    requires io.prometheus.writer.text;
    requires java.logging;
    requires java.xml;
    requires jdk.httpserver;
    requires info.picocli;
    requires HdrHistogram;
    requires org.gatun.client;
    requires org.gatun.coordination;
    requires org.gatun.embedded;
    requires org.gatun.engine;
    requires org.gatun.natives;
    requires tools.jackson.core;

    opens org.gatun.tools to
            info.picocli;
    opens org.gatun.tools.demo to
            info.picocli;
    opens org.gatun.tools.sam to
            info.picocli;
}
