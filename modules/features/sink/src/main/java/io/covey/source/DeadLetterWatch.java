package io.covey.source;

import io.covey.broker.sink.SinkPort;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.Partitions;
import io.covey.deadletter.DeadLetterMonitor;
import io.covey.deadletter.DeadLetterQueueId;
import io.covey.deadletter.DeadLetterQueueId.Owner;
import io.covey.deadletter.DeadLetterReplay;
import io.covey.deadletter.ReplayResult;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the dead-letter queues of sources for the {@link DeadLetterMonitor}, and runs their replays. It polls only while there
 * are sources or leftover letters. One per incarnation, confined to the event loop of its port.
 */
final class DeadLetterWatch {

    private static final int POLL_MICROS = 1_000_000;

    private final SinkPort port;
    private final Sources.Environment environment;
    private final DeadLetterReplay.Running replays = new DeadLetterReplay.Running();
    private final Map<String, Long> orphans = new ConcurrentHashMap<>();
    private final Set<Integer> polling = new HashSet<>();

    private Map<String, Source> sources = Map.of();
    private boolean scheduled;
    private boolean stopped;

    DeadLetterWatch(SinkPort port, Sources.Environment environment) {
        this.port = port;
        this.environment = environment;
    }

    /** Sets the sources, and polls all partitions once for the queues of others. Thread-safe. */
    void configure(Map<String, Source> now) {
        port.loop().submit(() -> {
            sources = now;
            orphans.keySet().removeAll(now.keySet());
            if (!stopped && port.mayServe()) {
                IntStream.range(0, port.partitions()).forEach(this::poll);
            }
            schedule();
        });
    }

    /** Stops polling, and fails the running replays. Thread-safe. */
    void stop() {
        port.loop().submit(() -> {
            stopped = true;
            replays.stop();
        });
    }

    /** Returns the number of dead letters of each source that is not configured on this node. Thread-safe. */
    Map<String, Long> orphans() {
        return new TreeMap<>(orphans);
    }

    /** Starts a replay, unless this node is running one for the source. Thread-safe. */
    CompletableFuture<ReplayResult> replay(Source source, long max) {
        return replays.start(source.settings().name, new SourceReplay(source, max, port, environment));
    }

    private void schedule() {
        if (!scheduled && !stopped && !(sources.isEmpty() && orphans.isEmpty())) {
            scheduled = true;
            var unused = port.loop().schedule(POLL_MICROS, this::tick);
        }
    }

    private void tick() {
        scheduled = false;
        if (!stopped && port.mayServe()) {
            Stream.concat(sources.keySet().stream(), orphans().keySet().stream())
                    .map(this::partitionOf)
                    .forEach(this::poll);
            schedule();
        }
    }

    private int partitionOf(String source) {
        return Partitions.ofClient(Owner.SOURCES.named(source).clientId(), port.partitions());
    }

    private void poll(int partition) {
        if (polling.add(partition)) {
            port.listQueues(partition, queues -> {
                polling.remove(partition);
                listed(partition, queues);
            });
        }
    }

    private void listed(int partition, List<Result.SinkQueueList.Queue> queues) {
        Map<String, Result.SinkQueueList.Queue> bySource = new TreeMap<>();
        for (Result.SinkQueueList.Queue queue : queues) {
            DeadLetterQueueId id = DeadLetterQueueId.ofClientId(queue.id());
            if (id != null && id.owner() == Owner.SOURCES && queue.messages() > 0) {
                bySource.put(id.name(), queue);
            }
        }
        sources.forEach((name, source) -> {
            if (partitionOf(name) == partition) {
                measure(source, bySource.remove(name));
            }
        });
        orphans.keySet().removeIf(name -> partitionOf(name) == partition && !bySource.containsKey(name));
        bySource.forEach((name, queue) -> orphans.put(name, (long) queue.messages()));
        schedule();
    }

    private void measure(Source source, Result.SinkQueueList.@Nullable Queue queue) {
        boolean full = environment
                .deadLetters()
                .measure(Owner.SOURCES, source.settings().name, queue == null ? 0 : queue.bytes());
        if (queue == null) {
            source.monitor().setDeadLetters(SourceStatus.DeadLetters.NONE);
            return;
        }

        source.monitor().setDeadLetters(new SourceStatus.DeadLetters(queue.messages(), queue.bytes(), full));
    }
}
