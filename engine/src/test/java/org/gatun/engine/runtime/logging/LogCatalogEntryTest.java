package org.gatun.engine.runtime.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.StringEntry;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the message catalog matches the messages that the engine logs. */
class LogCatalogEntryTest {
    /** A constant with fewer letters than this is not a message text; the text comes from elsewhere. */
    private static final int LETTERS = 8;
    /** Matches an SLF4J placeholder or the compiler's string concatenation placeholder. */
    private static final String PLACEHOLDER = "\\{}|\\u0001";

    private static final int ARGUMENTS_MAX = 9;
    /** A suffix that some callers append to their formats. */
    private static final String SUPPRESSED = " ({} similar messages suppressed)";
    /** The messages with a template that is not an SLF4J format, because its text is composed. */
    private static final Set<String> COMPOSED = Set.of("membership-changed", "members", "config-invalid");

    private static List<ClassModel> engine() throws IOException {
        final List<ClassModel> classes = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("target", "classes"))) {
            for (final Path file :
                    files.filter(path -> path.toString().endsWith(".class")).toList()) {
                classes.add(ClassFile.of().parse(file));
            }
        }
        return classes;
    }

    private static boolean isMessageText(final String text) {
        return text.replaceAll(PLACEHOLDER + "|\\W", "").length() >= LETTERS;
    }

    private static String sample(final String text) {
        return text.replaceAll(PLACEHOLDER, "7");
    }

    /** Returns the templates of all warnings and errors. */
    private static Set<String> warningsAndErrors() throws IOException {
        final Set<String> texts = new HashSet<>();
        for (final ClassModel type : engine()) {
            for (final MethodModel method : type.methods()) {
                method.code().ifPresent(code -> addWarningsAndErrors(code, texts));
            }
        }
        return texts;
    }

    /** Collects templates from bytecode, where a template is the first string constant after the logger is loaded. */
    private static void addWarningsAndErrors(final CodeModel code, final Set<String> texts) {
        boolean isNext = false;
        String text = "";
        for (final CodeElement element : code) {
            if (element instanceof final FieldInstruction field && field.type().equalsString("Lorg/slf4j/Logger;")) {
                isNext = true;
                text = "";
            } else if (isNext
                    && element instanceof final ConstantInstruction constant
                    && constant.constantValue() instanceof final String value) {
                isNext = false;
                text = value;
            } else if (element instanceof final InvokeInstruction call
                    && call.owner().asInternalName().equals("org/slf4j/Logger")
                    && Set.of("warn", "error").contains(call.name().stringValue())
                    && isMessageText(text)) {
                texts.add(text);
            }
        }
    }

    private static Set<String> constants() throws IOException {
        final Set<String> texts = new HashSet<>();
        for (final ClassModel type : engine()) {
            for (final PoolEntry entry : type.constantPool()) {
                if (entry instanceof final StringEntry string) {
                    texts.add(string.stringValue());
                }
            }
        }
        return texts;
    }

    /** Returns whether the constant can produce the template's text, possibly with more appended. */
    private static boolean canProduce(final LogCatalogEntry.Template template, final String constant) {
        final String line = template.text().replaceAll("\\{[^}]*}", "7");
        final String pattern =
                Stream.of(constant.split(PLACEHOLDER, -1)).map(Pattern::quote).collect(Collectors.joining(".*"));
        return template.pattern().matcher(sample(constant)).matches()
                || Pattern.compile(pattern).matcher(line).lookingAt();
    }

    private static boolean isUsed(
            final LogCatalogEntry message, final LogCatalogEntry.Template template, final Set<String> constants) {
        if (COMPOSED.contains(message.id())) {
            return constants.stream().anyMatch(constant -> isMessageText(constant) && canProduce(template, constant));
        }
        return constants.contains(template.format())
                || constants.contains(template.format().replace(SUPPRESSED, ""));
    }

    @Test
    void shouldListEveryWarningAndError() throws IOException {
        final Set<String> warningsAndErrors = warningsAndErrors();
        assertTrue(warningsAndErrors.size() > 80, warningsAndErrors::toString);
        assertEquals(
                List.of(),
                warningsAndErrors.stream()
                        .filter(text -> LogCatalogEntry.of(text, new Object[ARGUMENTS_MAX], null) == null)
                        .sorted()
                        .toList());
    }

    @Test
    void shouldListNoUnusedMessages() throws IOException {
        final Set<String> constants = constants();
        assertEquals(
                List.of(),
                LogCatalogEntry.all().stream()
                        .flatMap(message -> message.templates().stream()
                                .filter(template -> !template.isFromC() && !isUsed(message, template, constants)))
                        .map(LogCatalogEntry.Template::text)
                        .toList());
    }

    @Test
    void shouldHaveUniqueIds() {
        final List<String> ids =
                LogCatalogEntry.all().stream().map(LogCatalogEntry::id).toList();
        assertEquals(ids.stream().distinct().toList(), ids);
        ids.forEach(id -> assertTrue(id.matches("[a-z]+(-[a-z]+)*"), id));
    }

    @Test
    void shouldTakeFieldsFromArgumentsNotFromText() {
        final LogCatalogEntry.Match found = LogCatalogEntry.of(
                "Can't read {}, resetting expected votes tracking: {}",
                new Object[] {"a, resetting expected votes tracking: b", "c"},
                null);
        assertEquals("votes-not-saved", found.message().id());
        assertEquals(
                List.of("a, resetting expected votes tracking: b", "c"),
                List.copyOf(found.fields().values()));
        assertNull(LogCatalogEntry.of("Token has not been received in 2250 ms", null, null));
    }

    @Test
    void shouldNotMatchOwnMessageByText() {
        assertNull(LogCatalogEntry.of("{}", new Object[] {"Token has not been received in 2250 ms"}, null));
    }

    @Test
    void shouldMatchRelayedLibknetMessageByText() {
        final LogCatalogEntry.Match found =
                LogCatalogEntry.of("{}: {}", new Object[] {"link", "host: 2 link: 1 is down"}, null);
        assertEquals("link-down", found.message().id());
        assertEquals(List.of("2", "1"), List.copyOf(found.fields().values()));
    }

    @Test
    void shouldExtractFieldsFromMessage() {
        final LogCatalogEntry.Match found =
                LogCatalogEntry.find("A new membership (1.2c) was formed. Members joined: 2 3 left: 4");
        assertEquals("membership-changed", found.message().id());
        assertEquals("[1.2c, 2 3, 4]", found.fields().values().toString());
        assertNull(LogCatalogEntry.find("nothing of the kind"));
    }
}
