package io.covey.auth.jwt;

/** A token is rejected. The message does not quote it. */
public final class InvalidTokenException extends Exception {
    private static final long serialVersionUID = 1;

    public enum Reason {
        OTHER_KEY,
        EXPIRED,
        NOT_YET_VALID,
        MALFORMED
    }

    public final Reason reason;

    InvalidTokenException(Reason reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
    }
}
