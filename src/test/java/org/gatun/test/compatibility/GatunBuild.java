package org.gatun.test.compatibility;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;

/**
 * The engine and the libraries of one commit. Immutable.
 *
 * @param image the directory of the runtime image
 * @param classPath the libraries, and the programs of this checkout's tests
 */
record GatunBuild(String name, Path image, String classPath) {
    /** Contains the builds of frozen commits, and nothing of the current one. */
    static final Path FROZEN_BUILDS = CheckoutPaths.root().resolve("target/frozen");

    private static final String COMMIT_FILE = "src/test/releases";
    private static final String CLASS_PATH_FILE = "target/frozen.classpath";
    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(20);

    static GatunBuild current() {
        return new GatunBuild("current", CheckoutPaths.image(), System.getProperty("java.class.path"));
    }

    /** Returns the commits from which users can upgrade. A release adds a line to {@value #COMMIT_FILE}, and none changes. */
    static List<String> releases() throws IOException {
        return Files.readAllLines(CheckoutPaths.root().resolve(COMMIT_FILE));
    }

    /** Returns the build of a release. The first call for a commit runs Maven. */
    static GatunBuild frozen(final String commit) throws IOException, URISyntaxException {
        if (!commit.matches("[0-9a-f]{40}")) {
            throw new AssertionError(COMMIT_FILE + " must hold full commit ids: " + commit);
        }
        final Path tree = FROZEN_BUILDS.resolve(commit);
        final Path stamp = tree.resolve(".built");
        if (!Files.exists(stamp)) {
            export(commit, tree);
            build(tree);
            Files.createFile(stamp);
        }
        // The tools serve stores, so their class path also has RocksDB, which is optional for the library.
        final String libraries =
                Files.readString(tree.resolve("tools").resolve(CLASS_PATH_FILE)).strip();
        final Path programs = Path.of(GatunBuild.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        return new GatunBuild("frozen", tree.resolve("target/image"), libraries + File.pathSeparator + programs);
    }

    private static void export(final String commit, final Path tree) throws IOException {
        final String root = CheckoutPaths.root().toString();
        final CommandRunner.Result found = CommandRunner.run("git", "-C", root, "cat-file", "-e", commit + "^{commit}");
        if (!found.isSuccess()) {
            throw new AssertionError("the history of " + root + " lacks the commit " + commit + ", which " + COMMIT_FILE
                    + " names. In a shallow clone, run git fetch --unshallow\n" + found.output());
        }
        CommandRunner.run("rm", "-rf", tree.toString()).orThrow();
        final Path archive = Files.createDirectories(tree).resolve("source.tar");
        CommandRunner.run("git", "-C", root, "archive", "-o", archive.toString(), commit)
                .orThrow();
        CommandRunner.run("tar", "-C", tree.toString(), "-xf", archive.toString())
                .orThrow();
        Files.delete(archive);
    }

    /** Installs nothing in the local Maven repository. The build yields the CPUs to the tests that run beside it. */
    private static void build(final Path tree) {
        final String maven = "root=$1 && . \"$1/bin/build.sh\" && find_maven && cd \"$0\""
                + " && exec nice -n 10 \"$maven\" -B -ntp -q -Dstyle.color=never"
                + " -pl tools,embedded -am -Dmaven.test.skip=true package"
                + " dependency:build-classpath -Dmdep.outputFile=" + CLASS_PATH_FILE;
        CommandRunner.run(
                        List.of(
                                "bash",
                                "-c",
                                maven,
                                tree.toString(),
                                CheckoutPaths.root().toString()),
                        "",
                        BUILD_TIMEOUT)
                .orThrow();
    }
}
