package io.covey.admin;

/** The administrative records have reached their size limit. The message says how many of a write were stored. */
public final class StoreFullException extends RuntimeException {
    private static final long serialVersionUID = 1;

    StoreFullException(String message) {
        super(message, null, false, false);
    }
}
