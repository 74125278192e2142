/** A replicated store with locks, leader election, maps and counters, on top of the public client API. */
@SuppressWarnings("module") // The target of the qualified export is built later.
module org.gatun.coordination {
    requires transitive org.gatun.client;
    requires static tools.jackson.databind;

    exports org.gatun.coordination;
    exports org.gatun.coordination.server to
            org.gatun.tools;
}
