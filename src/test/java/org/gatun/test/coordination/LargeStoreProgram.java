package org.gatun.test.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.Random;
import org.gatun.Gatun;
import org.gatun.coordination.LockGrant;
import org.gatun.coordination.Store;

/** A client of {@link LargeStoreTest}. It reports each input line with its result. */
final class LargeStoreProgram {
    static final String STORE = "large";
    static final int KEYS = 1000;
    static final int VALUE_BYTES = 64_000;

    private final Store store = Store.open(Gatun.connect(), STORE);
    private LockGrant grant;

    private LargeStoreProgram() {}

    public static void main(final String[] arguments) throws IOException, InterruptedException {
        System.setErr(System.out);
        final LargeStoreProgram program = new LargeStoreProgram();
        final BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            System.out.println(line + " " + program.execute(line));
        }
    }

    private Object execute(final String command) throws InterruptedException {
        return switch (command) {
            case "fill" -> {
                final byte[] value = new byte[VALUE_BYTES];
                new Random(1).nextBytes(value);
                for (int i = 0; i < KEYS; i++) {
                    store.put("item/" + i, value);
                }
                yield KEYS;
            }
            case "list" ->
                store.list("item/").stream()
                        .mapToLong(entry -> entry.value().length)
                        .sum();
            case "lock" -> {
                grant = store.lock("lock").acquire();
                yield grant.fencingToken();
            }
            case "isHeld" -> grant.isHeld();
            case "leaseMs" -> store.admin().servers().getFirst().lease().toMillis();
            default -> throw new IllegalArgumentException("unknown command: " + command);
        };
    }
}
