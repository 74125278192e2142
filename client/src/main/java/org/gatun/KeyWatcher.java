package org.gatun;

/** Receives changes to cmap keys. Threading and exception handling are as for {@link GroupListener}. */
@FunctionalInterface
public interface KeyWatcher {
    /** Called for an existing, changed or deleted key. Intermediate values may be skipped. */
    void onKey(KeyChange change);
}
