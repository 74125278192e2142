package org.gatun.tools.store;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.gatun.GatunException;
import org.gatun.ipc.api.CsError;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.Tool;
import org.gatun.tools.cli.ToolFailure;

/** Base class of this package's tools, which converts the exceptions of the library to messages and exit statuses. */
abstract class StoreTool extends Tool {
    static final int EXIT_USAGE = 2;
    /** The store has responded, but the result is negative. */
    static final int EXIT_NEGATIVE = 3;

    static final int EXIT_TIMEOUT = 4;

    private static final Pattern DURATION = Pattern.compile("([1-9][0-9]{0,6})(ms|s|m|)");

    @Override
    protected void declare(final OptionTable options) {
        options.noOperands();
    }

    /** Does the work of the tool. */
    abstract void perform() throws InterruptedException;

    @Override
    protected final int run() throws InterruptedException {
        try {
            perform();
            return 0;
        } catch (final GatunException e) {
            throw failure(e.error() == CsError.TIMEOUT ? EXIT_TIMEOUT : 1, LineLog.describe(e));
        } catch (final IllegalArgumentException e) {
            throw failure(usageErrorStatus(), e.getMessage());
        }
    }

    final ToolFailure failure(final int status, final String message) {
        return new ToolFailure(status, name() + ": " + message);
    }

    final Duration duration(final String option, final String text) {
        final Matcher matcher = DURATION.matcher(text);
        if (!matcher.matches()) {
            throw failure(usageErrorStatus(), option + " expects a duration such as 500ms, 30s or 5m: " + text);
        }
        final long amount = Long.parseLong(matcher.group(1));
        return switch (matcher.group(2)) {
            case "ms" -> Duration.ofMillis(amount);
            case "m" -> Duration.ofMinutes(amount);
            default -> Duration.ofSeconds(amount);
        };
    }

    @Override
    protected int usageErrorStatus() {
        return EXIT_USAGE;
    }
}
