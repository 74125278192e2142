package org.gatun.test.faults;

/**
 * A location at which the engine calls a C function.
 *
 * @param site the calling method and its caller, as the engine under test reports them
 */
record NativeCallSite(String function, String site) implements Comparable<NativeCallSite> {
    @Override
    public int compareTo(final NativeCallSite other) {
        final int order = function.compareTo(other.function);
        return order != 0 ? order : site.compareTo(other.site);
    }

    @Override
    public String toString() {
        return function + "@" + site;
    }
}
