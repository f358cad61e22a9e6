package io.covey.config;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/** Converts nested YAML to JSON text, for a key whose value is a JSON document. {@link YamlBounds} limits its size. */
final class YamlToJson {
    private static final Pattern NUMBER =
            Pattern.compile("[-+]?(\\d{1,99}(\\.\\d{0,99})?|\\.\\d{1,99})([eE][-+]?\\d{1,4})?");

    private YamlToJson() {}

    /** Returns whether the value of this key is a JSON document. */
    static boolean appliesTo(String key) {
        Setting setting = Settings.find(key);
        return setting != null && setting.key().equals(ValidationKeys.SCHEMA.name());
    }

    /** Returns the JSON of a node. Error messages start with {@code where}. */
    static String convert(Node node, String where) {
        if (node.isRecursive()) {
            throw new ConfigurationException(where + " contains itself; use $ref");
        }
        if (node instanceof MappingNode mapping) {
            StringJoiner json = new StringJoiner(", ", "{", "}");
            for (NodeTuple pair : mapping.getValue()) {
                if (!(pair.getKeyNode() instanceof ScalarNode name)) {
                    throw new ConfigurationException(where + " has a key that is not a string");
                }
                json.add(quote(name.getValue()) + ": " + convert(pair.getValueNode(), where));
            }
            return json.toString();
        }
        if (node instanceof SequenceNode list) {
            return list.getValue().stream()
                    .map(item -> convert(item, where))
                    .collect(Collectors.joining(", ", "[", "]"));
        }
        ScalarNode scalar = (ScalarNode) node;
        return scalar.isPlain() ? plain(scalar.getValue()) : quote(scalar.getValue());
    }

    private static String plain(String text) {
        return switch (text) {
            case "", "~", "null", "Null", "NULL" -> "null";
            case "true", "True", "TRUE", "false", "False", "FALSE" -> text.toLowerCase(Locale.ROOT);
            default -> NUMBER.matcher(text).matches() ? new BigDecimal(text).toString() : quote(text);
        };
    }

    private static String quote(String text) {
        StringBuilder json = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ') {
                json.append(String.format("\\u%04x", (int) c));
            } else {
                json.append(c == '"' || c == '\\' ? "\\" : "").append(c);
            }
        }
        return json.append('"').toString();
    }
}
