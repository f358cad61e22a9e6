package io.covey.wire.channel;

import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Publish;
import io.covey.wire.settings.ClientLimits;
import java.util.concurrent.TimeUnit;

/**
 * Limits the publish rate of one client, and allows a burst of one second's quota. Confined to the connection's event
 * loop.
 */
final class PublishRateLimiter {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    /** The longest pause. A pause must also be shorter than the client's Keep Alive timeout. */
    private static final long PAUSE_SECONDS_MAX = 60;

    private final ClientLimits limits;
    private final long pauseMaxNanos;

    /**
     * The limiter's virtual times for messages and bytes. Each publish advances them by its cost at the permitted rate.
     */
    private long messagesPaidNanos;

    private long bytesPaidNanos;

    /** @param keepAliveSeconds the client's Keep Alive, or 0 for none */
    PublishRateLimiter(ClientLimits limits, int keepAliveSeconds, long nowNanos) {
        this.limits = limits;
        pauseMaxNanos =
                SECOND * (keepAliveSeconds == 0 ? PAUSE_SECONDS_MAX : Math.min(PAUSE_SECONDS_MAX, keepAliveSeconds));
        messagesPaidNanos = nowNanos;
        bytesPaidNanos = nowNanos;
    }

    /** Counts a PUBLISH and returns the pause in nanoseconds before the next one may be read, or 0. */
    long publish(Publish publish, long nowNanos) {
        long bytes = (long) publish.topic().length() + publish.payload().length;
        messagesPaidNanos = Math.max(messagesPaidNanos, nowNanos) + share(1, limits.messagesPerSecond());
        bytesPaidNanos = Math.max(bytesPaidNanos, nowNanos) + share(bytes, limits.bytesPerSecond());
        long ahead = Math.max(messagesPaidNanos, bytesPaidNanos) - nowNanos - SECOND;
        return Math.max(0, Math.min(ahead, pauseMaxNanos));
    }

    private static long share(long count, int perSecond) {
        return perSecond == ClientLimits.NO_LIMIT ? 0 : count * SECOND / perSecond;
    }

    static ProtocolViolation exceeded() {
        return new ProtocolViolation(
                ReasonCode.MESSAGE_RATE_TOO_HIGH, "MQTT 5.0, 3.14.2.1", "publish rate limit exceeded");
    }
}
