package io.covey.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.cluster.Address;
import com.hazelcast.internal.partition.impl.InternalPartitionServiceImpl;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.Replicas;
import io.covey.cluster.TestMember;
import io.covey.grid.GridMember;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class MovePaceTest {
    private volatile boolean allServed = true;
    private final CompletableFuture<Object> prepared = new CompletableFuture<>();
    private final MigrationThrottle pace = new MigrationThrottle(() -> allServed, (partition, to, index) -> prepared);
    private long now = Long.MAX_VALUE - 1_000; // it overflows, as the clock may

    private void moved(long millis) {
        pace.begin(now);
        now += TimeUnit.MILLISECONDS.toNanos(millis);
        pace.afterMigration(now);
    }

    private long restMillis() {
        return TimeUnit.NANOSECONDS.toMillis(pace.pauseNanos());
    }

    @Test
    void theNextMoveWaitsForAsLongAsThoseBeforeTook() {
        assertThat(restMillis()).isZero();
        moved(200);
        moved(100);
        assertThat(restMillis()).isEqualTo(300);
        assertThat(restMillis()).isZero();
    }

    @Test
    void aRestHasABoundAndIsNotMadeForLittle() {
        moved(30_000);
        assertThat(restMillis()).isEqualTo(1_000);
        moved(20);
        assertThat(restMillis()).isZero();
        moved(40);
        assertThat(restMillis()).isEqualTo(60);
    }

    @Test
    void whatAPartitionLacksComesAtOnce() {
        moved(200);
        allServed = false;
        assertThat(restMillis()).isZero();
        moved(200);
        allServed = true;
        assertThat(restMillis()).isEqualTo(400);
    }

    /** A second move, which waits while the first one is under way. */
    private Thread waitingForTheFirst() throws InterruptedException {
        pace.beforeMigration(0, null, 0);
        Thread next = new Thread(() -> pace.beforeMigration(0, null, 0));
        next.start();
        next.join(100);
        assertThat(next.isAlive()).isTrue();
        return next;
    }

    @Test
    void oneMovesAfterTheOther() throws Exception {
        Thread next = waitingForTheFirst();

        pace.afterMigration();

        next.join();
    }

    @Test
    void whatAMembersEndHasCostComesSideBySide() throws Exception {
        Thread next = waitingForTheFirst();

        allServed = false;
        pace.memberLeft();

        next.join();
        pace.beforeMigration(0, null, 0);
    }

    private Thread waitingForTheCopy() throws InterruptedException {
        Thread move = new Thread(() -> pace.beforeMigration(0, new Address(), 1));
        move.start();
        move.join(100);
        assertThat(move.isAlive()).isTrue();
        return move;
    }

    @Test
    void aMigrationStartsWhenItsPreparationEndsEvenInFailure() throws Exception {
        Thread move = waitingForTheCopy();

        prepared.completeExceptionally(new IllegalStateException("the destination has stopped"));

        assertThat(ends(move)).isTrue();
    }

    @Test
    void aPreparationDoesNotDelayAFailover() throws Exception {
        Thread move = waitingForTheCopy();

        pace.memberLeft();

        assertThat(ends(move)).isTrue();
    }

    private static boolean ends(Thread move) throws InterruptedException {
        move.join(15_000); // half of the timeout of a preparation
        return !move.isAlive();
    }

    @Test
    void eachMemberKeepsThePaceWhereItLeadsTheMoves() {
        List<ClusterSettings> settings = TestMember.settings(1, 1, 0);
        try (TestMember member = new TestMember(settings.get(0))) {
            InternalPartitionServiceImpl partitions =
                    (InternalPartitionServiceImpl) Replicas.engine(member).getPartitionService();
            assertThat(partitions.getMigrationInterceptor().getClass().getPackage())
                    .as("Covey's, not Hazelcast's own that does nothing")
                    .isEqualTo(GridMember.class.getPackage());
        }
    }
}
