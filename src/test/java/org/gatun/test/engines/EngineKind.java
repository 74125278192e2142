package org.gatun.test.engines;

import java.nio.file.Path;
import org.gatun.test.hosts.Host;
import org.gatun.test.hosts.TestPrerequisite;

/** The engine implementations, each with the letter that denotes it in an {@link EngineMix}. */
public enum EngineKind {
    /** C corosync, from the distribution's package. */
    COROSYNC('C', TestPrerequisite.C_COROSYNC),
    /** Gatun, built from this checkout. */
    GATUN('G', TestPrerequisite.GATUN_IMAGE);

    private final char letter;
    private final TestPrerequisite requirement;

    EngineKind(final char letter, final TestPrerequisite requirement) {
        this.letter = letter;
        this.requirement = requirement;
    }

    /** Returns the letter that denotes this kind in a mix. */
    public char letter() {
        return letter;
    }

    TestPrerequisite requirement() {
        return requirement;
    }

    static EngineKind ofLetter(final char letter) {
        for (final EngineKind kind : values()) {
            if (kind.letter == letter) {
                return kind;
            }
        }
        throw new IllegalArgumentException("no such kind of engine: letter=" + letter);
    }

    /** Creates an engine on {@code host} without starting it. The directory must exist and be its own. */
    public EngineUnderTest create(final Host host, final Path configuration, final Path directory) {
        return switch (this) {
            case COROSYNC -> new CorosyncEngine(host, configuration, directory);
            case GATUN -> new GatundEngine(host, configuration, directory);
        };
    }
}
