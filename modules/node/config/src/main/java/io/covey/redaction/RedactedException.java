package io.covey.redaction;

import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Stands in for an exception in the log. It has the same stack traces, but nothing confidential in its messages. */
public final class RedactedException extends RuntimeException {
    private static final long serialVersionUID = 1;
    /** Causes can form a cycle. */
    private static final int CAUSES_MAX = 10;

    private RedactedException(Throwable original, Function<Throwable, String> describe, int depth) {
        super(
                describe.apply(original),
                original.getCause() == null || depth == CAUSES_MAX
                        ? null
                        : new RedactedException(original.getCause(), describe, depth + 1));
        setStackTrace(original.getStackTrace());
    }

    /** Keeps only the class names, for an exception that may quote a payload. */
    public static @Nullable Throwable withoutMessages(@Nullable Throwable original) {
        return original == null
                ? null
                : new RedactedException(original, each -> each.getClass().getName(), 0);
    }

    /** Masks the secrets in the messages. Returns the exception itself if it has none. */
    public static @Nullable Throwable masked(@Nullable Throwable original, SecretMask secrets) {
        Throwable each = original;
        for (int depth = 0; each != null && depth <= CAUSES_MAX; depth++, each = each.getCause()) {
            if (!secrets.maskIn(each.toString()).equals(each.toString())) {
                return new RedactedException(
                        Objects.requireNonNull(original), cause -> secrets.maskIn(cause.toString()), 0);
            }
        }
        return original;
    }
}
