package org.gatun.engine.service.cfg;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.service.EngineControl;
import org.gatun.engine.service.EngineControl.CryptoPhase;
import org.gatun.engine.service.ServiceTimers;
import org.slf4j.Logger;

/**
 * Coordinates a cluster-wide switch to new crypto settings, so that every node can decrypt all traffic throughout. This
 * node starts encrypting with the new settings once every member has reported loading them, and discards the old ones
 * once every member has reported using the new ones. If a member fails to load them, for example because of a bad file
 * or key, or loads different ones, the old settings stay in use. A member that has loaded them but does not report
 * using them is waited for until a timeout.
 *
 * <p>C corosync does not wait for its peers: it switches when its own first report is delivered, and discards the old
 * settings with its second. This node therefore also switches as soon as any member has. The second report would be too
 * late for libknet, whose switch can wait for a path MTU probe that the C node no longer decrypts. Confined to the ring
 * thread.
 */
final class CryptoReconfiguration {
    /** The id of the settings that a C node has loaded, which it does not report. */
    static final long UNKNOWN_ID = 0;

    private static final long TIMEOUT_NS = 10_000_000_000L;
    private static final Logger LOGGER = Loggers.get("CFG");

    /**
     * Phase of the switch: idle, waiting for all members to load the new settings, or waiting for all members to use
     * them.
     */
    private enum State {
        NONE,
        LOADING,
        USING
    }

    private final EngineControl control;
    private final Supplier<Collection<Integer>> members;
    private final Runnable announceActivation;
    private final ServiceTimers.Timer timer;
    /** The id of the settings that each member has last reported loading. */
    private final Map<Integer, Long> loaded = new HashMap<>();

    private final Set<Integer> activated = new HashSet<>();
    private State state = State.NONE;
    private long ownId;
    private int reloads;
    private boolean warned;

    /**
     * Creates the coordinator of crypto changes, with no change in progress.
     *
     * @param members supplies the ring members, including this node
     * @param announceActivation announces to all members, including this node, that this node now uses the new settings
     */
    CryptoReconfiguration(
            final EngineControl control,
            final ServiceTimers timers,
            final Supplier<Collection<Integer>> members,
            final Runnable announceActivation) {
        this.control = control;
        this.members = members;
        this.announceActivation = announceActivation;
        this.timer = timers.create(this::onTimeout);
    }

    /** Called when a cluster-wide reload starts. Other members may finish it before this node does. */
    void onReloadStarted() {
        if (reloads == 0 && state == State.NONE) {
            loaded.clear();
            activated.clear();
        }
        reloads++;
    }

    /** Returns whether a reload has started and not finished on this node. */
    boolean isReloading() {
        return reloads > 0;
    }

    /** Called when a reload has finished on this node. */
    void onReloadFinished() {
        reloads--;
    }

    /** Starts the cluster-wide switch to the crypto settings that this node has just loaded. */
    void begin(final long id) {
        if (state != State.NONE) {
            // Reports without an id are those of the previous change.
            loaded.values().removeIf(reported -> reported == UNKNOWN_ID);
            activated.clear();
        }
        ownId = id;
        warned = false;
        enter(State.LOADING);
        activateIfReady();
    }

    /** Records that a member has loaded the crypto settings with the given id. */
    void loaded(final int nodeId, final long id) {
        if (state != State.NONE || reloads > 0) {
            loaded.put(nodeId, id);
        }
        if (state == State.LOADING) {
            activateIfReady();
        }
    }

    void left(final int nodeId) {
        loaded.remove(nodeId);
    }

    /** Returns whether this node has loaded new settings, and waits for other members to load them. */
    boolean isWaitingForLoads() {
        return state == State.LOADING;
    }

    /**
     * Records that a member now sends with the new crypto settings. A C node has discarded the old ones at this point.
     */
    void activated(final int nodeId) {
        if (state != State.NONE || reloads > 0) {
            activated.add(nodeId);
        }
        if (state == State.LOADING) {
            activate();
        }
        if (state == State.USING && activated.containsAll(members.get())) {
            cleanUp();
        }
    }

    /** Called when a member has not reported its progress in the crypto change in time. */
    private void onTimeout() {
        if (state == State.USING) {
            cleanUp();
        } else if (!activateIfReady()) {
            // A token loss may have made this node try the new settings in the meantime, so revert to the old ones.
            control.switchCrypto(CryptoPhase.HOLD);
            timer.start(TIMEOUT_NS);
            if (!warned) {
                warned = true;
                LOGGER.warn(
                        "Keeping the old crypto settings because not every node has loaded the new ones. Fix the configuration and key on those nodes and reload again: missing={}",
                        members.get().stream()
                                .filter(node -> !hasLoaded(node))
                                .map(Integer::toUnsignedString)
                                .sorted()
                                .toList());
            }
        }
    }

    /** Switches if a member has switched, or all have loaded the same settings. Returns whether it did. */
    private boolean activateIfReady() {
        final boolean isReady = !activated.isEmpty()
                || loaded.containsValue(UNKNOWN_ID)
                || members.get().stream().allMatch(this::hasLoaded);
        if (isReady) {
            activate();
        }
        return isReady;
    }

    private boolean hasLoaded(final int nodeId) {
        final Long id = loaded.get(nodeId);
        return id != null && id == ownId;
    }

    private void activate() {
        enter(State.USING);
        control.switchCrypto(CryptoPhase.ACTIVATE);
        announceActivation.run();
    }

    private void cleanUp() {
        state = State.NONE;
        timer.cancel();
        control.switchCrypto(CryptoPhase.CLEAN_UP);
    }

    private void enter(final State next) {
        state = next;
        timer.start(TIMEOUT_NS);
    }
}
