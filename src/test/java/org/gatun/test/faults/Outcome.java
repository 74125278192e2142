package org.gatun.test.faults;

/** How the engine reacted to an injected fault. */
enum Outcome {
    UNTOUCHED("the call did not come", true),
    GOES_ON("goes on", true),
    CLIENT_CUT("goes on, a client was cut off", true),
    RING_LEFT("was out of the ring, and came back", true),
    REFUSED_TO_START("did not start, and said why", true),
    ENDED("ENDED", false),
    SILENT_END("ENDED WITHOUT A WORD", false),
    STAYS_OUT("DOES NOT COME BACK", false),
    HANGS("DOES NOT END", false),
    LOST("LOST MESSAGES", false),
    OTHERS_HIT("THE OTHERS' RING FELL", false),
    FLOODS("FLOODS THE LOG", false);

    private final String words;
    private final boolean isGood;

    Outcome(final String words, final boolean isGood) {
        this.words = words;
        this.isGood = isGood;
    }

    boolean isGood() {
        return isGood;
    }

    @Override
    public String toString() {
        return words;
    }
}
