package org.gatun.test.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.gatun.test.hosts.CheckoutPaths;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Fails on any difference between the public packages and their baseline in {@code src/test/api/}. */
class PublicApiTest {
    private static final Pattern UNQUALIFIED_EXPORT = Pattern.compile("exports ([\\w.]+);");
    private static final String SAMPLE = """
        package p;
        import java.util.List;
        import org.jspecify.annotations.Nullable;
        class Base implements Cloneable { public void inherited() {} }
        public class Api extends Base {
            public static final int LIMIT = 1;
            private int hidden;
            public Api() {}
            protected List<String> get(@Nullable String key, int... more) { return null; }
            public interface Listener { default void on() {} }
            public record Pair(int a, int b) {}
            public enum Kind { ONE, TWO }
            public @interface Option { int size() default 3; }
        }
        """;

    @TempDir
    private Path directory;

    @Test
    void shouldMatchTheBaseline() throws IOException {
        final PublicApi api = PublicApi.ofCheckout();
        final List<String> changes = new ArrayList<>();
        for (final String name : api.packages()) {
            changes.addAll(
                    PublicApi.changes(Files.readAllLines(PublicApi.BASELINE.resolve(name + ".txt")), api.list(name)));
        }
        assertTrue(changes.isEmpty(), () -> """
            The public API has changed. A line with "-" breaks callers, and a new abstract method breaks implementations.
            If this is intended, run bin/update-api and commit src/test/api/.
            """ + String.join("\n", changes));
    }

    @Test
    void shouldHaveABaselineForEveryExportedPackage() throws IOException {
        final List<String> exported = new ArrayList<>();
        try (Stream<Path> modules = Files.list(CheckoutPaths.root())) {
            for (final Path module : modules.toList()) {
                final Path file = module.resolve("src/main/java/module-info.java");
                if (Files.exists(file)) {
                    UNQUALIFIED_EXPORT
                            .matcher(Files.readString(file))
                            .results()
                            .forEach(export -> exported.add(export.group(1)));
                }
            }
        }
        assertTrue(exported.contains("org.gatun"), exported::toString);
        exported.removeIf(name -> Files.exists(PublicApi.BASELINE.resolve(name + ".txt")));
        assertEquals(List.of(), exported, "run bin/update-api with these packages");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        public Api()         | Api()
        public class Api     | public final class Api
        List<String>         | List<Object>
        '@Nullable String'   | String
        int... more          | int[] more
        more)                | more) throws Exception
        LIMIT = 1            | LIMIT = 2
        inherited()          | renamed()
        implements Cloneable | ''
        default void on() {} | void on();
        on() {}              | on() {} void off();
        int a, int b         | int b, int a
        ONE, TWO             | ONE
        default 3            | ''
        """)
    @Tag("full")
    void shouldDetectABreakingChange(final String from, final String to) throws IOException {
        assertNotEquals(List.of(), PublicApi.changes(list(SAMPLE), list(SAMPLE.replace(from, to))));
    }

    @Test
    void shouldIgnoreTheImplementation() throws IOException {
        final String changed = SAMPLE.replace("int hidden", "long other")
                .replace("Base", "Parent")
                .replace("protected", "protected synchronized");
        assertEquals(list(SAMPLE), list(changed));
    }

    /** The optional dependencies of a module are not on the class path of this test. */
    @Test
    void shouldListTheSameApiWithoutALibrary() throws IOException {
        final List<String> lines = list("""
            package p;
            import org.junit.jupiter.api.extension.*;
            public class Api implements BeforeEachCallback { public void beforeEach(ExtensionContext context) {} }
            """);
        assertEquals(lines, new PublicApi(directory.toString(), List.of("p")).list("p"));
    }

    private List<String> list(final String source) throws IOException {
        final Path file = Files.writeString(directory.resolve("Api.java"), source);
        final String classPath = System.getProperty("java.class.path");
        final String[] options = {"-proc:none", "-cp", classPath, "-d", directory.toString(), file.toString()};
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, options));
        return new PublicApi(directory + ":" + classPath, List.of("p")).list("p");
    }
}
