package io.covey.management;

/** A request that is answered with an error. The message tells the operator what is wrong and what is allowed. */
public final class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final int BAD_REQUEST = 400;

    private final int status;
    private final String why;

    /** A request with a mistake. */
    ApiException(String why) {
        this(BAD_REQUEST, why);
    }

    /** @param status the status code of HTTP */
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
