package io.covey.validation;

import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import io.covey.validation.ValidationFailure.Reason;
import java.util.Locale;

/**
 * Bounds the time, memory and stack of parsing one payload and checking it against a schema. It counts steps instead of
 * reading a clock, so that a message has the same outcome on every node.
 */
final class Evaluation extends ExecutionContext {
    static final int STEPS_MAX = 2_000_000;
    static final int KEYWORD_DEPTH_MAX = 512;

    /** Within {@code anyOf} and {@code oneOf} the library collects all errors, at a few hundred bytes each. */
    private static final int STEPS_PER_ERROR = 40;

    private static final ExecutionConfig CONFIG = ExecutionConfig.builder()
            .failFast(true)
            .formatAssertionsEnabled(true)
            .locale(Locale.ROOT)
            .build();

    private long steps;
    private int depth;

    Evaluation() {
        super(CONFIG);
    }

    void charge(long cost) {
        steps += cost;
        if (steps > STEPS_MAX) {
            throw new ValidationFailure(
                    Reason.STEP_LIMIT, "the limit of " + STEPS_MAX + " steps per message is exceeded");
        }
    }

    /** Starts a keyword, and returns how many are being evaluated. */
    int enter() {
        if (++depth > KEYWORD_DEPTH_MAX) {
            throw new ValidationFailure(
                    Reason.DEPTH_LIMIT, "the schema recurses more than " + KEYWORD_DEPTH_MAX + " levels deep");
        }
        return depth;
    }

    void leave() {
        depth--;
    }

    @Override
    public void addError(com.networknt.schema.Error error) {
        charge(STEPS_PER_ERROR + depth);
        if (getEvaluationSchemaPath().contains("propertyNames")) { // which formats and keeps the text of each error
            charge(4L * error.getMessage().length());
        }
        super.addError(error);
    }
}
