package io.covey.bucket.spill;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.SpilledQueues;
import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.protocol.QoS;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many sessions that each have a short queue of their own. */
class FleetBacklogTest {
    private static final int FLEET = 2_500;

    private final TestBucket bucket = new TestBucket();

    private long prepare() {
        for (int i = 0; i < FLEET; i++) {
            bucket.runQuietly(new Command.PrepareSession(
                    "d" + i,
                    60,
                    Command.OpenSession.ANONYMOUS,
                    List.of(
                            TestBucket.subscription("commands/" + i, QoS.AT_LEAST_ONCE),
                            TestBucket.subscription("pair/" + i / 2, QoS.AT_LEAST_ONCE))));
        }
        return bytes();
    }

    private long bytes() {
        return bucket.owner.statistics().bytes();
    }

    private void commandAll(String text) {
        IntStream.range(0, FLEET).forEach(i -> bucket.publishQuietly("commands/" + i, text));
    }

    private void spillInSlices() {
        for (int slice = 0; slice < 3; slice++) {
            long before = bytes();
            bucket.spillAll(1 << 16);
            assertThat(bytes()).as("a spill never increases memory").isLessThanOrEqualTo(before);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10})
    @Tag("slow")
    void aSpilledFleetTakesTheMemoryOfAnEmptyOne(int messages) {
        long empty = prepare();
        SpilledQueues.names(0, messages).forEach(this::commandAll);

        bucket.spillAll(1 << 16);
        assertThat(bucket.owner.spilled().messages()).as("one slice").isEqualTo(1_024L * messages);
        spillInSlices();

        assertThat(bytes()).isEqualTo(empty);
        assertThat(new SpilledQueues(bucket).drain("d2499")).isEqualTo(SpilledQueues.names(0, messages));
    }

    @Test
    @Tag("slow")
    void theRunsOfSeveralOwnersAreMergedWhenMemoryIsShort() {
        long empty = prepare();
        for (String text : SpilledQueues.names(0, 3)) {
            commandAll(text);
            spillInSlices();
            bucket.self++;
        }
        IntStream.range(0, FLEET / 2).forEach(i -> bucket.publishQuietly("pair/" + i, "m3"));
        spillInSlices();

        SpillPlanner.Budget merging = new SpillPlanner.Budget(0, 1 << 20, 0, true, true);
        SpillPlanner planner = bucket.owner.spilled();
        planner.review(merging);
        planner.review(merging);
        for (int loads = 0; loads < FLEET && planner.mayNeedReads(); loads++) {
            bucket.runQuietly(new MaintenanceCommand.LoadSpilled(bucket.disk.execute(planner.plan(merging))));
        }
        spillInSlices();

        assertThat(bytes()).isEqualTo(empty);
        assertThat(new SpilledQueues(bucket).drain("d7")).isEqualTo(SpilledQueues.names(0, 4));
    }

    @Test
    void aWillDoesNotWaitForTheExpiryOfTheFleet() { // [MQTT-3.1.2-8]
        prepare();
        bucket.close(
                "late",
                bucket.open("late", false, 1_000, 1, bucket.will("status", 61)).epoch(),
                true,
                -1);

        bucket.advanceSeconds(61);

        assertThat(bucket.tick()).hasSize(1);
        assertThat(bucket.owner.statistics().sessions().all()).isGreaterThan(FLEET / 2);
    }
}
