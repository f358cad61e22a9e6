package io.covey.auth;

import io.covey.access.AccessControl;
import io.covey.access.ClientIdentity;
import io.covey.auth.password.UserLookup;
import io.covey.auth.provider.AclAttribute;
import io.covey.broker.spi.DueMessageAuthorizer;
import io.covey.connection.spi.IsolatedPermissions;
import io.covey.protocol.Message;
import io.covey.protocol.topic.Namespace;
import io.covey.routing.ReadScope;
import io.vertx.core.json.JsonArray;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes a will or a delayed message when it is due, and a denied message when it is replayed. That may be long after
 * its connection has closed, and on another node, so the message stores its client's listener and identity. Thread-safe.
 */
public final class DueMessageAcl implements DueMessageAuthorizer {
    private static final int FIRST_ATTRIBUTE = 3;

    private final AuthenticatorChain chain;

    public DueMessageAcl(AuthenticatorChain chain) {
        this.chain = chain;
    }

    /** Encodes a client as a JSON array: listener, user, address, and the name and value of each attribute. */
    static String subjectOf(String listener, ClientIdentity client) {
        JsonArray fields = new JsonArray().add(listener).add(client.userName()).add(client.address());
        client.attributes().forEach((name, value) -> {
            if (!name.equals(ClientIdentity.RULES)) {
                fields.add(name).add(value);
            }
        });
        return fields.encode();
    }

    @Override
    public BooleanSupplier prepare(String clientId, String subject) {
        ClientIdentity client = new ClientIdentity(clientId, new JsonArray(subject).getString(1), "", Map.of());
        return new BooleanSupplier() {
            private UserLookup lookup = chain.lookUp(client);

            @Override
            public boolean getAsBoolean() {
                if (lookup.hasFailed()) {
                    lookup = chain.lookUp(client);
                }
                return lookup.isLoaded();
            }
        };
    }

    @Override
    public boolean isDeleted(String clientId, String subject) {
        return chain.isDeleted(Sender.of(clientId, subject).client);
    }

    @Override
    public String userOf(String subject) {
        return Objects.requireNonNullElse(new JsonArray(subject).getString(1), "");
    }

    @Override
    public boolean mayPublish(String clientId, String subject, Message message) {
        Sender sender = Sender.of(clientId, subject);
        ClientIdentity client = sender.client;
        if (chain.access().ofListener(sender.listener).asksService(client)) {
            // The message must not depend on the service being up, so its earlier decision stands.
            Object rule = Map.of(
                    "permission", "allow", "action", "publish", "topic", "eq " + Namespace.local(message.topic()));
            Map<String, String> attributes = new HashMap<>(client.attributes());
            attributes.put(ClientIdentity.ACL, AclAttribute.object(List.of(rule)));
            client = new ClientIdentity(clientId, client.userName(), client.address(), attributes);
        }
        AtomicBoolean allowed = new AtomicBoolean();
        decide(sender.listener, client, message, decision -> allowed.set(decision == Decision.ALLOWED));
        return allowed.get();
    }

    @Override
    public void authorizeReplay(String clientId, String subject, Message message, Consumer<Decision> decided) {
        Sender sender = Sender.of(clientId, subject);
        chain.lookUp(sender.client)
                .then(
                        () -> decide(sender.listener, sender.client, message, decided),
                        refused -> decided.accept(Decision.UNAVAILABLE));
    }

    @Override
    public void checkUser(String clientId, String user, Consumer<Decision> decided) {
        ClientIdentity client = new ClientIdentity(clientId, user, "", Map.of());
        chain.lookUp(client)
                .then(
                        () -> decided.accept(chain.isDeleted(client) ? Decision.DENIED : Decision.ALLOWED),
                        refused -> decided.accept(Decision.UNAVAILABLE));
    }

    private void decide(String listener, ClientIdentity client, Message message, Consumer<Decision> decided) {
        if (chain.isDeleted(client) || chain.isUnknown(client, listener) || !chain.mayUse(client, message.topic())) {
            decided.accept(Decision.DENIED);
            return;
        }
        String topic = Namespace.local(message.topic());
        chain.access().ofListener(listener).permit(chain.withStoredRules(client), permissions -> {
            if (permissions == null) {
                decided.accept(Decision.UNAVAILABLE);
            } else {
                decided.accept(
                        permissions.mayPublish(topic, message.qos(), message.retain())
                                ? Decision.ALLOWED
                                : Decision.DENIED);
            }
        });
    }

    @Override
    public @Nullable ReadScope readScope(String clientId, String subject, String filter) {
        Sender sender = Sender.of(clientId, subject);
        AccessControl access = chain.access().ofListener(sender.listener);
        AtomicReference<@Nullable ReadScope> scope = new AtomicReference<>();
        if (!access.asksService(sender.client)) {
            access.permit(
                    chain.withStoredRules(sender.client),
                    acl -> scope.set(
                            acl == null ? null : IsolatedPermissions.of(acl).readScope(filter)));
        }
        return scope.get();
    }

    /** A decoded result of {@link #subjectOf}. */
    private record Sender(String listener, ClientIdentity client) {
        static Sender of(String clientId, String subject) {
            JsonArray fields = new JsonArray(subject);
            Map<String, String> attributes = new HashMap<>();
            for (int i = FIRST_ATTRIBUTE; i < fields.size(); i += 2) {
                attributes.put(fields.getString(i), fields.getString(i + 1));
            }
            return new Sender(
                    fields.getString(0),
                    new ClientIdentity(clientId, fields.getString(1), fields.getString(2), attributes));
        }
    }
}
