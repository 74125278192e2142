package org.gatun.engine.service.votequorum;

import static org.gatun.engine.service.ClientRequestType.unthrottled;

import java.util.Arrays;
import java.util.List;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.cmap.ConfigValueType;
import org.gatun.engine.config.model.NodeIds;
import org.gatun.engine.config.model.QuorumProblem;
import org.gatun.engine.config.model.QuorumSettings;
import org.gatun.engine.log.LogMarkers;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.service.MessageReader;
import org.gatun.engine.service.Service;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.service.ServiceTimers;
import org.gatun.engine.service.SyncService;
import org.gatun.engine.service.votequorum.QuorumCalculator.Mode;
import org.gatun.engine.totem.QuorumRule;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.worker.BlockingTaskExecutor;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.VoteQuorumMessages;
import org.gatun.ipc.server.ConnectedClient;
import org.slf4j.Logger;

/**
 * The votequorum service (id 5): the quorum provider that decides by counting votes. Confined to the ring thread.
 */
public final class VoteQuorumService extends Service implements QuorumCalculator.Listener, SyncService {
    /** The id of the votequorum service in node-to-node messages. */
    public static final int ID = 5;

    private static final Logger LOGGER = Loggers.get("VOTEQ");
    private static final long MS = 1_000_000L;
    private static final int STOP_PRIORITY = 2;
    private static final String CANCEL_WAIT_FOR_ALL = "quorum.cancel_wait_for_all";

    private enum Recount {
        NOW,
        LATER
    }

    private final QuorumCallback quorumCallback;
    private final VoteCollector collector = new VoteCollector();
    private ServiceContext context;
    private ConfigMap config;
    private QuorumCalculator count;
    private VoteMessages messages;
    private VoteQuorumSubscribers trackers;
    private Qdevice qdevice;
    private ExtraInfo extraInfo;
    private ExpectedVotesFile trackingFile;
    private ServiceTimers.Timer lastManStandingTimer;
    private List<QuorumProblem> loggedProblems = List.of();
    /** The expected votes of the configuration, whatever the members have agreed on since. */
    private int configuredVotes;
    /** Whether a reload has removed members, whose votes keep the expected votes up until they have left. */
    private boolean awaitsRemoval;

    /** The result of the last count outside a synchronisation, and the members of its ring. */
    private QuorumRule rule = QuorumRule.NONE;

    private int[] ruleMembers = {};
    private boolean synchronising;
    private boolean processed;
    private boolean registerSent;

    public VoteQuorumService(final QuorumCallback quorumCallback) {
        super(ID, "votequorum", "corosync vote quorum service v1.0", "votequorum");
        this.quorumCallback = quorumCallback;
    }

    @Override
    public boolean isBlockedBySync() {
        return false;
    }

    @Override
    public boolean dependsOnConfiguration() {
        return true;
    }

    @Override
    public int stopPriority() {
        return STOP_PRIORITY;
    }

    @Override
    public boolean reportsQuorum() {
        return true;
    }

    @Override
    public boolean isTrackingQuorum(final ConnectedClient client) {
        return trackers.contains(client);
    }

    @Override
    public void reportQuorumLoss(final int pid) {
        trackers.sendQuorumLoss(pid);
    }

    @Override
    public void start(final ServiceContext context) {
        this.context = context;
        config = context.config();
        count = new QuorumCalculator(context.localNodeId(), QuorumSettings.of(config), config, this);
        messages = new VoteMessages(context);
        final BlockingTaskExecutor background = context.control().background("votequorum");
        extraInfo = new ExtraInfo(count, messages, (nodeId, info) -> trackers.sendExtraInfoToAll(nodeId, info));
        trackers = new VoteQuorumSubscribers(count, extraInfo, context.sequencer(), background);
        qdevice = new Qdevice(count, messages, extraInfo, context);
        registerHandlers();
        trackingFile = new ExpectedVotesFile(context.control().stateDirectory(), background);
        config.put("runtime.votequorum.this_node_id", ConfigValue.ofU32(context.localNodeId()));
        if (count.settings.expectedVotesTracking()) {
            count.setTrackingBarrier(trackingFile.load());
        }
        final boolean isTieBreakerConfigured = config.getU8("quorum.auto_tie_breaker", 0) != 0;
        applySettings();
        // C corosync creates this key at startup only if the tie breaker is configured.
        if (isTieBreakerConfigured) {
            publishTieBreaker();
        }
        publishTwoNode();
        if (count.settings.waitForAll()) {
            count.setWaitForAllStatus(true);
        }
        lastManStandingTimer = context.timers().create(this::lastManStanding);
        for (final String key : new String[] {
            "allow_downscale",
            "wait_for_all",
            "last_man_standing",
            "last_man_standing_window",
            "expected_votes_tracking",
            "auto_tie_breaker",
            "auto_tie_breaker_node"
        }) {
            config.readOnlyKey("quorum." + key);
        }
        config.commandKey(CANCEL_WAIT_FOR_ALL);
        config.track("quorum.", ConfigMap.TRACK_ALL, (key, event, now, before) -> onKey(key, now));
        config.track("nodelist.", ConfigMap.TRACK_ALL, (key, event, now, before) -> reread());
        config.track(
                "config.totemconfig_reload_in_progress",
                ConfigMap.TRACK_CHANGES,
                (key, event, now, before) -> onReload());
        count.recalculate(Mode.NO_DECREASE);
        messages.sendNodeInfo(count.us);
    }

    private void registerHandlers() {
        final VoteRequestHandler requests = new VoteRequestHandler(count, messages, qdevice, context.sequencer());
        context.onSynchronisation(this);
        context.onMessage(VoteMessages.NODE_INFO, VoteMessages.NODE_INFO_LENGTH, this::onNodeInfo);
        context.onMessage(VoteMessages.RECONFIGURE, VoteMessages.RECONFIGURE_LENGTH, this::onReconfigure);
        context.onMessage(VoteMessages.QDEVICE_REGISTER, VoteMessages.REGISTER_LENGTH, qdevice::onRegister);
        context.onMessage(
                VoteMessages.QDEVICE_RENAME, VoteMessages.RENAME_LENGTH, (message, from) -> qdevice.onRename(message));
        context.onMessage(VoteMessages.EXTRA_INFO, VoteMessages.EXTRA_INFO_BYTES, extraInfo::onMessage);
        context.onRequests(
                unthrottled(VoteQuorumMessages.ARGUMENT_REQUEST_LENGTH, requests::getInfo),
                unthrottled(VoteQuorumMessages.ARGUMENT_REQUEST_LENGTH, requests::setExpected),
                unthrottled(VoteQuorumMessages.ARGUMENT_REQUEST_LENGTH, requests::setVotes),
                unthrottled(VoteQuorumMessages.TRACK_START_LENGTH, trackers::trackStart),
                unthrottled(0, (client, request) -> trackers.trackStop(client)),
                unthrottled(VoteQuorumMessages.NAME_REQUEST_LENGTH, qdevice::register),
                unthrottled(VoteQuorumMessages.NAME_REQUEST_LENGTH, qdevice::unregister),
                unthrottled(VoteQuorumMessages.UPDATE_LENGTH, qdevice::update),
                unthrottled(VoteQuorumMessages.POLL_LENGTH, qdevice::poll),
                unthrottled(VoteQuorumMessages.MASTER_WINS_LENGTH, qdevice::masterWins),
                unthrottled(VoteQuorumMessages.ARGUMENT_REQUEST_LENGTH, extraInfo::set),
                unthrottled(VoteQuorumMessages.ARGUMENT_REQUEST_LENGTH, extraInfo::get));
    }

    @Override
    public void stop() {
        if (count.settings.allowDownscale()) {
            count.us.set(VoteNode.FLAG_LEAVING);
            messages.sendNodeInfo(count.us);
        }
    }

    @Override
    public void disconnected(final ConnectedClient client) {
        trackers.remove(client);
        qdevice.onDisconnect(client);
    }

    // ---- run-time configuration

    private void onKey(final String key, final ConfigValue now) {
        if (!key.equals(CANCEL_WAIT_FOR_ALL)) {
            reread();
        } else if (now != null && now.type() == ConfigValueType.U8 && now.asInt() >= 1) {
            config.put(key, ConfigValue.ofU8(0));
            messages.sendReconfigure(count.us.id, 0, VoteMessages.PARAM_CANCEL_WAIT_FOR_ALL);
        }
    }

    /** Rereads the settings unless the reload has failed, which must not undo votes that a client has set. */
    private void onReload() {
        final ConfigValue status = config.get("config.reload_status");
        count.successors = context.control().successors();
        if (count.successors.length > 0) {
            count.recalculate(Mode.NO_DECREASE);
        } else if (status == null || status.equals(ConfigValue.ofI32(CsError.OK.code()))) {
            reread();
        }
    }

    private void reread() {
        if (config.getU8("config.totemconfig_reload_in_progress", 0) != 0) {
            return;
        }
        final int votes = count.us.votes;
        final int expected = count.us.expectedVotes;
        final int configured = configuredVotes;
        applySettings();
        publishTieBreaker();
        publishTwoNode();
        messages.sendNodeInfo(count.us);
        // If the votes of several nodes fell before any had lowered the quorum, it would be lost for a moment.
        messages.append(() -> {
            messages.sendNodeInfo(count.device);
            if (count.us.votes != votes) {
                messages.sendReconfigure(count.us.id, count.us.votes, VoteMessages.PARAM_VOTES);
            }
            // The votes present raise the expected votes, also while only some members have announced their new votes.
            // So each of those announces the expected votes too. If this node is late, a peer has set them here.
            if (count.us.votes != votes || count.us.expectedVotes != expected || configuredVotes != configured) {
                announceExpectedVotes();
                awaitsRemoval = context.hasRemovedMember();
            }
        });
    }

    private void announceExpectedVotes() {
        messages.sendReconfigure(count.us.id, configuredVotes, VoteMessages.PARAM_EXPECTED_VOTES);
    }

    private void applySettings() {
        final boolean hasDevice = count.us.is(VoteNode.FLAG_QDEVICE_REGISTERED);
        final QuorumSettings settings = QuorumSettings.of(
                config, new QuorumSettings.EngineState(hasDevice, count.hasSeenWeightedNode, count.trackingBarrier));
        count.settings = settings;
        if (!settings.problems().equals(loggedProblems)) {
            loggedProblems = settings.problems();
            loggedProblems.forEach(QuorumProblem::log);
        }
        if (settings.votes() != null) {
            count.us.votes = settings.votes().own();
            configuredVotes = settings.votes().expected();
            count.us.expectedVotes = configuredVotes;
            if (settings.votes().device() != QuorumSettings.Votes.UNDEFINED) {
                count.device.votes = settings.votes().device();
            }
            count.setExpectedBarrier(configuredVotes);
        }
        if (!settings.waitForAll() && count.waitForAllStatus) {
            count.setWaitForAllStatus(false);
        }
        final QuorumSettings.Device device = settings.device();
        if (device != null) {
            qdevice.configure(device);
            config.put("runtime.votequorum.qdevice_can_operate", ConfigValue.ofU8(device.canOperate() ? 1 : 0));
        }
    }

    private void publishTieBreaker() {
        config.put(
                "runtime.votequorum.atb_type",
                ConfigValue.ofU32(count.settings.tieBreaker().type()));
    }

    private void publishTwoNode() {
        config.put("runtime.votequorum.two_node", ConfigValue.ofU8(count.settings.twoNode() ? 1 : 0));
    }

    // ---- executive messages

    private void onNodeInfo(final MessageReader message, final int from) {
        final NodeInfo info =
                new NodeInfo(from, message.getInt(16), message.getInt(20), message.getInt(24), message.getInt(28));
        if (!info.isOfDevice() && info.nodeId() != from) {
            // Accepting votes for another node would make it a member forever, because no membership change would
            // remove it.
            LOGGER.warn(
                    "Ignoring vote information that node {} sent for node {}: a node may report only its own votes",
                    Integer.toUnsignedString(from),
                    Integer.toUnsignedString(info.nodeId()));
        } else if (!collector.isCollecting()) {
            countOne(info);
        } else if (collector.add(info)) {
            countCollected();
        }
    }

    /**
     * Counts the collected votes together if that is safe, and otherwise as C corosync does. There, the count after one
     * message can lack quorum and start {@code wait_for_all} again, which may be all that prevents a second quorate partition.
     */
    private void countCollected() {
        final List<NodeInfo> infos = collector.take();
        if (count.isOnlyPossibleQuorum(infos)) {
            infos.stream().filter(info -> !info.isOfDevice()).forEach(info -> applyVotes(info, Recount.LATER));
            count.recalculate(Mode.NO_DECREASE);
        } else {
            infos.forEach(this::countOne);
        }
    }

    private void countOne(final NodeInfo info) {
        if (info.isOfDevice()) {
            onDeviceInfo(info.sender(), info.votes());
        } else {
            applyVotes(info, Recount.NOW);
        }
    }

    private void onDeviceInfo(final int from, final int votes) {
        final VoteNode sender = count.find(from);
        final int before = count.device.votes;
        final boolean senderIsAuthoritative = !count.quorate && sender != null && sender.is(VoteNode.FLAG_QUORATE);
        count.device.votes = senderIsAuthoritative ? votes : Math.max(before, votes);
        if (count.device.votes != before) {
            count.recalculate(Mode.NO_DECREASE);
        }
    }

    private void applyVotes(final NodeInfo info, final Recount recount) {
        final int id = info.nodeId();
        final int votes = info.votes();
        final int expected = info.expectedVotes();
        final int flags = info.flags();
        VoteNode node = count.find(id);
        final boolean isNew = node == null;
        if (isNew) {
            node = count.create(id);
            if (node == null) {
                LOGGER.warn(
                        "Ignoring the votes of node {}: the votequorum node table is full",
                        Integer.toUnsignedString(id));
                return;
            }
        }
        final int oldVotes = node.votes;
        final int oldExpected = node.expectedVotes;
        final int oldState = node.state;
        final int oldFlags = node.flags;
        // This node's own message may be older than the device's last poll, or even than the ring. It must not restore
        // a vote that the device has withdrawn.
        final int outdated = node == count.us ? (flags ^ node.flags) & VoteNode.FLAGS_OF_QDEVICE : 0;
        node.flags = flags ^ outdated;
        node.votes = votes;
        count.areAllWaiting &= node.is(VoteNode.FLAG_WFA_STATUS);
        final boolean isLeaving = node.is(VoteNode.FLAG_LEAVING);
        node.state = isLeaving ? VoteNode.LEAVING : VoteNode.MEMBER;
        final boolean isAuthoritative = !count.quorate && node.is(VoteNode.FLAG_QUORATE);
        if (isAuthoritative) {
            count.us.expectedVotes = expected;
        }
        node.expectedVotes = node.is(VoteNode.FLAG_QUORATE) || count.settings.expectedVotesTracking()
                ? expected
                : count.us.expectedVotes;
        if (count.isLastManStanding() && votes > 1) {
            LOGGER.warn("Disabling last_man_standing: it needs one vote per node, and a member has more");
            count.hasSeenWeightedNode = true;
            lastManStandingTimer.cancel();
        }
        final boolean hasOtherVotes = votes != oldVotes || node.expectedVotes != oldExpected;
        final boolean hasOtherStatus = node.flags != oldFlags || node.state != oldState;
        final boolean isAlwaysCounted = isNew || node == count.us || node.is(VoteNode.FLAG_FIRST);
        final boolean hasChanged = isAlwaysCounted || hasOtherVotes || hasOtherStatus;
        if (hasChanged && recount == Recount.NOW) {
            final Mode ifStaying = isAuthoritative ? Mode.ALLOW_DECREASE : Mode.NO_DECREASE;
            count.recalculate(isLeaving ? Mode.BY_CURRENT_NODES : ifStaying);
        }
        if (count.settings.waitForAll() && !node.is(VoteNode.FLAG_WFA_STATUS) && node.is(VoteNode.FLAG_QUORATE)) {
            count.setWaitForAllStatus(false);
        }
        if (outdated != 0) {
            // The other members have just applied the outdated flags.
            messages.sendNodeInfo(count.us);
        }
    }

    private void onReconfigure(final MessageReader message, final int from) {
        // Earlier node information would undo this change.
        countCollected();
        final int value = message.getInt(20);
        switch (message.getU8(24)) {
            case VoteMessages.PARAM_EXPECTED_VOTES -> {
                count.setExpectedOfMembers(value);
                trackers.sendExpectedVotesToAll(value);
                count.setExpectedBarrier(value);
                if (count.settings.expectedVotesTracking()) {
                    count.us.expectedVotes = Math.max(count.us.expectedVotes, count.trackingBarrier);
                }
                count.recalculate(Mode.ALLOW_DECREASE);
            }
            case VoteMessages.PARAM_VOTES -> {
                final int id = message.getInt(16);
                final VoteNode node = id == 0 ? count.device : count.find(id);
                if (node != null) {
                    node.votes = value;
                    count.recalculate(Mode.ALLOW_DECREASE);
                }
            }
            case VoteMessages.PARAM_CANCEL_WAIT_FOR_ALL -> {
                count.setWaitForAllStatus(false);
                LOGGER.info(
                        LogMarkers.NOTICE,
                        "wait_for_all_status reset by user on node {}.",
                        Integer.toUnsignedString(from));
                count.recalculate(Mode.NO_DECREASE);
            }
            default ->
                LOGGER.warn(
                        "Ignoring votequorum reconfigure message from node {}: unknown parameter",
                        Integer.toUnsignedString(from));
        }
    }

    // ---- synchronisation

    @Override
    public void syncInit(final int[] transitional, final int[] members, final RingId ring) {
        // What an interrupted round has collected depends on the order of arrival. Only a leaving node sends nothing
        // again.
        collector.take().stream()
                .filter(info -> info.has(VoteNode.FLAG_LEAVING))
                .forEach(this::countOne);
        final boolean isGatunOnly = context.control().supportsSafeDelivery();
        if (isGatunOnly) {
            collector.begin(members);
        }
        synchronising = true;
        processed = false;
        registerSent = false;
        final boolean someLeft = Arrays.stream(count.members).anyMatch(id -> !NodeIds.contains(members, id));
        final int[] stayed = Arrays.stream(transitional)
                .filter(id -> NodeIds.contains(ruleMembers, id))
                .toArray();
        if (isGatunOnly && stayed.length < members.length && mayHaveRival(stayed, members)) {
            // Count as if those members had first formed a ring of their own, which ends their quorum.
            setMembers(stayed);
            count.recalculate(Mode.NO_DECREASE);
        }
        count.areAllWaiting = true;
        if (members.length > 1) {
            count.us.clear(VoteNode.FLAG_FIRST);
        }
        setMembers(members);
        count.ringId = ring;
        final boolean hasShrunkToQuorum = members.length >= count.quorum && someLeft;
        final boolean mayWinTie =
                members.length <= count.quorum && count.settings.tieBreaker().isOn() && count.hasLowest();
        if (count.isLastManStanding() && (hasShrunkToQuorum || mayWinTie)) {
            lastManStandingTimer.start(count.settings.lastManStandingWindowMs() * MS);
        }
        qdevice.onSyncInit();
        extraInfo.onSyncInit();
    }

    private void setMembers(final int[] members) {
        for (final int id : count.members) {
            final VoteNode node = count.find(id);
            if (node != null && !NodeIds.contains(members, id)) {
                node.state = VoteNode.DEAD;
            }
        }
        count.previousMembers = count.members;
        count.members = members;
    }

    /**
     * Returns whether a new ring must not inherit this node's quorum under {@code wait_for_all}, because another ring may
     * inherit it too. Only a tie breaker or a lowered quorum allows that. Of two such rings, at most one has a majority of
     * all votes, and at most one has members that have stayed together and are quorate by themselves. The other one yields.
     */
    private boolean mayHaveRival(final int[] stayed, final int[] members) {
        final QuorumSettings settings = count.settings;
        final boolean allowsMinority =
                settings.tieBreaker().isOn() || settings.lastManStanding() || settings.allowDownscale();
        final boolean inheritsQuorum = count.quorate && settings.waitForAll();
        if (!allowsMinority || !inheritsQuorum || rule.apply(stayed) == QuorumRule.Outcome.UNCHANGED) {
            return false;
        }
        final int[] departed = Arrays.stream(ruleMembers)
                .filter(id -> !NodeIds.contains(stayed, id))
                .toArray();
        return !count.isMajorityOfAll(members, configuredVotes) || rule.apply(departed) == QuorumRule.Outcome.UNCHANGED;
    }

    @Override
    public boolean syncProcess() {
        if (!processed) {
            if (!messages.sendNodeInfo(count.us) || !extraInfo.announce() || !messages.sendNodeInfo(count.device)) {
                return false;
            }
            trackers.sendNodelistToAll();
            processed = true;
        }
        if (!registerSent && qdevice.isKnown() && !messages.sendRegister(qdevice.name())) {
            return false;
        }
        registerSent = true;
        return !qdevice.isAwaited();
    }

    @Override
    public boolean isSyncSuspended() {
        return registerSent && qdevice.isAwaited();
    }

    @Override
    public void syncActivate() {
        countCollected();
        count.recalculate(Mode.NO_DECREASE);
        synchronising = false;
        onRecalculated();
        onQuorateChanged();
        if (awaitsRemoval && !context.hasRemovedMember()) {
            awaitsRemoval = false;
            announceExpectedVotes();
        }
    }

    @Override
    public void onExpectedVotes(final int expectedVotes) {
        trackers.sendExpectedVotesToAll(expectedVotes);
    }

    @Override
    public void onTrackingBarrier(final int expectedVotes) {
        trackingFile.store(expectedVotes);
    }

    @Override
    public void onQuorateChanged() {
        if (!synchronising) {
            quorumCallback.onQuorumState(count.quorate, count.members);
            trackers.sendQuorumToAll();
        }
    }

    @Override
    public void onRecalculated() {
        if (!synchronising) {
            rule = count.rule();
            ruleMembers = count.members;
            context.updateQuorumRule(rule);
            context.control().votesCounted(count.result());
        }
    }

    private void lastManStanding() {
        if (count.quorate) {
            count.recalculate(Mode.BY_CURRENT_NODES);
        }
    }
}
