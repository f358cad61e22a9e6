package io.covey.source;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.KafkaSinkKeys;
import io.covey.config.Key;
import io.covey.config.SinkKeys;
import io.covey.config.SourceKeys;
import io.covey.config.TargetKeys;
import io.covey.config.ValidationKeys;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import io.covey.reload.FileChecksum;
import io.covey.rules.Rule;
import io.covey.rules.RuleSyntaxException;
import io.covey.rules.Template;
import io.covey.rules.expression.FunctionTable;
import io.covey.source.kafka.KafkaLog;
import io.covey.targets.PayloadTemplate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads and validates the configuration of one source. */
final class SourceReader {

    private static final int NAME_CHARS_MAX = 64;
    private static final Pattern KAFKA_TOPIC = Pattern.compile("(?!\\.\\.?$)[A-Za-z0-9._-]{1,249}");
    /** A call of a schema function whose first argument is not a single literal. */
    private static final Pattern COMPUTED_SCHEMA = Pattern.compile("(?i)schema_\\w++\\s*+\\(\\s*+(?!'[^']*'\\s*,)");

    private final Configuration configuration;
    private final String name;

    private SourceReader(Configuration configuration, String name) {
        this.configuration = configuration;
        this.name = name;
    }

    static List<SourceSettings> all(Configuration configuration, FunctionTable functions) {
        List<SourceSettings> all = new ArrayList<>();
        for (String name : configuration.names(SourceKeys.SECTION)) {
            SourceReader reader = new SourceReader(configuration, name);
            all.forEach(reader::requireOtherGroup);
            all.add(reader.read(functions));
        }
        return List.copyOf(all);
    }

    private <T> T get(Key<T> key) {
        return configuration.get(key.named(name));
    }

    private ConfigurationException notAllowed(Key<?> key, String expected) {
        return configuration.notAllowed(
                key.named(name), configuration.text(key.named(name)).replaceAll("\\s+", " "), expected);
    }

    private String group() {
        return get(SourceKeys.GROUP).isEmpty() ? "covey-source-" + name : get(SourceKeys.GROUP);
    }

    /** Two sources in one group would each get only some of the partitions. */
    private void requireOtherGroup(SourceSettings other) {
        if (other.description.group().equals(group()) && sharesServer(SourceKeys.SERVERS.named(other.name))) {
            throw notAllowed(SourceKeys.GROUP, "another consumer group than that of the source " + other.name);
        }
    }

    private boolean sharesServer(Key<List<String>> servers) {
        return !Collections.disjoint(get(SourceKeys.SERVERS), configuration.get(servers));
    }

    private SourceSettings read(FunctionTable functions) {
        if (name.length() > NAME_CHARS_MAX) {
            throw new ConfigurationException(
                    "sources." + name + ": the name is too long; expected at most " + NAME_CHARS_MAX + " characters");
        }
        requireClient();
        Rule rule = rule(functions);
        List<String> topics = rule.topicFilters();
        Map<String, List<String>> sinks = sinksWritingTo(topics);
        Map<String, String> values = new TreeMap<>(Map.of("sinks", sinks.toString()));
        values.putAll(configuration.section(SourceKeys.SECTION + "." + name + "."));
        values.put("properties", FileChecksum.of(get(SourceKeys.PROPERTIES_FILE)));
        boolean decodes = get(SourceKeys.SQL).toLowerCase(Locale.ROOT).contains("schema_");
        values.put(SourceSettings.SCHEMAS, decodes ? describeSchemas(get(SourceKeys.SQL)) : "");
        return new SourceSettings(
                name,
                KafkaLog.read(configuration, name, topics, group()),
                new RecordConverter(name, rule, messageTemplate(rule), sinks),
                new SourceSettings.Description(
                        topics, get(SourceKeys.SQL), group(), values, decodes ? functions.schemas() : List.of()),
                new SourceSettings.Policy(
                        get(SourceKeys.ENABLED),
                        get(SourceKeys.PAUSED),
                        get(SourceKeys.MAX_ATTEMPTS),
                        get(SourceKeys.DEAD_LETTER_BYTES),
                        get(SourceKeys.OVERFLOW).equals("drop-dead-letters"),
                        get(SourceKeys.BUFFER_BYTES)));
    }

    /**
     * Returns a text that changes with the output of any schema that the rule can use. It omits paths, which may differ
     * between nodes.
     */
    private String describeSchemas(String sql) {
        boolean computesName = COMPUTED_SCHEMA.matcher(sql).find();
        return configuration.names(ValidationKeys.SCHEMAS).stream()
                .filter(schema -> computesName || sql.contains("'" + schema + "'"))
                .map(schema -> String.join(
                        " ",
                        schema,
                        configuration.get(ValidationKeys.SCHEMA_TYPE.named(schema)),
                        configuration.get(ValidationKeys.CHARSET.named(schema)),
                        configuration.get(ValidationKeys.MESSAGE_TYPE.named(schema)),
                        FileChecksum.of(configuration.get(ValidationKeys.DESCRIPTOR_FILE.named(schema)))))
                .collect(Collectors.joining("\n"));
    }

    /** Checks for the library, which the embedded broker does not include. */
    private void requireClient() {
        try {
            Class.forName("org.apache.kafka.clients.consumer.Consumer", false, SourceReader.class.getClassLoader());
        } catch (ClassNotFoundException missing) {
            throw notAllowed(SourceKeys.TYPE, "org.apache.kafka:kafka-clients on the class path");
        }
    }

    private Rule rule(FunctionTable functions) {
        String sql = get(SourceKeys.SQL);
        List<String> topics = get(SourceKeys.TOPICS);
        if (sql.isEmpty() == topics.isEmpty()) {
            throw notAllowed(
                    SourceKeys.TOPICS,
                    "either topics with Kafka topics, or sql with a rule that names them after FROM");
        }
        Rule rule;
        try {
            rule = sql.isEmpty() ? Rule.ofRecords(topics) : Rule.parseForRecords(sql, functions);
        } catch (RuleSyntaxException invalid) {
            throw notAllowed(SourceKeys.SQL, "a valid rule: " + invalid.getMessage());
        }
        if (!rule.topicFilters().stream().allMatch(KAFKA_TOPIC.asMatchPredicate())) {
            throw notAllowed(
                    sql.isEmpty() ? SourceKeys.TOPICS : SourceKeys.SQL,
                    "Kafka topics of 1 to 249 ASCII letters, digits, dots, dashes and underscores");
        }
        return rule;
    }

    /** Returns, for each topic, the Kafka sinks that are known to write to it. */
    private Map<String, List<String>> sinksWritingTo(List<String> topics) {
        return configuration.names(SinkKeys.SECTION).stream()
                .filter(sink -> topics.contains(configuration.get(TargetKeys.TOPIC.named(sink))))
                .filter(sink -> sharesServer(KafkaSinkKeys.SERVERS.named(sink)))
                .collect(Collectors.groupingBy(
                        sink -> configuration.get(TargetKeys.TOPIC.named(sink)), TreeMap::new, Collectors.toList()));
    }

    private MessageTemplate messageTemplate(Rule rule) {
        Template topic = template(SourceKeys.TOPIC, Template::parseTopic, rule);
        String problem = MessageTemplate.problemOf(sample(topic));
        if (problem != null) {
            throw notAllowed(SourceKeys.TOPIC, problem);
        }
        Template tenant = template(SourceKeys.TENANT, Template::parse, rule);
        if (!tenant.parts().isEmpty() && !Namespace.isValidName(sample(tenant))) {
            throw notAllowed(SourceKeys.TENANT, "a name of " + Namespace.NAME_SYNTAX);
        }
        return new MessageTemplate(
                tenant,
                topic,
                payload(rule),
                QoS.of(get(SourceKeys.QOS)),
                get(SourceKeys.RETAIN),
                get(SourceKeys.EXPIRY));
    }

    private static String sample(Template template) {
        return template.parts().stream()
                .map(part -> part instanceof Template.Literal literal ? literal.text() : "x")
                .collect(Collectors.joining());
    }

    private PayloadTemplate payload(Rule rule) {
        return new PayloadTemplate(template(SourceKeys.PAYLOAD, Template::parse, rule));
    }

    private Template template(Key<String> key, Function<String, Template> parser, Rule rule) {
        Template template;
        try {
            template = parser.apply(get(key));
        } catch (RuleSyntaxException invalid) {
            throw notAllowed(key, "a valid template: " + invalid.getMessage());
        }
        for (Template.Part part : template.parts()) {
            if (part instanceof Template.Placeholder placeholder
                    && !MessageTemplate.isBuiltIn(placeholder)
                    && !rule.canSupply(placeholder)) {
                throw notAllowed(
                        key,
                        "one of the rule's columns " + rule.columns() + " instead of " + placeholder
                                + "; a field of the record's value is payload.NAME");
            }
        }
        return template;
    }
}
