package io.covey.management;

/** Fails a request with an HTTP error status. The message says what is wrong and what is allowed. */
public final class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final int BAD_REQUEST = 400;

    private final int status;
    private final String why;

    /** Creates an exception with status 400 (Bad Request). */
    ApiException(String why) {
        this(BAD_REQUEST, why);
    }

    /** @param status the HTTP status code */
    ApiException(int status, String why) {
        super(why, null, false, false);
        this.status = status;
        this.why = why;
    }

    String why() {
        return why;
    }

    int status() {
        return status;
    }
}
