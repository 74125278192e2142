package org.gatun.engine.config.parser;

/**
 * Receives the sections and keys found by {@link ConfigParser}. It reports errors by throwing
 * {@link ConfigSyntaxException}, and the parser adds the file and line.
 *
 * @param <S> the handler's state for an open section
 */
interface ConfigParserCallback<S> {
    /**
     * Called when a section opens. The path includes the section's name.
     *
     * @return the state for the new section
     */
    S open(S parent, String path) throws ConfigSyntaxException;

    /** Called for a key in the section {@code path}, which is empty at the top level. */
    void key(S section, String path, String name, byte[] value, SourceLine where) throws ConfigSyntaxException;

    /** Called when a section closes. */
    void close(S section, SourceLine where) throws ConfigSyntaxException;

    /** A syntax or value error in the current line. */
    final class ConfigSyntaxException extends Exception {
        private static final long serialVersionUID = 1L;

        ConfigSyntaxException(final String reason) {
            super(reason, null, false, false);
        }
    }
}
