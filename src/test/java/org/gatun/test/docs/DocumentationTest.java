package org.gatun.test.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.packaging.DocStep;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the files, headings, commands and tests named in the documentation exist, and that its Java code is tested. */
class DocumentationTest {
    private static final Pattern LINK = Pattern.compile("]\\(([^):]+)\\)");
    private static final Pattern CODE_BLOCK = Pattern.compile("^ *```.*?^ *```", Pattern.MULTILINE | Pattern.DOTALL);
    private static final Pattern MAIN_METHOD = Pattern.compile("(\\w+)::main");
    private static final Pattern COMMAND = Pattern.compile("(?:^|[` ])(bin/[a-z-]+(?:\\.sh)?)\\b", Pattern.MULTILINE);
    /** Matches a test name after {@code -Dtest=} or in backticks. */
    private static final Pattern TEST = Pattern.compile("(?:-D(?:it\\.)?test='?|`(?=\\w+Test`))(\\w+)");

    private static final Pattern ONE_LINE_SECTION = Pattern.compile("(`\\w+ \\{ \\w+: [^`]*}`)");
    private static final Pattern COMMIT = Pattern.compile("\\b((?=\\d*[a-f])[\\da-f]{8,40})\\b");
    private static final Pattern WORD = Pattern.compile("\\S+");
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
    void shouldLinkToFilesAndHeadingsThatExist() throws IOException {
        final Map<Path, List<String>> anchors = new HashMap<>();
        for (final Path page : pages()) {
            anchors.put(page, anchorsOf(page));
        }
        assertEquals(List.of(), violations(LINK, (page, link) -> {
            final String[] parts = link.split("#", 2);
            final Path target =
                    parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
            return parts.length == 1
                    ? Files.exists(target)
                    : anchors.getOrDefault(target, List.of()).contains(parts[1]);
        }));
    }

    /** Returns the anchors that GitHub and the site derive from the headings of a page. */
    private static List<String> anchorsOf(final Path page) throws IOException {
        return CODE_BLOCK
                .matcher(Files.readString(page))
                .replaceAll("")
                .lines()
                .filter(line -> line.startsWith("#"))
                .map(heading -> heading.replaceAll("^#+ |[^\\w -]", "")
                        .replace(' ', '-')
                        .toLowerCase(Locale.ROOT))
                .toList();
    }

    @Test
    void shouldNameCommandsThatExist() throws IOException {
        assertEquals(
                List.of(),
                violations(
                        COMMAND,
                        (page, name) -> Files.exists(CheckoutPaths.root().resolve(name))));
    }

    @Test
    void shouldNameCommitsOnlyInTheChangelog() throws IOException {
        assertEquals(List.of(), violations(COMMIT, (page, _) -> page.endsWith("CHANGELOG.md")));
    }

    @ParameterizedTest
    @CsvSource({".md, 50000", "BENCHMARKS.md, 1700", "LIMITS.md, 1800"})
    void shouldStayAShortManual(final String suffix, final int maxWords) throws IOException {
        long words = 0;
        for (final Path page : pages()) {
            if (page.toString().endsWith(suffix)) {
                words += WORD.matcher(Files.readString(page)).results().count();
            }
        }
        assertTrue(words > 0 && words <= maxWords, suffix + " has " + words + " words");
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

    /**
     * {@code GettingStartedTest} builds and runs the blocks of JAVA.md that name a file. Any other must be part of a test
     * of the examples, or of a program that such a test runs.
     */
    @ParameterizedTest
    @ValueSource(strings = {"../README.md", "JAVA.md", "STORE.md", "GROUPS.md"})
    void shouldShowOnlyTestedJavaCode(final String page) throws IOException {
        final List<DocStep> blocks = DocStep.blocksOf(page).stream()
                .filter(block -> block.has("java"))
                .toList();
        assertFalse(blocks.isEmpty());
        final String tested = withoutIndentation(testedExamples());
        assertEquals(
                List.of(),
                blocks.stream()
                        .filter(block ->
                                !(page.equals("JAVA.md") && block.file().isPresent()))
                        .filter(block -> !tested.contains("\n" + withoutIndentation(block.text())))
                        .toList());
    }

    private static String testedExamples() throws IOException {
        final Path sources = CheckoutPaths.root().resolve("examples/src");
        final StringBuilder text = new StringBuilder();
        try (DirectoryStream<Path> tests =
                Files.newDirectoryStream(sources.resolve("test/java/org/gatun/examples"), "*Test.java")) {
            for (final Path test : tests) {
                text.append(Files.readString(test));
            }
        }
        final Set<String> programs =
                MAIN_METHOD.matcher(text).results().map(found -> found.group(1)).collect(Collectors.toSet());
        for (final String program : programs) {
            text.append(Files.readString(sources.resolve("main/java/org/gatun/examples/" + program + ".java")));
        }
        return text.toString();
    }

    private static String withoutIndentation(final String code) {
        return code.replaceAll("(?m)^ +", "");
    }
}
