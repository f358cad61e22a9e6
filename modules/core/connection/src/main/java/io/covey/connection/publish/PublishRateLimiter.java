package io.covey.connection.publish;

import io.covey.connection.settings.SessionSettings;
import io.covey.protocol.packet.Publish;

/**
 * Limits the publish rate of one MQTT 5.0 client by rejecting the excess. The burst size is one second's allowance.
 * Rejected messages consume no allowance, so a client that keeps sending too fast still gets the permitted rate.
 */
final class PublishRateLimiter {
    private static final long SECOND = 1_000_000_000;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final SessionSettings.RateLimit rate;
    private final long beginMillis;
    private int repeatsLeft;

    /** Virtual times, relative to the start of the connection, that each accepted message advances by its cost. */
    private long messagesPaidNanos;

    private long bytesPaidNanos;

    /**
     * Creates a rate limiter.
     *
     * @param repeatsMax the maximum number of unacknowledged publishes that an earlier connection can have left to
     *     resend
     */
    PublishRateLimiter(SessionSettings.RateLimit rate, int repeatsMax, long nowMillis) {
        this.rate = rate;
        this.repeatsLeft = repeatsMax;
        this.beginMillis = nowMillis;
    }

    /** Returns whether the message is within the rate limit, and if so charges it. */
    boolean tryAcquire(Publish packet, String topic, long nowMillis) {
        long now = (nowMillis - beginMillis) * NANOS_PER_MILLI;
        long messagesPaid = Math.max(messagesPaidNanos, now);
        long bytesPaid = Math.max(bytesPaidNanos, now);
        if (Math.max(messagesPaid, bytesPaid) - now >= SECOND && !isResend(packet)) {
            return false;
        }
        messagesPaidNanos = messagesPaid + share(1, rate.messagesPerSecond());
        bytesPaidNanos = bytesPaid + share((long) topic.length() + packet.payload().length, rate.bytesPerSecond());
        return true;
    }

    /**
     * Returns whether an earlier connection may already have published the message. Such a resend must not be rejected,
     * or the client might publish it again as a new message.
     */
    private boolean isResend(Publish packet) {
        return packet.dup() && repeatsLeft-- > 0;
    }

    private static long share(long count, int perSecond) {
        return perSecond == 0 ? 0 : (count * SECOND + perSecond - 1) / perSecond;
    }
}
