package io.covey.bridge.relay;

import io.covey.bridge.settings.BridgeSettings;
import io.covey.protocol.pacing.Backoff;
import io.covey.protocol.pacing.RateLimiter;

/**
 * Decides how fast a bridge sends: the configured rate limit, and the backoff after the remote broker has rejected a
 * message temporarily.
 *
 * <p>A rejected message is overtaken if a later one is already in flight and is accepted. Therefore only one message per
 * topic is in flight while rejections are likely: during the first burst of a connection, and after a rejection.
 */
final class SendThrottle {
    private static final long MICROS_PER_SECOND = 1_000_000;
    private static final long NANOS_PER_MICRO = 1_000;
    private static final Backoff PAUSE_MICROS = new Backoff(20_000, 5 * MICROS_PER_SECOND);

    /** The maximum credit for a timer that fires late, so that the configured rate is still reached. */
    private static final long CREDIT_MICROS = 5_000;

    /** How long after a rejection only one message per topic is in flight. */
    private static final long SERIAL_MICROS = 600 * MICROS_PER_SECOND;

    /** The first burst ends after this many messages or this time. Cloud services throttle at about 100 a second. */
    private static final int FIRST_BURST_MESSAGES = 256;

    private static final long FIRST_BURST_MICROS = MICROS_PER_SECOND;
    private static final int ACCEPTED_PER_WINDOW_STEP = 16;

    private final RateLimiter rate;
    private int pausesInRow;
    private long pausedUntilMicros = Long.MIN_VALUE;
    private long serialUntilMicros = Long.MIN_VALUE;
    private boolean throttled;
    private int acceptedInRow;
    private boolean firstBurst;
    private int burstMessages;
    private long burstBeganMicros;

    SendThrottle(BridgeSettings.Limits limits) {
        rate = new RateLimiter(limits.messagesPerSecond(), limits.bytesPerSecond());
    }

    /** @param canReject whether the protocol version has reason codes */
    void connected(boolean canReject) {
        firstBurst = canReject;
        burstMessages = 0;
    }

    /** Returns false while messages can be sent at full speed; the caller then need not read the clock. */
    boolean isActive() {
        return !rate.isUnlimited() || throttled || firstBurst;
    }

    /** Returns how long the next message has to wait. */
    long delayMicros(long nowMicros) {
        long rateMicros = (rate.debtNanos(nowMicros * NANOS_PER_MICRO) + NANOS_PER_MICRO - 1) / NANOS_PER_MICRO;
        return Math.max(rateMicros, pausedUntilMicros > nowMicros ? pausedUntilMicros - nowMicros : 0);
    }

    void sent(long nowMicros, long packetBytes) {
        rate.charge(packetBytes, (nowMicros - CREDIT_MICROS) * NANOS_PER_MICRO);
    }

    /** Returns whether at most one message per topic may be unacknowledged. */
    boolean isSerial() {
        return throttled || firstBurst;
    }

    /** Returns how many messages may be in flight. */
    int window(int receiveMaximum) {
        return throttled ? Math.min(receiveMaximum, 1 + acceptedInRow / ACCEPTED_PER_WINDOW_STEP) : receiveMaximum;
    }

    /** @param backlog whether more messages are waiting or in flight */
    void accepted(long nowMicros, boolean backlog) {
        pausesInRow = 0;
        if (throttled) {
            acceptedInRow++;
            throttled = nowMicros < serialUntilMicros;
        } else if (!backlog) {
            burstMessages = 0;
        } else if (burstMessages++ == 0) {
            burstBeganMicros = nowMicros;
        } else if (burstMessages >= FIRST_BURST_MESSAGES || nowMicros - burstBeganMicros >= FIRST_BURST_MICROS) {
            firstBurst = false;
        }
    }

    void rejected(long nowMicros) {
        throttled = true;
        firstBurst = true;
        burstMessages = 0;
        acceptedInRow = 0;
        serialUntilMicros = nowMicros + SERIAL_MICROS;
        if (nowMicros >= pausedUntilMicros) { // the rejections of one window count once
            pausedUntilMicros = nowMicros + PAUSE_MICROS.delay(++pausesInRow);
        }
    }
}
