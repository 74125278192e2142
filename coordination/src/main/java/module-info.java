/** A replicated store with locks, leader election, maps and counters, on top of the public client API. */
module org.gatun.coordination {
    requires transitive org.gatun.client;
    requires static tools.jackson.databind;

    exports org.gatun.coordination;
}
