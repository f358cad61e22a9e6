package io.covey.bucket.model;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;

/**
 * A message of a delayed publish, with the publisher as the rules of sinks see it.
 *
 * @param identity the result of {@link io.covey.protocol.Identity#encode}
 * @param message has the target topic
 */
public record DelayedMessage(String clientId, String identity, String peerAddress, Message message) {
    private static final int OWN_BYTES = 192;

    /** Returns the message as it is published at this time, which starts its Message Expiry Interval. */
    public DelayedMessage publishedAt(long nowMillis) {
        long expiresAt = message.expiresAtMillis() == Message.NEVER
                ? Message.NEVER
                : nowMillis + message.expiresAtMillis() - message.publishedAtMillis();
        return new DelayedMessage(
                clientId,
                identity,
                peerAddress,
                new Message(
                        message.topic(),
                        message.payload(),
                        message.qos(),
                        message.retain(),
                        message.properties(),
                        nowMillis,
                        expiresAt));
    }

    /** Returns the estimated size in bytes. */
    public long bytes() {
        return OWN_BYTES + 2L * (clientId.length() + identity.length() + peerAddress.length()) + message.sizeBytes();
    }

    public ByteWriter write(ByteWriter out) {
        message.write(out.string(clientId).string(identity).string(peerAddress));
        return out;
    }

    public static DelayedMessage read(ByteReader in) {
        return new DelayedMessage(in.string(), in.string(), in.string(), Message.read(in));
    }
}
