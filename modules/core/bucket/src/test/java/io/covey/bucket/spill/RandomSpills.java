package io.covey.bucket.spill;

import io.covey.bucket.TestBucket;
import io.covey.bucket.batch.Spill;
import io.covey.bucket.chunk.QueueRead;
import io.covey.bucket.command.MaintenanceCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Disturbs a bucket with tiny spills, loads that arrive late or twice, new owners and restarts. */
final class RandomSpills {
    private final RandomGenerator random;
    private final TestBucket bucket;
    private final List<MaintenanceCommand.LoadSpilled> pending = new ArrayList<>();
    private final SpillPlanner.Budget budget;

    RandomSpills(RandomGenerator random, TestBucket bucket) {
        this.random = random;
        this.bucket = bucket;
        this.budget = new SpillPlanner.Budget(random.nextInt(3) * 1_500L, 1 + random.nextInt(2_000), 0, true, true);
    }

    /** Draws the spill of the next batch. It may first apply a load. */
    void disturb() {
        bucket.spill = random.nextInt(4) == 0 ? new Spill(random.nextInt(3) * 500L, 1 << random.nextInt(10)) : null;
        if (random.nextInt(60) == 0) {
            bucket.self++;
        }
        if (random.nextInt(60) == 0) {
            bucket.restart();
        }
        if (random.nextInt(10) == 0) {
            bucket.owner.spilled().review(budget);
        }
        if (random.nextInt(3) == 0) {
            submitLater(bucket.owner.spilled().plan(budget));
        }
        if (!pending.isEmpty() && random.nextInt(3) == 0) {
            int index = random.nextInt(pending.size());
            bucket.batch(random.nextInt(5) == 0 ? pending.get(index) : pending.remove(index));
        }
    }

    /** Executes reads now. Their load arrives with a later call of {@link #disturb}. */
    void submitLater(List<QueueRead> reads) {
        if (!reads.isEmpty()) {
            pending.add(new MaintenanceCommand.LoadSpilled(bucket.disk.execute(reads)));
        }
    }
}
