package io.covey.broker.tenant;

import io.covey.broker.runtime.BackPressureSource;
import io.covey.control.EventLoop;
import io.covey.protocol.pacing.RateLimiter;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Limits one tenant's publishes on one shard to its share of the rates. A publish may overdraw them, so that a large one cannot wait forever.
 * Paused clients are
 * resumed in turn. Confined to the shard's event loop.
 */
final class TenantThrottle implements BackPressureSource {
    private static final int TICK_MICROS = 10_000;

    /** A message counts as this many bytes of its limiter, because a shard's share may be below one per second. */
    private static final int MESSAGE_UNITS = 16;

    private final EventLoop loop;
    private final ArrayDeque<Paused> paused = new ArrayDeque<>(0);
    private RateLimiter messages = new RateLimiter(0, 0);
    private RateLimiter bytes = new RateLimiter(0, 0);
    private boolean scheduled;

    TenantThrottle(EventLoop loop) {
        this.loop = loop;
    }

    private long nowNanos() {
        return loop.monotonicMillis() * 1_000_000;
    }

    /** Sets the rates, of which 0 is unlimited. */
    void setRates(double messagesPerSecond, double bytesPerSecond) {
        messages = messages.withByteRate((int) Math.ceil(messagesPerSecond * MESSAGE_UNITS), nowNanos());
        bytes = bytes.withByteRate((int) Math.ceil(bytesPerSecond), nowNanos());
    }

    /** Returns the rate that is used up, or null if a publish may start. */
    @Nullable
    TenantResource exhausted() {
        if (isExhausted(messages)) {
            return TenantResource.MESSAGE_RATE;
        }
        return isExhausted(bytes) ? TenantResource.BYTE_RATE : null;
    }

    private boolean isExhausted(RateLimiter rate) {
        return !rate.isUnlimited() && rate.debtNanos(nowNanos()) >= RateLimiter.BURST_NANOS;
    }

    void charge(long size) {
        if (!messages.isUnlimited() || !bytes.isUnlimited()) {
            long now = nowNanos();
            messages.charge(MESSAGE_UNITS, now);
            bytes.charge(size, now);
        }
    }

    /** Returns whether nobody waits, and a new throttle would not allow more than this one. */
    boolean isIdle() {
        return paused.isEmpty() && exhausted() == null;
    }

    @Override
    public void resumeLater(Paused connection) {
        paused.add(connection);
        schedule();
    }

    private void schedule() {
        if (!scheduled && !paused.isEmpty()) {
            scheduled = true;
            loop.schedule(TICK_MICROS, this::tick);
        }
    }

    private void tick() {
        scheduled = false;
        for (int i = paused.size(); i > 0 && exhausted() == null; i--) {
            paused.remove().resume();
        }
        schedule();
    }
}
