package io.covey.management;

import io.covey.access.AccessRules;
import io.covey.access.ClientIdentity;
import io.covey.admin.Administration;
import io.covey.auth.AuthenticatorChain;
import io.covey.auth.ClusterAccounts;
import io.covey.config.AccessKeys;
import io.covey.config.Configuration;
import io.covey.protocol.QoS;
import io.covey.protocol.TopicFilters;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The routes that show and test this node's active ACL. It is changed as the key {@code access.rules}. */
public final class AclRoutes implements Routes {
    private static final String PUBLISH = "publish";

    private final Administration state;
    private final AuthenticatorChain chain;
    private final RunningSettings settings;

    public AclRoutes(Administration state, AuthenticatorChain chain, RunningSettings settings) {
        this.state = state;
        this.chain = chain;
        this.settings = settings;
    }

    @Override
    public void mount(Router router) {
        router.get("/api/v1/acl").handler(this::list);
        router.get("/api/v1/acl/test").handler(this::test);
    }

    private void list(RoutingContext context) {
        Configuration configuration = settings.effective();
        String source = configuration.source(AccessKeys.RULES);
        Responses.json(
                context,
                new JsonObject()
                        .put("rules", new JsonArray(configuration.get(AccessKeys.RULES)))
                        .put("source", source)
                        .put("overridden", Configuration.RUNTIME_OVERRIDE.equals(source))
                        .put("file", configuration.get(AccessKeys.FILE)));
    }

    /** Returns the listener whose ACL is tested, or the empty string for the node-wide ACL. */
    private String listener(Parameters parameters) {
        List<String> names = settings.effective().listeners().stream()
                .map(Configuration.Listener::name)
                .toList();
        return parameters.oneOf("listener", "", names);
    }

    private void test(RoutingContext context) {
        Parameters parameters = Parameters.of(context);
        boolean publishes = parameters
                .oneOf("action", PUBLISH, List.of(PUBLISH, "subscribe"))
                .equals(PUBLISH);
        String topic = parameters.required("topic");
        if (publishes ? !TopicFilters.isValidName(topic) : !TopicFilters.isValid(topic)) {
            throw new ApiException("topic must be a valid "
                    + (publishes ? "Topic Name without + and #" : "Topic Filter") + ", not '" + topic + "'");
        }
        String user = parameters.text("user");
        ClusterAccounts.User stored = user == null ? null : state.user(user);
        String rules = stored == null ? null : stored.rules();
        ClientIdentity client = new ClientIdentity(
                Objects.requireNonNullElse(parameters.text("clientId"), ""),
                user,
                Objects.requireNonNullElse(parameters.text("address"), ""),
                rules == null ? Map.of() : Map.of(ClientIdentity.RULES, rules));
        QoS qos = QoS.values()[(int) parameters.number("qos", 0, 0, 2)];
        AccessRules.CheckResult result = chain.access()
                .ofListener(listener(parameters))
                .test(client, publishes, topic, qos, parameters.flag("retain"));
        Responses.json(
                context,
                new JsonObject()
                        .put("allowed", result.allowed())
                        .put("rule", result.rule())
                        .put("ban", state.ban(client.clientId(), user, client.address())));
    }
}
