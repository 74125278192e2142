package org.gatun.test.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The image depends neither on the CPU of the build host nor on files left by earlier builds. */
@Tag("interop")
@Tag("busy")
@Tag("packages")
class ImageTest {
    private static final Path IMAGE = CheckoutPaths.gatund().getParent().getParent();
    /**
     * Makes a view of image {@code $0} in directory {@code $1} whose JVM runs on QEMU's oldest x86-64 CPU, which has no
     * AVX. With {@code AOTMode=on} the JVM fails if it cannot use its cache, so the test cannot pass without one.
     */
    private static final String EMULATE = """
        rm -rf "$1/bin" "$1/sbin" "$1/lib"
        cp -R "$0/bin" "$0/sbin" "$1" && mkdir "$1/lib" && ln -s "$0"/lib/* "$1/lib" && rm "$1/lib/launch.sh"
        sed 's|^  exec \\("[^"]*"\\)|  exec qemu-x86_64 -cpu qemu64 \\1 -XX:AOTMode=on -XX:TieredStopAtLevel=1|' \\
          "$0/lib/launch.sh" >"$1/lib/launch.sh"
        grep -q qemu64 "$1/lib/launch.sh" && test -s "$1/lib/gatund.aot" && test -s "$1/lib/gatun.aot"
        """;

    /** Makes a view of image {@code $0} in directory {@code $1}, with a copy of the engine's jar that has a new time. */
    private static final String COPY = """
        rm -rf "$1/bin" "$1/sbin" "$1/lib"
        cp -R "$0/bin" "$0/sbin" "$1" && mkdir "$1/lib" && ln -s "$0"/lib/* "$1/lib"
        cp --remove-destination "$0"/lib/gatun-engine-*.jar "$1/lib"
        """;

    /** Changes the engine's jar in image {@code $0} with JDK {@code $1}, and gives it the time of the other jars. */
    private static final String REPLACE_JAR = """
        cd "$0/lib" && "$1/bin/jar" -uf gatun-engine-*.jar classpath && touch -r gatun-tools-*.jar gatun-engine-*.jar
        """;

    /** Builds an image as the user nobody, from a readable copy of the inputs in checkout {@code $0}, with JDK {@code $1}. */
    private static final String BUILD_WITHOUT_ROOT = """
        copy=$(mktemp -d) && trap 'rm -rf "$copy"' EXIT
        mkdir "$copy/lib" && cp "$0"/target/image/lib/*.jar "$copy/lib"
        cp -R "$0/tools/src/build" "$0/tools/src/main/image" "$0/tools/target/dependency" "$copy"
        chown -R nobody "$copy" && cd "$copy"
        setpriv --reuid nobody --regid nogroup --clear-groups bash build/image.sh "$1" "$copy/built" "$copy/image" \\
          "$(sed "s|^|$copy/lib/|" "$0/target/image/lib/classpath"* | paste -sd:)" "$(echo "$copy"/dependency/picocli-*.jar)" \\
          "$copy/dependency"
        test -s built/lib/gatund.aot
        """;

    @BeforeAll
    static void require() {
        TestPrerequisite.require(TestPrerequisite.GATUN_IMAGE);
    }

    @Test
    @Tag("full")
    void shouldRunOnAnOlderCpu() {
        TestPrerequisite.require(TestPrerequisite.QEMU_USER);
        final Path emulated = CheckoutPaths.work("image-emulated");
        CommandRunner.run("sh", "-ec", EMULATE, IMAGE.toString(), emulated.toString())
                .orThrow();
        final String example = CheckoutPaths.root()
                .resolve("packaging/root/usr/share/doc/gatun/examples/corosync.conf")
                .toString();

        CommandRunner.run(emulated.resolve("sbin/gatund").toString(), "-t", "-c", example)
                .orThrow();
        final String version = CommandRunner.run(emulated.resolve("bin/gatun").toString(), "version")
                .orThrow()
                .output();
        assertTrue(version.startsWith("gatun "), version);
        assertTrue(version.contains("\nJava runtime " + Runtime.version()), version);
    }

    @Test
    @Tag("full")
    void shouldBuildWithoutRoot() {
        TestPrerequisite.require(TestPrerequisite.ROOT);
        final List<String> command = List.of(
                "sh", "-ec", BUILD_WITHOUT_ROOT, CheckoutPaths.root().toString(), System.getProperty("java.home"));
        // The build keeps two idle CPUs busy for a minute, and shares them with another test class.
        CommandRunner.run(command, "", Duration.ofMinutes(4)).orThrow();
    }

    /** Fails if the jar is signed, or if the training run performs no handshake. */
    @Test
    void shouldCacheTheClassesOfTheHandshake() {
        final String cached = CommandRunner.run(
                        "env",
                        "GATUN_JAVA_OPTIONS=-XX:+PrintSharedArchiveAndExit",
                        IMAGE.resolve("sbin/gatund").toString(),
                        "-v")
                .orThrow()
                .output();
        assertTrue(cached.contains(" org.bouncycastle.math.ec.rfc7748.X25519Field app_loader"));
    }

    /** The JVM checks at most the sizes and times of the jars of its cache. A replaced jar may even keep its modification time. */
    @ParameterizedTest
    @CsvSource({"sbin/gatund, -v, engine.runtime.daemon.Gatund", "bin/gatun, version, tools.Main"})
    void shouldUseTheCacheOnlyForUnchangedJars(final String command, final String argument, final String mainClass) {
        final Path copy = CheckoutPaths.work("image-copy-" + mainClass);
        final String loaded = "org.gatun." + mainClass + " source: ";
        final String[] run = {
            "env", "GATUN_JAVA_OPTIONS=-Xlog:class+load", copy.resolve(command).toString(), argument
        };

        CommandRunner.run("sh", "-ec", COPY, IMAGE.toString(), copy.toString()).orThrow();
        final String ofCopy = CommandRunner.run(run).orThrow().output();
        final boolean checksTimes = Runtime.version().compareToIgnoreOptional(Runtime.Version.parse("25.0.4")) >= 0;
        assertTrue(ofCopy.contains(loaded + (checksTimes ? "file:" : "shared objects file")));
        assertEquals(
                checksTimes && command.endsWith("gatund"),
                ofCopy.contains("the jars do not match"),
                "the launcher agrees with the JVM");

        CommandRunner.run("sh", "-ec", REPLACE_JAR, copy.toString(), System.getProperty("java.home"))
                .orThrow();
        final String output = CommandRunner.run(run).orThrow().output();
        assertTrue(output.contains(loaded + "file:"));
        assertEquals(command.endsWith("gatund"), output.contains("the jars do not match"));
    }

    /** The SBOM and the copyright file would not cover them. */
    @Test
    void shouldHaveNoNativeLibrariesInsideJars() throws IOException {
        final List<String> names = new ArrayList<>(Files.readAllLines(IMAGE.resolve("lib/classpath")));
        names.addAll(Files.readAllLines(IMAGE.resolve("lib/classpath-tools")));
        for (final String name : names) {
            try (ZipFile jar = new ZipFile(IMAGE.resolve("lib").resolve(name).toFile())) {
                final Stream<String> entries = jar.stream().map(ZipEntry::getName);
                assertFalse(entries.anyMatch(entry -> entry.matches(".*[.](so|dylib|dll)")), name);
            }
        }
    }

    @Test
    void shouldKeepTheStoreOutOfTheEngine() throws IOException {
        final String jars = Files.readString(IMAGE.resolve("lib/classpath"));
        assertFalse(jars.contains("rocksdb") || jars.contains("coordination"), jars);
    }

    /** The class path of this test has the library versions that the build resolved. */
    @Test
    void shouldContainOnlyResolvedLibraries() throws IOException {
        final List<String> resolved = Stream.of(
                        System.getProperty("java.class.path").split(File.pathSeparator))
                .map(entry -> new File(entry).getName())
                .toList();
        final List<String> libraries = Files.readAllLines(IMAGE.resolve("lib/classpath")).stream()
                .filter(jar -> !jar.startsWith("gatun-"))
                .toList();

        assertFalse(libraries.isEmpty());
        assertEquals(
                List.of(),
                libraries.stream().filter(jar -> !resolved.contains(jar)).toList());
    }
}
