package org.gatun.engine.config.parser;

/**
 * Handles the files in {@code uidgid.d}, which may contain only {@code uidgid} sections. The section state is true
 * inside such a section.
 */
public final class UidGidSectionHandler implements ConfigParserCallback<Boolean> {
    private final ConfigSectionHandler sections;

    public UidGidSectionHandler(final ConfigSectionHandler sections) {
        this.sections = sections;
    }

    @Override
    public Boolean open(final Boolean parent, final String path) throws ConfigSyntaxException {
        if (!path.equals("uidgid")) {
            throw new ConfigSyntaxException("Files in uidgid.d may contain only uidgid sections, not \"" + path + '"');
        }
        return true;
    }

    @Override
    public void key(
            final Boolean section, final String path, final String name, final byte[] value, final SourceLine where)
            throws ConfigSyntaxException {
        if (!section) {
            throw new ConfigSyntaxException(
                    "Files in uidgid.d may contain only uidgid sections, not the key \"" + name + '"');
        }
        sections.accessKey(name, value, where);
    }

    @Override
    public void close(final Boolean section, final SourceLine where) {}
}
