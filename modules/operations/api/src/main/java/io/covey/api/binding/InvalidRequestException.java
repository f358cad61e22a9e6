package io.covey.api.binding;

/** Rejects a request that does not fit its record. The message names the field and what is allowed. */
public final class InvalidRequestException extends RuntimeException {
    private static final long serialVersionUID = 1;

    InvalidRequestException(String message) {
        super(message, null, false, false);
    }
}
