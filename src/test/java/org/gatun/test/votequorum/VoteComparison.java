package org.gatun.test.votequorum;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.CPrograms;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.Compilers;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.votequorum.VoteSchedule.Step;

/**
 * {@code bin/chaos compare --votes}: takes a C ring and a Gatun ring through the same {@link VoteSchedule}, and
 * compares what each node reports once a step has settled. A schedule ends at its first difference, from which all
 * later ones could follow.
 *
 * <p>The steps start, stop, kill and partition nodes, and run an administrator's commands. A difference in quorum,
 * votes or flags fails the run, unless {@code docs/DEVIATIONS.md} lists it, or the nodes went through different rings
 * within the step, which depends on timing with either engine.
 */
public final class VoteComparison {
    private static final Duration SETTLED = Duration.ofMillis(300);
    private static final Pattern REPORTED_MEMBERS = Pattern.compile("QUORUM.* Members\\[\\d+]:([ \\d]*)");

    private static final Pattern RECEIVED_VOTES = Pattern.compile("got nodeinfo message from cluster node (\\d+)");
    private static final String LOG_VOTES = "logging {\n logger_subsys {\n subsys: VOTEQ\n debug: on\n }\n}\n";

    /** C corosync usually receives the votes of this many highest node ids first. */
    private static final int USUAL_ROTATION = 3;

    enum Verdict {
        EQUAL,
        /** In a majority, a C member waits for all nodes again, and no Gatun member does. DEVIATIONS has that. */
        COUNTED_ONCE,
        /** When a wait is cancelled, C corosync also undoes a lowering of the expected votes. DEVIATIONS has that. */
        VOTES_REREAD,
        /** The nodes went through other rings within the step, which is a matter of timing with either engine. */
        OTHER_RINGS,
        /** C corosync has counted the votes in another order than its usual one, which Gatun uses. DEVIATIONS has that. */
        OTHER_ORDER,
        DIFFERENT,
        NOT_JUDGED
    }

    private record Result(Verdict verdict, int equalSteps, String text) {}

    /**
     * What a step has led to, by node id.
     *
     * @param rings the members of the rings that each node has reported during the step
     * @param orders the order in which a C node has received the members' votes, if the step has given it a new ring
     */
    record Outcome(
            Map<Integer, QuorumToolStatus> states,
            Map<Integer, List<String>> rings,
            Map<Integer, List<Integer>> orders) {}

    private VoteComparison() {}

    /** Runs the schedules of consecutive seeds, and returns whether every difference has a known cause. */
    public static boolean run(final long firstSeed, final int seeds, final int jobs, final Consumer<String> output) {
        final Map<Verdict, Integer> counts = new EnumMap<>(Verdict.class);
        int steps = 0;
        try (ExecutorService pool = Executors.newFixedThreadPool(jobs)) {
            for (final CompletableFuture<Result> future : LongStream.range(firstSeed, firstSeed + seeds)
                    .mapToObj(seed -> CompletableFuture.supplyAsync(() -> compare(VoteSchedule.of(seed)), pool))
                    .toList()) {
                final Result result = future.join();
                output.accept(result.verdict() + " " + result.text());
                counts.merge(result.verdict(), 1, Integer::sum);
                steps += result.equalSteps();
            }
        }
        final boolean hasPassed = !counts.containsKey(Verdict.DIFFERENT) && !counts.containsKey(Verdict.NOT_JUDGED);
        output.accept(steps + " equal steps; schedules " + counts + ": " + (hasPassed ? "ok" : "FAILED"));
        return hasPassed;
    }

    private static Result compare(final VoteSchedule schedule) {
        int done = 0;
        try (Ring corosync = new Ring("C", schedule);
                Ring gatun = new Ring("G", schedule);
                ExecutorService thread = Executors.newSingleThreadExecutor()) {
            for (final Step step : schedule.steps()) {
                final CompletableFuture<Outcome> expected =
                        CompletableFuture.supplyAsync(() -> corosync.take(step), thread);
                final Outcome actual = gatun.take(step);
                final Verdict verdict = judge(step.action(), expected.join(), actual);
                if (verdict != Verdict.EQUAL) {
                    return new Result(
                            verdict,
                            done,
                            schedule + "\n  after " + schedule.steps().subList(0, done + 1) + "\n  C corosync: "
                                    + expected.join() + "\n  Gatun:      " + actual);
                }
                if (++done == schedule.plan().size()) {
                    Compilers.ofSeed(schedule.seed()).awaitRingAge();
                }
            }
            return new Result(Verdict.EQUAL, done, schedule.toString());
        } catch (final RuntimeException | AssertionError e) {
            return new Result(
                    Verdict.NOT_JUDGED,
                    done,
                    schedule + " after " + schedule.steps().subList(0, done) + ": " + e);
        }
    }

    static Verdict judge(final VoteSchedule.Action action, final Outcome corosync, final Outcome gatun) {
        if (corosync.states().equals(gatun.states())) {
            return Verdict.EQUAL;
        }
        if (!corosync.rings().equals(gatun.rings())) {
            return Verdict.OTHER_RINGS;
        }
        if (action == VoteSchedule.Action.CANCEL_WAIT
                && differOnlyBy(VoteComparison::expectsMoreOnC, corosync, gatun)) {
            return Verdict.VOTES_REREAD;
        }
        if (differOnlyBy(VoteComparison::waitsOnlyOnC, corosync, gatun)) {
            return Verdict.COUNTED_ONCE;
        }
        return differOnlyByOrder(corosync, gatun) ? Verdict.OTHER_ORDER : Verdict.DIFFERENT;
    }

    /** Another order explains other expected votes on a node, but never a quorum that only Gatun has. */
    private static boolean differOnlyByOrder(final Outcome corosync, final Outcome gatun) {
        return gatun.states().entrySet().stream().allMatch(node -> {
            final QuorumToolStatus onC = corosync.states().get(node.getKey());
            final QuorumToolStatus onGatun = node.getValue();
            final List<Integer> order = corosync.orders().getOrDefault(node.getKey(), List.of());
            final List<Integer> usualOrder =
                    new ArrayList<>(order.stream().sorted().toList());
            Collections.rotate(usualOrder, USUAL_ROTATION);
            final boolean isOtherOrder = !order.equals(usualOrder);
            final boolean onlyGatunIsQuorate =
                    onGatun.flags().contains("Quorate") && !onC.flags().contains("Quorate");
            return onC.equals(onGatun)
                    || (isOtherOrder && highestExpected(onC) != highestExpected(onGatun) && !onlyGatunIsQuorate);
        });
    }

    private static boolean differOnlyBy(
            final BiPredicate<QuorumToolStatus, QuorumToolStatus> cause, final Outcome corosync, final Outcome gatun) {
        return gatun.states().entrySet().stream().allMatch(node -> {
            final QuorumToolStatus onC = corosync.states().get(node.getKey());
            return onC.equals(node.getValue()) || cause.test(onC, node.getValue());
        });
    }

    private static boolean expectsMoreOnC(final QuorumToolStatus corosync, final QuorumToolStatus gatun) {
        return highestExpected(corosync) > highestExpected(gatun);
    }

    private static int highestExpected(final QuorumToolStatus status) {
        return Integer.parseInt(status.voteCounts().split(" ")[2]);
    }

    private static boolean waitsOnlyOnC(final QuorumToolStatus corosync, final QuorumToolStatus gatun) {
        return corosync.flags().contains("WaitForAll")
                && !corosync.flags().contains("LastManStanding")
                && gatun.voteCounts().equals(corosync.voteCounts().replace("no", "yes"));
    }

    /** The engines of one kind. Not thread-safe. */
    private static final class Ring implements AutoCloseable {
        private final Cluster cluster;
        private final Duration settleTime;
        private List<Integer> cutOff = List.of();

        Ring(final String kind, final VoteSchedule schedule) {
            cluster = new Cluster(
                    new EngineMix(kind.repeat(schedule.plan().size())), ClusterSettings.QUICK, schedule.seed());
            settleTime = SETTLED.plusMillis(schedule.hasTimers() ? VoteSchedule.WINDOW_MS : 0);
            final String network = cluster.engine(1).host().ipv4().replaceFirst("\\d+$", "");
            for (final EngineUnderTest engine : cluster.engines()) {
                engine.editConfiguration(text -> schedule.plan().applyTo(text, network));
                if (kind.equals("C")) {
                    engine.editConfiguration(text -> text + LOG_VOTES);
                }
            }
            Compilers.ofSeed(schedule.seed()).applyTo(cluster);
        }

        Outcome take(final Step step) {
            final Map<Integer, Integer> logLengths = cluster.engines().stream()
                    .collect(Collectors.toMap(
                            EngineUnderTest::nodeId, engine -> engine.log().size()));
            if (step.action() == VoteSchedule.Action.PARTITION) {
                cutOff = step.nodes();
                cluster.network()
                        .partition(List.of(
                                cutOff,
                                cluster.mix().nodeIds().stream()
                                        .filter(id -> !cutOff.contains(id))
                                        .toList()));
            } else {
                act(step.action(), cluster.engine(step.nodes().getFirst()));
            }
            final Map<Integer, QuorumToolStatus> states = awaitSettled(step);
            final Map<Integer, List<String>> rings = new TreeMap<>();
            final Map<Integer, List<Integer>> orders = new TreeMap<>();
            for (final int node : states.keySet()) {
                final String log = cluster.engine(node).log().stream()
                        .skip(logLengths.get(node))
                        .collect(Collectors.joining("\n"));
                rings.put(node, ringsIn(log));
                orders.put(node, lastOrderIn(log));
            }
            return new Outcome(states, rings, orders);
        }

        /** An engine may refuse a command, which its state then shows. */
        private static void act(final VoteSchedule.Action action, final EngineUnderTest engine) {
            switch (action) {
                case START -> engine.start();
                case STOP -> engine.stop();
                case KILL -> engine.kill();
                case LOWER_EXPECTED ->
                    engine.run(
                            "sh",
                            "-c",
                            "corosync-quorumtool -e $(corosync-quorumtool | sed -n 's/^Total votes: *//p')");
                case CANCEL_WAIT -> engine.run("corosync-cmapctl", "-s", "quorum.cancel_wait_for_all", "u8", "1");
                case DEVICE_VOTES ->
                    CommandRunner.run(
                            engine.onHost(List.of(CPrograms.voteDevice().toString())), "register disk\npoll disk 1\n");
                case PARTITION -> throw new IllegalArgumentException(action.toString());
            }
        }

        private static List<Integer> lastOrderIn(final String log) {
            final int ring = log.lastIndexOf("A new membership");
            return RECEIVED_VOTES
                    .matcher(ring < 0 ? "" : log.substring(ring))
                    .results()
                    .map(sender -> Integer.valueOf(sender.group(1)))
                    .distinct()
                    .toList();
        }

        private static List<String> ringsIn(final String log) {
            final List<String> rings = new ArrayList<>();
            for (final MatchResult members :
                    REPORTED_MEMBERS.matcher(log).results().toList()) {
                if (rings.isEmpty() || !rings.getLast().equals(members.group(1).strip())) {
                    rings.add(members.group(1).strip());
                }
            }
            return rings;
        }

        /** Waits until the running nodes of each side form a ring, and nothing has changed for the settling time. */
        private Map<Integer, QuorumToolStatus> awaitSettled(final Step step) {
            final Map<Integer, QuorumToolStatus> last = new TreeMap<>();
            final long[] sinceNs = {System.nanoTime()};
            Await.until(
                    cluster.mix() + " settles after " + step,
                    () -> {
                        final long startNs = System.nanoTime();
                        final Map<Integer, QuorumToolStatus> states = new TreeMap<>();
                        running()
                                .forEach(node -> QuorumToolStatus.of(cluster.engine(node))
                                        .filter(state -> state.members().equals(sideOf(node)))
                                        .ifPresent(state -> states.put(node, state)));
                        if (!states.keySet().equals(running()) || !states.equals(last)) {
                            last.clear();
                            last.putAll(states);
                            sinceNs[0] = System.nanoTime();
                        }
                        return startNs - sinceNs[0] > settleTime.toNanos()
                                ? Optional.empty()
                                : Optional.of(states.toString());
                    },
                    cluster::diagnosis);
            return last;
        }

        private Set<Integer> running() {
            return cluster.engines().stream()
                    .filter(EngineUnderTest::isRunning)
                    .map(EngineUnderTest::nodeId)
                    .collect(Collectors.toSet());
        }

        private Set<Integer> sideOf(final int node) {
            return running().stream()
                    .filter(other -> cutOff.contains(other) == cutOff.contains(node))
                    .collect(Collectors.toSet());
        }

        @Override
        public void close() {
            cluster.close();
        }
    }
}
