package io.covey.validation;

import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A message failed a validation. It has no stack trace, because publishers can cause one with every message. */
final class ValidationFailure extends RuntimeException {
    static final int DETAIL_LENGTH_MAX = 240;

    /** Why a message is invalid. The lower-case names are metric labels. */
    enum Reason {
        SCHEMA,
        CONDITION,
        CONDITION_ERROR,
        INVALID_JSON,
        SIZE_LIMIT,
        DEPTH_LIMIT,
        NUMBER_LIMIT,
        STEP_LIMIT,
        FUNCTION_UNAVAILABLE,
        TIMEOUT_BACKOFF,
        INTERNAL_ERROR;

        /** Returns whether the message could not be checked, and may be valid. */
        boolean isRetryable() {
            return this == FUNCTION_UNAVAILABLE || this == TIMEOUT_BACKOFF || this == INTERNAL_ERROR;
        }

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final Reason reason;

    ValidationFailure(Reason reason, String detail) {
        this(reason, detail, null);
    }

    ValidationFailure(Reason reason, String detail, @Nullable Throwable cause) {
        super(printable(detail), cause, false, false);
        this.reason = reason;
    }

    /** Shortens a text that quotes a publisher, and makes it valid in a Reason String and a log line. */
    static String printable(String text) {
        StringBuilder out = new StringBuilder();
        text.codePoints()
                .limit(DETAIL_LENGTH_MAX)
                .forEach(c -> out.appendCodePoint(
                        switch (Character.getType(c)) {
                            case Character.CONTROL, Character.SURROGATE, Character.UNASSIGNED -> '?';
                            default -> c;
                        }));
        return out.toString();
    }

    Reason reason() {
        return reason;
    }

    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }
}
