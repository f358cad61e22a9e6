package io.covey.testkit.scenario;

import java.util.SplittableRandom;

/** Selects the size of the simulated cluster. The seed chooses the exact numbers. */
public enum ClusterShape {
    /** Three to five nodes without zones, and five partitions. */
    SMALL(""),
    /** Five nodes in three zones, 31 partitions and one backup. */
    ZONES("--zones "),
    /** 7 to 15 nodes, mostly in three to five zones, and 31 to 127 partitions. */
    LARGE("--large "),
    /** 30 nodes, mostly in three to five zones, and 127 partitions. */
    THIRTY("--thirty ");

    private static final int[] LARGE_PARTITIONS = {31, 61, 127};

    /** The option of {@code scripts/sim}, with a trailing space. */
    public final String option;

    ClusterShape(String option) {
        this.option = option;
    }

    /** Resizes a scenario. Uses its own random numbers, so that a seed has the same features in every shape. */
    public Scenario resize(Scenario small, long seed) {
        SplittableRandom random = new SplittableRandom(~seed);
        return switch (this) {
            case SMALL -> small;
            case ZONES -> small.resized(5, 1, 31, 3);
            case LARGE ->
                small.resized(
                        random.nextInt(7, 16),
                        random.nextInt(1, 3),
                        LARGE_PARTITIONS[random.nextInt(LARGE_PARTITIONS.length)],
                        random.nextInt(4) == 0 ? 0 : random.nextInt(3, 6));
            case THIRTY ->
                small.resized(30, random.nextInt(1, 3), 127, random.nextInt(4) == 0 ? 0 : random.nextInt(3, 6));
        };
    }
}
