package org.gatun.replica.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Puts deliberate bugs into the replication protocol, and checks that a named simulation detects each. */
class ReplicaMutationTest {
    private static final String PACKAGE = "org.gatun.replica.";

    /**
     * A deliberate bug.
     *
     * @param className the name below {@link #PACKAGE}
     * @param original text that occurs exactly once in the class
     * @param test the class and method that must fail, followed by its arguments
     */
    private record Mutant(String className, String original, String faulty, List<Object> test) {
        Path file() {
            return Path.of("src/main/java", (PACKAGE + className).replace('.', '/') + ".java");
        }

        String source() throws IOException {
            final String source = Files.readString(file());
            assertTrue(source.contains(original), this::toString);
            assertEquals(source.indexOf(original), source.lastIndexOf(original), this::toString);
            return source.replace(original, faulty);
        }
    }

    private static Mutant mutant(
            final String className, final String original, final String faulty, final Object... test) {
        return new Mutant(className, original, faulty, List.of(test));
    }

    static Stream<Mutant> mutants() {
        final String durable = "ReplicaRecoveryTest#shouldNeverLoseADurableState";
        final String mistake = "OperatorMistakeTest#should";
        return Stream.of(
                mutant(
                        "protocol.EpochState",
                        "context.store.sync(() -> {",
                        "context.store.sync(() -> {}); ((java.util.concurrent.Executor) Runnable::run).execute(() -> {",
                        "ReplicaStallTest#shouldNotAcknowledgeBeforeAMajorityHasSynced"),
                mutant("protocol.EpochState", "start.voters().isQuorum(nodesAt(candidate))", "true", durable, 3),
                mutant("protocol.EpochState", "Math.min(vote, received)", "vote", durable, 3),
                mutant(
                        "protocol.EpochState",
                        "stable > announced || (stable >= 0 && context.outcomes.lastIndex() > announcedIndex)",
                        "false",
                        "ReplicaStallTest#shouldRepairLostVotesAtTheNextTick"),
                mutant("protocol.EpochState", "entry.end().index() > context.log.length()", "true", durable, 5),
                mutant(
                        "wire.Progress",
                        "epoch == other.epoch ?",
                        "true ?",
                        "ReplicaCoreTest#shouldKeepCommittedEntriesWhenLongerStaleLogRejoins"),
                mutant(
                        "log.ReplicaContext",
                        "store.sync(whenStable);",
                        "whenStable.run();",
                        "ReplicaStallTest#shouldNotElectBeforeAMajorityHasSyncedItsPromises"),
                mutant(
                        "protocol.ReplicaCore",
                        "own.promised() >= election.epoch.number()",
                        "false",
                        "ReplicaStallTest#shouldNotJoinAnEpochAfterPromisingALaterOne"),
                mutant(
                        "apply.Applier",
                        "batch.count() == 0",
                        "false",
                        "ReplicaRecoveryTest#shouldLoseCommandsOnlyWithTheIdentityOfTheState",
                        3),
                mutant("log.ReplicatedLog", "store.truncateAfter(committed.index());", "", durable, 3),
                mutant(
                        "log.DurableLogStore",
                        "file.equals(before)",
                        "true",
                        "ReplicaStallTest#shouldNotReplaceAReceivedSnapshotWithAnOlderOneOfItsOwn"),
                mutant(
                        "wire.VoterSet",
                        " && intersectsEveryQuorum(unchanged)",
                        "",
                        mistake + "NotCommitWithANewDirectoryWhileTheFormerCouldBeInAMajority"),
                mutant(
                        "wire.VoterSet",
                        "(!isJoint() || 2 * count(next, candidates) > next.size())",
                        "true",
                        "ReplicaPartitionTest#shouldNeedAMajorityOfTheNewVotersDuringAChange"),
                mutant(
                        "protocol.ReplicaCore",
                        "start.state().id() != own.state().id()",
                        "false",
                        "ReplicaPartitionTest#shouldNotAcknowledgeASurvivorsCommandWithAnIndexOfTheLostState"),
                mutant(
                        "protocol.Election",
                        "present().size() < nodesToHear()",
                        "false",
                        "ReplicaPartitionTest#shouldNotReportALossWhileAddedNodesAreAbsent"),
                mutant(
                        "protocol.Election",
                        "voters.isJoint() && wasActive",
                        "voters.isJoint()",
                        "ReplicaPartitionTest#shouldStayInTheJointConfigurationUntilItIsCommitted"),
                mutant(
                        "protocol.Election",
                        "isRecorded(node, position) && !start.voters().replaced().contains(node)",
                        "true",
                        mistake + "NotCountANewDirectoryUntilTheOthersHaveRecordedIt"),
                mutant(
                        "protocol.Election",
                        "weight() >= chosen.weight()",
                        "false",
                        mistake + "RefuseTheDirectoryOfAnotherCluster",
                        1),
                mutant(
                        "protocol.Election",
                        "canContinue && start.directory() < 0",
                        "false",
                        "ReplicaPartitionTest#shouldKeepBothOfTwoStatesInMemoryThatHaveAQuorum"),
                mutant(
                        "log.RefusalReason",
                        "if (isForeign(start, position))",
                        "if (false)",
                        mistake + "RefuseTheDirectoryOfAnotherCluster",
                        3),
                mutant(
                        "log.RefusalReason",
                        "recorded > 0 &&",
                        "false &&",
                        mistake + "RefuseEmptyDirectoriesInsteadOfReportingALoss"),
                mutant(
                        "log.RefusalReason",
                        "voted != null &&",
                        "false &&",
                        mistake + "RefuseADirectoryThatWasRestoredFromABackup"),
                mutant(
                        "transfer.TransferSource",
                        "fail(Status.DIVERGED, \"\");",
                        "prepareSnapshot();",
                        mistake + "KeepCommandsThatAMajorityWithAnOutdatedDirectoryLacks",
                        100),
                mutant(
                        "transfer.TransferSource",
                        "prepareEntries(theirs, maxBytes);",
                        "prepareSnapshot();",
                        "CatchUpTest#shouldSendOnlyTheMissingEntries",
                        true),
                mutant(
                        "apply.Applier",
                        "batch.firstNumber() + i == applied.next()",
                        "true",
                        "ReplicaCoreTest#shouldStayLinearizableUnderPartitionsAndCrashes"),
                mutant(
                        "apply.Applier",
                        "outcomes = skips;",
                        "outcomes = 0;",
                        mistake + "KeepReportingAnIndexThatOnlyOneReplicaHasSkipped"),
                mutant(
                        "apply.SubmissionTracker",
                        "reads.getFirst().ordinal <= ordinal",
                        "true",
                        "ReplicaStallTest#shouldNotAnswerAReadWithAnEarlierCommit"));
    }

    @Test
    void shouldQuoteTextThatOccursOnceInTheSource() throws IOException {
        for (final Mutant mutant : mutants().toList()) {
            mutant.source();
        }
    }

    @Tag("full")
    @Tag("mutants")
    @ParameterizedTest
    @MethodSource("mutants")
    void shouldDetect(final Mutant mutant, @TempDir final Path classes) throws Exception {
        final Path source = Files.writeString(classes.resolve(mutant.file().getFileName()), mutant.source());
        final String classPath = System.getProperty("java.class.path");
        assertEquals(
                0,
                ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-cp",
                                classPath,
                                source.toString(),
                                "-d",
                                classes.toString()));
        try (URLClassLoader loader = new MutantLoader(classes)) {
            final String[] names = mutant.test.getFirst().toString().split("#");
            final Class<?> type = loader.loadClass(getClass().getPackageName() + "." + names[0]);
            final Constructor<?> constructor = type.getDeclaredConstructor();
            final Method method = Stream.of(type.getDeclaredMethods())
                    .filter(candidate -> candidate.getName().equals(names[1]))
                    .findFirst()
                    .orElseThrow();
            constructor.setAccessible(true);
            method.setAccessible(true);
            final Object test = constructor.newInstance();
            final Object[] arguments = mutant.test.stream().skip(1).toArray();
            final Throwable failure = assertThrows(
                            InvocationTargetException.class, () -> method.invoke(test, arguments))
                    .getCause();
            assertFalse(failure instanceof LinkageError, failure::toString);
        }
    }

    /** Loads this module again, with the mutated classes first. */
    private static final class MutantLoader extends URLClassLoader {
        MutantLoader(final Path mutated) throws IOException {
            super(
                    new URL[] {mutated.toUri().toURL(), location(ReplicaCore.class), location(SimulatedGroup.class)},
                    SimulatedGroup.class.getClassLoader());
        }

        private static URL location(final Class<?> type) {
            return type.getProtectionDomain().getCodeSource().getLocation();
        }

        @Override
        protected Class<?> loadClass(final String name, final boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith(PACKAGE)) {
                return super.loadClass(name, resolve);
            }
            final Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }
}
