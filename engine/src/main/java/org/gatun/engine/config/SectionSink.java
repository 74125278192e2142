package org.gatun.engine.config;

/**
 * Receives the sections and keys found by {@link ConfigGrammar}. It reports errors by throwing {@link ParseProblem},
 * and the parser adds the file and line.
 *
 * @param <S> the handler's state for an open section
 */
interface SectionSink<S> {
    /**
     * Called when a section opens. The path includes the section's name.
     *
     * @return the state for the new section
     */
    S open(S parent, String path) throws ParseProblem;

    /** Called for a key in the section {@code path}, which is empty at the top level. */
    void key(S section, String path, String name, byte[] value, SourceLine where) throws ParseProblem;

    /** Called when a section closes. */
    void close(S section, SourceLine where) throws ParseProblem;

    /** A syntax or value error in the current line. */
    final class ParseProblem extends Exception {
        private static final long serialVersionUID = 1L;

        ParseProblem(final String reason) {
            super(reason, null, false, false);
        }
    }
}
