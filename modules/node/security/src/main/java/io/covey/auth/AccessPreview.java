package io.covey.auth;

import io.covey.access.AccessControl;
import io.covey.access.ClientIdentity;
import io.covey.access.LostAccess;
import io.covey.auth.password.ClusterAccounts;
import io.covey.bucket.command.Result;
import io.covey.config.AuthKeys;
import io.covey.config.Configuration;
import io.covey.config.ListenerKeys;
import io.covey.config.TenantKeys;
import io.covey.connection.spi.Credential;
import io.covey.connection.spi.IsolatedPermissions;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.ReadScope;
import io.covey.routing.Subscription;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds what a change of the settings, roles or users would do to a client, without applying it. Thread-safe. */
public final class AccessPreview implements AutoCloseable {
    private final AuthenticatorChain chain;
    private final Tenancy tenancy;
    private final ClusterAccounts accounts;
    private final Function<String, ClusterAccounts.@Nullable User> changedUsers;
    private final Configuration next;
    private final AccessControl nextAccess;
    private final boolean changesAcl;
    private final Set<String> removedListeners;
    private final Set<String> suspended;

    /**
     * What would happen to a client.
     *
     * @param disconnection why it could no longer connect, or null
     * @param deniedFilter a subscription that would lose topics, or null
     * @param deniedTopic the topic of its last publish if that would be denied, or null
     */
    public record Loss(
            @Nullable String disconnection,
            @Nullable String deniedFilter,
            @Nullable String deniedTopic) {
        private static final Loss NONE = new Loss(null, null, null);
    }

    /** A client as it was admitted, with the permissions that it has. */
    record Client(ClientIdentity subject, Namespace namespace, String listener, String method, Permissions active) {}

    AccessPreview(
            AuthenticatorChain chain,
            Tenancy tenancy,
            ClusterAccounts accounts,
            Function<String, ClusterAccounts.@Nullable User> changedUsers,
            Configuration next,
            AccessControl nextAccess,
            boolean changesAcl) {
        this.changesAcl = changesAcl;
        this.chain = chain;
        this.tenancy = tenancy;
        this.accounts = accounts;
        this.changedUsers = changedUsers;
        this.next = next;
        this.nextAccess = nextAccess;
        this.removedListeners = listenersOf(chain.configuration());
        removedListeners.removeAll(listenersOf(next));
        this.suspended = TenantKeys.tenantsWith(TenantKeys.SUSPENDED, next);
    }

    private static Set<String> listenersOf(Configuration configuration) {
        return configuration.listeners().stream()
                .map(Configuration.Listener::name)
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** Evaluates a connected client. Call it on the client's event loop. */
    public Loss ofConnection(Credential credential, List<Subscription> subscriptions) {
        if (!(credential instanceof ClientAdmission.AdmittedCredential admitted)) {
            return Loss.NONE; // the broker's own client
        }
        Client client = admitted.describe();
        ClientIdentity changed = changed(client);
        String disconnection = disconnection(client, changed);
        return disconnection == null ? compare(client, changed, subscriptions) : new Loss(disconnection, null, null);
    }

    /**
     * Evaluates an offline session as its owner, on a listener without its own ACL. The rules and attributes that
     * authentication would supply are unknown. Fails if the stored user cannot be read.
     */
    public CompletableFuture<Loss> ofSession(
            String clientId, @Nullable String owner, List<Subscription> subscriptions) {
        // A client that is refused keeps its queue.
        return asOwner(clientId, owner, Loss.NONE, (client, changed) -> compare(client, changed, subscriptions));
    }

    /** Returns whether the change would deliver any of a session's withheld messages. Otherwise like {@link #ofSession}. */
    public CompletableFuture<Boolean> releases(Result.RestrictedSessions.Session session) {
        return asOwner(
                session.clientId(), session.user().isEmpty() ? null : session.user(), false, (client, changed) -> {
                    Permissions before = IsolatedPermissions.of(chain.access().simulate(client.subject, client.active));
                    Permissions after = IsolatedPermissions.of(nextAccess.simulate(changed, client.active));
                    if (session.state().allTopics()) {
                        return session.state().topics().stream()
                                .map(Namespace::local)
                                .anyMatch(topic -> after.mayReceive(topic) && !before.mayReceive(topic));
                    }
                    return session.subscriptions().stream()
                            .map(Subscription::filter)
                            .anyMatch(filter -> exceeds(after.readScope(filter), before.readScope(filter)));
                });
    }

    /**
     * Returns whether the change would return topics that an earlier one has taken from a stored subscription. An offline
     * session may have queued messages on them. Otherwise like {@link #ofSession}.
     */
    public CompletableFuture<Boolean> returnsTopics(
            String clientId, @Nullable String owner, List<Subscription> subscriptions) {
        return asOwner(clientId, owner, false, (client, changed) -> {
            Permissions before = IsolatedPermissions.of(chain.access().simulate(client.subject, client.active));
            Permissions after = IsolatedPermissions.of(nextAccess.simulate(changed, client.active));
            return subscriptions.stream()
                    .filter(each -> !TopicFilters.isShared(each.filter()))
                    .anyMatch(each -> {
                        ReadScope allowed = before.readScope(each.filter());
                        return exceeds(Objects.requireNonNullElse(each.scope(), ReadScope.ALL), allowed)
                                && exceeds(after.readScope(each.filter()), allowed);
                    });
        });
    }

    private static boolean exceeds(ReadScope scope, ReadScope allowed) {
        return !allowed.equals(ReadScope.union(scope, allowed));
    }

    /**
     * Evaluates a session as its owner, before and after the change.
     *
     * @param ifRefused the result if the client could not connect after the change
     */
    private <T> CompletableFuture<T> asOwner(
            String clientId, @Nullable String owner, T ifRefused, BiFunction<Client, ClientIdentity, T> evaluation) {
        ClientIdentity claimed = new ClientIdentity(clientId, OwnerNames.userOf(owner), "", Map.of());
        CompletableFuture<T> result = new CompletableFuture<>();
        chain.lookUp(claimed)
                .then(
                        () -> {
                            Client client = new Client(
                                    chain.withStoredRules(claimed),
                                    Namespace.containing(clientId),
                                    "",
                                    "",
                                    Permissions.ALL);
                            ClientIdentity changed = changed(client);
                            result.complete(
                                    nextAccess.refusal(changed, "", "") == null
                                            ? evaluation.apply(client, changed)
                                            : ifRefused);
                        },
                        refused -> result.completeExceptionally(new IllegalStateException(refused.why())));
        return result;
    }

    /**
     * Returns whether {@link #ofSession} knows which rules apply to a session with this owner. If sessions are bound, only
     * an anonymous client leaves one without an owner.
     *
     * @param prepared whether the session has never had a client
     */
    public boolean knowsUser(@Nullable String owner, boolean prepared) {
        boolean isAnonymous = owner == null
                && !prepared
                && chain.allowsAnonymous()
                && chain.configuration().get(AuthKeys.BIND_SESSIONS);
        return isAnonymous || OwnerNames.userOf(owner) != null || chain.identifiesNobody();
    }

    private @Nullable String disconnection(Client client, ClientIdentity changed) {
        String listener = client.listener;
        if (removedListeners.contains(listener)) {
            return "its listener is removed";
        }
        if (client.method.isEmpty()
                && chain.allowsAnonymous(listener)
                && next.keys()
                        .contains(ListenerKeys.ALLOW_ANONYMOUS.named(listener).name())
                && !next.get(ListenerKeys.ALLOW_ANONYMOUS.named(listener))) {
            return "its listener requires authentication";
        }
        if (suspended.contains(client.namespace.tenant())) {
            return "its tenant is suspended";
        }
        if (client.namespace.equals(Namespace.ALL)
                && !next.get(TenantKeys.BACKENDS).contains(changed.userName())) {
            return "its user is no longer in tenancy.backends";
        }
        return nextAccess.ofListener(listener).refusal(changed, listener, client.method);
    }

    private ClientIdentity changed(Client client) {
        ClientIdentity subject = client.subject;
        ClusterAccounts.User before = tenancy.storedUser(subject.userName(), client.namespace, accounts::user);
        ClusterAccounts.User after = tenancy.storedUser(subject.userName(), client.namespace, changedUsers);
        Map<String, String> attributes = new HashMap<>(subject.attributes());
        if (before != null) {
            attributes.keySet().removeAll(before.attributes().keySet());
        }
        if (after != null) {
            attributes.putAll(after.attributes());
        }
        attributes.compute(ClientIdentity.RULES, (name, previous) -> after == null ? null : after.rules());
        return new ClientIdentity(subject.clientId(), subject.userName(), subject.address(), attributes);
    }

    private Loss compare(Client client, ClientIdentity changed, List<Subscription> subscriptions) {
        if (!changesAcl && changed.equals(client.subject)) {
            return Loss.NONE;
        }
        Permissions before = chain.access().ofListener(client.listener).simulate(client.subject, client.active);
        Permissions after = nextAccess.ofListener(client.listener).simulate(changed, client.active);
        return new Loss(
                null,
                LostAccess.ofSubscriptions(
                        subscriptions,
                        new IsolatedPermissions(before, client.namespace),
                        new IsolatedPermissions(after, client.namespace)),
                LostAccess.ofLastPublish(client.active, before, after));
    }

    @Override
    public void close() {
        nextAccess.close();
    }
}
