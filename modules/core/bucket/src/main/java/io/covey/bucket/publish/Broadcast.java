package io.covey.bucket.publish;

import io.covey.bucket.broadcast.Audience;
import io.covey.bucket.command.Command;
import io.covey.bucket.deduplication.FormerPartitions;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.memory.QueueObserver;
import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.session.AudienceMembership;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionState;
import io.covey.bucket.session.SessionTable;
import io.covey.bucket.session.SubscriptionIndex;
import io.covey.bucket.session.SubscriptionMatch;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Queues one message for the audiences that it matches. A member that must get it differently from the others, or not
 * at all, first leaves its audience, and is then served like any other session.
 */
final class Broadcast {
    /** The most sessions that join audiences during one publish. A sweep finds the others. */
    private static final int JOINS_MAX = 1_024;

    private final MemoryAccount memoryAccount;
    private final SubscriptionIndex index;
    private final SessionTable sessions;
    private final Command.Append append;
    private final RefCountedMessage held;
    private final long nowMillis;

    /** The entries that each matching audience gets. */
    private final Map<Audience, List<QueuedMessage>> targets = new TreeMap<>(Comparator.comparingLong(Audience::id));

    /** The members that must drop their oldest messages, with the size of their new entry. */
    private final Map<DeliveryQueue, Long> overflowing = new LinkedHashMap<>();

    private boolean hasExcluded;

    Broadcast(
            MemoryAccount memoryAccount,
            SubscriptionIndex index,
            SessionTable sessions,
            Command.Append append,
            long nowMillis) {
        this.memoryAccount = memoryAccount;
        this.index = index;
        this.sessions = sessions;
        this.append = append;
        this.held = new RefCountedMessage(append.message());
        this.nowMillis = nowMillis;
    }

    /** Returns whether the index's last match concerns an audience, or could form one. */
    static boolean isNeeded(SubscriptionIndex index, MemoryAccount memoryAccount) {
        return !index.audiences().isEmpty()
                || (index.offline().size() >= memoryAccount.limits().audienceMin()
                        && memoryAccount.hasFormat(ReplayedFormat.BROADCAST_LOGS));
    }

    /** Decides which sessions get the message through a log, and leaves the others in {@code matched}, the index's last match. */
    void prepare(FormerPartitions former, List<DurableState> matched) {
        if (joinOfflineSessions()) {
            matchAgain();
        }
        index.audiences()
                .forEach(audience -> targets.computeIfAbsent(
                        audience, first -> entriesFor(first.key().subscriptions())));
        append.omitted()
                .forEach(log ->
                        targets.keySet().removeIf(audience -> audience.name().equals(log.queue())));
        // Another subscription of these sessions matches too, and must be merged with the audience's [MQTT-3.3.4-2].
        offlineSessions(session -> isMember(session) && !getsSameEntries(session))
                .forEach(this::exclude);
        SessionState publisher = sessions.find(append.publisher());
        DurableState own = publisher == null ? null : publisher.durable();
        if (own != null && isMember(own) && own.subscriptions().stream().anyMatch(Subscription::noLocal)) {
            exclude(own); // [MQTT-3.8.3-3]
        }
        if (former.mayHave(append.origin())) { // [exactly once]
            targets.keySet().stream()
                    .flatMap(this::clientIdsOf)
                    .filter(clientId -> former.sessionHas(append.origin(), clientId))
                    .sorted()
                    .toList()
                    .forEach(clientId -> exclude(member(clientId)));
        }
        targets.values().removeIf(List::isEmpty);
        if (!held.message().isExpired(nowMillis)) {
            targets.forEach(this::checkLimits);
        }
        if (hasExcluded) {
            targets.keySet().removeIf(audience -> audience.size() == 0);
            matchAgain();
        }
        if (!index.offline().isEmpty() && memoryAccount.hasFormat(ReplayedFormat.STABLE_AUDIENCES)) {
            matched.removeIf(this::isMember);
        }
    }

    private void matchAgain() {
        index.match(held.message().topic(), held.message().qos(), append.publisher());
    }

    /** Adds the sessions that went offline before their filter became popular, or that were excluded earlier. */
    private boolean joinOfflineSessions() {
        long entryBytes = QueueEntry.queueBytes(held.message(), 1);
        List<DurableState> candidates =
                offlineSessions(each -> each.queue().admits(entryBytes, memoryAccount.limits()));
        if (candidates.size() > JOINS_MAX) {
            sessions.audiences().requestSweep();
        }
        boolean changed = false;
        for (DurableState session : candidates.subList(0, Math.min(JOINS_MAX, candidates.size()))) {
            changed |= sessions.membership().join(session, nowMillis);
        }
        return changed;
    }

    private List<DurableState> offlineSessions(Predicate<DurableState> wanted) {
        return index.offline().isEmpty()
                ? List.of()
                : index.offline().stream()
                        .filter(wanted)
                        .sorted(SubscriptionIndex.BY_INCARNATION)
                        .toList();
    }

    private boolean isMember(DurableState session) {
        return AudienceMembership.of(session).stream().anyMatch(targets::containsKey);
    }

    /** Returns whether a member's subscriptions outside its audience change nothing in how it gets the message. */
    private boolean getsSameEntries(DurableState member) {
        if (!memoryAccount.hasFormat(ReplayedFormat.STABLE_AUDIENCES)) {
            return false;
        }
        List<QueuedMessage> own = entriesFor(member.subscriptions());
        List<QueuedMessage> logged = AudienceMembership.of(member).stream()
                .flatMap(audience -> targets.getOrDefault(audience, List.of()).stream())
                .toList();
        return own.size() == 1 && logged.size() == 1 && own.get(0).hasOptionsOf(logged.get(0));
    }

    private Stream<String> clientIdsOf(Audience audience) {
        return audience.clientIds(sessions.store()::clientIdAt);
    }

    private DurableState member(String clientId) {
        return Objects.requireNonNull(
                Objects.requireNonNull(sessions.find(clientId)).durable());
    }

    private void exclude(DurableState session) {
        sessions.membership().leave(session);
        hasExcluded = true;
    }

    private void checkLimits(Audience audience, List<QueuedMessage> entries) {
        BucketLimits limits = memoryAccount.limits();
        long bytes = entries.stream().mapToLong(QueuedMessage::queueBytes).sum();
        for (String clientId : audience.fullMembers(entries.size(), bytes, limits)) {
            DurableState member = member(clientId);
            DeliveryQueue full = member.queue();
            if (entries.size() == 1 && full.drops().mayDropOldestFor(bytes, limits)) {
                overflowing.put(full, bytes);
            } else {
                exclude(member);
            }
        }
    }

    /** Returns the entry for the merged subscriptions, followed by the separate copies [MQTT-3.3.4-5]. */
    private List<QueuedMessage> entriesFor(List<Subscription> subscriptions) {
        List<SubscriptionMatch> copies = new ArrayList<>(List.of(new SubscriptionMatch()));
        for (Subscription subscription : subscriptions) {
            String topic = held.message().topic();
            if (TopicFilters.matches(subscription.filter(), topic) && !subscription.excludes(topic)) {
                if (subscription.separateCopy()) {
                    copies.add(new SubscriptionMatch());
                }
                copies.get(subscription.separateCopy() ? copies.size() - 1 : 0).add(subscription, 1);
            }
        }
        return copies.stream()
                .filter(match -> match.queues(held.message().qos()))
                .map(match -> match.entryFor(held))
                .toList();
    }

    RefCountedMessage held() {
        return held;
    }

    /** Returns the number of entries that the members get together. */
    int receivers() {
        return targets.entrySet().stream()
                .mapToInt(target -> target.getKey().size() * target.getValue().size())
                .sum();
    }

    /** Returns how many of the {@link #receivers} cost nothing. */
    int unvisited() {
        return receivers() - overflowing.size();
    }

    /** Returns an upper bound on the memory for the entries, without their message. */
    long bytes() {
        return targets.values().stream()
                .flatMap(List::stream)
                .mapToLong(Audience::bytesToAppend)
                .sum();
    }

    /** Appends the entries, and returns the number of older messages that full queues have dropped for them. */
    int queue() {
        int dropped = 0;
        for (Map.Entry<DeliveryQueue, Long> full : overflowing.entrySet()) {
            int before = full.getKey().messages();
            full.getKey().dropOldestToFit(full.getValue(), memoryAccount.limits());
            dropped += before - full.getKey().messages();
        }
        targets.forEach((audience, entries) -> entries.forEach(entry -> {
            audience.append(entry, nowMillis);
            QueueObserver observer = memoryAccount.observer();
            if (observer != null && !entry.isExpired(nowMillis)) {
                clientIdsOf(audience).forEach(clientId -> observer.queued(clientId, held.message(), false));
            }
        }));
        return dropped;
    }
}
