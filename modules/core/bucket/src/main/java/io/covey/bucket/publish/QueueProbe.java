package io.covey.bucket.publish;

import io.covey.bucket.broadcast.Audience;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SpaceCommand;
import io.covey.bucket.group.GroupBacklog;
import io.covey.bucket.group.GroupHome;
import io.covey.bucket.group.GroupTable;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.GroupSize;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.queue.Withholding;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionState;
import io.covey.bucket.session.SessionTable;
import io.covey.bucket.session.Subscriber;
import io.covey.bucket.session.SubscriptionIndex;
import io.covey.bucket.share.Activity;
import io.covey.bucket.share.QueueSize;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Measures the queues that a publish would enter, so that its shard can reject it before the fan-out. */
public final class QueueProbe {
    private static final BinaryOperator<QueueSize> LARGER =
            BinaryOperator.maxBy(Comparator.comparingLong(QueueSize::bytes));

    private final MemoryAccount memoryAccount;
    private final SubscriptionIndex index;
    private final SessionTable sessions;
    private final GroupTable groups;

    public QueueProbe(MemoryAccount memoryAccount, SubscriptionIndex index, SessionTable sessions, GroupTable groups) {
        this.sessions = sessions;
        this.memoryAccount = memoryAccount;
        this.index = index;
        this.groups = groups;
    }

    /** Returns only those of the matching queues that would block the publish first. */
    public Result measure(SpaceCommand.MeasureReceivers query, long nowMillis) {
        List<QueueSize> matched = Stream.concat(
                        index.match(query.topic(), query.qos(), query.publisher()).stream(),
                        index.separate().stream().map(Subscriber::session))
                .map(session -> sizeOf(session, query.topic(), nowMillis))
                .toList();
        List<QueueSize> found = largestBy(size -> Map.entry(size.tenant(), size.activity()), matched.stream());
        matched.stream()
                .min(Comparator.comparingLong(QueueSize::freeBytes))
                .filter(fullest -> !found.contains(fullest))
                .ifPresent(found::add);
        found.addAll(largestBy(
                QueueSize::queue,
                index.audiences().stream()
                        .filter(audience -> audience.key().subscriptions().stream()
                                .anyMatch(subscription ->
                                        subscription.queues(query.qos()) && !subscription.excludes(query.topic())))
                        .sorted(Comparator.comparingLong(Audience::id))
                        .map(audience -> sizeOf(audience, nowMillis))));
        return new Result.QueueSizes(found);
    }

    /** Returns whether a session is one of the {@link Command.Append#omitted} queues. */
    boolean isOmitted(DurableState session, Command.Append append, long nowMillis) {
        QueueSize own = sizeOf(session, append.message().topic(), nowMillis);
        return append.omitted().stream()
                .anyMatch(least -> !least.isDistributed()
                        && least.activity() == own.activity()
                        && least.tenant().equals(own.tenant())
                        && least.bytes() <= own.bytes());
    }

    private static <K> List<QueueSize> largestBy(Function<QueueSize, K> key, Stream<QueueSize> sizes) {
        Map<K, QueueSize> largest = new LinkedHashMap<>();
        sizes.forEach(size -> largest.merge(key.apply(size), size, LARGER));
        return new ArrayList<>(largest.values());
    }

    private QueueSize sizeOf(DurableState durable, String topic, long nowMillis) {
        SessionState session = durable.session();
        DeliveryQueue queue = durable.queue();
        QueueSize own = new QueueSize(
                new QueueName(durable.clientId(), false),
                session.owner() == null
                        ? Activity.ofOffline(session.disconnectedAtMillis(), nowMillis)
                        : Activity.CONNECTED,
                queue.ownWaitingBytes(),
                queue.freeBytes(memoryAccount.limits()));
        // Withheld messages must not block the topics that the ACL allows, if the bucket knows which those are.
        Withholding withholding = queue.backlog().withholding();
        DeliveryQueue store = withholding != null && withholding.mayDeny(topic)
                ? sessions.withheld().peek(durable)
                : null;
        return withholding == null || store == null || store.isExpendable()
                ? own
                : own.plus(new QueueSize(
                        own.queue(),
                        own.activity(),
                        store.ownWaitingBytes(),
                        withholding.denies(topic) ? store.freeBytes(memoryAccount.limits()) : QueueSize.NEVER_REJECTS));
    }

    private static QueueSize sizeOf(Audience audience, long nowMillis) {
        return audience.logs().stream()
                .filter(log -> log.bytes() > 0)
                .map(log -> new QueueSize(
                        audience.name(), Activity.ofOffline(log.publishedAtMillis(0), nowMillis), log.bytes()))
                .reduce(new QueueSize(audience.name(), Activity.RECENT, 0), QueueSize::plus);
    }

    /** Returns the queues of a group whose home is this bucket, and its abandoned and rejected jobs if they are here. */
    public Result measure(SpaceCommand.MeasureGroup query, long nowMillis) {
        List<QueueSize> sizes = new ArrayList<>(queuesOf(query));
        SessionState letters = sessions.find(GroupDeclaration.backlogQueue(query.filter()));
        DurableState durable = letters == null ? null : letters.durable();
        if (durable != null && durable.queue().bytes() > 0) {
            QueueSize size = sizeOf(durable, "", nowMillis);
            sizes.add(new QueueSize(size.queue(), size.activity(), size.bytes()));
        }
        return new Result.QueueSizes(sizes);
    }

    private List<QueueSize> queuesOf(SpaceCommand.MeasureGroup query) {
        QueueName name = new QueueName(query.filter(), true);
        GroupBacklog home = groups.backlog(name);
        List<GroupHome> served = groups.findServed(List.of(query.filter()));
        if (home == null || served.isEmpty()) {
            return List.of();
        }
        Activity activity = home.owner().isOffline() ? Activity.RECENT : Activity.CONNECTED;
        long freeBytes = home.freeBytes(memoryAccount.limits());
        List<GroupSize> parts = served.get(0).queueSizes();
        return IntStream.range(0, parts.size())
                .filter(part -> part == QueueName.HOME || parts.get(part).bytes() > 0)
                .mapToObj(part -> new QueueSize(
                        QueueName.ofGroup(query.filter(), part),
                        activity,
                        parts.get(part).bytes(),
                        freeBytes))
                .toList();
    }
}
