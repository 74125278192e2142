package org.gatun.test.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.gatun.Gatun;
import org.gatun.client.Cmap;
import org.gatun.embedded.GatunEngine;
import org.gatun.test.engines.JavaPrograms;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every entry point refuses an unsupported architecture with one line. */
@Tag("interop")
class UnsupportedPlatformTest {
    private static final String MESSAGE = "Gatun requires Linux on x86-64 or aarch64, but this is Linux on ";

    @Test
    void shouldRefuseInEngineAndTools() {
        TestPrerequisite.require(TestPrerequisite.GATUN_IMAGE);
        for (final Path command : List.of(CheckoutPaths.gatund(), CheckoutPaths.gatun())) {
            assertRefused(MESSAGE + "s390x", "env", "GATUN_JAVA_OPTIONS=-Dos.arch=s390x", command.toString(), "-h");
        }
    }

    @Test
    void shouldRefuseAnImageForAnotherArchitecture(@TempDir final Path copy) {
        final String script = """
            cp -R "$0"/tools/src/main/image/. "$1" && mkdir "$1/lib/runtime"
            echo ppc64le >"$1/lib/runtime/architecture" && sh "$1/sbin/gatund" -v
            """;
        assertRefused(
                "gatund: this build of Gatun is for ppc64le, but this machine is \\w+",
                "sh",
                "-c",
                script,
                CheckoutPaths.root().toString(),
                copy.toString());
    }

    @Test
    void shouldRefuseToBuild() {
        final String script =
                "uname() { case $1 in -s) echo Linux ;; -m) echo s390x ;; -sm) echo Linux s390x ;; esac; }; . \"$0\"";
        assertRefused(MESSAGE + "s390x", "bash", "-c", script, CheckoutPaths.root() + "/bin/jdk.sh");
    }

    @Test
    void shouldRefuseInTheLibrary() {
        final List<String> command = new ArrayList<>(JavaPrograms.command(Application.class));
        command.add(1, "-Dos.arch=s390x");
        command.add(1, "-Dlogback.statusListenerClass=ch.qos.logback.core.status.NopStatusListener");
        assertEquals(
                (MESSAGE + "s390x\n").repeat(3).strip(),
                CommandRunner.run(command, "").orThrow().output().strip());
    }

    private static void assertRefused(final String line, final String... command) {
        final CommandRunner.Result result = CommandRunner.run(command);
        assertLinesMatch(Stream.of(line), result.output().lines());
        assertFalse(result.isSuccess());
    }

    /** Calls the entry points of the library, and prints why each is unsupported. */
    static final class Application {
        public static void main(final String[] arguments) throws Exception {
            for (final Callable<?> call : List.<Callable<?>>of(
                    Gatun::connect, Cmap::open, () -> GatunEngine.builder().start())) {
                try {
                    call.call();
                } catch (final UnsupportedOperationException e) {
                    System.out.println(e.getMessage());
                }
            }
        }
    }
}
