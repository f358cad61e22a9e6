package io.covey.source;

import io.covey.broker.sink.SinkPort;
import io.covey.source.log.Checkpoint;
import io.covey.source.log.PartitionFeed;
import io.covey.source.log.SourceRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the records of one partition in order, and tracks the offset that may be committed. Confined to the event
 * loop of its port, except for the methods of {@link PartitionFeed} and those that the status reads.
 */
final class PartitionWorker implements PartitionFeed, StepRunner.Listener {

    private static final int BATCH_STEPS = 512;
    private static final int BATCH_BYTES = 1 << 20;

    final String topic;
    final int partition;
    final SinkPort port;

    private final Source source;
    private final Sources.Environment environment;
    private final Checkpoint start;
    private final SourceBuffer.Part buffer;
    private final LongSupplier random;
    private final StepRunner runner;
    private final ArrayDeque<SourceRecord> waiting = new ArrayDeque<>();

    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private long fetchedOffset;
    private long runningBytes;
    private boolean running;
    private volatile boolean stopping;
    private volatile long finishedOffset;
    private volatile long oldestTimestamp = -1;
    private volatile String problem = "";

    /** Where a worker reads: a partition, from a committed checkpoint on. */
    record Assignment(String topic, int partition, Checkpoint start) {}

    PartitionWorker(
            Source source,
            Assignment assignment,
            SinkPort port,
            Sources.Environment environment,
            SourceBuffer.Part buffer) {
        this.source = source;
        this.topic = assignment.topic();
        this.partition = assignment.partition();
        this.start = assignment.start();
        this.port = port;
        this.environment = environment;
        this.buffer = buffer;
        this.random = new SplittableRandom(environment.random().getAsLong())::nextLong;
        this.runner = new StepRunner(source, port, Long.toHexString(start.generation()), false, this);
        this.fetchedOffset = start.offset();
        this.finishedOffset = start.offset();
    }

    @Override
    public void offer(List<SourceRecord> records, long nextOffset) {
        buffer.add(records.stream().mapToLong(SourceRecord::sizeBytes).sum());
        port.loop().submit(() -> {
            waiting.addAll(records);
            fetchedOffset = nextOffset;
            if (!running) {
                runNext();
            }
        });
        port.loop().wakeUp();
    }

    @Override
    public boolean isFull() {
        return buffer.isFull();
    }

    @Override
    public long capacityBytes() {
        return buffer.capacityBytes();
    }

    @Override
    public Checkpoint finished() {
        return new Checkpoint(finishedOffset, start.topicId(), start.generation(), source.settings().ruleFingerprint);
    }

    @Override
    public CompletableFuture<Void> stop() {
        if (!stopping) {
            stopping = true;
            buffer.close();
            port.loop().submit(() -> runner.stop(() -> ended.complete(null)));
        }
        return ended;
    }

    boolean isStopping() {
        return stopping;
    }

    long bufferedBytes() {
        return buffer.bytes();
    }

    /** Returns the timestamp of the first unfinished record, or a negative number if there is none. */
    long oldestTimestamp() {
        return oldestTimestamp;
    }

    /** Returns why the partition is blocked, or the empty string. */
    String problem() {
        return problem;
    }

    private void runNext() {
        running = !stopping && !waiting.isEmpty();
        if (!running) {
            finishedOffset = waiting.isEmpty() ? fetchedOffset : finishedOffset;
            return;
        }
        RecordConverter.Context context = new RecordConverter.Context(
                environment.nodeName(),
                port.loop().clusterMillis(),
                environment.wallMillis().getAsLong(),
                random);
        List<Step> steps = new ArrayList<>();
        int records = 0;
        while (!waiting.isEmpty() && Math.max(records, steps.size()) < BATCH_STEPS && runningBytes < BATCH_BYTES) {
            SourceRecord record = waiting.remove();
            records++;
            runningBytes += record.sizeBytes();
            SkipReason skipped = source.settings().converter.convert(record, record.offset(), context, steps);
            if (skipped != null) {
                source.monitor().skipped(skipped);
            }
        }
        source.monitor().received.add(records);
        runner.run(steps, 0);
    }

    @Override
    public void advanced(@Nullable Step next) {
        if (!problem.isEmpty()) {
            buffer.setBlocked(false);
        }
        problem = "";
        SourceRecord first = next != null ? next.record() : waiting.peek();
        finishedOffset = first == null ? fetchedOffset : first.offset();
        oldestTimestamp = first == null ? -1 : first.timestamp();
        if (next == null) {
            buffer.add(-runningBytes);
            runningBytes = 0;
            port.loop().submit(this::runNext);
        }
    }

    @Override
    public void blocked(Step step, String reason) {
        advanced(step);
        buffer.setBlocked(true);
        problem =
                topic + ", partition " + partition + ", offset " + step.record().offset() + ": " + reason;
        source.monitor().failing(problem, port.loop().clusterMillis());
    }
}
