package io.covey.connection;

import io.covey.protocol.QoS;
import org.jspecify.annotations.Nullable;

/**
 * What one authenticated client may publish and subscribe to: the port for access control. An authenticator hands it over together with
 * Success, at CONNECT and whenever the client authenticates again.
 *
 * <p>Asked on the loop of the connection's shard, for each PUBLISH from and to the client and each Topic Filter of a SUBSCRIBE, so it answers at once and from memory:
 * whoever has to look rules up elsewhere does so while it authenticates. Its answers may change over time; they hold for what comes next.
 */
public interface Permissions {
    /** Everything; asked for nothing. */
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
     * Whether the client may publish this, as a PUBLISH or as its Will. Where not, it is told 0x87 Not authorized, as far as its version of MQTT can
     * tell it.
     *
     * @param topic a valid Topic Name
     */
    boolean mayPublish(String topic, QoS qos, boolean retain);

    /**
     * Whether the client may subscribe. Where not, SUBACK says 0x87 (0x80 before MQTT 5.0) for this filter.
     *
     * @param filter a valid Topic Filter; that of a Shared Subscription without {@code $share/} and the name of the share
     * @param qos the level that the client asks for
     * @param shared whether this is a Shared Subscription. A message that its member may not receive is lost for the other members, too
     */
    boolean maySubscribe(String filter, QoS qos, boolean shared);

    /**
     * Whether a message of one of the client's subscriptions may be sent to the client. Where not, the message is dropped, counted, and complete like one
     * that the client has acknowledged.
     */
    boolean mayReceive(String topic);

    /**
     * Tells an operator whether the client may subscribe to a topic. Unlike {@link #maySubscribe}, the question is not noted as something that the client did.
     *
     * @return null if it may; else the rule that forbids it, or the empty string
     */
    default @Nullable String whyNotSubscribe(String topic) {
        return maySubscribe(topic, QoS.AT_MOST_ONCE, false) ? null : "";
    }

    /** The same about messages of the topic on their way to the client. */
    default @Nullable String whyNotReceive(String topic) {
        return mayReceive(topic) ? null : "";
    }

    /** Whether the connection ends when the client publishes what it may not; otherwise the message is dropped. */
    default boolean endsRefusedPublisher() {
        return false;
    }

    /** Returns whether a client whose Will is denied connects without it, as with Mosquitto. Otherwise it is refused. */
    default boolean connectsWithoutDeniedWill() {
        return false;
    }
}
