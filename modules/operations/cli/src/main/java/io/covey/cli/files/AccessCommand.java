package io.covey.cli.files;

import io.covey.access.AccessRules;
import io.covey.access.AccessRules.CheckResult;
import io.covey.access.ClientIdentity;
import io.covey.access.TopicPrecheck;
import io.covey.cli.terminal.ConfigurationOptions;
import io.covey.cli.terminal.Terminal;
import io.covey.config.AccessKeys;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.TopicFilters;
import io.covey.server.settings.LimitReader;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code covey access}: evaluates the ACL for a publish or subscribe and prints the deciding rule. Needs no running
 * node.
 */
@Command(
        name = "access",
        description = "Checks whether the ACL allows a publish or subscribe, and prints the deciding rule."
                + " Exit status 0: allowed; 1: denied.")
public final class AccessCommand implements Callable<Integer> {
    private static final int DENIED = 1;

    @CommandLine.Spec
    CommandLine.Model.@Nullable CommandSpec spec;

    @CommandLine.Mixin
    ConfigurationOptions options = new ConfigurationOptions();

    /** The client operation to check. */
    enum Action {
        PUBLISH,
        SUBSCRIBE
    }

    @Parameters(index = "0", paramLabel = "publish|subscribe", description = "the operation to check")
    Action action = Action.PUBLISH;

    @Parameters(index = "1", paramLabel = "TOPIC", description = "the topic name or topic filter")
    String topic = "";

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "the client's user name; omit it for an anonymous client")
    @Nullable
    String user;

    @Option(names = "--client", paramLabel = "ID", description = "the client id")
    String clientId = "";

    @Option(names = "--address", paramLabel = "IP", description = "the client's address (default: ${DEFAULT-VALUE})")
    String address = "127.0.0.1";

    @Option(
            names = "--attribute",
            paramLabel = "name=value",
            description = "a client attribute, for the placeholder %%{name} in rules")
    Map<String, String> attributes = new HashMap<>();

    @Option(names = "--qos", paramLabel = "0|1|2", description = "the QoS (default: ${DEFAULT-VALUE})")
    int qos;

    @Option(names = "--retain", description = "check a publish with the RETAIN flag")
    boolean retain;

    @Override
    public Integer call() {
        Configuration configuration = options.load();
        boolean publish = action == Action.PUBLISH;
        if (publish ? !TopicFilters.isValidName(topic) : !TopicFilters.isValid(topic)) {
            throw new ConfigurationException("'" + topic + "' is not allowed; expected a topic"
                    + (publish ? " without + and #" : ", in which + and # each occupy a whole level"));
        }
        if (qos < 0 || qos > 2) {
            throw new ConfigurationException("--qos: '" + qos + "' is not allowed; expected 0, 1 or 2");
        }
        ClientIdentity client = new ClientIdentity(clientId, user, address, attributes);
        Function<String, CheckResult> acl =
                tested -> AccessRules.testConfigured(configuration, client, publish, tested, QoS.of(qos), retain);
        CheckResult response = publish
                ? TopicPrecheck.publish(topic, clientId, LimitReader.session(configuration), acl)
                : acl.apply(topic);
        Terminal.out(spec).println(describe(configuration, response));
        return response.allowed() ? 0 : DENIED;
    }

    private static boolean isOpen(Configuration configuration) {
        return configuration.text(AccessKeys.RULES).isEmpty()
                && configuration.get(AccessKeys.FILE).isEmpty()
                && !usesService(configuration);
    }

    private static boolean usesService(Configuration configuration) {
        return !configuration.get(AccessKeys.HTTP_URL).isEmpty();
    }

    private static String describe(Configuration configuration, CheckResult response) {
        if (isOpen(configuration) && response.allowed()) {
            return "allowed: no ACL rules are configured";
        }
        String why = response.rule().isEmpty() ? "no ACL rule allows it" : response.rule();
        return (response.allowed() ? "allowed by " : response.rule().isEmpty() ? "denied: " : "denied by ")
                + why
                + (usesService(configuration) ? " (access.http.url was not queried)" : "");
    }
}
