package io.covey.sink;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.DelayedPublishKeys;
import io.covey.config.KafkaSinkKeys;
import io.covey.config.Key;
import io.covey.config.SinkKeys;
import io.covey.config.TargetKeys;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import io.covey.redaction.SettingMask;
import io.covey.reload.FileChecksum;
import io.covey.rules.Rule;
import io.covey.rules.RuleSyntaxException;
import io.covey.rules.Template;
import io.covey.targets.PayloadTemplate;
import io.covey.targets.SinkExtensions;
import io.covey.targets.SinkRecord;
import io.covey.targets.TargetFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Reads and validates the configuration of one sink. */
final class SinkReader {
    static final String REPUBLISH = "republish";
    private static final int NAME_CHARS_MAX = 64;
    private static final List<Key<?>> SELECTION_KEYS = List.of(
            SinkKeys.SQL,
            SinkKeys.TOPICS,
            SinkKeys.TENANTS,
            SinkKeys.ENABLED,
            SinkKeys.QUEUES,
            SinkKeys.QUEUE_BYTES,
            SinkKeys.DEAD_LETTER_BYTES,
            SinkKeys.OVERFLOW);
    private static final List<Key<?>> REPUBLISH_KEYS = List.of(SinkKeys.PAYLOAD, SinkKeys.QOS, SinkKeys.RETAIN);

    private final Configuration configuration;
    private final String name;
    private final SinkExtensions extensions;
    private final Set<SinkSettings.Warning> warnings = new LinkedHashSet<>();

    private SinkReader(Configuration configuration, String name, SinkExtensions extensions) {
        this.extensions = extensions;
        this.configuration = configuration;
        this.name = name;
    }

    static List<SinkSettings> all(Configuration configuration, SinkExtensions extensions) {
        Map<String, Map<String, String>> bySink = new TreeMap<>();
        String prefix = SinkKeys.SECTION + ".";
        for (String key : configuration.keys()) {
            if (key.startsWith(prefix)) {
                bySink.computeIfAbsent(Configuration.entryOf(key).substring(prefix.length()), sink -> new HashMap<>())
                        .put(key, configuration.fingerprint(key));
            }
        }
        return bySink.entrySet().stream()
                .map(sink -> new SinkReader(configuration, sink.getKey(), extensions).read(sink.getValue()))
                .toList();
    }

    private <T> T get(Key<T> key) {
        return configuration.get(key.named(name));
    }

    private ConfigurationException notAllowed(Key<?> key, String expected) {
        return configuration.notAllowed(key.named(name), configuration.text(key.named(name)), expected);
    }

    private SinkSettings read(Map<String, String> values) {
        if (name.length() > NAME_CHARS_MAX) {
            throw new ConfigurationException(
                    "sinks." + name + ": the name is too long; expected at most " + NAME_CHARS_MAX + " characters");
        }
        Rule rule = rule(values);
        checkFilters(rule);
        Duration retryMin = get(SinkKeys.RETRY_MIN);
        Duration retryMax = get(SinkKeys.RETRY_MAX);
        if (retryMax.compareTo(retryMin) < 0) {
            throw notAllowed(SinkKeys.RETRY_MIN, "at most retry-max, which is " + retryMax.toMillis() + " ms");
        }
        SELECTION_KEYS.forEach(key -> values.remove(key.named(name).name()));
        String type = get(SinkKeys.TYPE);
        Supplier<Destination> destination = type.equals(REPUBLISH) ? republisher(rule) : external(type, rule);
        values.put("properties", FileChecksum.of(get(KafkaSinkKeys.PROPERTIES_FILE)));
        values.put("columns", rule.columns().toString()); // the templates are bound to them
        SinkSettings.Selection selection = new SinkSettings.Selection(
                rule,
                filtersOf(rule),
                get(SinkKeys.SQL),
                get(SinkKeys.ENABLED),
                get(SinkKeys.QUEUES),
                get(SinkKeys.QUEUE_BYTES),
                get(SinkKeys.DEAD_LETTER_BYTES),
                SinkSettings.Overflow.valueOf(
                        get(SinkKeys.OVERFLOW).toUpperCase(Locale.ROOT).replace('-', '_')),
                List.copyOf(warnings));
        return new SinkSettings(
                name,
                type,
                selection,
                new SinkSettings.Delivery(
                        destination,
                        get(SinkKeys.PAUSED),
                        retryMin,
                        retryMax,
                        get(SinkKeys.MAX_ATTEMPTS),
                        Map.copyOf(values)));
    }

    private Rule rule(Map<String, String> values) {
        String sql = get(SinkKeys.SQL);
        List<String> topics = get(SinkKeys.TOPICS);
        if (sql.isEmpty() && topics.isEmpty()) {
            String from = new TreeMap<>(values)
                    .keySet().stream()
                            .filter(key -> !isDefault(key))
                            .findFirst()
                            .map(key -> " (" + key + " is from " + configuration.source(key) + ")")
                            .orElse("");
            throw new ConfigurationException("sinks." + name + ": selects no messages" + from
                    + "; expected either sql with a rule, or topics with Topic Filters");
        }
        if (!sql.isEmpty() && !topics.isEmpty()) {
            throw notAllowed(SinkKeys.TOPICS, "either sql or topics; a rule names its topics after FROM");
        }
        try {
            return sql.isEmpty() ? Rule.ofTopics(topics) : Rule.parse(sql, extensions.functions());
        } catch (IllegalArgumentException invalid) {
            throw invalid(sql.isEmpty() ? SinkKeys.TOPICS : SinkKeys.SQL, invalid);
        }
    }

    private List<String> filtersOf(Rule rule) {
        List<String> tenants = get(SinkKeys.TENANTS);
        boolean all = tenants.equals(List.of("*"));
        if (!all && !tenants.stream().allMatch(Namespace::isValidName)) {
            throw notAllowed(SinkKeys.TENANTS, "either * or names of " + Namespace.NAME_SYNTAX);
        }
        List<String> filters = new ArrayList<>();
        for (String filter : rule.topicFilters()) {
            if (tenants.isEmpty() || Namespace.isScoped(filter)) {
                filters.add(filter);
            } else if (all) {
                filters.addAll(List.of(filter, Namespace.inAllTenants(filter)));
            } else {
                tenants.forEach(tenant -> filters.add(Namespace.of(tenant).topic(filter)));
            }
        }
        return List.copyOf(filters);
    }

    private boolean isDefault(String key) {
        return "default".equals(configuration.source(key));
    }

    private ConfigurationException invalid(Key<?> key, IllegalArgumentException cause) {
        Key<?> named = key.named(name);
        return new ConfigurationException(named + ": '"
                + String.valueOf(configuration.shown(named.name())).replaceAll("\\s+", " ") + "' (from "
                + configuration.source(named) + ") is invalid: "
                + SettingMask.forErrors(Map.of(named.name(), configuration.text(named)))
                        .maskIn(String.valueOf(cause.getMessage())));
    }

    private Supplier<Destination> external(String type, Rule rule) {
        for (Key<?> key : REPUBLISH_KEYS) {
            Key<?> named = key.named(name);
            if (!isDefault(named.name())) {
                throw new ConfigurationException(named + " (from " + configuration.source(named)
                        + ") does not apply to a sink of type " + type + "; remove it");
            }
        }
        TargetFactory factory = type.equals(SinkExtensions.TYPE)
                ? extensions.read(configuration, name)
                : TargetFactory.read(configuration, name, type, (key, template) -> bind(key, template, rule));
        return () -> new ExternalDestination(factory.create());
    }

    private Supplier<Destination> republisher(Rule rule) {
        TargetKeys.allowOnly(configuration, name, REPUBLISH, List.of(TargetKeys.TOPIC));
        Template topic = template(TargetKeys.TOPIC, Template::parseTopic, rule);
        String problem = Republisher.problemOf(topic.parts().stream()
                .map(part -> part instanceof Template.Literal literal ? literal.text() : "x")
                .collect(Collectors.joining()));
        if (problem != null) {
            throw notAllowed(TargetKeys.TOPIC, problem);
        }
        Destination republisher =
                new Republisher(topic, payload(rule), QoS.of(get(SinkKeys.QOS)), get(SinkKeys.RETAIN));
        return () -> republisher;
    }

    private PayloadTemplate payload(Rule rule) {
        return new PayloadTemplate(template(SinkKeys.PAYLOAD, Template::parse, rule));
    }

    private Template template(Key<String> key, Function<String, Template> parser, Rule rule) {
        try {
            return bind(key, parser.apply(get(key)), rule);
        } catch (RuleSyntaxException syntax) {
            throw invalid(key, syntax);
        }
    }

    private void checkFilters(Rule rule) {
        Key<?> key = get(SinkKeys.SQL).isEmpty() ? SinkKeys.TOPICS : SinkKeys.SQL;
        for (String filter : rule.topicFilters()) {
            if (filter.equals("$SYS") || filter.startsWith("$SYS/")) {
                warn(key, filter, "never matches; expected the topics of clients, or $events/ for client events");
            } else if (filter.startsWith("$delayed/") && configuration.get(DelayedPublishKeys.ENABLED)) {
                warn(key, filter, "never matches; expected the topic that follows the delay");
            }
        }
        rule.missingEventFields().forEach(field -> warn(key, field, Rule.MISSING_EVENT_FIELD));
    }

    /** Checks a template against the rule, and makes it fail on the rows of an earlier rule that lack a column. */
    private Template bind(Key<?> key, Template template, Rule rule) {
        return template.mapPlaceholders(placeholder -> {
            if (SinkRecord.isBuiltIn(placeholder)) {
                return placeholder;
            }
            if (!rule.canSupply(placeholder)) {
                warn(
                        key,
                        placeholder.toString(),
                        "never has a value; expected one of the rule's columns " + rule.columns()
                                + "; a field of the message is payload.NAME");
            }
            return rule.require(placeholder);
        });
    }

    private void warn(Key<?> key, String part, String problem) {
        String subject = key.named(name) + ": '" + part + "'";
        warnings.add(new SinkSettings.Warning(
                subject, subject + " (from " + configuration.source(key.named(name)) + ") " + problem));
    }
}
