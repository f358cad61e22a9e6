package io.covey.sink;

import io.covey.targets.QueueIdentity;
import io.covey.targets.SinkRecord;
import io.covey.targets.SinkTarget;
import io.covey.targets.SinkWriter;
import io.covey.targets.WriteResult;
import io.covey.targets.WriteResult.Cause;
import io.covey.testkit.scenario.SimulationAddOn;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;

/**
 * A target in virtual time that has outages, stalls, loses its responses and rejects some rows. A transactional one
 * commits positions and epochs with the rows, as the SQL target does.
 */
final class SimulatedTarget implements SinkTarget {
    private static final int POISON_ONE_IN = 50;
    private static final long TIMEOUT_MICROS = 3_000_000;

    /** The payloads in the order in which they were stored. */
    final List<String> stored = new ArrayList<>();

    private final SimulationAddOn.World world;
    private final RandomGenerator random;
    private final boolean transactional;
    private final int batchRecords;
    private final Map<String, Long> positions = new HashMap<>();
    private final Map<String, Long> epochs = new HashMap<>();
    private long downUntilMicros;
    private boolean rejects = true;
    private boolean blocks;

    SimulatedTarget(SimulationAddOn.World world, boolean transactional) {
        this.world = world;
        this.random = world.random();
        this.transactional = transactional;
        this.batchRecords = random.nextInt(5, 60);
        scheduleOutage();
    }

    static boolean isPoison(String payload) {
        return Math.floorMod(payload.hashCode(), POISON_ONE_IN) == 0;
    }

    /** Fails on poison rows with an error that does not look permanent. */
    void blockOnPoison() {
        blocks = true;
    }

    @Override
    public CompletionStage<WriteResult> check() {
        return CompletableFuture.completedFuture(
                world.nowMicros() < downUntilMicros
                        ? new WriteResult.Retry(0, "down", Cause.UNREACHABLE)
                        : WriteResult.DELIVERED);
    }

    /** Accepts the poison rows from now on. */
    void repair() {
        rejects = false;
    }

    private void scheduleOutage() {
        world.after(random.nextLong(1_000_000, 25_000_000), () -> {
            if (!world.isCalm()) {
                downUntilMicros = world.nowMicros() + random.nextLong(100_000, 12_000_000);
                scheduleOutage();
            }
        });
    }

    @Override
    public int maxBatchRecords() {
        return batchRecords;
    }

    @Override
    public int maxBatchBytes() {
        return 4_096;
    }

    @Override
    public SinkWriter open(QueueIdentity queue) {
        return new SinkWriter() {
            private CompletableFuture<WriteResult> last = CompletableFuture.completedFuture(WriteResult.DELIVERED);

            @Override
            public CompletionStage<WriteResult> write(List<SinkRecord> records) {
                if (!last.isDone() || records.size() > batchRecords) {
                    world.after(0, () -> {
                        throw new AssertionError("a worker has broken the contract of its writer");
                    });
                }
                last = send(queue, records);
                return last;
            }

            @Override
            public void close() {
                // A write in flight still takes effect.
            }
        };
    }

    private CompletableFuture<WriteResult> send(QueueIdentity queue, List<SinkRecord> records) {
        CompletableFuture<WriteResult> result = new CompletableFuture<>();
        if (world.nowMicros() < downUntilMicros) {
            world.after(
                    500,
                    () -> result.complete(new WriteResult.Retry(
                            0, "down", Duration.ofMillis(random.nextInt(300)), Cause.UNREACHABLE)));
        } else if (isUnlucky(0.005)) {
            // A stalled write may take effect long after its timeout.
            world.after(TIMEOUT_MICROS, () -> result.complete(new WriteResult.Retry(0, "timeout", Cause.TIMEOUT)));
            world.after(random.nextLong(1_000_000, 9_000_000), () -> result.complete(store(queue, records)));
        } else {
            world.after(random.nextLong(100, 30_000), () -> respond(queue, records, result));
        }
        return result;
    }

    private boolean isUnlucky(double probability) {
        return !world.isCalm() && random.nextDouble() < probability;
    }

    private void respond(QueueIdentity queue, List<SinkRecord> records, CompletableFuture<WriteResult> result) {
        int count = isUnlucky(0.02) ? random.nextInt(records.size()) : records.size();
        WriteResult outcome = store(queue, records.subList(0, count));
        if (isUnlucky(0.02)) {
            result.complete(new WriteResult.Retry(0, "response lost", Cause.BATCH));
        } else if (count < records.size() && outcome instanceof WriteResult.Delivered) {
            result.complete(new WriteResult.Retry(count, "connection reset"));
        } else {
            result.complete(outcome);
        }
    }

    private WriteResult store(QueueIdentity queue, List<SinkRecord> records) {
        if (transactional && epochs.merge(queue.id(), queue.epoch(), Math::max) > queue.epoch()) {
            return new WriteResult.Fenced("a later worker has written");
        }
        long committed = transactional ? positions.getOrDefault(queue.id(), -1L) : -1;
        int poison = 0;
        while (poison < records.size() && !isRejected(records.get(poison), committed)) {
            poison++;
        }
        if (poison < records.size() && transactional) {
            return blocks
                    ? new WriteResult.Retry(0, "poison", Cause.BATCH)
                    : new WriteResult.Rejected(0, records.size() == 1, "poison");
        }
        for (SinkRecord record : records.subList(0, poison)) {
            if (record.position() > committed) {
                stored.add(payload(record));
                positions.put(queue.id(), record.position());
            }
        }
        return poison < records.size() ? new WriteResult.Rejected(poison, true, "poison") : WriteResult.DELIVERED;
    }

    private boolean isRejected(SinkRecord record, long committed) {
        return rejects && record.position() > committed && isPoison(payload(record));
    }

    private static String payload(SinkRecord record) {
        return record.row().isPassThrough()
                ? new String(record.row().body(), StandardCharsets.UTF_8)
                : String.valueOf(record.row().get("text"));
    }

    @Override
    public void close() {
        // All nodes share this instance.
    }
}
