package io.covey.bucket.publish;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.deduplication.DeduplicationTable;
import io.covey.bucket.group.GroupHome;
import io.covey.bucket.group.GroupTable;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.queue.SpillIndex;
import io.covey.bucket.queue.SpilledQueue;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionState;
import io.covey.bucket.session.SessionTable;
import io.covey.bucket.session.Subscriber;
import io.covey.bucket.session.SubscriptionIndex;
import io.covey.bucket.tenant.DeferralFence;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Queues messages for sessions, dispatches them to connections, and removes them on acknowledgement. This is the hot
 * path of a bucket.
 */
public final class MessageQueues {
    private static final Result.Appended NOT_MATCHED = new Result.Appended(List.of(), 0, 0, null);

    private final MemoryAccount memoryAccount;
    private final SpillIndex spillIndex;
    private final SubscriptionIndex index;
    private final SessionTable sessions;
    private final DeduplicationTable origins;
    private final GroupTable groups;
    private final SharedQueueGuard sharedQueues;
    private final QueueProbe probe;

    public MessageQueues(
            MemoryAccount memoryAccount,
            SpillIndex spillIndex,
            SubscriptionIndex index,
            SessionTable sessions,
            DeduplicationTable origins,
            GroupTable groups) {
        this.groups = groups;
        this.sharedQueues = new SharedQueueGuard(memoryAccount, groups);
        this.probe = new QueueProbe(memoryAccount, index, sessions, groups);
        this.memoryAccount = memoryAccount;
        this.spillIndex = spillIndex;
        this.index = index;
        this.sessions = sessions;
        this.origins = origins;
    }

    public Result.Appended append(Command.Append append, long nowMillis) {
        DeduplicationId origin = append.origin();
        if (origin != null && origins.isDuplicate(origin)) { // [MQTT-4.3.3-10]
            return append.message().isTracked() || origins.isRetriedInOrder(origin)
                    ? Result.Appended.TRACKED_DUPLICATE
                    : NOT_MATCHED;
        }
        Message message = append.message();
        // [MQTT-4.5.0-1] [MQTT-3.3.2-3] [MQTT311-3.1.2-5]
        List<DurableState> matched = index.match(message.topic(), message.qos(), append.publisher());
        Broadcast broadcast = null;
        if (Broadcast.isNeeded(index, memoryAccount)) {
            broadcast = new Broadcast(memoryAccount, index, sessions, append, nowMillis);
            broadcast.prepare(origins.former(), matched);
        }
        if (!append.omitted().isEmpty()) {
            matched.removeIf(durable -> probe.isOmitted(durable, append, nowMillis));
            index.separate().removeIf(each -> probe.isOmitted(each.session(), append, nowMillis));
        }
        List<GroupHome> shared = groups.findServed(append.shared());
        if (origins.former().mayHave(origin)) {
            matched.removeIf(durable -> origins.former().sessionHas(origin, durable.clientId()));
            index.separate()
                    .removeIf(each ->
                            origins.former().sessionHas(origin, each.session().clientId()));
            shared = shared.stream()
                    .filter(group -> !origins.former().groupHas(origin, group.filter()))
                    .toList();
        }
        int count = matched.size()
                + index.separate().size()
                + shared.size()
                + (broadcast == null ? 0 : broadcast.receivers());
        if (count == 0) {
            return message.isTracked() && origins.former().mayHave(origin)
                    ? Result.Appended.TRACKED_DUPLICATE
                    : NOT_MATCHED;
        }
        QuotaReason quotaReason = sharedQueues.rejects(append, matched, shared)
                ? QuotaReason.TENANT
                : quotaReason(message, matched, shared, broadcast == null ? 0 : broadcast.bytes(), nowMillis);
        quotaReason = append.fence() == DeferralFence.NONE
                ? origins.rejectInOrder(origin, quotaReason, nowMillis)
                : origins.rejectForDeferral(append.fence(), origin, quotaReason, nowMillis);
        if (quotaReason != null) {
            memoryAccount.countRejected();
            return new Result.Appended(List.of(), count, 0, quotaReason);
        }
        if (origin != null) {
            origins.record(origin, nowMillis);
        }
        if (broadcast == null) {
            return queue(append, new RefCountedMessage(message), matched, shared, nowMillis);
        }
        int dropped = broadcast.queue();
        Result.Appended others = queue(append, broadcast.held(), matched, shared, nowMillis);
        return new Result.Appended(others.recipients(), count, dropped + others.dropped(), null, broadcast.unvisited());
    }

    /**
     * Returns the quota that rejects the message, or null. Either all matching sessions and groups of the bucket get
     * the message, or none do.
     */
    private @Nullable QuotaReason quotaReason(
            Message message, List<DurableState> matched, List<GroupHome> shared, long logBytes, long nowMillis) {
        if (message.isTracked() && memoryAccount.isAtReceiptLimit()) {
            return QuotaReason.RECEIPTS;
        }

        QuotaReason quotaReason = memoryAccount.checkMessageQuota(logBytes + bytesFor(message, matched, shared.size()));
        if (quotaReason != null
                || message.qos() == QoS.AT_MOST_ONCE // nobody would retry it, so only full queues lose it
                || message.isExpired(nowMillis)) {
            return quotaReason;
        }
        BucketLimits limits = memoryAccount.limits();
        boolean refuses = limits.queueOverflow() == QueueOverflow.REFUSE;
        for (int i = 0; refuses && i < matched.size(); i++) {
            DurableState durable = matched.get(i);
            long entryBytes = QueueEntry.queueBytes(message, durable.match().ids().length);
            if (!durable.queue().admits(entryBytes, limits)
                    && memoryAccount.mayRejectFor(durable.queue().tenant())) {
                return QuotaReason.QUEUE;
            }
        }
        for (int i = 0; i < shared.size(); i++) {
            if (shared.get(i).rejects(message, nowMillis)) {
                return QuotaReason.QUEUE;
            }
        }
        return !refuses
                        || (admitSeparateCopies(message, limits)
                                && (memoryAccount.withheldMessages() == 0 || admitWithheld(message, matched)))
                ? null
                : QuotaReason.QUEUE;
    }

    /** Returns whether each session that is denied the message's topic can withhold another message. */
    private boolean admitWithheld(Message message, List<DurableState> matched) {
        long entryBytes = QueueEntry.queueBytes(message, 0);
        return Stream.concat(matched.stream(), index.separate().stream().map(Subscriber::session))
                .noneMatch(durable -> sessions.withheld().isFullFor(durable, message.topic(), entryBytes)
                        && memoryAccount.mayRejectFor(durable.queue().tenant()));
    }

    /** Returns whether each session's queue has capacity for all of its copies together. */
    private boolean admitSeparateCopies(Message message, BucketLimits limits) {
        List<Subscriber> separate = index.separate();
        DurableState durable = null;
        int entries = 0;
        long bytes = 0;
        for (int i = 0; i < separate.size(); i++) {
            Subscriber subscriber = separate.get(i);
            if (subscriber.session() != durable) {
                durable = subscriber.session();
                entries = index.hasMatched(durable) ? 1 : 0;
                bytes = entries * QueueEntry.queueBytes(message, durable.match().ids().length);
            }
            bytes += QueueEntry.queueBytes(message, subscriber.ids().length);
            if (!subscriber.session().queue().admitsAll(++entries, bytes, limits)
                    && memoryAccount.mayRejectFor(subscriber.session().queue().tenant())) {
                return false;
            }
        }
        return true;
    }

    private Result.Appended queue(
            Command.Append append,
            RefCountedMessage held,
            List<DurableState> matched,
            List<GroupHome> shared,
            long nowMillis) {
        List<Subscriber> separate = index.separate();
        List<Result.Recipient> deliveries = List.of();
        int dropped = shared.isEmpty() ? 0 : groups.append(shared, held, append.publisher(), nowMillis);
        int merged = matched.size();
        int count = merged + separate.size();
        for (int i = 0; i < count; i++) {
            DurableState durable =
                    i < merged ? matched.get(i) : separate.get(i - merged).session();
            QueuedMessage entry = i < merged ? durable.match().entryFor(held) : entry(held, separate.get(i - merged));
            long droppedBefore = durable.queue().droppedByLimit();
            Result.Recipient recipient = add(durable, entry, nowMillis);
            if (recipient != null) {
                deliveries = deliveries.isEmpty() ? new ArrayList<>(Math.min(count, 16)) : deliveries;
                deliveries.add(recipient);
            }
            dropped += (int) (durable.queue().droppedByLimit() - droppedBefore);
        }
        return new Result.Appended(deliveries, count + shared.size(), dropped, null);
    }

    private static QueuedMessage entry(RefCountedMessage held, Subscriber separate) { // [MQTT-3.3.4-5]
        Subscription subscription = separate.subscription();
        return QueuedMessage.of(held, subscription.qos(), subscription.retainAsPublished(), separate.ids());
    }

    /** Queues or drops an entry. Returns its recipient if the entry was dispatched, otherwise null. */
    private Result.@Nullable Recipient add(DurableState durable, QueuedMessage entry, long nowMillis) {
        Message message = entry.held().message();
        DeliveryQueue queue = durable.queue();
        if (message.isExpired(nowMillis)) { // [MQTT-3.3.2-5]
            queue.drops().reportExpired(message);
            return null;
        }
        if (memoryAccount.exceedsQueueLimits() || queue.backlog().holdsReceipts()) {
            queue.backlog().arriving(queue.messages() == 0);
        }
        if (!queue.dropOldestToFit(entry.queueBytes(), memoryAccount.limits())
                && !memoryAccount.overfills(memoryAccount.limits())) {
            queue.drops().reportFull(message, memoryAccount.limits());
            return null;
        }
        SessionState session = durable.session();
        long sequence = queue.add(entry, session.window());
        queue.traceQueued(message, sequence != 0);
        if (sequence == 0) {
            sessions.reschedule(session);
            return null;
        }
        if (message.isTracked()) {
            sessions.reschedule(session); // it may end as unconfirmed
        } else {
            sessions.connections().changed(session);
        }
        ShardAddress owner = session.owner();
        return owner == null
                ? null
                : new Result.Recipient(
                        owner,
                        session.clientId(),
                        session.epoch(),
                        sequence,
                        entry.qos(),
                        entry.retain(),
                        entry.subscriptionIds());
    }

    public Result enqueue(Command.EnqueueRetained enqueue, long nowMillis) {
        DurableState durable = sessions.findDurable(enqueue.clientId(), enqueue.epoch());
        if (durable == null || durable.session().isSinkQueue()) {
            return EmptyResults.FENCED;
        }
        DeliveryQueue queue = durable.queue();
        boolean retried = !enqueue.cursors().isEmpty();
        QuotaReason shortage = retried ? memoryAccount.checkMessageQuota(queueBytes(enqueue.items())) : null;
        if (shortage != null) {
            return new Result.QuotaExceeded(shortage);
        }
        Map<String, Long> newest = newestQueued(enqueue.items(), queue);
        for (Command.EnqueueRetained.Item item : enqueue.items()) {
            Message message = item.message();
            if (item.unlessOutdated() && newest.getOrDefault(message.topic(), 0L) > message.publishedAtMillis()) {
                continue; // the client would mistake this older message for the current value
            }
            QueuedMessage entry = new QueuedMessage(
                    new RefCountedMessage(item.message()), item.qos(), item.retain(), item.subscriptionIds());
            if (entry.isExpired(nowMillis)) { // [MQTT-3.3.2-5]
                queue.drops().reportExpired(message);
                continue;
            }
            QuotaReason quotaReason = retried ? null : memoryAccount.checkMessageQuota(entry.queueBytes());
            if (quotaReason != null) {
                queue.drops().reportQuotaExceeded(message, quotaReason);
            } else if (!queue.dropOldestToFit(entry.queueBytes(), memoryAccount.limits())
                    && !memoryAccount.overfills(memoryAccount.limits())) {
                queue.drops().reportFull(message, memoryAccount.limits());
            } else {
                queue.traceQueued(message, false);
                SpilledQueue spilled = queue.backlog().spilled();
                if (spilled != null && item.unlessOutdated()) {
                    spilled.retained().watch(entry);
                }
                // A window of 0 makes the entry wait, so that it is dispatched below in order with the others.
                queue.add(entry, 0);
            }
        }
        enqueue.cursors().forEach(cursor -> sessions.cursors().advance(enqueue.clientId(), cursor));
        return dispatchWaiting(durable, new ArrayList<>(), nowMillis);
    }

    private static long queueBytes(List<Command.EnqueueRetained.Item> items) {
        return items.stream()
                .mapToLong(item -> QueueEntry.queueBytes(item.message(), item.subscriptionIds().length))
                .sum();
    }

    /**
     * Returns the publish time of the newest queued retained message, or 0, for the topic of each item that is skipped
     * when outdated.
     */
    private static Map<String, Long> newestQueued(List<Command.EnqueueRetained.Item> items, DeliveryQueue queue) {
        Map<String, Long> newest = new HashMap<>();
        for (Command.EnqueueRetained.Item item : items) {
            if (item.unlessOutdated()) {
                newest.put(item.message().topic(), 0L);
            }
        }
        if (!newest.isEmpty()) {
            queue.scans().raiseToNewestRetained(newest);
        }
        return newest;
    }

    public Result acknowledge(Command.Acknowledge acknowledge, long nowMillis) {
        DurableState durable = sessions.findDurable(acknowledge.clientId(), acknowledge.epoch());
        if (durable == null) {
            return EmptyResults.FENCED;
        }
        DeliveryQueue queue = durable.queue();
        for (long sequence : acknowledge.received()) {
            queue.markReceived(sequence);
        }
        for (long sequence : acknowledge.released()) {
            queue.release(sequence, DeliveryOutcome.ACKNOWLEDGED);
        }
        if (queue.waiting() == 0 && queue.parkedBelow() == 0) {
            return new Result.Dispatched(List.of(), queue.nextSequence(), 0, durable.takeProgress());
        }
        return dispatchWaiting(durable, new ArrayList<>(), nowMillis);
    }

    public Result release(EventCommand.ReleaseUnacknowledged release, long nowMillis) {
        DurableState durable = sessions.findDurable(release.clientId(), release.epoch());
        if (durable == null) {
            return EmptyResults.FENCED;
        }
        QueuedMessage entry = durable.queue().release(release.sequence(), release.reason());
        if (entry != null && release.reason().equals(DeliveryOutcome.REJECTED)) {
            groups.keepRejected(entry, release.clientId());
        }
        return dispatchWaiting(durable, new ArrayList<>(), nowMillis);
    }

    public Result report(EventCommand.ReportOutcome report, long nowMillis) {
        DeduplicationId origin = report.origin();
        if (origin != null && origins.isDuplicate(origin)) { // [one outcome]
            return EmptyResults.DONE;
        }
        if (memoryAccount.isAtReceiptLimit()
                || (memoryAccount.outcomes().isFull() && memoryAccount.checkSessionQuota(report.sizeBytes()) != null)) {
            memoryAccount.countRejected();
            return new Result.QuotaExceeded(QuotaReason.RECEIPTS);
        }
        if (origin != null) {
            origins.record(origin, nowMillis);
        }
        memoryAccount.outcomes().record(report.clientId(), report.outcome());
        return EmptyResults.DONE;
    }

    public Result fetch(Command.Fetch fetch, long nowMillis) {
        DurableState durable = sessions.findDurable(fetch.clientId(), fetch.epoch());
        if (durable == null) {
            return EmptyResults.FENCED;
        }
        List<QueueEntry> entries = new ArrayList<>();
        durable.queue().listDispatched(fetch.fromSequence(), entries);
        spillIndex.recent().fetched(durable.queue());
        return dispatchWaiting(durable, entries, nowMillis);
    }

    private Result dispatchWaiting(DurableState durable, List<QueueEntry> entries, long nowMillis) {
        DeliveryQueue queue = durable.queue();
        queue.dispatchWaiting(durable.session().window(), nowMillis, entries);
        sessions.reschedule(durable.session());
        return new Result.Dispatched(entries, queue.nextSequence(), queue.waiting(), durable.takeProgress());
    }

    /**
     * Returns an upper bound on the bytes needed to queue a message: the message once, plus one entry per session,
     * separate copy and group.
     */
    private long bytesFor(Message message, List<DurableState> matched, int shared) {
        long bytes = message.sizeBytes() + (long) shared * QueueEntry.ownBytes(0);
        bytes += (long) index.separate().size() * QueueEntry.ownBytes(1);
        for (int i = 0; i < matched.size(); i++) {
            bytes += QueueEntry.ownBytes(matched.get(i).match().ids().length);
        }
        return bytes;
    }
}
