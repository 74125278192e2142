package org.gatun.engine.totem;

/**
 * The ring's own state is broken, whoever asked for what showed it. Nobody catches it but the end of the engine: a node
 * that goes on would send what others cannot tell from right.
 */
public final class RingFault extends Error {
    private static final long serialVersionUID = 1;

    public RingFault(final RuntimeException cause) {
        super("the ring state is inconsistent: " + cause, cause);
    }
}
