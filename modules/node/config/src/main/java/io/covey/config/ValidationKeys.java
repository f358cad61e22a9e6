package io.covey.config;

import java.util.List;

/** The configuration keys of message validations and payload schemas. Bind them with {@link Key#named}. */
public final class ValidationKeys {
    /** The section that contains the validations by name. */
    public static final String SECTION = "validations";

    /** The section that contains the payload schemas by name. */
    public static final String SCHEMAS = "schemas";

    static final KeyGroup KEYS = new KeyGroup();

    public static final Key<List<String>> TOPICS = KEYS.define("validations.*.topics")
            .describe("Topic Filters whose messages are validated; see docs/guides/integrate/validation.md")
            .reloadable()
            .list("");

    public static final Key<String> SCHEMA = KEYS.define("validations.*.schema")
            .describe("the JSON Schema that a payload must match, as JSON text or nested YAML")
            .reloadable()
            .text("");

    public static final Key<String> SCHEMA_FILE = KEYS.define("validations.*.schema-file")
            .describe("a JSON or YAML file with the JSON Schema, instead of schema; it may refer to files in its"
                    + " directory; reloaded when one of them changes")
            .reloadable()
            .path("");

    public static final Key<String> CONDITION = KEYS.define("validations.*.condition")
            .describe("a SQL expression that must be true for a message, as in the WHERE clause of a rule")
            .reloadable()
            .text("");

    public static final Key<String> DECODE = KEYS.define("validations.*.decode")
            .describe("a SQL expression such as cbor_decode(payload), whose value the schema and the condition get"
                    + " as the payload")
            .reloadable()
            .text("");

    public static final Key<String> MODE = KEYS.define("validations.*.mode")
            .describe("enforce rejects invalid messages; report only counts, logs and traces them")
            .reloadable()
            .choice("enforce", List.of("enforce", "report", "disabled"));

    public static final Key<String> MQTT3_ACTION = KEYS.define("validations.*.mqtt3-action")
            .describe("MQTT 3 cannot report a rejection; dead-letter: acknowledge the message and keep it; drop:"
                    + " acknowledge and discard it; disconnect: close the connection")
            .reloadable()
            .choice("dead-letter", List.of("dead-letter", "drop", "disconnect"));

    public static final Key<Integer> MAX_PAYLOAD_SIZE = KEYS.define("validations.*.max-payload-size")
            .describe("a larger payload is invalid, and is not parsed")
            .reloadable()
            .integer(Unit.BYTES, 1 << 20, 1, 16 << 20);

    public static final Key<String> SCHEMA_TYPE = KEYS.define("schemas.*.type")
            .describe("the payload format that schema_decode reads under this name; see docs/reference/payloads.md")
            .reloadableFromFile()
            .choice("protobuf", List.of("protobuf", "cbor", "text"));

    public static final Key<String> DESCRIPTOR_FILE = KEYS.define("schemas.*.descriptor-file")
            .describe("for protobuf: the output of protoc --include_imports --descriptor_set_out")
            .reloadableFromFile()
            .path("");

    public static final Key<String> MESSAGE_TYPE = KEYS.define("schemas.*.message-type")
            .describe("for protobuf: the message type for the dashboard, and for rules that name none")
            .reloadableFromFile()
            .text("");

    public static final Key<String> CHARSET = KEYS.define("schemas.*.charset")
            .describe("for text: the character set, such as GBK")
            .reloadableFromFile()
            .text("");

    public static final Key<List<String>> SCHEMA_TOPICS = KEYS.define("schemas.*.topics")
            .describe("Topic Filters whose payloads the dashboard and the REST API decode with this schema")
            .reloadableFromFile()
            .list("");

    private ValidationKeys() {}
}
