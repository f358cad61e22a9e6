package io.covey.wire;

import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.Publish;
import io.covey.protocol.ReasonCode;
import java.util.concurrent.TimeUnit;

/** How fast one client publishes. What it may publish in a second it may send at once. Owned by the connection's loop. */
final class PublishRateLimiter {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    /** The longest pause; a client may have to send a packet within 1.5 times its Keep Alive. */
    private static final long PAUSE_SECONDS_MAX = 60;

    private final ClientLimits limits;
    private final long pauseMaxNanos;

    /** Each publish moves these times on by its share of a second. */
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

    /** Counts a PUBLISH. Returns how long the client has to wait before its next one; 0 where it may go on. */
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
                ReasonCode.MESSAGE_RATE_TOO_HIGH, "MQTT 5.0, 3.14.2.1", "it publishes more in a second than it may");
    }
}
