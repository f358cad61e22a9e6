package io.covey.sink;

import io.covey.broker.Node;
import io.covey.broker.sink.SinkPort;
import io.covey.broker.tenant.TenantReport;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.tenant.FairShare;
import io.covey.bucket.tenant.SharedBacklog;
import io.covey.bucket.tenant.TenantSizes;
import io.covey.control.EventLoop;
import io.covey.control.Placement;
import io.covey.deadletter.DeadLetterQueue;
import io.covey.deadletter.DeadLetterQueueId.Owner;
import io.covey.deadletter.DeadLetterReplay;
import io.covey.deadletter.ReplayResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the buckets for the queues of sinks, runs the workers that the {@link Placement} assigns to this node, and
 * measures the backlogs. A queue exists from its first row on, so a sink without messages has no workers. One per
 * incarnation, confined to the event loop of its first shard.
 */
final class Supervisor {
    private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);
    private static final int POLL_MICROS = 1_000_000;
    private static final int FAILOVER_POLLS = 1;
    private static final int SAMPLE_POLLS = 30;

    /** A full sink accepts publishes again at this share of its limit. */
    private static final int RESUME_PERCENT = 90;

    private final Node node;
    private final List<SinkPort> ports;
    private final SinkPort port;
    private final EventLoop loop;
    private final Sinks.Environment environment;
    private final Placement placement = new Placement(FAILOVER_POLLS);
    private final Map<String, WorkerGroup> groups = new TreeMap<>();

    /** The groups that are stopping. The next group of the same sink waits, so that it does not repeat their writes. */
    private final Map<String, CompletableFuture<Void>> stopping = new TreeMap<>();

    private final DeadLetterReplay.Running replays = new DeadLetterReplay.Running();
    private final List<List<Result.SinkQueueList.Queue>> listings;
    private final boolean[] polling;
    private final Set<String> loggedOrphans = new HashSet<>();
    private Map<String, Sink> sinks = Map.of();
    private volatile Map<String, SinkStatus.Backlog> orphans = Map.of();
    private boolean pollOnce = true;
    private boolean stopped;
    private long ticks;

    Supervisor(Node node, Sinks.Environment environment) {
        this.node = node;
        this.ports = node.sinkPorts();
        this.port = ports.get(0);
        this.loop = port.loop();
        this.environment = environment;
        this.listings = new ArrayList<>(Collections.nCopies(port.partitions(), List.of()));
        this.polling = new boolean[port.partitions()];
    }

    /** Starts polling. Thread-safe. */
    void start(Map<String, Sink> initial) {
        loop.submit(() -> {
            sinks = initial;
            tick();
        });
    }

    /** Applies new settings. Workers whose delivery settings are unchanged keep running. Thread-safe. */
    void configure(Map<String, Sink> now) {
        loop.submit(() -> {
            sinks = now;
            pollOnce = true;
            for (String name : List.copyOf(groups.keySet())) {
                Sink sink = now.get(name);
                WorkerGroup group = groups.get(name);
                if (group != null && (sink == null || !group.fits(sink))) {
                    groups.remove(name);
                    stopping.put(name, group.stop());
                }
            }
            addGroups();
        });
    }

    /** Stops all workers. Thread-safe. */
    CompletableFuture<Void> stop() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        loop.submit(() -> {
            stopped = true;
            replays.stop();
            groups.forEach((name, group) -> stopping.put(name, group.stop()));
            groups.clear();
            var unused = CompletableFuture.allOf(stopping.values().toArray(CompletableFuture<?>[]::new))
                    .thenRun(() -> done.complete(null));
        });
        return done;
    }

    /** Returns the backlogs of the sinks that are not configured on this node. Thread-safe. */
    Map<String, SinkStatus.Backlog> orphans() {
        return orphans;
    }

    /** Starts a replay of dead letters, unless this node is running one for the sink. Thread-safe. */
    CompletableFuture<ReplayResult> replay(SinkSettings sink, long max) {
        return replays.start(sink.name, new SinkReplay(sink, max, port, environment));
    }

    private void tick() {
        if (stopped || !port.mayServe()) {
            return;
        }
        stopping.values().removeIf(CompletableFuture::isDone);
        ticks++;
        addGroups();
        groups.values().forEach(group -> group.tick(members() > 1));
        measure();
        // Without sinks, one poll finds the queues that removed sinks have left.
        if (pollOnce || !sinks.isEmpty() || !orphans.isEmpty()) {
            pollOnce = false;
            for (int partition = 0; partition < polling.length; partition++) {
                poll(partition);
            }
        }
        var unused = loop.schedule(POLL_MICROS, this::tick);
    }

    /** Gives each sink its group before it has rows, so that a wrong address shows immediately. */
    private void addGroups() {
        sinks.forEach((name, sink) -> {
            if (!stopped && !sink.settings().delivery.paused() && !stopping.containsKey(name)) {
                groups.computeIfAbsent(
                                name,
                                absent -> new WorkerGroup(
                                        sink,
                                        ports,
                                        environment.blocking(),
                                        environment.dataId().get()))
                        .checkOnce();
            }
        });
    }

    private int members() {
        return node.state().members().nodes().size();
    }

    private void poll(int partition) {
        if (polling[partition]) {
            return;
        }
        polling[partition] = true;
        port.listQueues(partition, queues -> {
            polling[partition] = false;
            listings.set(partition, queues);
            if (!stopped) {
                queues.forEach(this::supervise);
            }
        });
    }

    private void supervise(Result.SinkQueueList.Queue queue) {
        QueueId id = QueueId.parse(queue.id());
        Sink sink = id == null ? null : sinks.get(id.sink());
        if (id == null || sink == null) {
            return;
        }
        WorkerGroup group = groups.get(id.sink());
        if (id.index() != QueueId.DEAD_LETTERS && group != null) {
            SinkWorker worker = group.worker(id.index());
            if (worker != null) {
                worker.reconcile(queue);
            } else if (placement.shouldStart(queue.id(), rank(queue, group), !queue.open(), node.state())) {
                group.start(id, queue);
            }
        }
    }

    /** Returns this node's rank for a queue. A node that cannot reach the target ranks behind all that can. */
    private int rank(Result.SinkQueueList.Queue queue, WorkerGroup group) {
        int rank = Placement.rank(queue.id(), node.state());
        boolean isUnverified = rank > 0 && !queue.open() && group.checkIfStale();
        // Doubling keeps the order although the nodes poll at different times, so a general outage moves no queue.
        return members() > 1 && (isUnverified || group.isUnreachable()) ? members() + 2 * rank : rank;
    }

    private void measure() {
        Map<String, SinkStatus.Backlog> backlogs = backlogs();
        long total =
                backlogs.values().stream().mapToLong(SinkStatus.Backlog::bytes).sum();
        SinkBudget budget = new SinkBudget(
                sinks.size(),
                total,
                environment.sharedBytesMax().getAsLong(),
                environment.diskBytesMax().getAsLong(),
                environment.deadLetters().share());
        SinkBudget ofBacklogs = budget.withUsed(total
                - sinks.values().stream()
                        .mapToLong(sink -> reservedBytes(sink, budget))
                        .sum());
        for (Sink sink : sinks.values()) {
            SinkStatus.Backlog own = backlogs.getOrDefault(sink.settings().name, SinkStatus.Backlog.EMPTY);
            backlogs.remove(sink.settings().name);
            long bytes = own.bytes() - reservedBytes(sink, budget);
            long limit = ofBacklogs.limit(sink.settings().selection.bytesMax(), bytes);
            long threshold = sink.monitor().isFull() ? limit / 100 * RESUME_PERCENT : limit;
            sink.monitor().setBacklog(own, bytes > threshold, limit);
            limitTenants(sink, bytes, limit);
            limitDeadLetters(sink, budget);
        }
        backlogs.values().removeIf(backlog -> backlog.queued() == 0 && backlog.deadLetters() == 0);
        orphans = Collections.unmodifiableMap(backlogs);
        loggedOrphans.retainAll(backlogs.keySet());
        backlogs.forEach(this::logOrphan);
    }

    /** Finds the tenants that a nearly full sink stops first. Without their sizes, a full sink stops all. */
    private void limitTenants(Sink sink, long bytes, long limit) {
        TenantReport report = node.tenants();
        if (report == null) {
            return;
        }
        TenantSizes sizes = new TenantSizes();
        for (SharedBacklog backlog : report.shared()) {
            QueueId id = QueueId.parse(backlog.consumer());
            if (id != null && id.sink().equals(sink.settings().name)) {
                sizes.addAll(backlog.tenants(), 1);
            }
        }
        boolean waitsUntilFull = sink.settings().selection.overflow() == SinkSettings.Overflow.DROP
                && !sink.monitor().isFull();
        sink.monitor()
                .limitTenants(
                        waitsUntilFull ? Set.of() : FairShare.exceeding(sizes.names(), sizes::bytes, bytes, limit));
    }

    /** Returns the bytes of a sink's dead letters that do not count towards any backlog. */
    private long reservedBytes(Sink sink, SinkBudget budget) {
        return budget.reservedBytes(deadLetterBytes(sink));
    }

    private void limitDeadLetters(Sink sink, SinkBudget budget) {
        long bytes = deadLetterBytes(sink);

        DeadLetterLimit limit = sink.monitor().deadLetterLimit;
        boolean wasExceeded = limit.isExceeded();
        sink.monitor().admitDeadLetters(budget.admitsDeadLetters(bytes));
        limit.update(bytes, environment.deadLetters().measure(Owner.SINKS, sink.settings().name, bytes));
        if (limit.isExceeded() && !limit.drops() && (!wasExceeded || ticks % SAMPLE_POLLS == 0)) {
            String id = QueueId.deadLettersOf(sink.settings().name);
            node.command(id, new MaintenanceCommand.ReadQueue(id, false, DeadLetterQueue.LISTED_MAX), result -> {
                if (result instanceof Result.QueueContents contents) {
                    limit.sample(contents.first().stream()
                            .map(entry -> entry.message())
                            .map(sink.settings().letterDecoder())
                            .toList());
                }
            });
        }
    }

    private long deadLetterBytes(Sink sink) {
        String id = QueueId.deadLettersOf(sink.settings().name);
        return listings.stream()
                .flatMap(List::stream)
                .filter(queue -> queue.id().equals(id))
                .mapToLong(Result.SinkQueueList.Queue::bytes)
                .sum();
    }

    private Map<String, SinkStatus.Backlog> backlogs() {
        long nowMillis = loop.clusterMillis();
        Map<String, SinkStatus.Backlog> backlogs = new TreeMap<>();
        for (List<Result.SinkQueueList.Queue> listing : listings) {
            for (Result.SinkQueueList.Queue queue : listing) {
                QueueId id = QueueId.parse(queue.id());
                if (id != null && queue.messages() > 0) {
                    backlogs.merge(id.sink(), backlogOf(id, queue, nowMillis), SinkStatus.Backlog::plus);
                }
            }
        }
        return backlogs;
    }

    /** The listing is one poll old. Without that correction, a sink that keeps up would show a lag of one poll. */
    private static SinkStatus.Backlog backlogOf(QueueId id, Result.SinkQueueList.Queue queue, long nowMillis) {
        long lagMillis = Math.max(0, nowMillis - POLL_MICROS / 1_000 - queue.oldestMillis());
        return id.index() == QueueId.DEAD_LETTERS
                ? new SinkStatus.Backlog(0, queue.bytes(), 0, queue.messages())
                : new SinkStatus.Backlog(queue.messages(), queue.bytes(), lagMillis, 0);
    }

    private void logOrphan(String name, SinkStatus.Backlog backlog) {
        if (loggedOrphans.add(name)) {
            LOG.warn(
                    "keeping the queues of a sink that is not configured on this node; sink={} queued={} deadLetters={};"
                            + " configure it again to deliver them; `covey sinks` shows whether other nodes have it",
                    name,
                    backlog.queued(),
                    backlog.deadLetters());
        }
    }
}
