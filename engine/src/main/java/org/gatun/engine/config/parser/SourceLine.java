package org.gatun.engine.config.parser;

/**
 * The location in a configuration file where a key was set.
 *
 * @param file the file name as given to the parser
 * @param line the line number, starting at 1
 */
public record SourceLine(String file, int line) {
    @Override
    public String toString() {
        return file + ':' + line;
    }
}
