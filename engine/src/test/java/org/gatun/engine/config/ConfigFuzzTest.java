package org.gatun.engine.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.config.model.SystemSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;

/**
 * Fuzzes configuration parsing. The input holds a {@code corosync.conf}, a {@code uidgid.d} file and a key file,
 * separated by {@link #SEPARATOR}. It must be either accepted or rejected with a one-line message that names the file;
 * no other exception is allowed.
 */
final class ConfigFuzzTest {
    private static final byte SEPARATOR = 0x1c;
    private static final String NAME = "fuzz.conf";
    private static final String ACCESS = "fuzz.access";
    private static final int PARTS = 3;
    private static final Path KEY_FILE = temporaryFile();
    private static final HostResolver HOST = new Host();

    @FuzzTest
    void shouldTakeOrRefuse(final byte[] input) throws IOException {
        final byte[][] parts = split(input);
        Files.write(KEY_FILE, parts[2]);
        try {
            read(parts);
        } catch (final ConfigurationException e) {
            final String text = e.getMessage();
            assertTrue(text.contains(NAME) || text.contains(ACCESS), text);
            assertEquals(-1, text.indexOf('\n'), text);
            if (text.startsWith("parser error: ")) {
                assertTrue(text.matches("(?s)parser error: fuzz\\.(conf|access):[1-9][0-9]*: .+"), text);
            }
        }
    }

    private static void read(final byte[][] parts) throws ConfigurationException {
        final ConfigFile file = ConfigFile.parse(NAME, parts[0]);
        file.parseAccess(ACCESS, parts[1]);
        if (parts[2].length > 0 || file.keys().get("totem.keyfile") != null) {
            // Keep the fuzzer from reading arbitrary local files.
            file.keys().put("totem.keyfile", ConfigValue.ofString(KEY_FILE.toString()));
        }
        LoggingConfigReader.read(file);
        SystemSettings.read(file);
        GatunSettings.read(file);
        final TotemSettings totem = new TotemConfigReader(file, HOST).read();
        final ConfigMap live = new ConfigMap();
        totem.publish(live);
        assertTrue(live.getU32("runtime.config.totem.token", 0) > 0);
    }

    private static byte[][] split(final byte[] input) {
        final byte[][] parts = new byte[PARTS][];
        int from = 0;
        for (int part = 0; part < PARTS; part++) {
            int to = from;
            while (to < input.length && (part == PARTS - 1 || input[to] != SEPARATOR)) {
                to++;
            }
            parts[part] = Arrays.copyOfRange(input, from, to);
            from = Math.min(input.length, to + 1);
        }
        return parts;
    }

    private static Path temporaryFile() {
        try {
            final Path file = Files.createTempFile("gatun-fuzz", ".key");
            file.toFile().deleteOnExit();
            return file;
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A host with fixed addresses and no name resolution. */
    private static final class Host implements HostResolver {
        @Override
        public String nodeName() {
            return "fuzz";
        }

        @Override
        public List<InetAddress> interfaceAddresses() {
            return List.of(InetAddress.ofLiteral("127.0.0.1"), InetAddress.ofLiteral("10.77.0.1"));
        }

        @Override
        public List<InetAddress> resolve(final String name) {
            try {
                return List.of(InetAddress.ofLiteral(name));
            } catch (final IllegalArgumentException e) {
                return List.of();
            }
        }

        @Override
        public String nameOf(final InetAddress address) {
            return null;
        }
    }
}
