package org.gatun.natives.link;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandle;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Injects failures and delays into native calls, inside the engine under test. The test controls it over the Unix
 * socket named by the environment variable {@code GATUN_FAULTS}; without that variable it does nothing. Each command
 * from the test is acknowledged with {@code done}:
 * <pre>
 *  arm FUNCTION SITE ERRNO DELAY_MS TIMES   adds a fault (ERRNO 0: delay only)
 *  disarm                                   removes all faults
 * </pre>
 * The injector reports {@code seen FUNCTION SITE} when a call site first calls a function, and
 * {@code struck FUNCTION SITE} for each injected fault. The engine starts only after the test sends {@code go}.
 */
final class FaultInjector implements CallInterceptor {
    /** The environment variable that names the control socket. */
    private static final String VARIABLE = "GATUN_FAULTS";

    private final SocketChannel test;
    private final List<ArmedFault> armed = new CopyOnWriteArrayList<>();

    FaultInjector() throws IOException {
        final String socket = System.getenv(VARIABLE);
        if (socket == null) {
            test = null;
            return;
        }
        test = SocketChannel.open(StandardProtocolFamily.UNIX);
        test.connect(UnixDomainSocketAddress.of(socket));
        final BufferedReader lines = new BufferedReader(Channels.newReader(test, StandardCharsets.US_ASCII));
        String line = lines.readLine();
        while (line != null && !"go".equals(line)) {
            execute(line);
            line = lines.readLine();
        }
        Thread.ofPlatform().name("faults").daemon().start(() -> executeAll(lines));
    }

    @Override
    public MethodHandle intercept(final String function, final MethodHandle handle) {
        return test == null ? handle : new InterceptedCall(this, function).wrap(handle);
    }

    private void executeAll(final BufferedReader lines) {
        try {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                execute(line);
            }
        } catch (final IOException e) {
            armed.clear();
        }
    }

    private void execute(final String line) {
        if ("disarm".equals(line)) {
            armed.clear();
        } else {
            armed.add(ArmedFault.parse(line));
        }
        report("done");
    }

    /** Returns the fault to inject into a call, or {@code null} if there is none. */
    ArmedFault findFault(final String function, final String site) {
        for (final ArmedFault fault : armed) {
            if (fault.tryTrigger(function, site)) {
                return fault;
            }
        }
        return null;
    }

    /** Sends a line to the test. Thread-safe. */
    synchronized void report(final String line) {
        final ByteBuffer bytes = ByteBuffer.wrap((line + "\n").getBytes(StandardCharsets.US_ASCII));
        try {
            while (bytes.hasRemaining()) {
                test.write(bytes);
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
