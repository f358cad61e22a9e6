package io.covey.broker.delivery;

import io.covey.broker.link.Channels;
import io.covey.broker.link.ShardMessage;
import io.covey.broker.runtime.RepeatingTimer;
import io.covey.broker.runtime.ShardStatus;
import io.covey.control.EventLoop;
import io.covey.control.NodeLink;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.ShardAddress;
import io.covey.routing.Subscription;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Applies back-pressure for this shard's transient sessions whose queues are full [no silent gap]. It announces their
 * Topic Filters to the {@link SlowConsumerThrottle} of each shard that publishes here. Each client has a budget of time
 * for that, so a hung one blocks no publisher for long [bounded waits]. Confined to the shard's event loop.
 */
@NullMarked
public final class SlowConsumers {
    /** How long one client may pause its publishers. */
    static final int BUDGET_MILLIS = 2_000;

    /** Each publish to this shard is matched against all announced filters, so they are limited. */
    static final int FILTERS_MAX = 256;

    private static final int FILTER_CHARACTERS_MAX = 64 << 10;

    private final ShardAddress self;
    private final EventLoop loop;
    private final ShardStatus status;
    private final NodeLink link;
    private final Channels channels;
    private final SlowConsumerThrottle local;
    private final Set<Budget> pausing = new LinkedHashSet<>();
    private final RepeatingTimer renewal;
    private boolean announcing;

    /** The connection of a transient session. */
    public interface Client {
        List<Subscription> subscriptions();

        /** Disconnects the client with 0x97, unless its connection has closed. */
        void closeForFullQueue();
    }

    public SlowConsumers(
            ShardAddress self,
            EventLoop loop,
            ShardStatus status,
            NodeLink link,
            Channels channels,
            SlowConsumerThrottle local) {
        this.self = self;
        this.loop = loop;
        this.status = status;
        this.link = link;
        this.channels = channels;
        this.local = local;
        this.renewal = new RepeatingTimer(loop, status, () -> !pausing.isEmpty(), this::renew);
    }

    /** Creates the budget of a client whose queue is full for the first time. */
    public Budget budgetOf(Client client) {
        return new Budget(client);
    }

    private void renew() {
        pausing.removeIf(Budget::isUsedUp);
        announce();
    }

    /** Defers the announcement, because it resumes publishers, and the caller is within a call of a connection. */
    private void changed() {
        if (!announcing) {
            announcing = true;
            loop.atEndOfTurn(() -> {
                announcing = false;
                announce();
            });
        }
        renewal.schedule();
    }

    private void announce() {
        if (!status.mayServe()) {
            return;
        }
        ShardMessage.FullQueues full = new ShardMessage.FullQueues(self, filters());
        for (ShardAddress sender : channels.senders()) {
            link.send(sender, full);
        }
        local.announced(full);
    }

    private List<String> filters() {
        Set<String> filters = new LinkedHashSet<>();
        int characters = 0;
        for (Budget budget : pausing) {
            for (Subscription subscription : budget.client.subscriptions()) {
                String filter = subscription.filter();
                if (filters.size() == FILTERS_MAX || characters >= FILTER_CHARACTERS_MAX) {
                    return List.copyOf(filters);
                }
                if (subscription.qos() != QoS.AT_MOST_ONCE && !TopicFilters.isShared(filter) && filters.add(filter)) {
                    characters += filter.length();
                }
            }
        }
        return List.copyOf(filters);
    }

    /** The time for which one client may still pause its publishers. */
    public final class Budget {
        private final Client client;

        private final PauseBudget time = new PauseBudget(loop, BUDGET_MILLIS);
        private boolean closing;

        private Budget(Client client) {
            this.client = client;
        }

        /**
         * Handles a message that has entered a full queue.
         *
         * @param atLimit false if only memory is short. The memory account then chooses whom to disconnect, and when
         * @param stalled whether the client has acknowledged nothing for seconds. It then pauses nobody,
         *     because it is unlikely to drain its queue
         */
        public void queueFull(boolean atLimit, boolean stalled) {
            if (!time.isRunning()) {
                time.setRunning(true);
                if (stalled) {
                    time.exhaust();
                } else {
                    pausing.add(this);
                    changed();
                }
            }
            if (atLimit && isUsedUp()) {
                disconnect();
            }
        }

        /** Resumes the publishers, because the queue has drained or its session has ended. */
        public void queueDrained() {
            time.setRunning(false);
            if (pausing.remove(this)) {
                changed();
            }
        }

        /** Disconnects the client at the end of the turn, because no connection may close during a delivery. */
        public void disconnect() {
            if (!closing) {
                closing = true;
                loop.atEndOfTurn(() -> {
                    if (status.mayServe()) {
                        client.closeForFullQueue();
                    }
                });
            }
        }

        private boolean isUsedUp() {
            return time.leftMillis() == 0;
        }
    }
}
