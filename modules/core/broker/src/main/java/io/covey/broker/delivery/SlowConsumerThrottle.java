package io.covey.broker.delivery;

import io.covey.broker.link.ShardMessage;
import io.covey.broker.runtime.RepeatingTimer;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.spi.BrokerEvents;
import io.covey.control.EventLoop;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Holds back this shard's publishes that match the Topic Filters which {@link SlowConsumers} announces, here or on
 * another shard. Confined to the shard's event loop.
 */
@NullMarked
public final class SlowConsumerThrottle {
    /** An announcement expires unless it is renewed, because its shard may fail, and the next one may be lost. */
    private static final int EXPIRY_MILLIS = 300;

    /** How long all slow consumers together may hold back this shard's publishers, since their pauses add up. */
    static final int BUDGET_MILLIS = 2 * SlowConsumers.BUDGET_MILLIS;

    /** A wait ends with the timer, so it does not begin with less budget than the timer's interval. */
    private static final int WAIT_MILLIS_MIN = 100;

    private final EventLoop loop;
    private final ShardStatus status;
    private final BrokerEvents events;
    private final Map<ShardAddress, Announcement> announcements = new LinkedHashMap<>();
    private final RepeatingTimer expiry;
    private final PauseBudget budget;

    /** At most one callback per publisher, whose pending publishes count in the memory account. */
    private List<Runnable> waiting = new ArrayList<>();

    private record Announcement(List<String> filters, long untilMillis) {}

    public SlowConsumerThrottle(EventLoop loop, ShardStatus status, BrokerEvents events) {
        this.loop = loop;
        this.status = status;
        this.events = events;
        this.budget = new PauseBudget(loop, BUDGET_MILLIS);
        this.expiry = new RepeatingTimer(loop, status, () -> !announcements.isEmpty(), this::expire);
    }

    /** Replaces the filters of a shard. Must not be called from within a call of a connection. */
    public void announced(ShardMessage.FullQueues full) {
        Announcement before = full.filters().isEmpty()
                ? announcements.remove(full.from())
                : announcements.put(
                        full.from(), new Announcement(full.filters(), loop.monotonicMillis() + EXPIRY_MILLIS));
        expiry.schedule();
        if (before != null && !full.filters().containsAll(before.filters)) {
            resume();
        }
    }

    /** Returns whether a QoS 1 or 2 message on this topic has to wait. */
    public boolean blocks(String topic) {
        if (announcements.isEmpty() || budget.leftMillis() < WAIT_MILLIS_MIN) {
            return false;
        }
        for (Announcement announcement : announcements.values()) {
            for (String filter : announcement.filters) {
                if (TopicFilters.matches(filter, topic)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Runs the callback once, when a filter is withdrawn or the budget is used up. The message may be blocked again. */
    public void await(Runnable retry) {
        waiting.add(retry);
        budget.setRunning(true); // [bounded waits]
        events.slowConsumerThrottled();
    }

    private void expire() {
        long now = loop.monotonicMillis();
        boolean expired = announcements.values().removeIf(announcement -> announcement.untilMillis <= now);
        if (expired || budget.leftMillis() < WAIT_MILLIS_MIN) {
            resume();
        }
    }

    private void resume() {
        List<Runnable> resumed = waiting;
        waiting = new ArrayList<>();
        budget.setRunning(false);
        for (Runnable retry : resumed) {
            if (status.mayServe()) {
                retry.run();
            }
        }
    }
}
