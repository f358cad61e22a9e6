package io.covey.bridge.settings;

import io.covey.broker.spi.InProcessClient;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.topic.BridgeStateTopics;
import io.covey.wire.remote.RemoteOutput;
import org.jspecify.annotations.Nullable;

/**
 * Publishes a bridge's state as a retained message: 1 while it is connected, otherwise 0. The messages have QoS 0,
 * because all Packet Identifiers of both connections belong to forwarded messages.
 *
 * @param topic the topic on both brokers; empty if notifications are off
 * @param remote whether the remote broker is notified too, with a Will for a lost connection
 */
public record StateNotifications(String topic, boolean remote) {
    public static final StateNotifications NONE = new StateNotifications("", false);

    /** Returns whether the topic is under {@code $SYS}, where each node publishes it with its statistics. */
    public boolean isSystemTopic() {
        return BridgeStateTopics.contains(topic);
    }

    public Connect.@Nullable Will will(boolean retain) {
        return remote ? new Connect.Will(topic, payload(false), QoS.AT_MOST_ONCE, retain, Properties.EMPTY) : null;
    }

    public void publishLocally(InProcessClient local, boolean connected) {
        if (!topic.isEmpty() && !isSystemTopic()) {
            local.packet(new Publish(false, QoS.AT_MOST_ONCE, true, topic, 0, Properties.EMPTY, payload(connected)));
        }
    }

    public void publishRemotely(RemoteOutput output, boolean connected, boolean retain, long nowMillis) {
        if (remote) {
            Message message = new Message(
                    topic, payload(connected), QoS.AT_MOST_ONCE, retain, Properties.EMPTY, nowMillis, Message.NEVER);
            output.sendPublish(new Delivery(message, QoS.AT_MOST_ONCE, retain), 0, false);
        }
    }

    private static byte[] payload(boolean connected) {
        return new byte[] {(byte) (connected ? '1' : '0')};
    }
}
