package io.covey.management.http;

/** Fails a request with an HTTP error status. The message says what is wrong and what is allowed. */
public final class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final int BAD_REQUEST = 400;

    private final int status;
    private final String why;

    /** Creates an exception with status 400 (Bad Request). */
    public ApiException(String why) {
        this(BAD_REQUEST, why);
    }

    /** @param status the HTTP status code */
    public ApiException(int status, String why) {
        super(why, null, false, false);
        this.status = status;
        this.why = why;
    }

    public String why() {
        return why;
    }

    public int status() {
        return status;
    }
}
