package io.covey.config;

import java.util.List;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.constructor.StandardConstructor;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.ConstructorException;
import org.snakeyaml.engine.v2.exceptions.DuplicateKeyException;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.resolver.CoreScalarResolver;
import org.snakeyaml.engine.v2.resolver.ScalarResolver;
import org.snakeyaml.engine.v2.schema.CoreSchema;
import org.snakeyaml.engine.v2.schema.FailsafeSchema;
import org.snakeyaml.engine.v2.schema.Schema;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Converts YAML to JSON text. {@link YamlFile.Bounds} limits its size. */
public final class YamlToJson {
    /** YAML 1.2's core schema, without merge keys. The library's resolver misses {@code ~}, {@code Null} and {@code NULL}. */
    static final Schema TYPED = new CoreSchema() {
        @Override
        public ScalarResolver getScalarResolver() {
            CoreScalarResolver resolver = new CoreScalarResolver(false);
            resolver.addImplicitResolver(Tag.NULL, CoreScalarResolver.NULL, "~N");
            return resolver;
        }
    };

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
                .setSchema(keepsSpelling ? new FailsafeSchema() : TYPED)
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
                    .map(root -> convert(root, "the document"))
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

    /** Returns the JSON of a node that was composed with a schema of this class. Error messages start with {@code where}. */
    static String convert(Node node, String where) {
        try {
            return JsonMapper.shared().writeValueAsString(new JsonValues().constructSingleDocument(Optional.of(node)));
        } catch (DuplicateKeyException duplicate) {
            throw new ConfigurationException(where + ": " + duplicate.getProblem()
                    + duplicate.getProblemMark().map(YamlToJson::position).orElse(""));
        } catch (ConstructorException invalid) { // its message may quote a value
            throw new ConfigurationException(where + " has a tag, a recursive alias or a key that is not a string"
                    + invalid.getProblemMark().map(YamlToJson::position).orElse("")
                    + "; quote values with special characters");
        } catch (YamlEngineException | JacksonException invalid) {
            throw new ConfigurationException(
                    where + " has a value that does not match its tag, or is nested too deeply");
        }
    }

    /** Constructs only what JSON can express: keys keep their spelling, and no value contains itself. */
    private static final class JsonValues extends StandardConstructor {
        JsonValues() {
            super(LoadSettings.builder().setSchema(TYPED).build());
        }

        @Override
        protected Object constructObject(Node node) {
            List<Node> keys = node instanceof MappingNode mapping
                    ? mapping.getValue().stream().map(NodeTuple::getKeyNode).toList()
                    : List.of();
            if (node.isRecursive() || !keys.stream().allMatch(ScalarNode.class::isInstance)) {
                throw new ConstructorException("", Optional.empty(), "not JSON", node.getStartMark());
            }
            keys.forEach(key -> key.setTag(Tag.STR));
            return super.constructObject(node);
        }
    }
}
