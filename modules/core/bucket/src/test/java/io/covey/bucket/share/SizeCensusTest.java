package io.covey.bucket.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.model.QueueName;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SizeCensusTest {
    private static final long LIMIT = 1L << 30;
    private static final long MESSAGE_BYTES = 1_000;

    private final List<QueueSize> queues = new ArrayList<>();

    private QueueSize add(String clientId, Activity activity, long bytes) {
        queues.add(new QueueSize(new QueueName(clientId, false), activity, bytes));
        return queues.get(queues.size() - 1);
    }

    private long used() {
        return queues.stream().mapToLong(QueueSize::bytes).sum();
    }

    private Shortage divide(long usedBytes) {
        SizeCensus census = new SizeCensus();
        queues.forEach(census::add);
        return census.divide(new SpaceUse("limit", new BitSet(), usedBytes, LIMIT, 4));
    }

    private boolean blocks(QueueSize queue) {
        return divide(used()).blocks(queue, MESSAGE_BYTES);
    }

    @Test
    void countsTheQueuesOfAFleetButNotAFewLargeOnes() {
        QueueSize abandoned = add("abandoned", Activity.IDLE, LIMIT / 2);
        IntStream.range(0, 200).forEach(i -> add("device" + i, Activity.IDLE, LIMIT / 1_000 + i));
        SizeCensus census = new SizeCensus();
        queues.forEach(census::add);

        assertThat(census.countSimilar(abandoned)).isZero();
        assertThat(census.countSimilar(queues.get(200))).isEqualTo(201);
    }

    @Test
    void oneAbandonedQueueBlocksOnlyItself() {
        QueueSize abandoned = add("abandoned", Activity.IDLE, LIMIT / 100 * 70);
        QueueSize other = add("other", Activity.IDLE, LIMIT / 100 * 7);

        assertThat(blocks(abandoned)).isTrue();
        assertThat(blocks(other)).isFalse();
    }

    @Test
    void aBackendMayLagOrRestartWhileManySmallerQueuesFillTheSpace() {
        IntStream.range(0, 50_000).forEach(i -> add("device" + i, Activity.IDLE, LIMIT / 50_000 / 100 * 77));

        assertThat(blocks(queues.get(0))).isTrue();
        assertThat(blocks(add("new device", Activity.IDLE, 0))).isFalse();
        assertThat(blocks(add("lags", Activity.CONNECTED, LIMIT / 20))).isFalse();
        assertThat(blocks(add("restarts", Activity.RECENT, LIMIT / 20))).isFalse();
    }

    @Test
    void theLargeTenantIsBlockedAlthoughAnotherHasTheLargestQueue() {
        IntStream.range(0, 70).forEach(i -> add(Namespace.of("large").id("d" + i), Activity.IDLE, LIMIT / 100));
        QueueSize ofSmall = add(Namespace.of("small").id("backend"), Activity.IDLE, LIMIT / 100 * 8);

        assertThat(blocks(queues.get(0))).isTrue();
        assertThat(blocks(ofSmall)).isFalse();
    }

    @Test
    void messagesThatSeveralQueuesShareDoNotShrinkTheShareOfOthers() {
        IntStream.range(0, 10).forEach(i -> add("copy" + i, Activity.IDLE, LIMIT / 100 * 66));
        QueueSize other = add("other", Activity.IDLE, LIMIT / 10);

        Shortage shortage = divide(LIMIT / 100 * 77);

        assertThat(shortage.blocks(queues.get(0), MESSAGE_BYTES)).isTrue();
        assertThat(shortage.blocks(other, MESSAGE_BYTES)).isFalse();
    }

    @Test
    void aboveTheLimitSmallQueuesStillGetMessages() {
        QueueSize abandoned = add("abandoned", Activity.IDLE, LIMIT + 1);

        assertThat(blocks(abandoned)).isTrue();
        assertThat(blocks(add("larger", Activity.RECENT, LIMIT / 20))).isTrue();
        assertThat(blocks(add("offline", Activity.IDLE, 0))).isFalse();
        assertThat(blocks(add("keeps up", Activity.CONNECTED, 100 * MESSAGE_BYTES)))
                .isFalse();
    }

    @Test
    void thePartsOfABroadcastCountAsOneQueue() {
        SizeCensus census = new SizeCensus();
        QueueName log = QueueName.ofBroadcastLog("all");
        IntStream.range(0, 31).forEach(i -> census.add(new QueueSize(log, Activity.IDLE, 10)));
        census.add(new QueueSize(new QueueName("backend", false), Activity.IDLE, 30));

        assertThat(census.largest()).extracting(QueueSize::bytes).containsExactly(310L, 30L);
    }

    static IntStream seeds() {
        return IntStream.range(0, 40);
    }

    /** Each flood grows its queues until they are blocked. It must stop below the limit, and leave space for the next. */
    @ParameterizedTest
    @MethodSource("seeds")
    void successiveFloodsStopBelowTheLimit(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        for (int flood = 0; flood < 2; flood++) {
            int count = 1 << random.nextInt(8);
            int first = queues.size();
            Activity activity = Activity.values()[random.nextInt(3)];
            Namespace tenant = random.nextBoolean() ? Namespace.GLOBAL : Namespace.of("t" + random.nextInt(2));
            for (int i = 0; i < count; i++) {
                add(tenant.id(flood + "-" + i), activity, 0);
            }
            long step = LIMIT / 200 / count;
            while (used() <= LIMIT / 4 * 3 || !divide(used()).blocks(queues.get(first), step)) {
                IntStream.range(first, queues.size())
                        .forEach(i -> queues.set(
                                i,
                                queues.get(i).plus(new QueueSize(queues.get(i).queue(), activity, step))));
                assertThat(used()).isLessThan(LIMIT / 100 * (flood == 0 ? 78 : 97));
            }
        }

        Shortage shortage = divide(used());
        assertThat(shortage.blocks(add("small", Activity.IDLE, 0), MESSAGE_BYTES))
                .isFalse();
        ByteWriter out = new ByteWriter(64);
        Shortage.write(out, shortage);
        assertThat(Shortage.read(new ByteReader(out.toByteArray()))).isEqualTo(shortage);
    }
}
