package io.covey.connection.publish;

import io.covey.connection.settings.SessionSettings;
import io.covey.protocol.pacing.RateLimiter;
import io.covey.protocol.packet.Publish;

/**
 * Limits the publish rate of one MQTT 5.0 client by rejecting the excess. The burst size is one second's allowance.
 * Rejected messages consume no allowance, so a client that keeps sending too fast still gets the permitted rate.
 */
final class PublishQuota {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final RateLimiter limiter;
    private int repeatsLeft;

    /**
     * @param repeatsMax the maximum number of unacknowledged publishes that an earlier connection can have left to
     *     resend
     */
    PublishQuota(SessionSettings.RateLimit rate, int repeatsMax) {
        this.limiter = new RateLimiter(rate.messagesPerSecond(), rate.bytesPerSecond());
        this.repeatsLeft = repeatsMax;
    }

    /** Returns whether the message is within the rate limit, and if so charges it. */
    boolean tryAcquire(Publish packet, String topic, long nowMillis) {
        long now = nowMillis * NANOS_PER_MILLI;
        if (limiter.debtNanos(now) >= RateLimiter.BURST_NANOS && !isResend(packet)) {
            return false;
        }
        limiter.charge((long) topic.length() + packet.payload().length, now);
        return true;
    }

    /**
     * Returns whether an earlier connection may already have published the message. Such a resend must not be rejected,
     * or the client might publish it again as a new message.
     */
    private boolean isResend(Publish packet) {
        return packet.dup() && repeatsLeft-- > 0;
    }
}
