package io.covey.bucket.model;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;

/**
 * A message of a delayed publish, with the publisher as the rules of sinks see it.
 *
 * @param identity the result of {@link io.covey.protocol.Identity#encode}
 * @param message has the target topic
 * @param subject the authenticator's description of the client; empty if no ACL applies to it, and before
 *     format version 15
 */
public record DelayedMessage(String clientId, String identity, String peerAddress, Message message, String subject) {
    private static final int OWN_BYTES = 192;

    /** Separates the address from the subject in the encoding. An address cannot contain it. */
    private static final char SEPARATOR = '\0';

    /** Creates a message that is not authorized again. */
    public DelayedMessage(String clientId, String identity, String peerAddress, Message message) {
        this(clientId, identity, peerAddress, message, "");
    }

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
                        expiresAt),
                subject);
    }

    /** Returns the estimated size in bytes. */
    public long bytes() {
        return OWN_BYTES
                + 2L * (clientId.length() + identity.length() + peerAddress.length() + subject.length())
                + message.sizeBytes();
    }

    public ByteWriter write(ByteWriter out) {
        message.write(out.string(clientId)
                .string(identity)
                .string(subject.isEmpty() ? peerAddress : peerAddress + SEPARATOR + subject));
        return out;
    }

    public static DelayedMessage read(ByteReader in) {
        String clientId = in.string();
        String identity = in.string();
        String sender = in.string();
        int end = sender.indexOf(SEPARATOR);
        return end < 0
                ? new DelayedMessage(clientId, identity, sender, Message.read(in))
                : new DelayedMessage(
                        clientId, identity, sender.substring(0, end), Message.read(in), sender.substring(end + 1));
    }
}
