package io.covey.bucket.model;

import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import org.jspecify.annotations.Nullable;

/**
 * The will of a connection. The bucket keeps it from CONNECT on.
 *
 * @param message the message to publish when the connection ends without a normal DISCONNECT
 * @param delaySeconds Will Delay Interval; the will is published earlier if the session ends before [MQTT-3.1.3-9]
 * @param expirySeconds Message Expiry Interval, which begins when the will is published, or -1
 * @param sender null if the client connected before {@link ReplayedFormat#WILL_SENDERS}
 */
public record Will(
        Message message,
        long delaySeconds,
        long expirySeconds,
        @Nullable Sender sender) {
    /** A flag in the encoded Will Delay Interval, which has 32 bits. */
    private static final long HAS_SENDER = 1L << 32;

    /**
     * The client of a will, as the rules of sinks and the ACL need it after the connection has closed.
     *
     * @param identity the result of {@link io.covey.protocol.Identity#encode}
     * @param subject the authenticator's description of the client; empty if no ACL applies to it
     */
    public record Sender(String identity, String peerAddress, String subject) {
        private static final int OWN_BYTES = 144;

        /** Returns the estimated heap size. Snapshots record the total, so the formula must not change. */
        public long bytes() {
            return (long) OWN_BYTES + identity.length() + peerAddress.length() + subject.length();
        }

        public void write(ByteWriter out) {
            out.string(identity).string(peerAddress).string(subject);
        }

        public static Sender read(ByteReader in) {
            return new Sender(in.string(), in.string(), in.string());
        }
    }

    /** Creates a will without a sender. */
    public Will(Message message, long delaySeconds, long expirySeconds) {
        this(message, delaySeconds, expirySeconds, null);
    }

    public Will withSender(Sender known) {
        return new Will(message, delaySeconds, expirySeconds, known);
    }

    /** Returns the estimated heap size of the message and its sender. */
    public long bytes() {
        return message.sizeBytes() + (sender == null ? 0 : sender.bytes());
    }

    public void write(ByteWriter out) {
        message.write(out);
        out.varLong(sender == null ? delaySeconds : delaySeconds | HAS_SENDER).i64(expirySeconds);
        if (sender != null) {
            sender.write(out);
        }
    }

    public static Will read(ByteReader in) {
        Message message = Message.read(in);
        long delay = in.varLong();
        return new Will(message, delay & ~HAS_SENDER, in.i64(), (delay & HAS_SENDER) == 0 ? null : Sender.read(in));
    }
}
