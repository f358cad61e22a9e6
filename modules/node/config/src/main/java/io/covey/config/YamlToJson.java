package io.covey.config;

import java.math.BigDecimal;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/** Converts YAML to JSON text. {@link YamlFile.Bounds} limits its size. */
public final class YamlToJson {
    private static final Pattern NUMBER =
            Pattern.compile("[-+]?(\\d{1,99}(\\.\\d{0,99})?|\\.\\d{1,99})([eE][-+]?\\d{1,4})?");

    /** Aliases may expand a document to this multiple of its length. */
    private static final int EXPANSION_MAX = 20;

    private static final int DOCUMENT_DEPTH_MAX = 128;

    private YamlToJson() {}

    /**
     * Converts a whole document, or throws a {@link ConfigurationException} that quotes none of its content.
     *
     * @param keepsSpelling whether numbers and booleans become strings, so that a password such as 0123 stays as it is
     */
    public static String document(String yaml, boolean keepsSpelling) {
        LoadSettings settings = LoadSettings.builder()
                .setCodePointLimit(Integer.MAX_VALUE)
                .setMaxAliasesForCollections(Integer.MAX_VALUE)
                .build();
        try {
            YamlFile.Bounds bounds = new YamlFile.Bounds((yaml.length() + 1L) * EXPANSION_MAX, DOCUMENT_DEPTH_MAX);
            for (Event event : new Parse(settings).parseString(yaml)) {
                String exceeded = bounds.exceededBy(event);
                if (!exceeded.isEmpty()) {
                    throw new ConfigurationException(exceeded);
                }
            }
            return new Compose(settings)
                    .composeString(yaml)
                    .map(root -> convert(root, "the document", keepsSpelling))
                    .orElse("null");
        } catch (MarkedYamlEngineException invalid) {
            throw new ConfigurationException("invalid YAML"
                    + invalid.getProblemMark().map(YamlToJson::position).orElse("")
                    + "; check the indentation, and quote values with special characters");
        } catch (YamlEngineException invalid) {
            throw new ConfigurationException("invalid YAML; it contains a control character");
        }
    }

    private static String position(Mark mark) {
        return " in line " + (mark.getLine() + 1);
    }

    /** Returns whether the value of this key is a JSON document. */
    static boolean appliesTo(String key) {
        Setting setting = Settings.find(key);
        return setting != null && setting.key().equals(ValidationKeys.SCHEMA.name());
    }

    /** Returns the JSON of a node. Error messages start with {@code where}. */
    static String convert(Node node, String where) {
        return convert(node, where, false);
    }

    private static String convert(Node node, String where, boolean keepsSpelling) {
        if (node.isRecursive()) {
            throw new ConfigurationException(where + " contains itself; use $ref");
        }
        if (node instanceof MappingNode mapping) {
            StringJoiner json = new StringJoiner(", ", "{", "}");
            Set<String> names = new HashSet<>();
            for (NodeTuple pair : mapping.getValue()) {
                if (!(pair.getKeyNode() instanceof ScalarNode name)) {
                    throw new ConfigurationException(where + " has a key that is not a string");
                }
                if (!names.add(name.getValue())) {
                    throw new ConfigurationException(where + " has the duplicate key '" + name.getValue() + "'"
                            + name.getStartMark().map(YamlToJson::position).orElse(""));
                }
                json.add(quote(name.getValue()) + ": " + convert(pair.getValueNode(), where, keepsSpelling));
            }
            return json.toString();
        }
        if (node instanceof SequenceNode list) {
            return list.getValue().stream()
                    .map(item -> convert(item, where, keepsSpelling))
                    .collect(Collectors.joining(", ", "[", "]"));
        }
        ScalarNode scalar = (ScalarNode) node;
        boolean isTyped =
                scalar.isPlain() && (!keepsSpelling || scalar.getValue().isEmpty());
        return isTyped ? plain(scalar.getValue()) : quote(scalar.getValue());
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
