/** An engine embedded in a Java application, which joins the cluster without a separate daemon. */
module org.gatun.embedded {
    requires transitive org.gatun.client;
    requires org.gatun.engine;

    exports org.gatun.embedded;
}
