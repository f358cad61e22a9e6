package io.covey.source;

import io.covey.broker.sink.SinkPort;
import io.covey.source.log.Checkpoint;
import io.covey.source.log.PartitionFeed;
import io.covey.source.log.RecordLog;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One source with one set of settings, in one incarnation: its reader, and a worker per partition. Thread-safe. */
final class RunningSource implements RecordLog.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(RunningSource.class);

    final Source source;

    private final List<SinkPort> ports;
    private final Sources.Environment environment;
    private final SourceBuffer buffer;
    private final List<PartitionWorker> workers = new CopyOnWriteArrayList<>();

    private RecordLog.@Nullable Reader reader;
    private volatile boolean connecting = true;
    private volatile String problem = "";
    private volatile String stopped = "";
    private volatile String waiting = "";
    private volatile List<RecordLog.PartitionLag> partitions = List.of();

    RunningSource(Source source, List<SinkPort> ports, Sources.Environment environment, AtomicLong nodeBytes) {
        this.buffer = new SourceBuffer(source.settings().policy.bufferBytes(), nodeBytes);
        this.source = source;
        this.ports = ports;
        this.environment = environment;
    }

    synchronized void start() {
        reader = source.settings()
                .log
                .open(this, environment.store(), source.settings().policy.paused());
    }

    /** Returns a future that completes when the offsets are committed and the group is left, or that has timed out. */
    synchronized CompletableFuture<Void> stop() {
        return Objects.requireNonNull(reader).close();
    }

    @Override
    public Checkpoint claim(Checkpoint planned) {
        Checkpoint claimed = planned.forRule(source.settings().ruleFingerprint, environment.random());

        if (claimed.generation() != planned.generation()) {
            LOG.info(
                    "source has another rule, publishing uncommitted records again; source={} offset={}",
                    source.settings().name,
                    claimed.offset());
        }
        return claimed;
    }

    @Override
    public PartitionFeed assigned(String topic, int partition, Checkpoint start) {
        workers.removeIf(PartitionWorker::isStopping);
        PartitionWorker worker = new PartitionWorker(
                source,
                new PartitionWorker.Assignment(topic, partition, start),
                leastUsedPort(),
                environment,
                buffer.open());
        workers.add(worker);
        return worker;
    }

    private SinkPort leastUsedPort() {
        return Collections.min(
                ports,
                Comparator.comparingLong(port -> workers.stream()
                        .filter(worker -> worker.port.equals(port))
                        .count()));
    }

    @Override
    public void checked(String now) {
        if (!now.isEmpty()) {
            source.monitor().failing(now, ports.get(0).loop().clusterMillis());
        } else if (!problem.isEmpty()) {
            LOG.info("source reads again; source={}", source.settings().name);
        }
        problem = now;
        connecting = false;
    }

    @Override
    public void stopped(String reason) {
        if (!reason.isEmpty() && !reason.equals(stopped)) {
            LOG.warn("source needs a decision; source={} reason={}", source.settings().name, reason);
        }
        stopped = reason;
    }

    @Override
    public void waiting(String reason) {
        waiting = reason;
    }

    @Override
    public void measured(List<RecordLog.PartitionLag> now) {
        partitions = now;
    }

    @Override
    public void lost(String topic, int partition, long offsets) {
        source.monitor().lost(topic, partition, offsets);
    }

    SourceStatus.Reading reading() {
        List<PartitionWorker> active =
                workers.stream().filter(worker -> !worker.isStopping()).toList();
        long wallMillis = environment.wallMillis().getAsLong();
        long oldest = active.stream()
                .mapToLong(PartitionWorker::oldestTimestamp)
                .filter(timestamp -> timestamp >= 0)
                .min()
                .orElse(wallMillis);
        String failure = Stream.concat(Stream.of(problem), active.stream().map(PartitionWorker::problem))
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElse("");
        Map.Entry<SourceStatus.State, String> state = Stream.of(
                        Map.entry(SourceStatus.State.STOPPED, stopped),
                        Map.entry(SourceStatus.State.RETRYING, failure),
                        Map.entry(
                                SourceStatus.State.WAITING,
                                source.settings().policy.paused() ? "" : waiting))
                .filter(each -> !each.getValue().isEmpty())
                .findFirst()
                .orElse(Map.entry(connecting ? SourceStatus.State.CONNECTING : SourceStatus.State.RUNNING, ""));
        return new SourceStatus.Reading(
                state.getKey(),
                state.getValue(),
                active.stream()
                        .map(worker -> worker.topic + "-" + worker.partition)
                        .toList(),
                active.stream().mapToLong(PartitionWorker::bufferedBytes).sum(),
                Math.max(0, wallMillis - oldest),
                partitions);
    }
}
