package org.gatun.engine.runtime;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.TotemGroupListener;

/** Forwards group layer events to a listener that is created after the layer. Not thread-safe. */
final class ForwardingGroupListener implements TotemGroupListener {
    private final EngineEnvironment environment;
    private TotemGroupListener target;

    ForwardingGroupListener(final EngineEnvironment environment) {
        this.environment = environment;
    }

    /** Sets the listener. Call once, before the ring starts. */
    void setTarget(final TotemGroupListener listener) {
        target = listener;
    }

    @Override
    public void onDeliver(
            final GroupName group,
            final int nodeId,
            final MemorySegment message,
            final long offset,
            final int length,
            final boolean foreignOrder) {
        target.onDeliver(group, nodeId, message, offset, length, foreignOrder);
    }

    @Override
    public void onConfigurationChange(
            final boolean transitional,
            final RingId ringId,
            final int[] members,
            final int[] left,
            final int[] joined) {
        environment.onConfigurationChange(transitional);
        target.onConfigurationChange(transitional, ringId, members, left, joined);
    }

    @Override
    public void onTokenSent() {
        target.onTokenSent();
    }
}
