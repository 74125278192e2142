package org.gatun.engine.config.parser;

import java.util.function.ToLongFunction;
import org.gatun.engine.config.cmap.DecimalParser;
import org.gatun.natives.linux.ProcessSyscalls;

/** Resolves user and group names to ids. Lookups go through the host's name services and may block. Not thread-safe. */
public final class AccountResolver {
    private static final long ID_MAX = 0xffff_fffeL;

    private final ToLongFunction<String> users;
    private final ToLongFunction<String> groups;

    /** Creates a resolver from functions that map a name to its id, or to a negative value if it is unknown. */
    public AccountResolver(final ToLongFunction<String> users, final ToLongFunction<String> groups) {
        this.users = users;
        this.groups = groups;
    }

    /** Returns a resolver that uses the host's account files and name services. */
    public static AccountResolver ofSystem() {
        return new AccountResolver(ProcessSyscalls::userId, ProcessSyscalls::groupId);
    }

    /** Returns the uid for a user name or number, or -1 if it is unknown. */
    long user(final String text) {
        return find(users, text);
    }

    /** Returns the gid for a group name or number, or -1 if it is unknown. */
    long group(final String text) {
        return find(groups, text);
    }

    private static long find(final ToLongFunction<String> directory, final String text) {
        final long number = DecimalParser.parse(text, 0, ID_MAX, -1);
        return number >= 0 || text.isEmpty() ? number : Math.max(-1, directory.applyAsLong(text));
    }
}
