package io.covey.connection.spi;

import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import io.covey.routing.ReadScope;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes the publishes and subscriptions of one authenticated client. The authenticator supplies it with each
 * successful authentication or re-authentication.
 *
 * <p>It is called on the shard's event loop for each incoming and outgoing PUBLISH and each Topic Filter of a
 * SUBSCRIBE, so it must not block. Rules from an external source must be loaded during authentication. Decisions may
 * change over time, and apply to later operations.
 */
public interface Permissions {
    /** Allows everything. Callers may skip their checks for this instance. */
    Permissions ALL = new Permissions() {
        @Override
        public boolean mayPublish(String topic, QoS qos, boolean retain) {
            return true;
        }

        @Override
        public boolean maySubscribe(String filter, QoS qos, boolean shared) {
            return true;
        }

        @Override
        public boolean mayReceive(String topic) {
            return true;
        }
    };

    /**
     * Returns whether the client may publish to the topic, in a PUBLISH or as its Will. A denied client gets 0x87 (Not
     * authorized) if its MQTT version supports that.
     *
     * @param topic a valid Topic Name
     */
    boolean mayPublish(String topic, QoS qos, boolean retain);

    /**
     * Returns whether the client may subscribe. A denied filter gets 0x87 in SUBACK (0x80 before MQTT 5.0).
     *
     * @param filter a valid Topic Filter, without {@code $share/} and the Share Name
     * @param qos the requested QoS
     * @param shared whether this is a Shared Subscription.
     */
    boolean maySubscribe(String filter, QoS qos, boolean shared);

    /**
     * Returns whether a message on this topic may be delivered to the client. A denied message is withheld or dropped,
     * as the {@link DenialPolicy} says. That of a Shared Subscription stays with its group instead.
     */
    boolean mayReceive(String topic);

    /**
     * Returns a hash of the rules behind {@link #mayReceive}, which is never 0. For one client id, equal values mean equal
     * results, on any node and after a restart.
     */
    default long fingerprint() {
        return 1;
    }

    /**
     * Returns the topics of a filter that {@link #mayReceive} allows now. The result may include more, but never less.
     *
     * @param filter a valid Topic Filter in its scoped form, of a subscription that is not shared
     */
    default ReadScope readScope(String filter) {
        return ReadScope.ALL;
    }

    /** Returns whether a rule depends on the client id, so that another user must not take the id. */
    default boolean dependsOnClientId() {
        return false;
    }

    /** Logs that a message on this topic is withheld from the client. */
    default void reportWithheld(String topic) {
        // Only an ACL denies that.
    }

    /**
     * Returns false if a rule denies the client a group. Its topics are authorized by {@link #maySubscribe}.
     *
     * @param group a Topic Filter with {@code $share/} and the Share Name, in its scoped form
     */
    default boolean mayJoin(String group, QoS qos) {
        return true;
    }

    /** Returns whether the client may join a group even if it belongs to another user. */
    default boolean mayJoinForeign(String group, QoS qos) {
        return true;
    }

    /** Returns false if a rule denies the client a group that it has joined. The group then keeps its messages. */
    default boolean mayConsume(String group) {
        return true;
    }

    /** Logs that the client was denied a group because it belongs to another user. */
    default void reportForeignGroup(String group) {
        // Only an ACL denies that.
    }

    /**
     * Explains to an operator why the client may not subscribe to a topic. Unlike {@link #maySubscribe}, it is not
     * recorded as an action of the client.
     *
     * @return null if allowed; otherwise the denying rule, or the empty string
     */
    default @Nullable String whyNotSubscribe(String topic) {
        return maySubscribe(topic, QoS.AT_MOST_ONCE, false) ? null : "";
    }

    /**
     * Explains to an operator why the client may not receive a topic.
     *
     * @return null if allowed; otherwise the denying rule, or the empty string
     */
    default @Nullable String whyNotReceive(String topic) {
        return mayReceive(topic) ? null : "";
    }

    /**
     * Explains to an operator why the client may not publish to a topic at QoS 1.
     *
     * @return null if allowed; otherwise the denying rule, or the empty string
     */
    default @Nullable String whyNotPublish(String topic) {
        return mayPublish(topic, QoS.AT_LEAST_ONCE, false) ? null : "";
    }

    /** Returns the client's namespace. An authenticator sets it with {@link IsolatedPermissions}. */
    default Namespace namespace() {
        return Namespace.GLOBAL;
    }

    /** Returns what happens to the messages that these permissions deny. */
    default DenialPolicy denialPolicy() {
        return DenialPolicy.DEFAULT;
    }

    /**
     * Returns whether a client whose Will is denied connects without it, as with Mosquitto. Otherwise it is refused.
     */
    default boolean connectsWithoutDeniedWill() {
        return false;
    }
}
