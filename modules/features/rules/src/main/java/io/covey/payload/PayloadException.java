package io.covey.payload;

/** A payload cannot be decoded. It has no stack trace, because publishers can cause one with every message. */
public final class PayloadException extends RuntimeException {
    private static final int LENGTH_MAX = 160;

    public PayloadException(String problem) {
        super(
                problem.substring(0, Math.min(problem.length(), LENGTH_MAX)).replaceAll("\\p{Cntrl}", "?"),
                null,
                false,
                false);
    }
}
