package io.covey.broker.tenant;

import io.covey.broker.runtime.BackPressureSource;
import io.covey.control.EventLoop;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Limits one tenant's publishes on one shard to its share of the rates, with two token buckets. Paused clients are
 * resumed in turn. Confined to the shard's event loop.
 */
final class TenantThrottle implements BackPressureSource {
    private static final int TICK_MICROS = 10_000;

    private final EventLoop loop;
    private final Tokens messages = new Tokens();
    private final Tokens bytes = new Tokens();
    private final ArrayDeque<Paused> paused = new ArrayDeque<>(0);
    private long refilledMillis;
    private boolean scheduled;

    /** Holds at most one second's allowance. A publish may overdraw it, so that a large one cannot wait forever. */
    private static final class Tokens {
        /** 0 is unlimited. */
        private double perSecond;

        private double available;

        void setRate(double rate) {
            available = perSecond == 0 ? rate : Math.min(available, rate);
            perSecond = rate;
        }

        void refill(long millis) {
            available = Math.min(perSecond, available + perSecond * millis / 1_000);
        }

        boolean isEmpty() {
            return perSecond > 0 && available <= 0;
        }
    }

    TenantThrottle(EventLoop loop) {
        this.loop = loop;
        this.refilledMillis = loop.monotonicMillis();
    }

    void setRates(double messagesPerSecond, double bytesPerSecond) {
        refill();
        messages.setRate(messagesPerSecond);
        bytes.setRate(bytesPerSecond);
    }

    /** Returns the rate that is used up, or null if a publish may start. */
    @Nullable
    TenantResource exhausted() {
        refill();
        if (messages.isEmpty()) {
            return TenantResource.MESSAGE_RATE;
        }
        return bytes.isEmpty() ? TenantResource.BYTE_RATE : null;
    }

    private void refill() {
        long elapsed = loop.monotonicMillis() - refilledMillis;
        if (elapsed > 0) {
            refilledMillis += elapsed;
            messages.refill(elapsed);
            bytes.refill(elapsed);
        }
    }

    void charge(long size) {
        messages.available--;
        bytes.available -= size;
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
