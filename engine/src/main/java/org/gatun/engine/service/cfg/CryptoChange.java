package org.gatun.engine.service.cfg;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.gatun.engine.service.EngineControl;
import org.gatun.engine.service.EngineControl.CryptoPhase;
import org.gatun.engine.service.Timers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A change of crypto settings, once this node has loaded the new ones: it seals with them when every member has said
 * that it has loaded them, and forgets the old ones when every member has said that it seals with the new ones. So each
 * can open what any other sends at every moment. A member that has not loaded them, since its file or its key is wrong,
 * is waited for with the old ones in use; one that has, and does not say that it uses them, is waited for a while.
 *
 * <p>The C engine goes by its own messages alone: it seals with the new settings while others may still load them, and
 * forgets the old ones as soon as its second message is back. This node therefore uses the new ones at the latest when
 * a member says that it does. On the services' thread.
 */
final class CryptoChange {
    private static final long PATIENCE_NS = 10_000_000_000L;
    private static final Logger LOGGER = LoggerFactory.getLogger("CFG");

    /** None is under way, all members load the new settings, all members use them. */
    private enum State { NONE, LOADING, USING }

    private final EngineControl control;
    private final Supplier<Collection<Integer>> members;
    private final Runnable tellOthers;
    private final Timers.Timer timer;
    private final Set<Integer> loaded = new HashSet<>();
    private final Set<Integer> changed = new HashSet<>();
    private State state = State.NONE;
    private int reloads;
    private boolean warned;

    /**
     * @param members    the nodes of the ring, this one among them
     * @param tellOthers tells all members, this one too, that this node uses its new settings
     */
    CryptoChange(final EngineControl control, final Timers timers, final Supplier<Collection<Integer>> members,
        final Runnable tellOthers) {
        this.control = control;
        this.members = members;
        this.tellOthers = tellOthers;
        this.timer = timers.create(this::goOn);
    }

    /** A reload begins, on all members; others may be through with it before this node is. */
    void reloadBegins() {
        if (reloads == 0 && state == State.NONE) {
            forget();
        }
        reloads++;
    }

    /** A reload has ended here. */
    void reloadEnds() {
        reloads--;
    }

    /** This node has loaded new settings. */
    void begin() {
        if (state != State.NONE) {
            forget();
        }
        warned = false;
        enter(State.LOADING);
        if (!changed.isEmpty()) {
            activate();
        }
    }

    private void forget() {
        loaded.clear();
        changed.clear();
    }

    /** A member has loaded its new settings. */
    void loaded(final int nodeId) {
        if (state != State.NONE || reloads > 0) {
            loaded.add(nodeId);
        }
        if (state == State.LOADING) {
            activateIfLoaded();
        }
    }

    /** A member uses its new settings; if it is a C node, it knows no others now. */
    void changed(final int nodeId) {
        if (state != State.NONE || reloads > 0) {
            changed.add(nodeId);
        }
        if (state == State.LOADING) {
            activate();
        }
        if (state == State.USING && changed.containsAll(members.get())) {
            cleanUp();
        }
    }

    /** A member has said nothing for too long. */
    private void goOn() {
        if (state == State.USING) {
            cleanUp();
        } else if (!activateIfLoaded()) {
            // Meanwhile a lost token may have made this node try the new ones.
            control.switchCrypto(CryptoPhase.HOLD);
            timer.start(PATIENCE_NS);
            if (!warned) {
                warned = true;
                LOGGER.warn("Keeping the old crypto settings because not every node has loaded the new ones. Fix the configuration and key on those nodes and reload again: missing={}",
                    members.get().stream().filter(node -> !loaded.contains(node))
                    .map(Integer::toUnsignedString).sorted().toList());
            }
        }
    }

    private boolean activateIfLoaded() {
        final boolean complete = loaded.containsAll(members.get());
        if (complete) {
            activate();
        }
        return complete;
    }

    private void activate() {
        enter(State.USING);
        control.switchCrypto(CryptoPhase.ACTIVATE);
        tellOthers.run();
    }

    private void cleanUp() {
        state = State.NONE;
        timer.cancel();
        control.switchCrypto(CryptoPhase.CLEAN_UP);
    }

    private void enter(final State next) {
        state = next;
        timer.start(PATIENCE_NS);
    }
}
