package org.gatun.ipc.api;

/** The error codes of the IPC protocol ({@code cs_error_t} in corosync's {@code corotypes.h}). */
public enum CsError {
    /** The call succeeded ({@code CS_OK}). */
    OK(1),
    /** The client library failed, usually because no engine is running or the connection was lost. */
    LIBRARY(2),
    /** The requested version is not supported. */
    VERSION(3),
    /** Initialization failed or has not been done. */
    INIT(4),
    /** The operation timed out. */
    TIMEOUT(5),
    /** The engine cannot serve the request now, for example during a membership change. Retry later. */
    TRY_AGAIN(6),
    /** An argument is invalid. */
    INVALID_PARAM(7),
    /** Memory or a size limit is exhausted. */
    NO_MEMORY(8),
    /** The handle or connection is invalid or closed. */
    BAD_HANDLE(9),
    /** The resource is in use, or a client vetoed the operation. */
    BUSY(10),
    /** Permission is denied. */
    ACCESS(11),
    /** The key, group, node or service does not exist. */
    NOT_EXIST(12),
    /** A name is too long or invalid. */
    NAME_TOO_LONG(13),
    /** The object already exists, or the operation has already been started. */
    EXIST(14),
    /** No space is left. */
    NO_SPACE(15),
    /** The call was interrupted. */
    INTERRUPT(16),
    /** No object has the given name or id. */
    NAME_NOT_FOUND(17),
    /** A resource other than memory is exhausted. */
    NO_RESOURCES(18),
    /** The operation is not supported. */
    NOT_SUPPORTED(19),
    /** The operation is not allowed in this state. */
    BAD_OPERATION(20),
    /** The engine could not perform the operation. */
    FAILED_OPERATION(21),
    /** A message was malformed or unexpected. */
    MESSAGE_ERROR(22),
    /** A queue is full. */
    QUEUE_FULL(23),
    /** A queue is not available. */
    QUEUE_NOT_AVAILABLE(24),
    /** The flags are invalid. */
    BAD_FLAGS(25),
    /** The message or value is too large. */
    TOO_BIG(26),
    /** An iteration has no more entries. */
    NO_SECTIONS(27),
    /** The context was not found. */
    CONTEXT_NOT_FOUND(28),
    /** The limit on process groups or their members has been reached. */
    TOO_MANY_GROUPS(30),
    /** A security check failed. */
    SECURITY(100);

    private static final CsError[] BY_CODE = new CsError[101];

    static {
        for (final CsError error : values()) {
            BY_CODE[error.code] = error;
        }
    }

    private final int code;

    CsError(final int code) {
        this.code = code;
    }

    /** Returns the numeric code used on the wire. */
    public int code() {
        return code;
    }

    /** Returns the name used in C and in tool output, such as {@code CS_ERR_TRY_AGAIN}. */
    public String symbol() {
        return this == OK ? "CS_OK" : "CS_ERR_" + name();
    }

    /** Returns the error with the given wire code, or {@code null} if the code is unknown. */
    public static CsError of(final int code) {
        return code >= 0 && code < BY_CODE.length ? BY_CODE[code] : null;
    }
}
