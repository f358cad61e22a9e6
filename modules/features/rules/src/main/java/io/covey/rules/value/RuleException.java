package io.covey.rules.value;

import java.util.Locale;
import java.util.Objects;

/** A rule failed on one message. It has no stack trace, because publishers can cause one with every message. */
public final class RuleException extends RuntimeException {
    /** Why a rule failed. */
    public enum Reason {
        /** The rule reads a field of a payload, or decodes a value, that is not JSON. */
        INVALID_JSON,
        /** An operator or function got a value that it does not accept. */
        INVALID_VALUE,
        /** The rule used up its steps. */
        STEP_LIMIT,
        /** A value is nested too deeply. */
        DEPTH_LIMIT,
        /** The rule produced too many rows or bytes. */
        OUTPUT_LIMIT,
        /** A plugin's function threw an exception, or returned a value that rules do not support. */
        PLUGIN_ERROR,
        /** A bug in Covey. The exception has a cause, which should be logged. */
        INTERNAL_ERROR;

        /** Returns the value of the metric label, such as {@code invalid_json}. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** What to expect from a retry with the same message. */
    public enum Retry {
        FAILS,
        MAY_SUCCEED,
        /** It may succeed, or block the thread until the timeout again. */
        MAY_TIME_OUT
    }

    private final Reason reason;
    private final Retry retry;

    public RuleException(Reason reason, String message) {
        this(reason, message, reason == Reason.INTERNAL_ERROR ? Retry.MAY_SUCCEED : Retry.FAILS);
    }

    public RuleException(Reason reason, String message, Retry retry) {
        super(message, null, false, false);
        this.retry = retry;
        this.reason = reason;
    }

    public RuleException(RuntimeException cause) {
        super("internal error: " + cause, cause, false, false);
        this.reason = Reason.INTERNAL_ERROR;
        this.retry = Retry.MAY_SUCCEED;
    }

    public static RuleException invalid(String message) {
        return new RuleException(Reason.INVALID_VALUE, message);
    }

    /** Returns a copy whose message starts with the clause or function that failed. */
    public RuleException in(String context) {
        return new RuleException(reason, context + ": " + getMessage(), retry);
    }

    /** Returns whether the fault lies with the broker or a plugin, so that the same message may succeed later. */
    public boolean isRetryable() {
        return retry != Retry.FAILS;
    }

    /** Returns whether a plugin's function was called for this message, and timed out. */
    public boolean isTimeout() {
        return retry == Retry.MAY_TIME_OUT;
    }

    public Reason reason() {
        return reason;
    }

    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }
}
