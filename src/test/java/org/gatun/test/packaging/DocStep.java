package org.gatun.test.packaging;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.gatun.test.hosts.CheckoutPaths;

/**
 * An executable code block of the documentation: commands to run or a file to write. Tags after the
 * block's language, which are not rendered, control its execution:
 * <ul>
 * <li>{@code sh}: run on {@code alpha}; {@code sh beta}: on that node; {@code sh each}: on each node that has the
 * package, in turn.
 * <li>{@code sh soon}: retry the commands until they succeed.
 * <li>{@code sh move}: run on each node of {@link AddressChangePageTest}, not on the example hosts.
 * <li>{@code sh store}: run by {@link StoreServiceTest}, in which all three nodes have the package.
 * <li>{@code sh guest}: run by {@code TunedProfileTest} in a QEMU guest, because the commands change kernel settings.
 * <li>{@code sh device}: run on a cluster of two nodes, with gamma as its arbiter.
 * <li>{@code sh checkout}: run in a checkout of Gatun.
 * <li>{@code text /FILE}, or another language: the file's new content; for {@code corosync.conf}, only the changed
 * sections.
 * </ul>
 *
 * <p>{@link GettingStartedTest} selects the blocks of JAVA.md by tags of its own.
 *
 * @param page the file name of the page
 * @param line the line at which the block starts
 * @param tags the block's language and tags
 */
public record DocStep(String page, int line, List<String> tags, String text) {
    private static final Pattern BLOCK =
            Pattern.compile("^( *)```(\\w+)((?: \\S+)*)\\n(.*?)\\n\\1```$", Pattern.MULTILINE | Pattern.DOTALL);

    /** Returns the steps of a page in order. */
    public static List<DocStep> of(final String page) {
        return blocksOf(page).stream()
                .filter(step -> step.tags.getFirst().equals("sh") || step.file().isPresent())
                .toList();
    }

    /** Returns all code blocks of a page that name a language, including those that are no steps. */
    public static List<DocStep> blocksOf(final String page) {
        final String text;
        try {
            text = Files.readString(CheckoutPaths.root().resolve("docs").resolve(page));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        final Matcher blocks = BLOCK.matcher(text);
        return blocks.results().map(block -> of(page, text, block)).toList();
    }

    private static DocStep of(final String page, final String text, final MatchResult block) {
        return new DocStep(
                page,
                (int) text.substring(0, block.start()).lines().count() + 1,
                List.of((block.group(2) + block.group(3)).split(" ")),
                block.group(4).stripIndent() + '\n');
    }

    public boolean has(final String tag) {
        return tags.contains(tag);
    }

    /** Returns the file whose content this block is, which may begin with {@code ~}. */
    public Optional<String> file() {
        return tags.stream().filter(tag -> tag.contains("/")).findFirst();
    }

    @Override
    public String toString() {
        return page + ":" + line;
    }
}
