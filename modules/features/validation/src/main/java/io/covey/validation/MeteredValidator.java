package io.covey.validation;

import com.networknt.schema.ExecutionContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.DecimalNode;

/**
 * Charges the {@link Evaluation} for one keyword of a schema before the library evaluates it, because the library has no
 * limits of its own. The keywords of subschemas pay for themselves.
 */
final class MeteredValidator implements KeywordValidator {
    private static final int STEPS_PER_KEYWORD = 3;
    private static final int STEPS_PER_DIVISION = 40;
    private static final int STEPS_PER_SCOPE = 8;
    private static final int CHARACTERS_PER_STEP = 16;

    /** What the work of a keyword grows with. */
    private enum Cost {
        CONSTANT,
        NUMBER,
        DIVISION,
        LENGTH,
        PATTERN,
        NAMES,
        CHILDREN,
        WHOLE_VALUE,
        UNIQUENESS,
        SCOPES
    }

    private final KeywordValidator validator;
    private final String keyword;
    private final Cost cost;
    private final long fixedSteps;
    private final long patternSteps;

    /**
     * Wraps the library's validator of a keyword.
     *
     * @param argument the keyword's value in the schema
     * @param patternSteps the cost per character of the regular expressions that it applies
     */
    MeteredValidator(KeywordValidator validator, JsonNode argument, long patternSteps) {
        this.validator = validator;
        this.keyword = validator.getKeyword();
        this.patternSteps = patternSteps;
        this.fixedSteps = STEPS_PER_KEYWORD
                + switch (keyword) {
                    case "enum", "$defs", "definitions" -> 0;
                    case "const", "dependencies", "dependentRequired" -> weight(argument);
                    default -> argument.isNumber() ? weight(argument) : argument.size();
                };
        this.cost = switch (keyword) {
            case "type", "properties", "required", "$ref", "allOf", "anyOf", "oneOf", "not", "if" -> Cost.CONSTANT;
            case "minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum" -> Cost.NUMBER;
            case "multipleOf" -> Cost.DIVISION;
            case "minLength", "maxLength" -> Cost.LENGTH;
            case "pattern" -> Cost.PATTERN;
            case "patternProperties", "additionalProperties", "propertyNames" -> Cost.NAMES;
            case "enum", "const" -> Cost.WHOLE_VALUE;
            case "uniqueItems" -> argument.asBoolean(false) ? Cost.UNIQUENESS : Cost.CONSTANT;
            case "$dynamicRef", "$recursiveRef" -> Cost.SCOPES;
            default -> Cost.CHILDREN;
        };
    }

    @Override
    public void validate(ExecutionContext context, JsonNode node, JsonNode root, NodePath location) {
        if (cost == Cost.UNIQUENESS && !node.isArray()) {
            return; // the library would compare the values of an object
        }
        Evaluation evaluation = (Evaluation) context;
        int depth = evaluation.enter();
        try {
            evaluation.charge(fixedSteps + (cost == Cost.CONSTANT ? 0 : steps(node, depth)));
            if (context.isUnevaluatedPropertiesPresent() || context.isUnevaluatedItemsPresent()) {
                long annotations = context.getAnnotations()
                        .asMap()
                        .getOrDefault(location, List.of())
                        .size();
                evaluation.charge((1 + annotations) * (depth + node.size()));
            }
            // The library would round a large integer to a double before it divides.
            JsonNode exact = cost == Cost.DIVISION && node.isNumber() ? new DecimalNode(node.decimalValue()) : node;
            validator.validate(context, exact, root, location);
        } finally {
            evaluation.leave();
        }
    }

    private long steps(JsonNode node, int depth) {
        return switch (cost) {
            case CONSTANT -> 0;
            case NUMBER -> node.isNumber() ? weight(node) : 0;
            case DIVISION -> node.isNumber() ? STEPS_PER_DIVISION * (fixedSteps + weight(node)) / 4 : 0;
            case LENGTH -> node.isString() ? weight(node) : 0;
            case PATTERN ->
                node.isString() ? patternSteps * (1 + node.stringValue().length()) : 0;
            case NAMES -> stepsOfNames(node);
            case CHILDREN -> node.size();
            case WHOLE_VALUE -> 2 * weight(node);
            case UNIQUENESS -> stepsOfUniqueness(node);
            case SCOPES -> (long) STEPS_PER_SCOPE * depth;
        };
    }

    private long stepsOfNames(JsonNode node) {
        long steps = 0;
        for (Map.Entry<String, JsonNode> field : node.properties()) {
            int length = field.getKey().length();
            steps += 1 + length / CHARACTERS_PER_STEP + patternSteps * (1 + length);
        }
        return steps;
    }

    /** The library's hash set compares each item with all that have its hash code, which a publisher can choose. */
    private static long stepsOfUniqueness(JsonNode array) {
        Map<Integer, Integer> hashes = new HashMap<>();
        long steps = 0;
        for (JsonNode item : array) {
            steps += 4 + 2 * weight(item) * hashes.merge(item.hashCode(), 1, Integer::sum);
        }
        return steps;
    }

    /** Returns the cost of hashing, comparing or printing a value. */
    private static long weight(JsonNode node) {
        if (node.isContainer()) {
            long steps = 1;
            for (JsonNode child : node) {
                steps += weight(child);
            }
            for (Map.Entry<String, JsonNode> field : node.properties()) {
                steps += 1 + field.getKey().length() / CHARACTERS_PER_STEP;
            }
            return steps;
        }
        if (node.isBigDecimal()) {
            return node.decimalValue().precision() + (long) node.decimalValue().scale();
        }
        if (node.isBigInteger()) {
            return node.bigIntegerValue().bitLength();
        }
        return node.isString() ? 1 + node.stringValue().length() / CHARACTERS_PER_STEP : 1;
    }

    @Override
    public String getKeyword() {
        return keyword;
    }

    @Override
    public SchemaLocation getSchemaLocation() {
        return validator.getSchemaLocation();
    }
}
