package io.covey.sink;

import io.covey.broker.sink.SinkPort;
import io.covey.bucket.command.Result;
import io.covey.control.EventLoop;
import io.covey.targets.WriteResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The workers of one sink on this node, and the destination that they share. It checks the destination at the start and
 * while writes fail, and releases the queues if this node cannot reach it. Confined to the supervisor's event loop.
 */
final class WorkerGroup {
    private static final long CHECK_INTERVAL_MILLIS = 5_000;

    /** The wait before a handover doubles each time the queue comes back, because no other node can deliver it either. */
    private static final long HANDOVER_MILLIS_MIN = 10_000;

    private static final long HANDOVER_MILLIS_MAX = 160_000;

    private final Sink sink;
    private final List<SinkPort> ports;
    private final Executor blocking;
    private final String dataId;
    private final Map<Integer, SinkWorker> workers = new TreeMap<>();
    private @Nullable CompletableFuture<Destination> destination;
    private boolean stopped;

    private final Map<Integer, Long> handoverMillis = new HashMap<>();
    private boolean checking;
    private long checkedMillis;
    private long deliveredAtCheck;
    private WriteResult checked = WriteResult.DELIVERED;

    WorkerGroup(Sink sink, List<SinkPort> ports, Executor blocking, String dataId) {
        this.sink = sink;
        this.ports = ports;
        this.blocking = blocking;
        this.dataId = dataId;
    }

    /** Returns whether the workers may continue with these settings. */
    boolean fits(Sink now) {
        return now.monitor() == sink.monitor()
                && now.settings()
                        .delivery
                        .values()
                        .equals(sink.settings().delivery.values());
    }

    /** Returns the running worker of a queue, or null. */
    @Nullable
    SinkWorker worker(int index) {
        SinkWorker worker = workers.get(index);
        return worker == null || worker.ended().isDone() ? null : worker;
    }

    private EventLoop loop() {
        return ports.get(0).loop();
    }

    /** Returns the destination. If its creation has failed, tries again. */
    private CompletableFuture<Destination> destination() {
        if (destination == null || destination.isCompletedExceptionally()) {
            destination = CompletableFuture.supplyAsync(sink.settings().delivery.destination(), blocking);
        }
        return destination;
    }

    /** Starts the first check, unless that has happened. */
    void checkOnce() {
        if (destination == null) {
            sink.monitor().connecting();
            check();
        }
    }

    /** Starts a check unless the last one is recent, and returns whether one is in flight. */
    boolean checkIfStale() {
        if (!checking && loop().clusterMillis() - checkedMillis >= CHECK_INTERVAL_MILLIS) {
            check();
        }
        return checking;
    }

    private void check() {
        checking = true;
        deliveredAtCheck = sink.monitor().delivered.sum();
        var unused = destination()
                .thenCompose(Destination::check)
                .exceptionally(failure -> new WriteResult.Retry(
                        0,
                        "cannot create the target: " + Objects.requireNonNullElse(failure.getCause(), failure),
                        WriteResult.Cause.UNREACHABLE))
                .thenAccept(result -> loop().submit(() -> {
                    checking = false;
                    checkedMillis = loop().clusterMillis();
                    report(result);
                }));
    }

    private void report(WriteResult result) {
        // A delivered row is better evidence than any check.
        checked = sink.monitor().delivered.sum() > deliveredAtCheck ? WriteResult.DELIVERED : result;
        if (!isUnreachable()) {
            handoverMillis.clear();
        }
        if (!stopped) {
            sink.monitor()
                    .checked(
                            checked instanceof WriteResult.Retry failed ? failed.reason() : "", loop().clusterMillis());
        }
    }

    boolean isUnreachable() {
        return checked instanceof WriteResult.Retry failed && failed.cause() == WriteResult.Cause.UNREACHABLE;
    }

    /** Runs once per poll. */
    void tick(boolean hasPeers) {
        long now = loop().clusterMillis();
        workers.values().removeIf(worker -> worker.ended().isDone());
        if (checked instanceof WriteResult.Retry) {
            report(checked);
        }
        if (checked instanceof WriteResult.Retry
                || workers.values().stream().anyMatch(worker -> worker.isFailingSince(now))) {
            checkIfStale();
        }
        if (hasPeers && isUnreachable()) {
            workers.forEach((index, worker) -> {
                long wait = handoverMillis.getOrDefault(index, HANDOVER_MILLIS_MIN);
                if (worker.isFailingSince(now - wait)) {
                    handoverMillis.put(index, Math.min(HANDOVER_MILLIS_MAX, 2 * wait));
                    sink.monitor().handedOver(now);
                    worker.stop();
                }
            });
        }
    }

    /** Starts a worker once the destination exists. The checks report a failure of its creation. */
    void start(QueueId id, Result.SinkQueueList.Queue queue) {
        var unused = destination().thenAccept(created -> loop().submit(() -> start(id, queue, created)));
    }

    private void start(QueueId id, Result.SinkQueueList.Queue queue, Destination created) {
        if (stopped || worker(id.index()) != null) {
            return;
        }
        SinkPort port = ports.get(Math.floorMod(queue.id().hashCode(), ports.size()));
        SinkWorker worker = new SinkWorker(id, sink, created, port);
        workers.put(id.index(), worker);
        worker.start(queue, dataId);
    }

    /** Stops the workers, and then closes the destination. The future completes when the workers have ended. */
    CompletableFuture<Void> stop() {
        stopped = true;
        sink.monitor().connecting();
        workers.values().forEach(SinkWorker::stop);
        CompletableFuture<Void> ended = CompletableFuture.allOf(
                workers.values().stream().map(SinkWorker::ended).toArray(CompletableFuture<?>[]::new));
        if (destination != null) {
            var unused = destination.thenAcceptBoth(ended, (created, none) -> created.close());
        }
        return ended;
    }
}
