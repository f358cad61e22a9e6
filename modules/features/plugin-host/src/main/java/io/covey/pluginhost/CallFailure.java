package io.covey.pluginhost;

import io.covey.redaction.SecretMask;
import io.covey.targets.Reasons;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A call of plugin code that has no usable result. The message is one line. */
final class CallFailure extends RuntimeException {
    /** The values of the metric label {@code reason}. */
    enum Reason {
        /** The call threw, or its result is invalid. */
        ERROR,
        TIMEOUT,
        /** The call did not start. */
        BUSY;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    final Reason reason;

    private CallFailure(Reason reason, String message, @Nullable Throwable cause) {
        super(Reasons.line(message), cause, false, false);
        this.reason = reason;
    }

    static CallFailure thrown(Throwable thrown, SecretMask secrets) {
        if (thrown instanceof CallFailure failure) {
            return failure;
        }
        // The text of a ServiceConfigurationError or an ExceptionInInitializerError lacks the actual problem.
        Throwable cause = thrown instanceof Error ? thrown.getCause() : null;
        return new CallFailure(
                Reason.ERROR,
                secrets.maskIn("threw " + thrown + (cause == null ? "" : ", caused by " + cause)),
                thrown);
    }

    /** Returns whether the plugin uses a class that none of its jars contains. */
    boolean isMissingClass() {
        return getCause() instanceof NoClassDefFoundError error && error.getCause() instanceof ClassNotFoundException;
    }

    static CallFailure invalid(String message) {
        return new CallFailure(Reason.ERROR, message, null);
    }

    static CallFailure busy(String message) {
        return new CallFailure(Reason.BUSY, message, null);
    }

    /** Creates a timeout whose cause shows where the thread is. */
    static CallFailure timeout(long millis, Thread thread) {
        TimeoutException stack = new TimeoutException("the stack of " + thread.getName());
        stack.setStackTrace(thread.getStackTrace());
        return new CallFailure(Reason.TIMEOUT, "did not return within " + millis + " ms", stack);
    }

    /** Returns a result of plugin code, which may ignore the API's nullness. */
    static <T> T requireResult(@Nullable T result) {
        if (result == null) {
            throw invalid("returned null");
        }
        return result;
    }

    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }
}
