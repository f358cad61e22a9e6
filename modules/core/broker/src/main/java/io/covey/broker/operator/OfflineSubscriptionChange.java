package io.covey.broker.operator;

import io.covey.broker.lane.Lane;
import io.covey.broker.lane.Lanes;
import io.covey.broker.retained.RetainedReads;
import io.covey.broker.runtime.ShardLimits;
import io.covey.broker.runtime.ShardStatus;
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
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Subscribes or unsubscribes an offline session at an operator's request. As with a SUBSCRIBE, it completes when all
 * nodes know the subscription and the retained messages are queued. These fill at most a quarter of the queue, to leave
 * space for other messages. A Shared Subscription takes effect when the client next connects and joins the group.
 * Confined to the shard's event loop.
 */
final class OfflineSubscriptionChange {
    /** The maximum number of concurrent reads of retained messages. */
    private static final int READS_MAX = 8;

    private static final int[] NO_IDS = {};

    private final EventLoop loop;
    private final ShardStatus status;
    private final ShardLimits limits;
    private final Lanes lanes;
    private final RetainedReads retainedReads;
    private final String clientId;
    private final long epoch;
    private final SubscriptionChange change;
    private final Consumer<@Nullable ReasonCode> done;
    private boolean answered;
    private boolean wantsRetained;
    private boolean full;
    private int nextPartition;
    private int endPartition;
    private int reading;

    OfflineSubscriptionChange(
            EventLoop loop,
            ShardStatus status,
            ShardLimits limits,
            Lanes lanes,
            RetainedReads retainedReads,
            String clientId,
            long epoch,
            SubscriptionChange change,
            Consumer<@Nullable ReasonCode> done) {
        this.loop = loop;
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
        loop.schedule(1_000L * ClientSearch.MILLIS_MAX, () -> report(null));
        Command command = change.removes()
                ? new Command.Unsubscribe(clientId, epoch, List.of(filter()))
                : new Command.Subscribe(clientId, epoch, List.of(subscription()));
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
            int handling = change.request().retainHandling();
            wantsRetained = handling == 0 || handling == 1 && !changed.existed().get(0);
        }
    }

    private void live() {
        if (answered) {
            return;
        }
        if (wantsRetained && change.request().qos() != QoS.AT_MOST_ONCE && !TopicFilters.isShared(filter())) {
            boolean all = TopicFilters.hasWildcard(filter());
            nextPartition = all ? 0 : lanes.partitionOfTopic(filter());
            endPartition = all ? lanes.count() : nextPartition + 1;
        }
        readOn();
    }

    private void readOn() {
        while (!full && reading < READS_MAX && nextPartition < endPartition) {
            read(nextPartition++, "");
        }
        if (reading == 0) {
            report(ReasonCode.granted(change.request().qos()));
        }
    }

    private void read(int partition, String after) {
        reading++;
        retainedReads.read(partition, filter(), after, page -> {
            List<Command.EnqueueRetained.Item> items = new ArrayList<>();
            for (Message message : page.messages()) {
                QoS qos = message.qos().min(change.request().qos());
                if (qos != QoS.AT_MOST_ONCE) {
                    items.add(new Command.EnqueueRetained.Item(message, qos, true, NO_IDS, true));
                }
            }
            Runnable next = () -> {
                reading--;
                if (page.more() && !full) {
                    read(partition, page.after());
                } else {
                    readOn();
                }
            };
            if (items.isEmpty() || answered) {
                next.run();
            } else {
                lane().submit(
                                new Command.EnqueueRetained(clientId, epoch, items),
                                true,
                                result -> queued(result, next));
            }
        });
    }

    private void queued(Result result, Runnable next) {
        if (result instanceof Result.Dispatched handed) {
            full = handed.waiting() > limits.queueLimits().messagesMax() / 4;
            next.run();
        } else {
            report(null);
        }
    }

    private void report(@Nullable ReasonCode reason) {
        if (!answered) {
            answered = true;
            full = true; // stops further reads
            done.accept(reason);
        }
    }
}
