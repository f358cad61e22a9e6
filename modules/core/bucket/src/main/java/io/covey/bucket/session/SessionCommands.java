package io.covey.bucket.session;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.event.EventRecorder;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.ClientEvent;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.protocol.topic.EventKind;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Applies the session commands that do not modify the queue: subscription changes, incoming QoS 2 state, and queries.
 */
public final class SessionCommands {
    private final MemoryAccount memoryAccount;
    private final SubscriptionIndex index;
    private final SessionTable sessions;
    private final EventRecorder events;

    public SessionCommands(MemoryAccount memoryAccount, SubscriptionIndex index, SessionTable sessions) {
        this.memoryAccount = memoryAccount;
        this.index = index;
        this.sessions = sessions;
        this.events = sessions.events();
    }

    public Result subscribe(Command.Subscribe subscribe) {
        DurableState durable = sessions.findDurable(subscribe.clientId(), subscribe.epoch());
        if (durable == null || durable.session().isSinkQueue()) {
            return EmptyResults.FENCED;
        }
        QuotaReason quotaReason = memoryAccount.checkSessionQuota(bytesAdded(durable, subscribe.subscriptions()));
        if (quotaReason != null) {
            memoryAccount.countRejected();
            return new Result.QuotaExceeded(quotaReason);
        }
        List<Boolean> existed = new ArrayList<>(subscribe.subscriptions().size());
        for (Subscription subscription : subscribe.subscriptions()) {
            existed.add(durable.subscribe(subscription, index));
            if (events.wants(EventKind.SUBSCRIBED)) {
                events.record(durable.session(), new ClientEvent.Subscribed(subscription.filter(), subscription.qos()));
            }
        }
        sessions.update(durable.session());
        return new Result.SubscriptionsChanged(existed);
    }

    private static long bytesAdded(DurableState durable, List<Subscription> subscriptions) {
        Set<String> added = new HashSet<>();
        long bytes = 0;
        for (Subscription subscription : subscriptions) {
            String filter = subscription.filter();
            if (!durable.isSubscribed(filter) && added.add(filter)) {
                bytes += Subscriber.bytesOf(filter);
            }
        }
        return bytes;
    }

    public Result unsubscribe(Command.Unsubscribe unsubscribe) {
        DurableState durable = sessions.findDurable(unsubscribe.clientId(), unsubscribe.epoch());
        if (durable == null) {
            return EmptyResults.FENCED;
        }
        List<Boolean> existed = new ArrayList<>(unsubscribe.filters().size());
        for (String filter : unsubscribe.filters()) {
            Subscriber present = events.wants(EventKind.UNSUBSCRIBED) ? durable.subscriber(filter) : null;
            if (present != null) {
                events.record(
                        durable.session(),
                        new ClientEvent.Unsubscribed(
                                filter, present.subscription().qos()));
            }
            existed.add(durable.unsubscribe(filter, index)); // [MQTT-3.10.4-1]
        }
        sessions.update(durable.session());
        return new Result.SubscriptionsChanged(existed);
    }

    public Result identify(EventCommand.IdentifyClient identify) {
        SessionState session = sessions.find(identify.clientId(), identify.epoch());
        if (session == null || session.owner() == null) {
            return EmptyResults.FENCED;
        }
        session.identify(identify.client());
        sessions.update(session);
        return EmptyResults.DONE;
    }

    public Result receive(Command.ReceiveQos2 receive) {
        DurableState durable = sessions.findDurable(receive.clientId(), receive.epoch());
        if (durable == null) {
            return EmptyResults.FENCED;
        }
        InboundQos2State receipts = durable.receipts();
        long known = receipts.numberOf(receive.packetId());
        if (known != 0) { // [MQTT-4.3.3-10]
            return new Result.Qos2Received(known, receipts.floor(), true);
        }
        long number = receipts.add(receive.packetId());
        sessions.update(durable.session());
        return new Result.Qos2Received(number, receipts.floor(), false);
    }

    public Result release(Command.ReleaseQos2 release) {
        DurableState durable = sessions.findDurable(release.clientId(), release.epoch());
        if (durable == null) {
            return EmptyResults.FENCED;
        }
        InboundQos2State receipts = durable.receipts();
        long number = receipts.numberOf(release.packetId());
        if (number == 0) {
            return new Result.Qos2Released(false, 0, receipts.floor());
        }
        receipts.remove(release.packetId()); // [MQTT-4.3.3-12]
        sessions.update(durable.session());
        return new Result.Qos2Released(true, number, receipts.floor());
    }

    /** Finds connections that have missed a message, could take a waiting one, or owe a group a report. */
    public Result reconcile(Command.Reconcile reconcile) {
        List<String> behind = new ArrayList<>();
        List<String> fenced = new ArrayList<>();
        for (Command.Reconcile.ConnectionProgress progress : reconcile.sessions()) {
            SessionState session = sessions.find(progress.clientId(), progress.epoch());
            if (session == null || session.owner() == null) {
                fenced.add(progress.clientId());
                continue;
            }
            DurableState durable = session.durable();
            if (durable != null
                    && (durable.queue().nextSequence() > progress.nextSequence()
                            || durable.queue().canDispatch(session.window())
                            || durable.hasProgressDue())) {
                behind.add(progress.clientId());
            }
        }
        return new Result.Reconciled(behind, fenced);
    }

    public Result describe(Command.DescribeSession describe) {
        SessionState session = sessions.find(describe.clientId());
        if (session == null) {
            return new Result.SessionDescribed(null);
        }
        DurableState durable = session.durable();
        if (durable == null) {
            return new Result.SessionDescribed(new Result.SessionDescription(
                    session.clientId(),
                    session.epoch(),
                    session.owner(),
                    session.expirySeconds(),
                    session.disconnectedAtMillis(),
                    List.of(),
                    Result.QueueStatistics.NONE,
                    0));
        }
        DeliveryQueue queue = durable.queue();
        return new Result.SessionDescribed(new Result.SessionDescription(
                session.clientId(),
                session.epoch(),
                session.owner(),
                session.expirySeconds(),
                session.disconnectedAtMillis(),
                durable.subscriptions(),
                new Result.QueueStatistics(
                        queue.messages(),
                        queue.bytes(),
                        queue.oldestPublishedAtMillis(),
                        queue.inFlight(),
                        queue.droppedByLimit(),
                        queue.droppedByExpiry()),
                durable.receipts().size()));
    }
}
