package org.gatun.test.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.gatun.test.hosts.CheckoutPaths;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that the files, commands and tests named in the documentation exist, and that its example matches the source.
 */
class DocumentationTest {
    private static final String BEGIN = "```java\n";
    private static final int MAIN_INDENT = 8;
    private static final Pattern LINK = Pattern.compile("]\\(([^)#:]+)\\)");
    private static final Pattern COMMAND = Pattern.compile("(?:^|[` ])(bin/[a-z-]+(?:\\.sh)?)\\b", Pattern.MULTILINE);
    /** Matches a test name after {@code -Dtest=} or in backticks. */
    private static final Pattern TEST = Pattern.compile("(?:-D(?:it\\.)?test='?|`(?=\\w+Test`))(\\w+)");

    private static final Pattern ONE_LINE_SECTION = Pattern.compile("(`\\w+ \\{ \\w+: [^`]*}`)");
    private static final int MIN_PAGES = 8;

    private static List<Path> pages() throws IOException {
        try (Stream<Path> docs = Files.list(CheckoutPaths.root().resolve("docs"))) {
            final List<Path> pages = new ArrayList<>(
                    docs.filter(page -> page.toString().endsWith(".md")).toList());
            pages.add(CheckoutPaths.root().resolve("README.md"));
            assertTrue(pages.size() > MIN_PAGES, pages::toString);
            return pages;
        }
    }

    /** Returns the matches of the pattern's first group, on all pages, that fail the predicate. */
    private static List<String> violations(final Pattern pattern, final BiPredicate<Path, String> isValid)
            throws IOException {
        final List<String> violations = new ArrayList<>();
        for (final Path page : pages()) {
            pattern.matcher(Files.readString(page))
                    .results()
                    .map(found -> found.group(1))
                    .filter(found -> !isValid.test(page, found))
                    .forEach(found -> violations.add(page.getFileName() + ": " + found));
        }
        return violations;
    }

    @Test
    void shouldLinkToFilesThatExist() throws IOException {
        assertEquals(List.of(), violations(LINK, (page, name) -> Files.exists(page.resolveSibling(name))));
    }

    @Test
    void shouldNameCommandsThatExist() throws IOException {
        assertEquals(
                List.of(),
                violations(
                        COMMAND,
                        (page, name) -> Files.exists(CheckoutPaths.root().resolve(name))));
    }

    /** {@code corosync.conf} allows nothing after an opening brace. */
    @Test
    void shouldShowNoSectionOnOneLine() throws IOException {
        assertEquals(List.of(), violations(ONE_LINE_SECTION, (page, section) -> false));
    }

    /** Maven is configured to succeed when no test matches, so it would not reveal a wrong name. */
    @Test
    void shouldNameTestsThatExist() throws IOException {
        final Set<String> tests = new HashSet<>();
        try (Stream<Path> modules = Files.list(CheckoutPaths.root())) {
            for (final Path module : modules.toList()) {
                addTests(module.resolve("src/test/java"), tests);
            }
        }
        addTests(CheckoutPaths.root().resolve("src/test/java"), tests);
        assertEquals(List.of(), violations(TEST, (page, name) -> tests.contains(name + ".java")));
    }

    private static void addTests(final Path sources, final Set<String> tests) throws IOException {
        if (Files.isDirectory(sources)) {
            try (Stream<Path> files = Files.walk(sources)) {
                files.forEach(file -> tests.add(file.getFileName().toString()));
            }
        }
    }

    /** The first Java example of a page must appear in a program that {@code ExamplesTest} runs. */
    @ParameterizedTest
    @CsvSource({"README.md, LeaderJob", "docs/LIBRARY.md, Chat"})
    void shouldShowExampleIdenticalToTestedSource(final String file, final String name) throws IOException {
        final String page = Files.readString(CheckoutPaths.root().resolve(file));
        final int begin = page.indexOf(BEGIN) + BEGIN.length();
        final String example = page.substring(begin, page.indexOf("```", begin));
        final String program = Files.readString(
                CheckoutPaths.root().resolve("examples/src/main/java/org/gatun/examples/" + name + ".java"));
        assertTrue(program.contains(example.indent(MAIN_INDENT).replaceAll("(?m)^ +$", "")), example);
    }
}
