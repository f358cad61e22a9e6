package io.covey.wire.channel;

import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.pacing.RateLimiter;
import io.covey.protocol.packet.Publish;
import io.covey.wire.settings.ClientLimits;
import java.util.concurrent.TimeUnit;

/**
 * Pauses a client that exceeds its publish rate and burst. Confined to the connection's event
 * loop.
 */
final class PublishRateLimiter {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    /** The longest pause. A pause must also be shorter than the client's Keep Alive timeout. */
    private static final long PAUSE_SECONDS_MAX = 60;

    private final RateLimiter limiter;
    private final long pauseMaxNanos;

    /** @param keepAliveSeconds the client's Keep Alive, or 0 for none */
    PublishRateLimiter(ClientLimits limits, int keepAliveSeconds) {
        limiter = new RateLimiter(limits.messagesPerSecond(), limits.bytesPerSecond());
        pauseMaxNanos =
                SECOND * (keepAliveSeconds == 0 ? PAUSE_SECONDS_MAX : Math.min(PAUSE_SECONDS_MAX, keepAliveSeconds));
    }

    /** Counts a PUBLISH and returns the pause in nanoseconds before the next one may be read, or 0. */
    long publish(Publish publish, long nowNanos) {
        limiter.charge((long) publish.topic().length() + publish.payload().length, nowNanos);
        long ahead = limiter.debtNanos(nowNanos) - RateLimiter.BURST_NANOS;
        return Math.max(0, Math.min(ahead, pauseMaxNanos));
    }

    static ProtocolViolation exceeded() {
        return new ProtocolViolation(
                ReasonCode.MESSAGE_RATE_TOO_HIGH, "MQTT 5.0, 3.14.2.1", "publish rate limit exceeded");
    }
}
