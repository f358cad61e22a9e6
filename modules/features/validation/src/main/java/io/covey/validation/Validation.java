package io.covey.validation;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import io.covey.config.UnusableFileException;
import io.covey.config.ValidationKeys;
import io.covey.config.WatchedFile;
import io.covey.protocol.topic.TopicFilters;
import io.covey.rules.Condition;
import io.covey.rules.PayloadExpression;
import io.covey.rules.expression.FunctionTable;
import io.covey.rules.expression.RuleInput;
import io.covey.rules.value.RuleException;
import io.covey.validation.ValidationFailure.Reason;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One configured validation. Thread-safe, and immutable except for the content of its schema file. */
final class Validation {

    /** Prefixes that are no part of a message's topic, and the topics of the broker's own messages. */
    private static final Pattern RESERVED =
            Pattern.compile("\\$(SYS|events|bridge|sparkplug|share|queue|delayed)(/.*)?");

    final String name;
    final List<String> topicFilters;
    final String mode;
    final boolean disconnectsV3;
    final boolean keepsDeadLetters;
    private final int payloadBytesMax;
    private final @Nullable PayloadSchema inline;
    private final @Nullable WatchedFile<PayloadSchema> file;
    private final @Nullable Condition condition;
    private final @Nullable PayloadExpression decoder;

    /** Reads and compiles a validation, or throws a {@link ConfigurationException}. */
    Validation(String name, Configuration configuration, FunctionTable functions) {
        this.name = name;
        mode = configuration.get(ValidationKeys.MODE.named(name));
        String action = configuration.get(ValidationKeys.MQTT3_ACTION.named(name));
        disconnectsV3 = action.equals("disconnect");
        keepsDeadLetters = !action.equals("drop");
        payloadBytesMax = configuration.get(ValidationKeys.MAX_PAYLOAD_SIZE.named(name));
        Key<List<String>> topics = ValidationKeys.TOPICS.named(name);
        topicFilters = topicFilters(configuration, topics);
        Key<String> schema = ValidationKeys.SCHEMA.named(name);
        inline = compile(configuration, schema, json -> new PayloadSchema(json, schema.name(), null));
        file = open(configuration, ValidationKeys.SCHEMA_FILE.named(name));
        condition = compile(configuration, ValidationKeys.CONDITION.named(name), sql -> new Condition(sql, functions));
        decoder =
                compile(configuration, ValidationKeys.DECODE.named(name), sql -> new PayloadExpression(sql, functions));
        if (inline != null && file != null) {
            throw error(configuration, schema, "set either schema or schema-file");
        }
        if (inline == null && file == null && condition == null && decoder == null) {
            throw error(configuration, topics, "the validation also needs a schema, schema-file or condition");
        }
    }

    private static List<String> topicFilters(Configuration configuration, Key<List<String>> key) {
        List<String> filters = configuration.get(key).stream().distinct().toList();
        if (filters.isEmpty()) {
            throw configuration.notAllowed(key, "", "at least one Topic Filter; in YAML, quote one that starts with #");
        }
        for (String filter : filters) {
            if (!TopicFilters.isValidFilter(filter) || RESERVED.matcher(filter).matches()) {
                throw configuration.notAllowed(
                        key,
                        filter,
                        "a Topic Filter outside $SYS, $events, $bridge, $sparkplug, $share, $queue and $delayed");
            }
        }
        return filters;
    }

    private static <T> @Nullable T compile(Configuration configuration, Key<String> key, Function<String, T> compiler) {
        String text = configuration.get(key);
        try {
            return text.isEmpty() ? null : compiler.apply(text);
        } catch (IllegalArgumentException e) {
            throw error(configuration, key, String.valueOf(e.getMessage()));
        }
    }

    private static ConfigurationException error(Configuration configuration, Key<?> key, String problem) {
        return new ConfigurationException(key + " (from " + configuration.source(key) + "): " + problem);
    }

    private static @Nullable WatchedFile<PayloadSchema> open(Configuration configuration, Key<String> key) {
        String path = configuration.get(key);
        if (path.isEmpty()) {
            return null;
        }
        try {
            return WatchedFile.open(
                    Path.of(path), "schema file", SchemaFiles.BYTES_MAX, new SchemaFiles(Path.of(path), key.name()));
        } catch (UnusableFileException e) {
            throw configuration.unusable(key, e);
        }
    }

    /** Returns what the active schema has that is ignored. */
    List<String> warnings() {
        PayloadSchema schema = file == null ? inline : file.content();
        return schema == null ? List.of() : schema.warnings;
    }

    /** Returns why the latest version of the schema file is not the active one, or the empty string. */
    String reloadError() {
        return file == null ? "" : file.error();
    }

    boolean isEnabled() {
        return !mode.equals("disabled");
    }

    boolean isEnforced() {
        return mode.equals("enforce");
    }

    /** Reloads the schema file if it has changed. Blocks on disk I/O. */
    void refresh() {
        if (file != null) {
            file.refreshWhenStable();
        }
    }

    /** Returns why the message is invalid, or null. */
    @Nullable
    ValidationFailure check(RuleInput input) {
        byte[] payload = input.message().payload();
        if (payload.length > payloadBytesMax) {
            return new ValidationFailure(Reason.SIZE_LIMIT, "the payload exceeds " + payloadBytesMax + " bytes");
        }
        try {
            RuleInput decoded = decoder == null ? input : decoder.apply(input);
            PayloadSchema schema = file == null ? inline : file.content();
            if (schema != null) {
                schema.check(decoded.message().payload());
            }
            return condition == null || condition.test(decoded)
                    ? null
                    : new ValidationFailure(Reason.CONDITION, "the condition is not met");
        } catch (ValidationFailure failure) {
            return failure;
        } catch (RuleException e) {
            return failureOf(e);
        } catch (RuntimeException e) { // a bug must neither admit the message nor reach the event loop
            return new ValidationFailure(Reason.INTERNAL_ERROR, "internal error", e);
        }
    }

    private static ValidationFailure failureOf(RuleException e) {
        return switch (e.reason()) {
            case INVALID_JSON -> new ValidationFailure(Reason.INVALID_JSON, e.getMessage());
            case STEP_LIMIT -> new ValidationFailure(Reason.STEP_LIMIT, e.getMessage());
            case DEPTH_LIMIT -> new ValidationFailure(Reason.DEPTH_LIMIT, e.getMessage());
            case INVALID_VALUE, OUTPUT_LIMIT -> new ValidationFailure(Reason.CONDITION_ERROR, e.getMessage());
            // The text of a plugin's exception is for the log, not for the publisher.
            case PLUGIN_ERROR ->
                e.isRetryable()
                        ? new ValidationFailure(Reason.FUNCTION_UNAVAILABLE, "a plugin's function is unavailable", e)
                        : new ValidationFailure(Reason.CONDITION_ERROR, "a plugin's function failed", e);
            case INTERNAL_ERROR -> new ValidationFailure(Reason.INTERNAL_ERROR, "internal error", e);
        };
    }
}
