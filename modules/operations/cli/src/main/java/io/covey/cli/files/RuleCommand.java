package io.covey.cli.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.cli.terminal.ConfigurationOptions;
import io.covey.cli.terminal.Terminal;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.covey.pluginhost.Plugins;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.TopicFilters;
import io.covey.rules.Row;
import io.covey.rules.Rule;
import io.covey.rules.RuleSyntaxException;
import io.covey.rules.Template;
import io.covey.rules.expression.RuleInput;
import io.covey.rules.value.RuleException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code covey rule test}: evaluates a rule on one message. Needs no running node. */
@Command(
        name = "rule",
        customSynopsis = "covey rule test --sql SQL --topic TOPIC [--payload TEXT] [OPTION...]",
        description = {
            "Tests a SQL rule on one message, without a broker, and prints one JSON object per output row."
                    + " Exit status 0: evaluated, even without output; 1: the rule failed on the message;"
                    + " 2: the rule is invalid. The rule can call the functions of the configured plugins.",
            "Example: covey rule test --sql 'SELECT payload.temp AS t FROM \"a/#\"' --topic a/b --payload '{\"temp\":81}'"
        })
public final class RuleCommand implements Callable<Integer> {
    private static final int RULE_FAILED = 1;

    /** What to do with the rule. */
    enum Action {
        TEST
    }

    @CommandLine.Spec
    CommandLine.Model.@Nullable CommandSpec spec;

    @Parameters(index = "0", paramLabel = "test", description = "evaluate the rule")
    Action action = Action.TEST;

    @Option(names = "--sql", required = true, paramLabel = "SQL", description = "the SELECT or FOREACH statement")
    String sql = "";

    @Option(names = "--topic", required = true, paramLabel = "TOPIC", description = "the message's topic name")
    String topic = "";

    @Option(names = "--payload", paramLabel = "TEXT", description = "the payload as text (default: empty)")
    @Nullable
    String payload;

    @Option(
            names = "--payload-file",
            paramLabel = "FILE",
            description = "read the payload, which can be binary, from a file")
    @Nullable
    Path payloadFile;

    @Option(names = "--client", paramLabel = "ID", description = "the publisher's client id (default: test)")
    String clientId = "test";

    @Option(names = "--user", paramLabel = "NAME", description = "the publisher's user name (default: none)")
    @Nullable
    String user;

    @Option(names = "--qos", paramLabel = "0|1|2", description = "the QoS (default: 0)")
    int qos;

    @Option(names = "--retain", description = "set the RETAIN flag")
    boolean retain;

    @Option(names = "--user-property", paramLabel = "name=value", description = "add an MQTT 5.0 User Property")
    Map<String, String> userProperties = new LinkedHashMap<>();

    @Option(names = "--template", paramLabel = "TEXT", description = "print this template for each row instead of JSON")
    String template = "${.}";

    @CommandLine.Mixin
    ConfigurationOptions options = new ConfigurationOptions();

    @Override
    public Integer call() {
        try (Plugins plugins = Plugins.load(configuration(), "test", Map.of())) {
            return evaluate(parse("--sql", sql, text -> Rule.parse(text, plugins.functions())));
        }
    }

    /** Tolerates a default configuration that this user cannot read, because most rules need no plugin. */
    private Configuration configuration() {
        try {
            return options.load();
        } catch (ConfigurationException unusable) {
            if (options.isExplicit()) {
                throw unusable;
            }
            Terminal.err(spec).println("covey: testing without plugins: " + unusable.getMessage());
            return ConfigurationLoader.load(null, Map.of(), List.of());
        }
    }

    private int evaluate(Rule rule) {
        Template format = parse("--template", template, Template::parse);
        RuleInput input = input();
        for (String field : rule.missingEventFields()) {
            Terminal.err(spec).println("covey: '" + field + "' " + Rule.MISSING_EVENT_FIELD);
        }
        List<String> lines;
        try {
            List<Row> rows = rule.evaluate(input);
            lines = rows.stream().map(format::render).toList();
        } catch (RuleException e) {
            Terminal.err(spec).println("covey: the rule failed: " + e.getMessage());
            return RULE_FAILED;
        }
        lines.forEach(Terminal.out(spec)::println);
        Terminal.out(spec).flush();
        if (lines.isEmpty()) {
            String why = rule.matches(topic)
                    ? "a condition is false, or FOREACH found no array elements"
                    : "the topic does not match FROM";
            Terminal.err(spec).println("covey: no output: " + why);
        }
        return 0;
    }

    private static <T> T parse(String option, String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (RuleSyntaxException e) {
            throw new ConfigurationException(option + ": " + e.getMessage());
        }
    }

    private RuleInput input() {
        if (!TopicFilters.isValidName(topic)) {
            throw new ConfigurationException(
                    "--topic: '" + topic + "' is not allowed; expected a topic without + and #");
        }
        if (qos < 0 || qos > 2) {
            throw new ConfigurationException("--qos: '" + qos + "' is not allowed; expected 0, 1 or 2");
        }
        Properties.Builder properties = Properties.builder();
        userProperties.forEach(properties::addUserProperty);
        long now = System.currentTimeMillis();
        Message message = new Message(topic, payload(), QoS.of(qos), retain, properties.build(), now, Message.NEVER);
        SplittableRandom random = new SplittableRandom();
        return new RuleInput(
                message,
                clientId,
                Identity.unverified(user == null ? "" : user),
                "127.0.0.1:50000",
                "test",
                now,
                random.nextLong(),
                random::nextLong);
    }

    private byte[] payload() {
        if (payloadFile == null) {
            return payload == null ? new byte[0] : payload.getBytes(UTF_8);
        }
        if (payload != null) {
            throw new ConfigurationException("--payload and --payload-file cannot be combined");
        }
        try {
            return Files.readAllBytes(payloadFile);
        } catch (IOException e) {
            throw new ConfigurationException("--payload-file: cannot read '" + payloadFile + "': " + e);
        }
    }
}
