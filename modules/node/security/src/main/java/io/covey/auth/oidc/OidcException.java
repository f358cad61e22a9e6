package io.covey.auth.oidc;

/** A token or a sign-in was not accepted. The message is for the caller and the log, and contains no secret. */
public final class OidcException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Kind kind;

    /** What the caller can do about a failure. */
    public enum Kind {
        /** It needs another token. */
        INVALID,
        /** It is authenticated, but needs a role from the provider. */
        NO_ROLE,
        /** It can retry when the provider responds again. */
        UNAVAILABLE
    }

    public OidcException(Kind kind, String message) {
        super(message.replaceAll("\\p{Cntrl}", "?"), null, false, false);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}
