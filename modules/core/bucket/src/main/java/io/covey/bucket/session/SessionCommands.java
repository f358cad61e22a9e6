package io.covey.bucket.session;

import io.covey.bucket.command.AccessCommand;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.event.EventRecorder;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.DeliveryWait;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.MemoryShare;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.model.event.ClientEvent;
import io.covey.bucket.outbox.Outbox;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.topic.EventKind;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies the session commands that do not modify the queue: subscription changes, incoming QoS 2 state, and queries.
 */
public final class SessionCommands {
    private final MemoryAccount memoryAccount;
    private final SubscriptionIndex index;
    private final SessionTable sessions;
    private final Outbox outbox;
    private final EventRecorder events;

    public SessionCommands(MemoryAccount memoryAccount, SubscriptionIndex index, SessionTable sessions, Outbox outbox) {
        this.memoryAccount = memoryAccount;
        this.index = index;
        this.sessions = sessions;
        this.outbox = outbox;
        this.events = sessions.events();
    }

    public Result subscribe(Command.Subscribe subscribe, long nowMillis) {
        DurableState durable = sessions.findDurable(subscribe.clientId(), subscribe.epoch());
        if (durable == null || durable.session().isSinkQueue() || SessionKind.isWithheld(subscribe.clientId())) {
            return EmptyResults.FENCED;
        }
        long added = bytesAdded(durable, subscribe.subscriptions());
        boolean overShare = added > 0
                && !memoryAccount.limits().admits(MemoryShare.SUBSCRIPTIONS, durable.excessBytesWith(added) == 0);
        QuotaReason quotaReason = overShare ? QuotaReason.NODE : memoryAccount.checkSessionQuota(added);
        if (quotaReason != null) {
            memoryAccount.countRejected();
            return new Result.QuotaExceeded(quotaReason);
        }
        sessions.membership().leave(durable);
        List<Boolean> existed = new ArrayList<>(subscribe.subscriptions().size());
        for (Subscription subscription : subscribe.subscriptions()) {
            boolean replaced = durable.subscribe(subscription, index);
            existed.add(replaced);
            if (subscribe.withCursors()) {
                sessions.cursors().subscribed(durable.clientId(), subscription, replaced, nowMillis);
            }
            if (events.wants(EventKind.SUBSCRIBED)) {
                events.record(durable.session(), new ClientEvent.Subscribed(subscription.filter(), subscription.qos()));
            }
        }
        sessions.membership().join(durable, nowMillis);
        sessions.update(durable.session());
        return new Result.SubscriptionsChanged(existed);
    }

    public Result finishRetained(Command.FinishRetained finish) {
        if (sessions.findDurable(finish.clientId(), finish.epoch()) == null) {
            return EmptyResults.FENCED;
        }
        finish.filters().forEach(filter -> sessions.cursors().remove(finish.clientId(), filter));
        return EmptyResults.DONE;
    }

    /** Creates a session with all its subscriptions, or changes nothing. */
    public Result prepare(Command.PrepareSession prepare, long nowMillis) {
        SessionState present = sessions.findUnexpired(prepare.clientId(), nowMillis);
        if (present != null) {
            DurableState existing = present.durable();
            boolean hasOtherOwner = memoryAccount.hasFormat(FormatVersion.RESERVED_CLIENT_IDS)
                    && !prepare.user().isEmpty()
                    && !prepare.user().equals(present.user());
            return new Result.SessionPrepared(
                    false,
                    existing != null
                            && !hasOtherOwner
                            && prepare.subscriptions().stream().allMatch(each -> existing.isSubscribed(each.filter())));
        }
        QuotaReason quotaReason = checkQuota(prepare);
        if (quotaReason != null) {
            memoryAccount.countRejected();
            return new Result.QuotaExceeded(quotaReason);
        }
        DurableState durable = sessions.addPrepared(prepare, nowMillis);
        prepare.subscriptions().forEach(subscription -> durable.subscribe(subscription, index));
        sessions.membership().join(durable, nowMillis);
        sessions.update(durable.session());
        return new Result.SessionPrepared(true, true);
    }

    /** Gives a session that an import has just prepared the Packet Identifiers that await its client's PUBREL. */
    public void importUnreleased(DurableState durable, List<Integer> packetIds) {
        packetIds.forEach(packetId -> durable.growingReceipts().addImported(packetId));
        sessions.doubtQos2State(durable.session()); // the other broker may have continued after it saved the session
        sessions.update(durable.session());
    }

    /** Applies {@link AccessCommand.ReserveClientId}. */
    public Result reserve(AccessCommand.ReserveClientId reserve) {
        SessionState session = sessions.find(reserve.clientId());
        if (session != null && reserve.user().equals(session.user())) {
            session.setIdClaim(SessionState.IdClaim.CONFIRMED);
            sessions.reservedIds().limit(reserve.bytesMax());
        }
        return EmptyResults.DONE;
    }

    /** Applies {@link AccessCommand.FindReservation}. */
    public Result find(AccessCommand.FindReservation query) {
        String owner = sessions.reservedIds().ownerOf(query.clientId());
        return owner == null ? Result.Owners.NOT_FOUND : new Result.Owners(true, List.of(owner));
    }

    /** Changes the user who may open a session, or use a reserved client id. A connection that has the session keeps it. */
    public Result bind(Command.BindSession bind, long nowMillis) {
        SessionState session = sessions.findUnexpired(bind.clientId(), nowMillis);
        if (session == null && sessions.reservedIds().remove(bind.clientId())) {
            if (!bind.user().equals(Command.OpenSession.ANONYMOUS)) {
                sessions.reservedIds().add(bind.clientId(), bind.user(), nowMillis);
            }
            return EmptyResults.DONE;
        }
        if (session == null || session.kind() != SessionKind.CLIENT) {
            return EmptyResults.FENCED;
        }
        sessions.lastConnections().whileRebinding(session, () -> session.bindTo(bind.user()));
        sessions.doubtQos2State(session);
        sessions.update(session);
        return EmptyResults.DONE;
    }

    private @Nullable QuotaReason checkQuota(Command.PrepareSession prepare) {
        if (sessions.counted() >= memoryAccount.limits().sessionsMax()) {
            return QuotaReason.SESSIONS;
        }
        long added =
                prepare.subscriptions().stream().mapToLong(Subscriber::bytesOf).sum();
        if (added > MemoryShare.SESSION_SUBSCRIPTION_BYTES
                && memoryAccount.limits().isExhausted(MemoryShare.SUBSCRIPTIONS)) {
            return QuotaReason.NODE;
        }
        return memoryAccount.checkPreparedSessionQuota(
                SessionState.baseBytes(prepare.clientId(), null, prepare.user()) + added);
    }

    private static long bytesAdded(DurableState durable, List<Subscription> subscriptions) {
        Set<String> added = new HashSet<>();
        long bytes = 0;
        for (Subscription subscription : subscriptions) {
            String filter = subscription.filter();
            if (!durable.isSubscribed(filter) && added.add(filter)) {
                bytes += Subscriber.bytesOf(subscription);
            }
        }
        return bytes;
    }

    public Result unsubscribe(Command.Unsubscribe unsubscribe, long nowMillis) {
        DurableState durable = sessions.findDurable(unsubscribe.clientId(), unsubscribe.epoch());
        if (durable == null) {
            return EmptyResults.FENCED;
        }
        sessions.membership().leave(durable);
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
            sessions.cursors().remove(durable.clientId(), filter);
        }
        sessions.membership().join(durable, nowMillis);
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

    public Result recordConnection(EventCommand.RecordConnection record) {
        SessionState session = sessions.find(record.clientId(), record.epoch());
        if (session == null || session.owner() == null) {
            return EmptyResults.FENCED;
        }
        sessions.lastConnections().connected(session, record.start());
        sessions.update(session);
        return EmptyResults.DONE;
    }

    public Result receive(Command.ReceiveQos2 receive) {
        DurableState durable = sessions.findDurable(receive.clientId(), receive.epoch());
        if (durable == null) {
            return EmptyResults.FENCED;
        }
        InboundQos2State receipts = durable.growingReceipts();
        long known = receipts.resume(receive);
        if (known != 0) { // [MQTT-4.3.3-10]
            return new Result.Qos2Received(known, receipts.floor(), true);
        }
        long number = assignNumber(receipts, receive);
        sessions.update(durable.session());
        return new Result.Qos2Received(number, receipts.floor(), false);
    }

    /**
     * Numbers a new QoS 2 publish. Timed numbers share the outbox's counter, so that they grow across the sessions of a
     * client id and across lost batches, without a visit to each session [exactly once].
     */
    private long assignNumber(InboundQos2State receipts, Command.ReceiveQos2 receive) {
        if (DeduplicationId.isTimed(outbox.lastNumber())) {
            receipts.skipNumbersTo(outbox.lastNumber() + 1);
            outbox.skipNumbersTo(receipts.nextNumber());
        }
        return receipts.add(receive);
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
        receipts.release(release.packetId()); // [MQTT-4.3.3-12]
        sessions.update(durable.session());
        return new Result.Qos2Released(true, number, receipts.floor());
    }

    /** Applies {@link Command.RecordFreeIds}. */
    public Result recordFreeIds(Command.RecordFreeIds free) {
        SessionState session = sessions.find(free.clientId(), free.epoch());
        if (session == null) {
            return EmptyResults.FENCED;
        }
        if (session.staleIdsFrom() != 0) {
            session.setStaleIdsFrom(Math.max(session.staleIdsFrom(), free.belowSequence()));
        }
        return EmptyResults.DONE;
    }

    /** Finds connections that have missed a message, could take a waiting one, or owe a group a report. */
    public Result reconcile(Command.Reconcile reconcile) {
        List<String> behind = new ArrayList<>();
        List<String> fenced = new ArrayList<>();
        List<SessionState> others = new ArrayList<>();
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
            } else if (durable != null && durable.queue().waiting() > 0) {
                durable.queue().backlog().requestRead(); // a spill of a log does not visit its readers
                others.add(session);
            }
        }
        return new Result.Reconciled(
                behind, fenced, memoryAccount.hasFormat(ReplayedFormat.NAMED_WAITS) ? waits(others) : List.of());
    }

    private List<Result.Reconciled.Waiting> waits(List<SessionState> candidates) {
        List<Result.Reconciled.Waiting> waits = new ArrayList<>();
        String largest = null;
        for (SessionState session : candidates) {
            DeliveryWait.Cause cause = session.isMoving()
                    ? DeliveryWait.Cause.MOVE
                    : Objects.requireNonNull(session.durable()).queue().waitCause(session.window());
            if (cause == null) {
                continue;
            }
            boolean held = cause == DeliveryWait.Cause.DELIVERY_BUDGET || cause == DeliveryWait.Cause.LARGE_MESSAGE;
            largest = held && largest == null ? sessions.connections().largestInFlight() : largest;
            String holder = held && largest != null && !largest.equals(session.clientId()) ? largest : "";
            waits.add(new Result.Reconciled.Waiting(session.clientId(), new DeliveryWait(cause, holder)));
        }
        return waits;
    }

    public Result describe(Command.DescribeSession describe) {
        SessionState session = sessions.store().peek(describe.clientId());
        if (session == null) {
            return new Result.SessionDescribed(null);
        }
        // A replayed batch must cache the result that it had, and a sink's queue has its token there.
        String user = memoryAccount.hasFormat(ReplayedFormat.OWNERS) && !session.isSinkQueue() ? session.user() : null;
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
                    0,
                    false,
                    user,
                    sessions.lastConnections().of(session)));
        }
        return new Result.SessionDescribed(new Result.SessionDescription(
                session.clientId(),
                session.epoch(),
                session.owner(),
                session.expirySeconds(),
                session.disconnectedAtMillis(),
                durable.subscriptions(),
                sessions.withheld().statistics(durable),
                durable.receipts().size(),
                session.isPrepared(),
                user,
                sessions.lastConnections().of(session)));
    }
}
