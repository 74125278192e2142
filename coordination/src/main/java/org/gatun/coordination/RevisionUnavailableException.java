package org.gatun.coordination;

import org.gatun.GatunException;
import org.gatun.ipc.api.CsError;

/**
 * Thrown when a {@link StoreWatch} or a {@link Listing} cannot continue, because its revision is too old or belongs to a lost
 * state. List the keys again, and watch from the listing's revision. The error code is NAME_NOT_FOUND.
 */
public final class RevisionUnavailableException extends GatunException {
    private static final long serialVersionUID = 1L;

    RevisionUnavailableException(final String message) {
        super(message, CsError.NAME_NOT_FOUND);
    }
}
