package io.covey.management.diagnosis;

import io.covey.access.ClientIdentity;
import io.covey.api.DiagnosisApi.EventDetails;
import io.covey.api.DiagnosisApi.HistoryEvent;
import io.covey.auth.AuthenticatorChain;
import io.covey.broker.spi.Redaction;
import io.covey.bucket.model.seen.ConnectionOrigin;
import io.covey.config.AccessKeys;
import io.covey.config.AuthKeys;
import io.covey.config.Configuration;
import io.covey.config.Key;
import io.covey.config.ListenerKeys;
import io.covey.config.NodeKeys;
import io.covey.connection.spi.IsolatedPermissions;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.topic.Namespace;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the ACL for a client that is not connected, as the user of its last connection or else as its session's owner.
 * It leaves the ACL unchecked wherever the result could depend on the client's credentials.
 */
final class OfflineAcl {
    private final AuthenticatorChain chain;

    private record LastContact(ClientIdentity identity, String listener) {}

    OfflineAcl(AuthenticatorChain chain) {
        this.chain = chain;
    }

    /** Adds the ACL's decisions to the facts, on the given event loop. The future never fails. */
    Future<?> check(ClientDiagnostics facts, Context loop) {
        String topic = facts.topic;
        LastContact last = topic == null || facts.identity != null ? null : lastContact(facts);
        Namespace namespace = Namespace.containing(facts.client);
        if (topic == null
                || last == null
                || mayHaveSuppliedRules()
                || (!namespace.isTenant() && Namespace.containing(topic).isTenant())) {
            return Future.succeededFuture();
        }
        CompletableFuture<Boolean> isLoaded = new CompletableFuture<>();
        chain.lookUp(last.identity).then(() -> isLoaded.complete(true), refused -> isLoaded.complete(false));
        return Future.fromCompletionStage(isLoaded, loop).onSuccess(loaded -> {
            if (loaded) {
                Permissions acl = chain.access()
                        .ofListener(last.listener)
                        .simulate(chain.withStoredRules(last.identity), Permissions.ALL);
                Permissions permissions = namespace.isTenant() ? new IsolatedPermissions(acl, namespace) : acl;
                facts.publishForbidden = permissions.whyNotPublish(topic);
                facts.subscribeForbidden = permissions.whyNotSubscribe(topic);
                facts.receiveForbidden = permissions.whyNotReceive(topic);
                facts.checkedAs = Redaction.userName(
                        Objects.requireNonNullElse(last.identity.userName(), ""),
                        chain.configuration().get(NodeKeys.LOG_HIDE_USER_NAMES));
            }
        });
    }

    private static @Nullable LastContact lastContact(ClientDiagnostics facts) {
        EventDetails connected = facts.events.stream()
                .map(HistoryEvent::details)
                .filter(event -> event.event().equals("connected"))
                .findFirst()
                .orElse(null);
        String owner = facts.session == null ? null : facts.session.session().user();
        // An owner with a prefix is a certificate or an attribute, which the history does not have.
        if (owner != null
                && owner.startsWith("$")
                && !Namespace.containing(owner).isTenant()) {
            return null;
        }
        ConnectionOrigin stored = facts.last == null ? null : facts.last.origin();
        // The rules of a client with a certificate may depend on its subject, which is not stored.
        if (stored != null && stored.certificate() == null) {
            return lastContact(
                    facts, userName(stored.authMethod(), stored.user(), owner), stored.address(), stored.listener());
        }
        if (connected == null) {
            return owner == null ? null : new LastContact(new ClientIdentity(facts.client, owner, "", Map.of()), "");
        }
        return lastContact(
                facts,
                userName(connected.authMethod(), connected.user(), owner),
                connected.address(),
                connected.listener());
    }

    private static @Nullable LastContact lastContact(
            ClientDiagnostics facts, @Nullable String user, String address, String listener) {
        if (user == null) {
            return null;
        }
        String host = address.replaceFirst(":\\d+$", "").replaceAll("[\\[\\]]", "");
        return new LastContact(
                new ClientIdentity(facts.client, user.isEmpty() ? null : user, host, Map.of()), listener);
    }

    /**
     * Returns the user of the history, or the session's owner, if any, where the history has redacted or truncated it. A name
     * that no method has verified is only a claim, and the client is anonymous.
     */
    static @Nullable String userName(String method, String inHistory, @Nullable String owner) {
        if (method.isEmpty()) {
            return "";
        }
        return inHistory.contains(Redaction.REDACTED) || inHistory.endsWith("...") ? owner : inHistory;
    }

    /** Returns whether a backend can supply rules when a client connects. */
    private boolean mayHaveSuppliedRules() {
        Configuration configuration = chain.configuration();
        Stream<Key<?>> nodeWide = Stream.of(
                AuthKeys.JWT_KEY_FILE,
                AuthKeys.JWT_JWKS_URL,
                AuthKeys.SQL_URL,
                AuthKeys.HTTP_URL,
                AuthKeys.PLUGINS,
                AccessKeys.HTTP_URL);
        Stream<Key<?>> ofListeners =
                configuration.listeners().stream().map(listener -> ListenerKeys.AUTH_PLUGINS.named(listener.name()));
        return Stream.concat(nodeWide, ofListeners)
                .anyMatch(key -> !configuration.text(key).isEmpty());
    }
}
