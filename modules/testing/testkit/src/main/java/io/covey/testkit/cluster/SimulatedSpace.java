package io.covey.testkit.cluster;

import io.covey.bucket.Bucket;
import io.covey.bucket.share.SizeCensus;
import io.covey.bucket.share.SpaceUse;
import io.covey.bucket.spill.SpillPlanner.Summary;
import io.covey.bucket.tenant.FairShare;
import io.covey.testkit.scenario.Scenario;
import io.covey.testkit.time.EventQueue;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/** Gives each node so little space for queues that it announces their fair shares, until the phase of faults is over. */
public final class SimulatedSpace {
    private static final long PERIOD_MICROS = 500_000;
    private static final long MESSAGE_BYTES = 200;

    private final EventQueue events;
    private final SimulatedGrid grid;
    private final long bytesMax;
    private final long untilMicros;

    public SimulatedSpace(EventQueue events, SimulatedGrid grid, Scenario scenario, long untilMicros) {
        this.events = events;
        this.grid = grid;
        this.bytesMax = MESSAGE_BYTES * scenario.queueMessagesMax() * events.between(1, 4);
        this.untilMicros = untilMicros;
    }

    /** Measures all nodes now and periodically. */
    public void start() {
        boolean over = events.nowMicros() >= untilMicros;
        for (GridMember member : grid.alive()) {
            if (member.isRunning()) {
                measure(member, over);
            }
        }
        if (!over) {
            events.after(PERIOD_MICROS, this::start);
        }
    }

    private void measure(GridMember member, boolean over) {
        SizeCensus census = new SizeCensus();
        BitSet partitions = new BitSet();
        long bytes = 0;
        for (int partition = 0; partition < grid.partitions(); partition++) {
            Bucket bucket = member.replicas.get(partition);
            if (bucket != null) {
                partitions.set(partition);
                for (Summary summary : summariesOf(bucket)) {
                    census.add(summary.size(bucket.timeMillis()));
                    bytes += summary.queueBytes();
                }
            }
        }
        SpaceUse space = new SpaceUse("the simulated space", partitions, bytes, bytesMax, FairShare.RESERVE_DIVISOR);
        member.node().shortages(space.isShort() && !over ? List.of(census.divide(space)) : List.of());
    }

    private static List<Summary> summariesOf(Bucket bucket) {
        return IntStream.range(0, bucket.spilled().inventory().slicesInMemory())
                .mapToObj(bucket.spilled().inventory()::inMemory)
                .flatMap(List::stream)
                .toList();
    }
}
