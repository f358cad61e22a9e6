package io.covey.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.BucketLimits;
import io.covey.protocol.Message;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks the deliveries and the resources of generated offline fleets. A seed repeats the fleet and its messages, but
 * not the timing of the node's threads. {@code -Dcovey.backlog.seed} and {@code -Dcovey.backlog.seeds} choose others.
 */
@Tag("memory")
@Timeout(600)
class BacklogShapesTest {
    /** The constant of [spillable backlogs], including the runs of three further owners. */
    private static final long BYTES_PER_QUEUE = 512 + 3 * MemoryAccount.RUN_BYTES;

    private static final long HOUR = 3_600_000;

    /** The pause after each phase. In the end, each phase is at least three times as old as the next. */
    private static final long[] PAUSES = {18 * HOUR, 6 * HOUR, 3 * HOUR, 0};

    private static final int PROBES = 4;

    @TempDir
    Path directory;

    private FleetShape shape;
    private SplittableRandom random;
    private GeneratedFleet fleet;

    static Stream<FleetShape> fixedShapes() {
        return shapes(Long.getLong("covey.backlog.seed", 0), Integer.getInteger("covey.backlog.seeds", 4));
    }

    static Stream<FleetShape> newShapes() {
        return shapes(new SplittableRandom().nextInt(1 << 30), 16);
    }

    private static Stream<FleetShape> shapes(long first, int count) {
        return LongStream.range(first, first + count).mapToObj(FleetShape::of);
    }

    @ParameterizedTest
    @MethodSource("fixedShapes")
    void fixedSeeds(FleetShape generated) {
        play(generated);
    }

    @Tag("search")
    @ParameterizedTest
    @MethodSource("newShapes")
    void newSeeds(FleetShape generated) {
        play(generated);
    }

    @Tag("search")
    @Test
    void overlappingFiltersDoNotMakeFirmwareTheFirstVictim() { // [eviction order]
        play(FleetShape.of(1_057_521_281));
    }

    private void play(FleetShape generated) {
        shape = generated;
        random = new SplittableRandom(~shape.seed());
        try (GeneratedFleet started = new GeneratedFleet(shape, directory, random)) {
            fleet = started;
            playPhases();
        } catch (AssertionError | RuntimeException failure) {
            throw new AssertionError(shape + ": " + failure.getMessage(), failure);
        }
    }

    private void playPhases() {
        long emptyBytes = bytesAfterSpilling();
        for (long pause : PAUSES) {
            publishPhase();
            assertThat(bytesAfterSpilling() - emptyBytes)
                    .as("[spillable backlogs]")
                    .isLessThan(BYTES_PER_QUEUE * shape.devices());
            checkDecodes();
            if (random.nextBoolean()) {
                fleet.restart();
            }
            fleet.node.advanceTo(fleet.node.nowMillis() + pause);
            fleet.visit(
                    fleet.devices.stream()
                            .filter(device -> !device.dead && random.nextInt(4) > 0)
                            .toList(),
                    this::checkComplete);
        }
        if (shape.limit() == FleetShape.Limit.DISK) {
            checkEvictionOrder(overfillDisk());
        } else {
            fleet.visit(fleet.devices, this::checkComplete);
        }
        checkReturn(emptyBytes);
    }

    private void publishPhase() {
        for (int i = 0; i < 10; i++) {
            fleet.publish(FleetShape.EVERYONE, 10 + random.nextInt(500), lifetime());
            fleet.publish("commands/" + random.nextInt(shape.devices()), shape.noticeBytes(), lifetime());
        }
        for (int site = 0; site < Math.min(shape.sites(), 150); site++) {
            fleet.publish("site/" + site + "/notice", shape.noticeBytes(), lifetime());
        }
        fleet.publish("site/" + random.nextInt(shape.sites()) + "/alarm", 100, lifetime());
        for (int chunk = 0; chunk < (shape.limit() == FleetShape.Limit.DISK ? 12 : 3); chunk++) {
            publishFirmware();
        }
    }

    private void publishFirmware() {
        for (int model = 0; model < shape.models(); model++) {
            fleet.publish("model/" + model + "/firmware", shape.firmwareBytes(), 0);
        }
        fleet.flush();
    }

    private long lifetime() {
        return shape.expires() ? random.nextInt(3) * 5L * HOUR : 0;
    }

    private long bytesAfterSpilling() {
        return IntStream.range(0, shape.partitions())
                .mapToLong(partition -> fleet.probe(partition).bytesAfterSpilling())
                .sum();
    }

    private void checkComplete(ModelDevice device) {
        assertThat(device.verify(shape.limit(), fleet.node.nowMillis()))
                .as("lost by %s", device.clientId)
                .isEmpty();
    }

    /** A full queue is decoded twice: to check it and to change it. The first sessions of a filter join its log late. */
    private void checkDecodes() {
        long full = fleet.devices.stream()
                .filter(device -> device.partition == 0 && shape.limitsQueues())
                .filter(device -> device.offered.size() + PROBES > FleetShape.QUEUE_MESSAGES)
                .count();
        BucketProbe probe = fleet.probe(0);
        for (int i = 0; i < PROBES; i++) {
            assertThat(probe.decodesFor(FleetShape.EVERYONE))
                    .as("[broadcast cost] with %d full queues", full)
                    .isLessThanOrEqualTo(2 * full + BucketLimits.AUDIENCE_MIN);
        }
    }

    /** Sets the disk limit to the current backlog, and publishes an eighth more than fits. Returns the limit. */
    private long overfillDisk() {
        SpillingNode node = fleet.node;
        fleet.awaitMaintenance();
        long limit = node.spill.statistics().bytes()
                + IntStream.range(0, shape.partitions())
                        .mapToLong(partition ->
                                node.read(partition, bucket -> bucket.spilled().spillableBytes()))
                        .sum();
        node.spill.setDiskLimit(limit);
        fleet.awaitMaintenance();
        long roundBytes = (long) shape.firmwareBytes() * shape.models() * shape.partitions();
        for (long excess = 0; excess < limit / 8; excess += node.evicted.sum() > 0 ? roundBytes : 0) {
            publishFirmware();
            node.await(() -> node.spill.statistics().bytes() <= limit);
        }
        return limit;
    }

    /** No message may survive that is more than twice as old as the absence of a device that has lost one. */
    private void checkEvictionOrder(long limit) {
        long now = fleet.node.nowMillis();
        LongSummaryStatistics absences = new LongSummaryStatistics();
        Map<List<Integer>, Message> survivors = new HashMap<>();
        fleet.restart(); // without the limit, so that no eviction overlaps with the deliveries
        fleet.visit(fleet.devices, device -> {
            if (!device.verify(shape.limit(), now).isEmpty()) {
                absences.accept(Math.max(HOUR, now - device.offlineSinceMillis));
            }
            Set<Integer> received = Set.copyOf(device.received);
            device.offered.stream()
                    .filter(message -> received.contains(ModelDevice.numberOf(message)))
                    .forEach(message ->
                            survivors.put(List.of(device.partition, ModelDevice.numberOf(message)), message));
        });
        long misplaced = survivors.values().stream()
                .filter(message -> now - message.publishedAtMillis() > 2 * absences.getMin())
                .mapToLong(message -> message.payload().length)
                .sum();
        assertThat(absences.getCount()).as("devices with evictions").isPositive();
        assertThat(misplaced).as("[eviction order]").isLessThanOrEqualTo(limit / 32);
    }

    /** The audiences that have formed stay, and so do their empty logs. */
    private void checkReturn(long emptyBytes) {
        SpillingNode node = fleet.node;
        node.await(() -> node.spill.statistics().bytes() == 0 && node.store.fileBytes() == 0);
        assertThat(node.load.owned().queues().messages()).isZero();
        assertThat(bytesAfterSpilling() - emptyBytes)
                .as("[resources return]")
                .isLessThan(128L * shape.devices() + (48L << 10) * shape.partitions());
    }
}
