package org.gatun.engine.service.votequorum;

import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.TieBreaker;
import org.gatun.engine.service.ServiceStartException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the {@code quorum} configuration section to the vote count. Conflicting settings are fatal at startup. At run
 * time they are logged and the safer interpretation is used. Confined to the service thread.
 */
final class VoteConfigurator {
    private static final Logger LOGGER = LoggerFactory.getLogger("VOTEQ");

    private final ConfigMap config;
    private final QuorumCalculator count;
    private final Qdevice qdevice;
    private final ExpectedVotesFile trackingFile;
    private boolean waitForAllConfigured;
    private int lastManStandingWindowMs;

    VoteConfigurator(
            final ConfigMap config,
            final QuorumCalculator count,
            final Qdevice qdevice,
            final ExpectedVotesFile trackingFile) {
        this.config = config;
        this.count = count;
        this.qdevice = qdevice;
        this.trackingFile = trackingFile;
    }

    /**
     * Applies all quorum settings at startup, including those that cannot change later. Conflicting settings are fatal.
     */
    void start() {
        final VoteSettings s = VoteSettings.read(config);
        count.lastManStanding = s.lastManStanding();
        lastManStandingWindowMs = s.lastManStandingWindow();
        count.allowDownscale = s.allowDownscale();
        count.expectedVotesTracking = s.expectedVotesTracking();
        if (count.expectedVotesTracking) {
            count.setTrackingBarrier(trackingFile.load());
        }
        waitForAllConfigured = s.waitForAll() != null;
        count.waitForAll = waitForAllConfigured && s.waitForAll();
        if (s.autoTieBreaker()) {
            final TieBreaker breaker = TieBreaker.parse(s.autoTieBreakerNode());
            if (breaker == null) {
                LOGGER.warn(
                        "auto_tie_breaker_node is invalid: auto_tie_breaker is off: auto_tie_breaker_node={}",
                        s.autoTieBreakerNode());
            } else {
                count.tieBreaker = breaker;
            }
        }
        apply(s, true);
        if (count.waitForAll) {
            count.setWaitForAllStatus(true);
        }
    }

    /** Reapplies the settings that can change at run time. */
    void reread() {
        apply(VoteSettings.read(config), false);
    }

    /**
     * Returns the {@code last_man_standing} window: the delay after losing nodes before the survivors count as the
     * whole cluster.
     */
    int lastManStandingWindowMs() {
        return lastManStandingWindowMs;
    }

    private void apply(final VoteSettings s, final boolean starting) {
        if (s.nodes() == 0 && s.expectedVotes() == 0) {
            reportConflict(starting, "nodelist or quorum.expected_votes must be configured!");
            return;
        }
        boolean operate = s.device();
        boolean twoNode = s.twoNode();
        if (twoNode && s.device()) {
            reportConflict(starting, "two_node and quorum device cannot be configured at the same time!");
            twoNode = !count.us.is(VoteNode.FLAG_QDEVICE_REGISTERED);
            operate &= !twoNode;
        }
        if (!waitForAllConfigured) {
            count.waitForAll = twoNode;
        }
        if (twoNode && count.tieBreaker.isOn()) {
            LOGGER.error(
                    "configuration error: {}",
                    "two_node and auto_tie_breaker are incompatible but enabled, disabling two_node");
            twoNode = false;
        }
        if (count.tieBreaker.isOn() && s.nodelistVotes() % 2 != 0 && !count.waitForAll) {
            if (count.lastManStanding) {
                reportConflict(
                        starting,
                        "auto_tie_breaker with an odd number of votes and last_man_standing needs wait_for_all!");
            }
            count.tieBreaker = TieBreaker.NONE;
        }
        if (s.device() && (count.lastManStanding || count.tieBreaker.isOn() || count.allowDownscale)) {
            reportConflict(
                    starting,
                    "quorum device is incompatible with last_man_standing, auto_tie_breaker and allow_downscale!");
            operate = false;
        }
        operate &= checkDevice(s, starting);
        setVotes(s, operate);
        count.twoNode = twoNode;
        if (s.autoTieBreaker() || !starting) {
            config.put("runtime.votequorum.atb_type", ConfigValue.ofU32(count.tieBreaker.type()));
        }
        config.put("runtime.votequorum.two_node", ConfigValue.ofU8(twoNode ? 1 : 0));
        count.setExpectedBarrier(count.us.expectedVotes);
        if (!count.waitForAll && count.waitForAllStatus) {
            count.setWaitForAllStatus(false);
        }
        // A device may register even if none is configured, but it then has no votes.
        qdevice.configure(operate || !s.device(), s.deviceTimeout(), s.deviceSyncTimeout());
        if (s.device()) {
            config.put("runtime.votequorum.qdevice_can_operate", ConfigValue.ofU8(operate ? 1 : 0));
        }
    }

    private boolean checkDevice(final VoteSettings s, final boolean starting) {
        if (!s.device()) {
            return false;
        }
        String error = null;
        if (s.expectedVotes() > 0 && s.deviceVotes() < 0) {
            error = "quorum.device.votes must be specified when quorum.expected_votes is set!";
        } else if (s.deviceVotes() < 0 && s.nodes() > 0 && !s.oneVotePerNode()) {
            error = "quorum.device.votes must be specified when not all nodes votes 1!";
        } else if (s.deviceVotes() > 0 && expected(s) - s.deviceVotes() < 2) {
            error = "quorum.device.votes is too high or expected_votes is too low!";
        }
        if (error != null) {
            reportConflict(starting, error);
        }
        return error == null;
    }

    private static int expected(final VoteSettings s) {
        return s.expectedVotes() > 0 ? s.expectedVotes() : s.nodelistVotes() + Math.max(0, s.deviceVotes());
    }

    private void setVotes(final VoteSettings s, final boolean operate) {
        // Tracked expected votes replace the configured ones. On first start there are none, and the nodelist applies.
        final int configured = count.expectedVotesTracking && s.nodes() > 0 ? count.trackingBarrier : s.expectedVotes();
        final VoteSettings.Votes votes = s.votes(operate, configured);
        count.device.votes = votes.deviceShare();
        count.us.votes = s.ownVotes();
        count.us.expectedVotes = votes.expected();
    }

    private static void reportConflict(final boolean starting, final String reason) {
        if (starting) {
            throw new ServiceStartException("configuration error: " + reason);
        }
        LOGGER.error("configuration error: {}", reason);
    }
}
