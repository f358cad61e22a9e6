package io.covey.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.model.QueueName;
import io.covey.bucket.share.SpaceUse;
import io.covey.bucket.spill.SpillPlanner.Summary;
import io.covey.bucket.tenant.FairShare;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ExpendableQueuesTest {
    private static final long MIB = 1 << 20;

    private final ExpendableQueues trim = ExpendableQueues.histories(
            List.of(history("large", 0, 200), history("large", 1, 200), history("small", 0, 20)));

    @Test
    void nothingIsTrimmedBelowSixtyPercent() {
        assertThat(trim.victims(space(590))).isEmpty();
    }

    @Test
    void theLargestHistoryShrinksFirstInAllItsParts() {
        assertThat(trim.victims(space(662))).hasSize(2).allSatisfy(victim -> {
            assertThat(victim.queue().name()).contains("large");
            assertThat(victim.queueBytes()).isBetween(49 * MIB, 51 * MIB);
        });
    }

    @Test
    void otherQueuesTakeAllOfItsSpaceAndAreNotBlockedByIt() {
        assertThat(trim.victims(space(1_000)).stream()
                        .mapToLong(EvictionOrder.Victim::queueBytes)
                        .sum())
                .isEqualTo(420 * MIB);
        assertThat(trim.without(space(1_000)).isShort()).isFalse();
    }

    @Test
    void withheldMessagesGoJustBeforeTopicsAreBlockedAndKeepTheirShare() {
        Summary store = new Summary(QueueName.attributed("$withheld/c"), Summary.CONNECTED, 1, 400 * MIB, 400 * MIB);
        ExpendableQueues withheld =
                ExpendableQueues.withheld(List.of(new EvictionOrder.Queue(0, store), history("other", 0, 200)));

        assertThat(withheld.victims(space(700))).isEmpty();
        assertThat(withheld.victims(space(725))).singleElement().satisfies(victim -> {
            assertThat(victim.queue()).isEqualTo(store.queue());
            assertThat(victim.queueBytes()).isBetween(49 * MIB, 51 * MIB);
        });
        assertThat(withheld.victims(space(2_000)).getFirst().queueBytes()).isBetween(349 * MIB, 351 * MIB);
        assertThat(withheld.without(space(1_000)).isShort()).isFalse();
    }

    private static SpaceUse space(long usedMib) {
        return new SpaceUse(
                QueueSpaces.DISK_LIMIT,
                BitSet.valueOf(new long[] {3}),
                usedMib * MIB,
                1_000 * MIB,
                FairShare.RESERVE_DIVISOR);
    }

    private static EvictionOrder.Queue history(String share, int part, long mib) {
        QueueName name = QueueName.ofGroup("$share/" + share + "/#", part).history();
        return new EvictionOrder.Queue(part, new Summary(name, Summary.GROUP_OFFLINE, 1, mib * MIB, mib * MIB));
    }
}
