package org.gatun.natives.crypto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Verifies that the JVM keeps running while OpenSSL blocks on reading its configuration, which is a named pipe
 * controlled by the test.
 */
class HungDiskTest {
    private static final int KEY = 32;

    /**
     * Runs in a separate JVM in which OpenSSL is not initialized yet. The arguments are the pipe and the primitive to
     * use first.
     */
    static final class Program {
        private Program() {}

        public static void main(final String[] arguments) throws IOException, InterruptedException {
            final Thread first = Thread.ofPlatform().start(() -> use(arguments[1]));
            // Opening the pipe blocks until OpenSSL opens it for reading.
            try (OutputStream configuration = new FileOutputStream(arguments[0])) {
                System.gc();
                configuration.write('\n');
            }
            first.join();
        }

        private static void use(final String what) {
            try {
                if (what.equals("hash")) {
                    new OpensslCrypto().hash("sha256", MemorySegment.ofArray(new byte[KEY]));
                } else {
                    CipherContext.cbc(CryptoProvider.Direction.ENCRYPT, MemorySegment.ofArray(new byte[KEY]));
                }
            } catch (final GeneralSecurityException e) {
                throw new AssertionError(e);
            }
        }
    }

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"hash", "cipher"})
    void shouldCollectGarbageWhileOpensslBlocksOnConfiguration(final String first)
            throws IOException, InterruptedException {
        final String pipe = directory.resolve("openssl.cnf").toString();
        assertEquals(0, new ProcessBuilder("mkfifo", pipe).start().waitFor());
        final ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Program.class.getName(),
                        pipe,
                        first)
                .inheritIO();
        builder.environment().put("OPENSSL_CONF", pipe);
        final Process program = builder.start();
        try {
            assertTrue(program.waitFor(20, TimeUnit.SECONDS), "the program hangs");
            assertEquals(0, program.exitValue());
        } finally {
            program.destroyForcibly();
        }
    }
}
