package org.gatun.test.api;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.gatun.test.api.ApiProcess.Library;

/**
 * A script of API calls, read from a section of one of the resource files in this package. Each line is one of:
 * <pre>
 *  PROCESS CALL ...           a call made by a process, see {@code src/test/c/api/main.c};
 *                             retried while it returns TRY_AGAIN
 *  PROCESS CALL ... ~ TEXT    retried until the response contains the text, or ends with it if the text ends in $
 *  T PROCESS CALL ...         a call that is expected to return TRY_AGAIN
 *  &amp; PROCESS CALL ...         an asynchronous call, whose response comes later or never
 *  = PROCESS                  the response to that call, or the first response of a restarted supervised program
 *  - PROCESS                  the exit of the process, and its output before that
 *  ! ACTION ...               see {@link ApiRing#act}
 *  C ...                      one of these lines for the C library only; a comment gives the reason
 *  J ...                      the same for the Java client only
 * </pre>
 * <p>Processes are named {@code 1} and {@code 1b} on node 1, {@code 2} on node 2, and so on. Those with an {@code s} in
 * their name, like {@code 1s}, can be supervised programs, and exit with the script. In a call, {@code {1s}} is
 * replaced by the pid of process 1s. Immutable.
 */
record ApiScript(String file, String name, List<Step> steps) {
    /** The kind of a script line. */
    enum Kind {
        CALL,
        REFUSED_CALL,
        BEGIN,
        END,
        EXIT,
        ACTION
    }

    /** One script line. {@code only} is {@code null} if it applies to both libraries. */
    record Step(Library only, Kind kind, String process, String text, String until) {
        boolean isSatisfiedBy(final String response) {
            return until.endsWith("$")
                    ? response.endsWith(until.substring(0, until.length() - 1))
                    : response.contains(until);
        }
    }

    /** The names of all script files. */
    static final List<String> FILES = List.of("cpg", "cmap", "cfg", "quorum", "votequorum", "ring", "sam");

    private static final String SECTION = "== ";

    /** Reads all scripts in a file. */
    static List<ApiScript> read(final String file) {
        final List<ApiScript> scripts = new ArrayList<>();
        try (InputStream in = ApiScript.class.getResourceAsStream(file + ".txt")) {
            for (final String line : new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList()) {
                if (line.startsWith(SECTION)) {
                    scripts.add(new ApiScript(file, line.substring(SECTION.length()), new ArrayList<>()));
                } else if (!line.isBlank() && !line.startsWith("#")) {
                    scripts.getLast().steps.add(step(line));
                }
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        return scripts;
    }

    private static Step step(final String line) {
        final Library only = line.startsWith("C ") ? Library.C : line.startsWith("J ") ? Library.JAVA : null;
        final String all = only == null ? line : line.substring(2);
        final Kind kind = switch (all.substring(0, 2)) {
            case "T " -> Kind.REFUSED_CALL;
            case "& " -> Kind.BEGIN;
            case "= " -> Kind.END;
            case "- " -> Kind.EXIT;
            case "! " -> Kind.ACTION;
            default -> Kind.CALL;
        };
        final String[] halves = (kind == Kind.CALL ? all : all.substring(2)).split(" ~ ", 2);
        if (kind == Kind.ACTION) {
            return new Step(only, kind, "", halves[0], "");
        }
        final String[] words = halves[0].split(" ", 2);
        return new Step(only, kind, words[0], words.length > 1 ? words[1] : "", halves.length > 1 ? halves[1] : "");
    }

    @Override
    public String toString() {
        return file + ": " + name;
    }
}
