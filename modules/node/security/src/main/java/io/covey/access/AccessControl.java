package io.covey.access;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.QoS;
import io.covey.reload.PreparedChange;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Authorizes authenticated clients. */
public interface AccessControl {
    /** Allows every client to do everything. */
    AccessControl OPEN = (client, answer) -> answer.accept(Permissions.ALL);

    /**
     * Looks up a client's permissions without blocking.
     *
     * @param answer is called exactly once, on any thread; with null if the lookup failed and the client must be
     *     refused
     */
    void permit(ClientIdentity client, Consumer<@Nullable Permissions> answer);

    /**
     * Returns why a client may not be connected, because no rule can apply to it, or null. A refusal keeps the client's
     * queue, and unlike a denied PUBLISH, it is visible in MQTT 3. Never blocks.
     *
     * @param method the authentication method that has accepted the client, or the empty string
     */
    default @Nullable String refusal(ClientIdentity client, String listener, String method) {
        return null;
    }

    /**
     * Records the rules that came with a client's authentication, which close the broker to all clients without rules. Admit
     * the client only when the result completes: until then, such a client could still use its topics on another node.
     *
     * @param method the authentication method that has accepted the client
     */
    default CompletableFuture<?> recordSuppliedRules(ClientIdentity client, String method) {
        return CompletableFuture.completedFuture(true);
    }

    /** Returns whether a client is refused unless its user has a role, or its authentication supplies rules. */
    default boolean refusesWithoutRules() {
        return refusal(new ClientIdentity("", null, "", Map.of()), "", "") != null;
    }

    /** Sets what {@link #refresh} runs after an ACL file has changed, before it logs the reload. It may block. */
    default void onFileChanged(Runnable listener) {}

    /** Returns a number that grows with each change of the configuration or of an ACL file. */
    default int revision() {
        return 0;
    }

    /** Returns whether the configuration has node-wide rules, or an authorization service. */
    default boolean hasNodeWideRules() {
        return false;
    }

    /**
     * Replaces the rules with those of a changed configuration, also for connected clients. May block.
     *
     * @throws ConfigurationException if the new rules are invalid; the previous rules then stay active
     */
    default void change(Configuration configuration) {
        throw new UnsupportedOperationException("this access control has no configurable rules");
    }

    /**
     * Opens the authorization service and the ACL files of new listeners, for new connections. May block.
     *
     * @throws ConfigurationException if a setting or a file is invalid
     */
    default PreparedChange prepareSources(Configuration configuration) {
        return PreparedChange.NONE;
    }

    /**
     * Evaluates the active rules for an operation, without performing it. Ignores rules that a token or an external
     * service would supply.
     *
     * @param publishes whether the operation is a publish to the topic, or a subscription to it as a filter
     */
    default AccessRules.CheckResult test(
            ClientIdentity client, boolean publishes, String topic, QoS qos, boolean retain) {
        return new AccessRules.CheckResult(true, "");
    }

    /**
     * Returns the access control that a change would create. It affects no client, and must be closed. May block.
     *
     * @param addsRules whether the change stores a role or the rules of a user
     */
    default AccessControl preview(Configuration configuration, boolean addsRules) {
        return this;
    }

    /**
     * Returns permissions that log nothing and call no service.
     *
     * @param active the client's current result of {@link #permit}, from which the rules of its authentication are taken
     */
    default Permissions simulate(ClientIdentity client, Permissions active) {
        return Permissions.ALL;
    }

    /** Returns the access control for the clients of a listener: its own if it has an ACL file, or else this one. */
    default AccessControl ofListener(String name) {
        return this;
    }

    /** Returns the active ACL file, or null if there is none. */
    default @Nullable AclFileListing listing() {
        return null;
    }

    /** Reloads the rules if their file has changed. Called every second; may block. */
    default void refresh() {
        // Without a file there is nothing to reload.
    }

    /** Describes why the authorization service is unavailable, or returns null. */
    default @Nullable String outage() {
        return null;
    }

    /** Closes connections to an authorization service. */
    default void close() {
        // Without a service there is nothing to close.
    }

    /** Returns whether {@link #permit} asks an external service about this client. If not, it responds before it returns. */
    default boolean asksService(ClientIdentity client) {
        return false;
    }
}
