package io.covey.broker.publish;

import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.HashSet;
import java.util.Set;

/**
 * The topics of the retained QoS 1 messages that a client resends after a reconnect. Those have no deduplication id, so
 * they are stored again, and a resent QoS 2 update that follows one must be stored again too [message ordering].
 */
final class ResentUpdates {
    /** Enough for several hundred topics. Above it, every topic counts as resent. */
    private static final int BYTES_MAX = 64 << 10;

    private static final int ENTRY_BYTES = 80;

    private final Set<String> topics = new HashSet<>(0);
    private int bytes;
    private long lastToken;

    /** Records a publish with the DUP flag, and returns the memory that this takes. */
    int add(long token, Message message) {
        int before = bytes;
        lastToken = token;
        if (message.retain()
                && message.qos() == QoS.AT_LEAST_ONCE
                && bytes <= BYTES_MAX
                && topics.add(message.topic())) {
            bytes += ENTRY_BYTES + message.topic().length();
        }
        return bytes - before;
    }

    int bytes() {
        return bytes;
    }

    /** Returns whether this publish is a new one. A client resends before it sends new messages. */
    boolean endsAt(long token) {
        return token != lastToken;
    }

    boolean contains(String topic) {
        return bytes > BYTES_MAX || topics.contains(topic);
    }
}
