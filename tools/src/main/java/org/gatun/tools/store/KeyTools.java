package org.gatun.tools.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import org.gatun.coordination.Entry;
import org.gatun.coordination.Listing;
import org.gatun.coordination.Store;
import org.gatun.coordination.Write;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.text.Json;
import picocli.CommandLine.Command;

/** The tools that read and write keys. */
final class KeyTools {
    private KeyTools() {}

    private static Json json(final Entry entry, final boolean hasValue) {
        final byte[] value = entry.value();
        final Json json = new Json()
                .put("key", entry.key())
                .put("revision", entry.revision())
                .put("bytes", value.length)
                .put(
                        "owner",
                        entry.owner()
                                .map(owner ->
                                        new Json().put("node", owner.nodeId()).put("pid", owner.pid())));
        return hasValue
                ? json.put("value", text(value))
                        .put("value_base64", Base64.getEncoder().encodeToString(value))
                : json;
    }

    private static Optional<String> text(final byte[] value) {
        try {
            return Optional.of(StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(value))
                    .toString());
        } catch (final CharacterCodingException e) {
            return Optional.empty();
        }
    }

    /** A tool for one key. */
    abstract static class KeyTool extends ClientTool {
        String key;

        @Override
        protected void declare(final OptionTable options) {
            super.declare(options);
            options.operand("<key>", "The key.", text -> key = text);
        }

        final ToolFailure missing() {
            return failure(EXIT_NEGATIVE, "the key " + key + " does not exist");
        }
    }

    /** A tool that changes one key, optionally under a condition. */
    abstract static class WriteTool extends KeyTool {
        private Optional<Long> expected = Optional.empty();

        @Override
        protected void declare(final OptionTable options) {
            super.declare(options);
            options.value(
                    "--if-revision",
                    "<revision>",
                    "Only if the key has this revision. 0 means that it does not exist.",
                    text -> expected = Optional.of(
                            number(text, 0, Long.MAX_VALUE, name() + ": --if-revision expects a revision: " + text)));
        }

        final void apply(final Store store, final Write write) {
            final long revision = store.write(expected.map(write::ifRevision).orElse(write));
            if (revision == 0) {
                throw expected.isEmpty()
                        ? missing()
                        : failure(EXIT_NEGATIVE, "the key " + key + " does not have the revision " + expected.get());
            }
            print(new Json().put("revision", revision), "revision " + revision);
        }
    }

    @Command(
            description = {
                "Prints the value of a key.",
                "The bytes are unchanged, except that a newline follows on a terminal. JSON has value_base64, and also value if it is UTF-8."
            })
    static final class Get extends KeyTool {
        @Override
        void call(final Store store) {
            final Entry entry = store.get(key).orElseThrow(this::missing);
            if (isJson) {
                output().line(json(entry, /* hasValue= */ true));
            } else {
                final byte[] value = entry.value();
                output().print(value, value.length).print(isTerminal() ? "\n" : "");
            }
        }

        private static boolean isTerminal() {
            return Optional.ofNullable(System.console())
                    .filter(console -> console.isTerminal())
                    .isPresent();
        }
    }

    @Command(description = "Creates or replaces a key.")
    static final class Put extends WriteTool {
        /** The limit of {@link Write#put}. */
        private static final int MAX_VALUE_BYTES = 1024 * 1024;

        private Optional<byte[]> value = Optional.empty();

        @Override
        protected void declare(final OptionTable options) {
            super.declare(options);
            options.operands(
                    "<value>",
                    1,
                    "The value as text. Default: the bytes of standard input.",
                    text -> value = Optional.of(text.getBytes(StandardCharsets.UTF_8)));
        }

        @Override
        void call(final Store store) {
            apply(store, Write.put(key, value.orElseGet(this::readInput)));
        }

        private byte[] readInput() {
            try {
                final byte[] input = System.in.readNBytes(MAX_VALUE_BYTES + 1);
                if (input.length > MAX_VALUE_BYTES) {
                    throw failure(1, "the value is longer than 1 MiB");
                }
                return input;
            } catch (final IOException e) {
                throw failure(1, "cannot read standard input: " + ToolFailure.reason(e));
            }
        }
    }

    @Command(description = "Deletes a key.")
    static final class Delete extends WriteTool {
        @Override
        void call(final Store store) {
            apply(store, Write.delete(key));
        }
    }

    @Command(
            description = {
                "Prints the keys of one revision, sorted.",
                "Only JSON preserves control characters and binary values."
            })
    static final class ListKeys extends ClientTool {
        private String prefix = "";
        private boolean hasValues;

        @Override
        protected void declare(final OptionTable options) {
            super.declare(options);
            options.operands("<prefix>", 1, "Print only the keys that begin with this.", text -> prefix = text);
            options.flag("--values", "Print the values too, each after a tab.", () -> hasValues = true);
        }

        /** Holds one page at a time. After a failure the JSON is incomplete, so that no parser accepts a part of the list. */
        @Override
        void call(final Store store) {
            final Listing listing = store.list(prefix);
            output().print(isJson ? "{\"revision\":" + listing.revision() + ",\"entries\":[" : "");
            String separator = "\n";
            for (final Entry entry : listing) {
                final byte[] bytes =
                        (isJson ? separator + json(entry, hasValues) : line(entry)).getBytes(StandardCharsets.UTF_8);
                output().print(bytes, bytes.length);
                separator = ",\n";
                checkOutput();
            }
            output().print(isJson ? "]}\n" : "");
        }

        private String line(final Entry entry) {
            final String value = hasValues
                    ? "\t" + text(entry.value()).map(ListKeys::withoutControls).orElse("(binary)")
                    : "";
            return withoutControls(entry.key()) + value + "\n";
        }

        private static String withoutControls(final String text) {
            return text.replaceAll("\\p{Cc}", "?");
        }
    }
}
