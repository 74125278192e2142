package org.gatun.session;

import org.gatun.GatunException;
import org.gatun.client.CsException;

/** Translates port errors into {@code GatunException}s with a hint at the likely cause. Stateless. */
final class ErrorTranslator {
    private ErrorTranslator() {}

    static GatunException of(final String what, final CsException cause) {
        return new GatunException(what + hint(cause), cause.error(), cause);
    }

    private static String hint(final CsException cause) {
        return switch (cause.error()) {
            case LIBRARY -> ": cannot connect to corosync or gatund on this host";
            case TRY_AGAIN -> ": the engine has no ring yet, or is too busy";
            case ACCESS -> ": permission denied; only root and the users listed in corosync's uidgid.d may connect";
            case EXIST -> ": this process is already a member";
            case NOT_SUPPORTED ->
                cause.getCause() == null ? "" : ": " + cause.getCause().getMessage();
            default -> "";
        };
    }
}
