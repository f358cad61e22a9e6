package io.covey.validation;

import com.networknt.schema.FailFastAssertionException;
import com.networknt.schema.Schema;
import io.covey.validation.ValidationFailure.Reason;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A compiled JSON Schema. Immutable and thread-safe. */
final class PayloadSchema {
    private final Schema schema;

    /** What the schema has that is ignored. */
    final List<String> warnings;

    /**
     * Compiles a schema.
     *
     * @param key its configuration key, for the log
     * @param files reads the files to which it refers; null for a schema in the configuration
     * @throws IllegalArgumentException if it is invalid
     */
    PayloadSchema(String json, String key, @Nullable SchemaFiles files) {
        SchemaCompiler compiler = new SchemaCompiler(key);
        try {
            schema = compiler.compile(StrictJson.parse(json, new Evaluation()), files);
            warnings = compiler.warnings();
        } catch (ValidationFailure e) {
            String expected =
                    e.reason() == Reason.INVALID_JSON ? "; expected JSON without comments or trailing commas" : "";
            throw new IllegalArgumentException(e.getMessage() + expected, e);
        } catch (RuntimeException e) { // the library has no common type for an invalid schema
            Throwable cause = e.getCause() instanceof IllegalArgumentException ofReference ? ofReference : e;
            throw new IllegalArgumentException("invalid JSON Schema: " + cause.getMessage(), e);
        }
    }

    /** Throws a {@link ValidationFailure} unless the payload matches. */
    void check(byte[] payload) {
        Evaluation evaluation = new Evaluation();
        try {
            schema.validate(evaluation, StrictJson.parse(payload, evaluation));
        } catch (FailFastAssertionException e) {
            throw new ValidationFailure(Reason.SCHEMA, describe(e.getError()));
        }
        if (!evaluation.getErrors().isEmpty()) {
            throw new ValidationFailure(
                    Reason.SCHEMA, describe(evaluation.getErrors().get(0)));
        }
    }

    static String describe(com.networknt.schema.Error error) {
        String pointer = error.getInstanceLocation().toString();
        return pointer.isEmpty() ? error.getMessage() : pointer + ": " + error.getMessage();
    }

    @Override
    public String toString() {
        return "dialect=" + schema.getSchemaContext().getDialect();
    }
}
