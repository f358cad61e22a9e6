package io.covey.management.admin;

import io.covey.access.AccessRules;
import io.covey.access.AclFileListing;
import io.covey.access.ClientIdentity;
import io.covey.access.TopicPrecheck;
import io.covey.admin.Administration;
import io.covey.api.AclApi;
import io.covey.api.AclApi.Acl;
import io.covey.api.AclApi.AclDecision;
import io.covey.api.AclApi.AclFile;
import io.covey.api.AclApi.AclLine;
import io.covey.api.AclApi.AclQuery;
import io.covey.auth.AuthenticatorChain;
import io.covey.auth.password.ClusterAccounts;
import io.covey.auth.password.PasswordFileAuthProvider;
import io.covey.config.AccessKeys;
import io.covey.config.AuthKeys;
import io.covey.config.Configuration;
import io.covey.config.Key;
import io.covey.config.ListenerKeys;
import io.covey.connection.settings.SessionSettings;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.management.query.RunningBroker;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import io.vertx.core.Future;
import io.vertx.ext.web.Router;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The routes that show and test this node's active ACL. It is changed as the key {@code access.rules}. */
public final class AclRoutes implements Routes {
    private static final String PUBLISH = "publish";
    private static final List<Key<?>> PER_CLIENT_RULE_KEYS = List.of(
            AuthKeys.JWT_KEY_FILE,
            AuthKeys.JWT_JWKS_URL,
            AuthKeys.SQL_URL,
            AuthKeys.HTTP_URL,
            AuthKeys.PLUGINS,
            AccessKeys.HTTP_URL);

    private final Administration state;
    private final AuthenticatorChain chain;
    private final RunningSettings settings;
    private final Function<Configuration, SessionSettings> limits;

    public AclRoutes(
            Administration state,
            AuthenticatorChain chain,
            RunningSettings settings,
            Function<Configuration, SessionSettings> limits) {
        this.limits = limits;
        this.state = state;
        this.chain = chain;
        this.settings = settings;
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router).on(AclApi.SHOW, this::list).on(AclApi.TEST, this::test);
    }

    private void list(Reply<Acl> reply) {
        Configuration configuration = settings.effective();
        String source = configuration.source(AccessKeys.RULES);
        List<AclFile> files = new ArrayList<>();
        addFile(files, null, chain.access().listing());
        listenersWithFile()
                .forEach(name ->
                        addFile(files, name, chain.access().ofListener(name).listing()));
        String version = EntityTags.ofSettings(state, configuration);
        EntityTags.send(reply.context(), version);
        reply.send(new Acl(
                configuration.get(AccessKeys.RULES),
                source,
                Configuration.RUNTIME_OVERRIDE.equals(source),
                configuration.get(AccessKeys.FILE),
                files,
                version,
                chain.access().refusesWithoutRules()));
    }

    private Stream<String> listenersWithFile() {
        return settings.effective().listeners().stream()
                .map(Configuration.Listener::name)
                .filter(name -> chain.access().ofListener(name) != chain.access());
    }

    private static void addFile(List<AclFile> files, @Nullable String listener, @Nullable AclFileListing file) {
        if (file != null) {
            List<AclLine> lines = file.lines().stream()
                    .map(line -> new AclLine(line.number(), line.text()))
                    .toList();
            files.add(new AclFile(file.path(), listener, lines, file.total()));
        }
    }

    /** Returns the listener whose ACL is tested, or the empty string for the node-wide ACL. */
    private String listener(@Nullable String given) {
        if (given == null) {
            return "";
        }
        List<String> names = settings.effective().listeners().stream()
                .map(Configuration.Listener::name)
                .toList();
        return names.stream()
                .filter(given.strip()::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() -> new ApiException(
                        "listener must be one of " + String.join(", ", names) + ", not '" + given + "'"));
    }

    private void test(AclQuery query, Reply<AclDecision> reply) {
        boolean publishes = query.action().equals(PUBLISH);
        String topic = query.topic();
        if (publishes ? !TopicFilters.isValidName(topic) : !TopicFilters.isValid(topic)) {
            throw new ApiException("topic must be a valid "
                    + (publishes ? "Topic Name without + and #" : "Topic Filter") + ", not '" + topic + "'");
        }
        ClientIdentity client = new ClientIdentity(
                Objects.requireNonNullElse(query.clientId(), ""),
                query.user(),
                Objects.requireNonNullElse(query.address(), ""),
                Map.of());
        CompletableFuture<ClientIdentity> stored = new CompletableFuture<>();
        chain.lookUp(client)
                .then(
                        () -> stored.complete(chain.withStoredRules(client)),
                        refused -> stored.completeExceptionally(
                                new ApiException(RunningBroker.UNAVAILABLE, refused.why())));
        Future.fromCompletionStage(stored, reply.context().vertx().getOrCreateContext())
                .map(identity -> decision(query, identity))
                .onComplete(reply::send, reply::fail);
    }

    private AclDecision decision(AclQuery query, ClientIdentity client) {
        AccessRules.CheckResult result = decide(query, client, listener(query.listener()));
        List<String> opposite = listenersWithFile()
                .filter(name -> decide(query, client, name).allowed() != result.allowed())
                .toList();
        return new AclDecision(
                result.allowed(),
                result.rule(),
                state.ban(client.clientId(), query.user(), client.address()),
                opposite,
                perClientRuleSources(),
                cannotConnect(query, client));
    }

    private @Nullable String cannotConnect(AclQuery query, ClientIdentity client) {
        String listener = listener(query.listener());
        String user = query.user();
        if (user == null) {
            return (listener.isEmpty() ? chain.admitsAnonymous() : chain.admitsAnonymous(listener))
                    ? null
                    : "anonymous";
        }
        AccessScope scope = new AccessScope(chain, state.users());
        boolean isKnown = Stream.of(user, Objects.requireNonNullElse(client.userName(), user))
                .anyMatch(name -> {
                    ClusterAccounts.User stored = state.user(name);
                    return stored == null ? scope.fileOf(name).has(name) : !stored.isDeleted();
                });
        if (!isKnown && !scope.hasExternalUsers()) {
            return "unknown_user";
        }
        boolean lacksRules =
                chain.access().ofListener(listener).refusal(client, listener, PasswordFileAuthProvider.STORED) != null;
        return lacksRules && perClientRuleSources().isEmpty() ? "no_rules" : null;
    }

    /** Returns the configured keys that can supply rules when a client connects. The test has no credentials for them. */
    private List<String> perClientRuleSources() {
        Configuration configuration = settings.effective();
        Stream<Key<?>> ofListeners =
                configuration.listeners().stream().map(listener -> ListenerKeys.AUTH_PLUGINS.named(listener.name()));
        return Stream.concat(PER_CLIENT_RULE_KEYS.stream(), ofListeners)
                .filter(key -> !configuration.text(key).isEmpty())
                .map(Key::name)
                .toList();
    }

    private AccessRules.CheckResult decide(AclQuery query, ClientIdentity client, String listener) {
        boolean publishes = query.action().equals(PUBLISH);
        Function<String, AccessRules.CheckResult> acl = topic ->
                chain.access().ofListener(listener).test(client, publishes, topic, QoS.of(query.qos()), query.retain());
        // The ACL decides about a tenant's topic without its prefix.
        Namespace tenant = Namespace.containing(query.topic());
        boolean isOwn = Stream.of(query.user(), query.clientId()).anyMatch(name -> name != null && tenant.owns(name));
        String local = isOwn ? Namespace.local(query.topic()) : query.topic();
        return publishes
                ? TopicPrecheck.publish(local, client.clientId(), limits.apply(settings.effective()), acl)
                : acl.apply(local);
    }
}
