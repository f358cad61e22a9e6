package io.covey.admin;

/** The administrative records cannot be read or written now. The message says whether a write may have been applied. */
public final class StoreUnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    StoreUnavailableException(String message) {
        super(message, null, false, false);
    }
}
