package io.covey.local;

import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueOverflow;
import io.covey.protocol.QoS;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The parameters of a generated fleet. Every device subscribes to the whole fleet, its model, its site and its commands.
 *
 * @param overlaps whether devices have further filters that match the topics of their model and site
 * @param optionSets how many combinations of subscription options the devices use for their model and site
 * @param burst how many messages are published without waiting for an acknowledgement
 */
record FleetShape(
        long seed,
        int partitions,
        int devices,
        int siteSize,
        int models,
        boolean overlaps,
        int optionSets,
        int noticeBytes,
        int firmwareBytes,
        int burst,
        boolean expires,
        int deadPercent,
        Limit limit) {
    static final String EVERYONE = "fleet/all";
    static final int QUEUE_MESSAGES = 40;

    /** The limit that the fleet reaches. */
    enum Limit {
        NONE,
        DISK,
        DROP_OLDEST,
        DROP_NEWEST
    }

    static FleetShape of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Limit limit = Limit.values()[Math.floorMod(seed, Limit.values().length)];
        return new FleetShape(
                seed,
                pick(random, 1, 2, 5),
                pick(random, 400, 1_000, 2_500),
                pick(random, 2, 3, 7, 15, 40, 200),
                pick(random, 3, 4, 6),
                random.nextInt(3) == 0,
                pick(random, 1, 1, 3, 1_000),
                pick(random, 10, 300, 4_000, 20_000),
                pick(random, 20_000, 50_000, 100_000),
                pick(random, 1, 8, 64),
                random.nextInt(3) == 0,
                pick(random, 1, 10, 50),
                limit);
    }

    private static int pick(SplittableRandom random, int... values) {
        return values[random.nextInt(values.length)];
    }

    int sites() {
        return (devices + siteSize - 1) / siteSize;
    }

    List<Subscription> subscriptionsOf(int device) {
        List<Subscription> all = new ArrayList<>();
        all.add(subscription(EVERYONE, 0));
        all.add(subscription("commands/" + device, 0));
        all.add(subscription("model/" + device % models + "/#", device / models % Math.min(optionSets, 2)));
        all.add(subscription("site/" + device / siteSize + "/#", device % optionSets));
        if (overlaps && device % 5 < 2) {
            all.add(subscription("model/" + device % models + "/firmware", 0));
            all.add(subscription("site/+/alarm", 0));
        }
        return all;
    }

    private static Subscription subscription(String filter, int options) {
        return new Subscription(filter, QoS.of(1 + options % 2), options % 3 == 1, options % 4 == 2, 0, options);
    }

    boolean limitsQueues() {
        return limit == Limit.DROP_OLDEST || limit == Limit.DROP_NEWEST;
    }

    BucketLimits bucketLimits() {
        return limitsQueues()
                ? BucketLimits.DEFAULT.withQueues(QUEUE_MESSAGES, 1L << 40, QueueOverflow.valueOf(limit.name()))
                : BucketLimits.DEFAULT;
    }

    /** Returns a memory limit that the sessions fill to a third at most, and the messages several times over. */
    long memoryBytes() {
        return 2_500L * devices + (2 << 20);
    }
}
