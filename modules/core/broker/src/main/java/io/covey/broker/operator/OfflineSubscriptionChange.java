package io.covey.broker.operator;

import io.covey.broker.lane.Lane;
import io.covey.broker.lane.Lanes;
import io.covey.broker.retained.RetainedReads;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.runtime.ShardLimits;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.subscribe.ShardSubscriptions;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.connection.subscribe.SubscriptionChange;
import io.covey.control.EventLoop;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.Subscription;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Subscribes or unsubscribes an offline session at an operator's request. As with a SUBSCRIBE, it completes when all
 * nodes know the subscription and the retained messages are queued. If memory is exhausted, they fill a quarter of the
 * queue, or the request times out, the session's next connection gets the rest through a {@link Result.RetainedCursor}.
 * A Shared Subscription takes effect when the client next connects and joins the group. Confined to the shard's event
 * loop.
 */
final class OfflineSubscriptionChange {
    /** The maximum number of concurrent reads of retained messages. */
    private static final int READS_MAX = 8;

    private static final int[] NO_IDS = {};

    private final EventLoop loop;
    private final ShardClock clock;
    private final ShardStatus status;
    private final ShardLimits limits;
    private final Lanes lanes;
    private final RetainedReads retainedReads;
    private final String clientId;
    private final long epoch;
    private final SubscriptionChange change;
    private final Consumer<@Nullable ReasonCode> done;
    private boolean answered;
    private boolean withCursor;
    private boolean readsRetained;
    private boolean searching;
    /** The time from which every node queues the live messages of the subscription. */
    private long liveMillis;

    private int nextPartition;
    private int endPartition;
    /** The number of partitions with a read in flight or a waiting chunk. */
    private int reading;

    /** Only the first is in flight, because a later chunk's cursor would pass a rejected one. */
    private final ArrayDeque<Chunk> chunks = new ArrayDeque<>();

    /** The last queued topic of each partition. */
    private Map<Integer, String> lastTopics = Map.of();

    /**
     * The messages of one page.
     *
     * @param next where the partition's next page begins, or null after the last
     */
    private record Chunk(
            int partition,
            List<Command.EnqueueRetained.Item> items,
            @Nullable String next) {}

    OfflineSubscriptionChange(
            EventLoop loop,
            ShardClock clock,
            ShardStatus status,
            ShardLimits limits,
            Lanes lanes,
            RetainedReads retainedReads,
            String clientId,
            long epoch,
            SubscriptionChange change,
            Consumer<@Nullable ReasonCode> done) {
        this.loop = loop;
        this.clock = clock;
        this.status = status;
        this.limits = limits;
        this.lanes = lanes;
        this.retainedReads = retainedReads;
        this.clientId = clientId;
        this.epoch = epoch;
        this.change = change;
        this.done = done;
    }

    void begin() {
        if (!status.takesClients()) {
            report(null);
            return;
        }
        loop.schedule(1_000L * ClientSearch.MILLIS_MAX, this::interrupt);
        withCursor = ShardSubscriptions.keepsCursors(clientId);
        Command command = change.removes()
                ? new Command.Unsubscribe(clientId, epoch, List.of(filter()))
                : new Command.Subscribe(clientId, epoch, List.of(subscription()), withCursor);
        lane().submit(command, true, new Lane.RouteWaiter(this::stored, this::live));
    }

    private Lane lane() {
        return lanes.lane(lanes.partitionOfClient(clientId));
    }

    private String filter() {
        return change.request().filter();
    }

    private Subscription subscription() {
        SubscriptionRequest request = change.request();
        boolean keepsRetain = request.retainAsPublished()
                || limits.sessionSettings().retainAsPublished().match(clientId);
        boolean queuesQos0 =
                limits.sessionSettings().extensions().queuesQos0() && !TopicFilters.isShared(request.filter());
        return new Subscription(
                request.filter(),
                request.qos(),
                request.noLocal(),
                keepsRetain,
                request.retainHandling(),
                0,
                false,
                queuesQos0);
    }

    private void stored(Result result) {
        if (result instanceof Result.QuotaExceeded) {
            report(ReasonCode.QUOTA_EXCEEDED);
        } else if (!(result instanceof Result.SubscriptionsChanged changed)) {
            report(null); // a later connection has the session
        } else if (change.removes()) {
            if (TopicFilters.isShared(filter())) { // the group would otherwise keep queueing for this member
                Command leave = new SharedCommand.Leave(filter(), clientId, SharedCommand.Leave.ANY_INCARNATION, epoch);
                lanes.lane(lanes.partitionOfShared(filter())).submit(leave, true, left -> {});
            }
            report(changed.existed().get(0) ? ReasonCode.SUCCESS : ReasonCode.NO_SUBSCRIPTION_EXISTED);
        } else {
            readsRetained = Result.RetainedCursor.isNeeded(
                    subscription(), changed.existed().get(0));
        }
    }

    private void live() {
        if (answered) {
            return;
        }
        if (!readsRetained) {
            report(granted());
            return;
        }
        searching = true;
        liveMillis = clock.notBeforeArrivedMillis();
        boolean all = TopicFilters.hasWildcard(filter());
        nextPartition = all ? 0 : lanes.partitionOfTopic(filter());
        endPartition = all ? lanes.count() : nextPartition + 1;
        readOn();
    }

    private ReasonCode granted() {
        return ReasonCode.granted(change.request().qos());
    }

    private void readOn() {
        while (reading < READS_MAX && nextPartition < endPartition) {
            reading++;
            read(nextPartition++, "");
        }
        if (reading == 0) {
            if (withCursor) {
                lane().submit(new Command.FinishRetained(clientId, epoch, List.of(filter())), false, _ -> {});
            }
            report(granted());
        }
    }

    private void read(int partition, String after) {
        retainedReads.read(partition, filter(), after, page -> {
            if (answered) {
                return;
            }
            List<Command.EnqueueRetained.Item> items = new ArrayList<>();
            for (Message message : page.messages()) {
                QoS qos = message.qos().min(change.request().qos());
                if (qos != QoS.AT_MOST_ONCE) {
                    items.add(new Command.EnqueueRetained.Item(message, qos, true, NO_IDS, true));
                }
            }
            Chunk chunk = new Chunk(partition, items, page.more() ? page.after() : null);
            if (items.isEmpty()) {
                readAfter(chunk);
            } else {
                chunks.add(chunk);
                if (chunks.size() == 1) {
                    enqueue(chunk);
                }
            }
        });
    }

    private void readAfter(Chunk chunk) {
        if (chunk.next != null) {
            read(chunk.partition, chunk.next);
        } else {
            reading--;
            readOn();
        }
    }

    private void enqueue(Chunk chunk) {
        Map<Integer, String> advanced = new TreeMap<>(lastTopics);
        advanced.put(chunk.partition, chunk.items.getLast().message().topic());
        lane().submit(enqueueCommand(chunk.items, advanced), true, result -> enqueued(result, advanced));
    }

    private Command enqueueCommand(List<Command.EnqueueRetained.Item> items, Map<Integer, String> position) {
        return new Command.EnqueueRetained(
                clientId,
                epoch,
                items,
                withCursor
                        ? List.of(new Result.RetainedCursor(filter(), liveMillis, List.copyOf(position.values())))
                        : List.of());
    }

    private void enqueued(Result result, Map<Integer, String> advanced) {
        if (answered) {
            return;
        }
        if (result instanceof Result.QuotaExceeded) {
            // Records liveMillis, so that the next connection skips the values that are queued as live messages.
            lane().submit(enqueueCommand(List.of(), lastTopics), true, _ -> interrupt());
        } else if (!(result instanceof Result.Dispatched dispatched)) {
            interrupt(); // a later connection has the session
        } else if (dispatched.waiting() > limits.queueLimits().messagesMax() / 4) {
            report(granted());
        } else {
            lastTopics = advanced;
            Chunk queued = chunks.remove();
            if (!chunks.isEmpty()) {
                enqueue(chunks.element());
            }
            readAfter(queued);
        }
    }

    /** Stops early. A search with a cursor succeeds, because the next connection continues it and a retry would not. */
    private void interrupt() {
        report(searching && withCursor ? granted() : null);
    }

    private void report(@Nullable ReasonCode reason) {
        if (!answered) {
            answered = true;
            chunks.clear();
            done.accept(reason);
        }
    }
}
