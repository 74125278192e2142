package org.gatun.test.faults;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.gatun.natives.abi.LinuxAbi;

/**
 * The errors that each C function can return ({@code errors.txt}), and the call sites that are essential for startup
 * ({@code vital.txt}). Immutable.
 */
final class InjectableErrorTable {
    /** Error numbers for which the bindings have no constant. */
    private static final Map<String, Integer> OTHERS = Map.of(
            "EROFS",
            30,
            "ENETDOWN",
            100,
            "ENETUNREACH",
            101,
            "EHOSTUNREACH",
            113,
            "ENOLCK",
            37,
            "EDQUOT",
            122,
            "EADDRNOTAVAIL",
            99);

    private final Map<String, List<String>> errors = new TreeMap<>();
    private final List<Pattern> vital = lines("vital.txt").map(Pattern::compile).toList();

    InjectableErrorTable() {
        lines("errors.txt").forEach(line -> {
            final String[] parts = line.split(":");
            final List<String> names = parts.length == 1
                    ? List.of()
                    : Arrays.asList(parts[1].strip().split(" "));
            names.forEach(InjectableErrorTable::number);
            errors.put(parts[0], names);
        });
    }

    private static Stream<String> lines(final String name) {
        try (InputStream file = InjectableErrorTable.class.getResourceAsStream(name)) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether the engine may refuse to start if a call at this site fails. */
    boolean isVital(final NativeCallSite callSite) {
        return vital.stream()
                .anyMatch(pattern -> pattern.matcher(callSite.toString()).matches());
    }

    /** Returns the names of a function's possible errors. Fails if the function is not in the table. */
    List<String> of(final String function) {
        final List<String> names = errors.get(function);
        if (names == null) {
            throw new AssertionError("errors.txt lacks a function that the engine calls: " + function);
        }
        return names;
    }

    Set<String> functions() {
        return errors.keySet();
    }

    static int number(final String name) {
        try {
            final Integer other = OTHERS.get(name);
            return other != null ? other : LinuxAbi.class.getField(name).getInt(null);
        } catch (final ReflectiveOperationException e) {
            throw new AssertionError("no such error: " + name, e);
        }
    }
}
