package org.gatun.test.hosts;

/** Frame counters of one directed link. Only the switch thread writes them; any thread may read them. */
public final class FaultLinkCounters {
    private volatile long passed;
    private volatile long lost;
    private volatile long cut;
    private volatile long duplicated;
    private volatile long reordered;
    private volatile long corrupted;
    private volatile long oversized;
    private volatile long refused;

    FaultLinkCounters() {}

    /** Returns the number of frames written to the receiver's interface, including duplicates. */
    public long passed() {
        return passed;
    }

    public long lost() {
        return lost;
    }

    public long cut() {
        return cut;
    }

    public long duplicated() {
        return duplicated;
    }

    /** Returns the number of frames that were delayed so that later frames could overtake them. */
    public long reordered() {
        return reordered;
    }

    public long corrupted() {
        return corrupted;
    }

    /** Returns the number of frames dropped for exceeding the link's MTU. */
    public long oversized() {
        return oversized;
    }

    /** Returns the number of frames that the receiver's interface rejected, for example because it was down. */
    public long refused() {
        return refused;
    }

    void addPassed() {
        passed = passed + 1;
    }

    void addLost() {
        lost = lost + 1;
    }

    void addCut() {
        cut = cut + 1;
    }

    void addDuplicated() {
        duplicated = duplicated + 1;
    }

    void addReordered() {
        reordered = reordered + 1;
    }

    void addCorrupted() {
        corrupted = corrupted + 1;
    }

    void addOversized() {
        oversized = oversized + 1;
    }

    void addRefused() {
        refused = refused + 1;
    }

    @Override
    public String toString() {
        return "passed=" + passed + " lost=" + lost + " cut=" + cut + " duplicated="
                + duplicated + " reordered=" + reordered
                + " corrupted=" + corrupted + " oversized=" + oversized + " refused=" + refused;
    }
}
