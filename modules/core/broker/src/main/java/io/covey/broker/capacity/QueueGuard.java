package io.covey.broker.capacity;

import io.covey.broker.lane.Lanes;
import io.covey.broker.publish.Publication;
import io.covey.broker.publish.PublishFeatures;
import io.covey.broker.publish.RouteCache;
import io.covey.broker.publish.StageHook;
import io.covey.broker.runtime.DropReporter;
import io.covey.broker.runtime.RepeatingTimer;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.waiting.PublishWait;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SpaceCommand;
import io.covey.bucket.model.DropReport.Cause;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.share.QueueSize;
import io.covey.bucket.share.Shortage;
import io.covey.control.EventLoop;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Measures the queues of a publish before it is retained or fanned out, and rejects it if one is full or above its fair
 * share, so that a retry duplicates nothing (ADR 0048). It does that only while a node is short of space, or a full queue
 * has recently rejected a publish. Bounded by the publishes in flight. Confined to the shard's event loop.
 */
public final class QueueGuard implements PublishFeatures.Capacity {
    /** How long after a rejection by a full queue all publishes are measured. It outlasts a publisher's backoff. */
    private static final int WATCH_MILLIS = 60_000;

    /** A publish that needs more queries than this is a broadcast. */
    private static final int REMEASURED_MAX = 4;

    private static final int EXPLAINED_CLIENTS_MAX = 256;
    private static final int EXPLAINED_MILLIS = 300_000;

    private final EventLoop loop;
    private final Lanes lanes;
    private final RouteCache routes;
    private final Shortages shortages;
    private final DropReporter drops;
    private final RepeatingTimer timer;

    /** The publishes for a busy topic or group share one query until the timer runs. */
    private final Map<Query, Measurement> recent = new HashMap<>();

    /** The latest rejection of each client, oldest first. */
    private final Map<String, Rejection> rejections = new LinkedHashMap<>();

    private boolean watching;
    private long watchedUntilMillis;

    private record Query(int partition, SpaceCommand command) {}

    private record Rejection(String topic, Blocker blocker, long atMillis) {
        boolean concerns(String subscriber, String askedTopic) {
            return askedTopic.isEmpty() ? blocker.queue().name().equals(subscriber) : topic.equals(askedTopic);
        }
    }

    private static final class Measurement {
        final List<Runnable> waiting = new ArrayList<>(1);

        @Nullable
        List<QueueSize> sizes;
    }

    public QueueGuard(
            EventLoop loop,
            ShardStatus status,
            Lanes lanes,
            RouteCache routes,
            Shortages shortages,
            DropReporter drops) {
        this.drops = drops;
        this.loop = loop;
        this.lanes = lanes;
        this.routes = routes;
        this.shortages = shortages;
        this.timer = new RepeatingTimer(loop, status, () -> !recent.isEmpty(), recent::clear);
    }

    @Override
    public void attach(Publication publication) {
        if (watching || shortages.any) {
            guard(publication);
        }
    }

    private void guard(Publication publication) {
        watching = watching && loop.monotonicMillis() < watchedUntilMillis;
        Message message = publication.message;
        boolean deletes = message.retain() && message.payload().length == 0;
        if (!publication.isAccepted() || (deletes && publication.source.isApi())) {
            return; // the operator can always delete a retained message
        }
        if (shortages.isEvicting() && !isDroppable(publication)) {
            publication.attach(new EvictionWait(publication));
        }
        if (watching || !shortages.all().isEmpty()) {
            Check check = new Check(publication);
            if (check.start(publication.owner::resume)) {
                publication.attach(check);
            }
        }
    }

    /** Returns whether nobody would retry the message, so that it omits the blocked queues instead of being rejected. */
    private static boolean isDroppable(Publication publication) {
        return publication.message.qos() == QoS.AT_MOST_ONCE || publication.owner.skipsBlockedQueues(publication);
    }

    @Override
    public void rejectedByQueue(Publication publication) {
        boolean first = !watching;
        watching = true;
        watchedUntilMillis = loop.monotonicMillis() + WATCH_MILLIS;
        if (first) { // later rejections are measured before the fan-out
            recent.clear();
            Check check = new Check(publication);
            check.start(check::remember);
        }
    }

    /**
     * Describes the latest rejection of the last minutes that concerns this topic or client, or returns the empty string.
     *
     * @param clientId a publisher, or the owner of the blocking queue
     */
    public String explain(String clientId, String topic) {
        return rejections.entrySet().stream()
                .filter(each ->
                        each.getKey().equals(clientId) || each.getValue().concerns(clientId, topic))
                .map(Map.Entry::getValue)
                .filter(each -> loop.monotonicMillis() - each.atMillis <= EXPLAINED_MILLIS)
                .reduce((earlier, later) -> later)
                .map(last -> "'" + (Namespace.isScoped(clientId) ? Namespace.local(last.topic) : last.topic)
                        + "', because " + last.blocker.describeTo(clientId))
                .orElse("");
    }

    private List<Query> queriesFor(Publication publication) {
        Message message = publication.message;
        boolean above0 = message.qos() != QoS.AT_MOST_ONCE;
        RouteCache.Destinations to = routes.destinations(message.topic(), above0);
        List<Query> queries = new ArrayList<>(1);
        for (int partition : to.appends().sessionPartitions()) {
            if (watching || isShort(partition)) {
                queries.add(new Query(
                        partition,
                        new SpaceCommand.MeasureReceivers(message.topic(), message.qos(), publication.publisher)));
            }
        }
        for (int i = 0; above0 && i < to.shared().size(); i++) {
            String filter = to.shared().get(i).filter();
            Query home = new Query(lanes.partitionOfShared(filter), new SpaceCommand.MeasureGroup(filter));
            queries.add(home);
            // Dead letters are never dropped, so they block their group's topics like its queue.
            int letters = lanes.partitionOfClient(GroupDeclaration.backlogQueue(filter));
            if (letters != home.partition && isShort(letters)) {
                queries.add(new Query(letters, home.command));
            }
        }
        return queries;
    }

    private boolean isShort(int partition) {
        return shortages.all().stream().anyMatch(each -> each.partitions().get(partition));
    }

    private Measurement measure(Query query) {
        Measurement measurement = new Measurement();
        lanes.lane(query.partition).poll(query.command, true, result -> {
            measurement.sizes = ((Result.QueueSizes) result).queues();
            List<Runnable> waiting = List.copyOf(measurement.waiting);
            measurement.waiting.clear();
            waiting.forEach(Runnable::run);
        });
        return measurement;
    }

    /** The hook of a publish that waits for an eviction. Its lane cannot wait, because the eviction needs it too. */
    private final class EvictionWait implements StageHook {
        private final Publication publication;

        EvictionWait(Publication publication) {
            this.publication = publication;
        }

        @Override
        public @Nullable PublishWait beforeDispatch() {
            if (!shortages.isEvicting()) {
                return null;
            }
            shortages.afterEviction(publication.suspend());
            return PublishWait.EVICTION;
        }
    }

    /** The hook of a publish whose queues are being measured. */
    private final class Check implements StageHook {
        private final Publication publication;
        private final long entryBytes;
        private final Map<Query, Measurement> measurements = new LinkedHashMap<>();
        private int pending;
        private @Nullable Blocker blocker;
        private boolean applied;
        private Map<Integer, List<QueueSize>> skipped = Map.of();

        Check(Publication publication) {
            this.publication = publication;
            this.entryBytes = QueueEntry.queueBytes(publication.message, 0);
        }

        /** Returns false if the publish may pass without waiting. The callback runs later, and only if it had to wait. */
        boolean start(Runnable measured) {
            for (Query query : queriesFor(publication)) {
                Measurement measurement = recent.computeIfAbsent(query, QueueGuard.this::measure);
                measurements.put(query, measurement);
                if (measurement.sizes == null) {
                    pending++;
                    measurement.waiting.add(() -> {
                        if (--pending == 0) {
                            decide();
                            measured.run();
                        }
                    });
                }
            }
            timer.schedule();
            if (pending == 0) {
                decide();
            }
            return pending > 0 || blocker != null;
        }

        private void decide() {
            blocker = findBlocker();
            // A retry must see a queue that has drained since, unless measuring it again would scan a fleet.
            if (blocker != null && measurements.size() <= REMEASURED_MAX) {
                measurements.forEach(recent::remove);
            }
            if (blocker != null && isDroppable(publication)) {
                skipped = blockedQueues();
            }
            measurements.clear();
        }

        private @Nullable Blocker findBlocker() {
            for (Shortage shortage : shortages.all()) {
                for (QueueSize size : sizesUnder(shortage)) {
                    if (shortage.blocks(size, entryBytes)) {
                        return new Blocker(size.queue(), shortage.limit());
                    }
                }
            }
            if (!isRetriedWithoutId()) {
                return null;
            }
            return measurements.values().stream()
                    .flatMap(measurement -> Objects.requireNonNull(measurement.sizes).stream())
                    .filter(size -> size.freeBytes() < entryBytes)
                    .findFirst()
                    .map(size -> new Blocker(size.ofWhole().queue(), ""))
                    .orElse(null);
        }

        /** A bucket reports only its largest sessions, so each entry has the size from which the others are blocked too. */
        private Map<Integer, List<QueueSize>> blockedQueues() {
            Map<QueueName, Long> leastBytes = new HashMap<>();
            for (Shortage shortage : shortages.all()) {
                sizesUnder(shortage).stream()
                        .filter(size -> shortage.blocks(size, entryBytes))
                        .forEach(size -> leastBytes.merge(
                                size.queue(), Math.max(0, shortage.bytesMax(size, entryBytes) + 1), Math::min));
            }
            Map<Integer, List<QueueSize>> byPartition = new HashMap<>();
            measurements.forEach((query, measurement) -> {
                for (QueueSize size : Objects.requireNonNull(measurement.sizes)) {
                    Long least = leastBytes.get(size.queue());
                    if (least != null) {
                        byPartition
                                .computeIfAbsent(query.partition, _ -> new ArrayList<>(1))
                                .add(new QueueSize(size.queue(), size.activity(), least));
                    }
                }
            });
            return byPartition;
        }

        @Override
        public Command.Append restrict(int partition, Command.Append append) {
            List<QueueSize> blocked = skipped.get(partition);
            if (blocked == null) {
                return append;
            }
            List<String> groups = new ArrayList<>(append.shared());
            blocked.stream().map(QueueSize::queue).filter(QueueName::group).forEach(each -> groups.remove(each.name()));
            return new Command.Append(
                    append.message(),
                    append.publisher(),
                    append.origin(),
                    groups,
                    append.fence(),
                    blocked.stream().filter(each -> !each.queue().group()).toList());
        }

        /** A full queue may reject other publishes by itself: it drops QoS 0, and the retries of the rest have ids. */
        private boolean isRetriedWithoutId() {
            return !isDroppable(publication)
                    && !publication.isDelayed()
                    && !publication.isDeferrable()
                    && !isInternal();
        }

        private boolean isInternal() {
            return publication.source == MessageSource.REPUBLISH || publication.source == MessageSource.KAFKA;
        }

        /** Returns what each measured queue has in the partitions of a shortage. */
        private List<QueueSize> sizesUnder(Shortage shortage) {
            Map<QueueName, QueueSize> sums = new LinkedHashMap<>();
            measurements.forEach((query, measurement) -> {
                for (QueueSize size : Objects.requireNonNull(measurement.sizes)) {
                    int partition = size.queue().group() ? size.queue().partition(lanes.count()) : query.partition;
                    if (shortage.partitions().get(partition)) {
                        QueueSize whole = size.ofWhole();
                        sums.merge(whole.queue(), whole, QueueSize::plus);
                    }
                }
            });
            return List.copyOf(sums.values());
        }

        @Override
        public @Nullable PublishWait beforeRetaining() {
            return allowsRetaining() ? null : PublishWait.QUEUE_SIZES;
        }

        @Override
        public boolean allowsRetaining() {
            if (pending == 0 && !applied) {
                applied = true;
                apply();
            }
            return applied;
        }

        private void apply() {
            // [exactly once] Some receivers may have an earlier transmission, so the publisher must not see a failure.
            Blocker cause = publication.isAccepted() && !publication.isResentAtQos2() ? blocker : null;
            blocker = cause;
            if (cause == null) {
                return;
            }
            if (publication.owner.skipsBlockedQueues(publication)) {
                publication.owner.skipped(publication);
                blocker = null;
            } else if (!skipped.isEmpty()
                    && !publication.isDelayed()) { // nobody retries QoS 0, so the other receivers get it
                drops.report(Cause.REJECTED_BY_QUEUE, publication.source, publication.publisher, publication.message);
                blocker = null;
            } else if (publication.isDeferrable()) {
                publication.defer();
                blocker = null;
            } else if (isInternal() && Namespace.isScoped(publication.message.topic())) {
                publication.reject(QuotaReason.TENANT); // a source then continues with the other tenants
            } else {
                publication.reject(cause.reason());
                remember();
            }
        }

        void remember() {
            if (blocker != null) {
                rejections.remove(publication.publisher);
                rejections.put(
                        publication.publisher,
                        new Rejection(publication.message.topic(), blocker, loop.monotonicMillis()));
                if (rejections.size() > EXPLAINED_CLIENTS_MAX) {
                    rejections.remove(rejections.keySet().iterator().next());
                }
            }
        }

        @Override
        public @Nullable String explainRejection() {
            return blocker == null ? null : blocker.describeTo(publication.publisher);
        }
    }
}
