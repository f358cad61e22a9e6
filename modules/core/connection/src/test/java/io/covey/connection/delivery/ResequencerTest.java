package io.covey.connection.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.connection.transport.KeepAlive;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ResequencerTest {
    private final RecordingStream stream = new RecordingStream();

    private static final class RecordingStream extends Resequencer<Long> {
        final List<Long> delivered = new ArrayList<>();
        final List<Long> fetches = new ArrayList<>();
        long wakeMillis;
        boolean paused;

        RecordingStream() {
            super(1, 1_024);
        }

        void arrive(long sequence, long nowMillis) {
            offer(sequence, sequence, nowMillis);
            advance(nowMillis);
        }

        @Override
        protected void deliver(long sequence, Long item, long nowMillis) {
            assertThat(item).isEqualTo(sequence);
            delivered.add(item);
        }

        @Override
        protected void fetch(long fromSequence) {
            fetches.add(fromSequence);
        }

        @Override
        protected void wakeAt(long millis) {
            wakeMillis = millis;
        }

        @Override
        protected boolean isPaused() {
            return paused;
        }
    }

    @Test
    void deliversEachItemOnceAndInOrderWhileTheBufferGrows() { // [message ordering]
        Random random = new Random(1);
        for (long first = 1; first < 10_000; first += 1_000) {
            List<Long> arrivals = LongStream.range(first, first + 1_000)
                    .flatMap(each -> LongStream.of(each, each))
                    .boxed()
                    .collect(Collectors.toList());
            Collections.shuffle(arrivals.subList(0, 100), random);
            Collections.shuffle(arrivals.subList(50, arrivals.size()), random);
            arrivals.forEach(each -> stream.arrive(each, 0));
        }

        assertThat(stream.delivered)
                .isEqualTo(LongStream.rangeClosed(1, 10_000).boxed().toList());
        assertThat(stream.deadlineMillis()).isEqualTo(KeepAlive.NONE);
    }

    @Test
    void overlappingGapsAreFetchedOnlyIfAnItemIsOverdue() {
        stream.arrive(2, 0);
        stream.arrive(4, 8);
        stream.arrive(1, 9);

        stream.tick(stream.wakeMillis);
        assertThat(stream.fetches).isEmpty();
        stream.tick(stream.wakeMillis);
        assertThat(stream.fetches).containsExactly(3L);
    }

    @Test
    void aPausedStreamKeepsOnlyTheItemsAfterASkip() {
        stream.paused = true;
        LongStream.of(1, 2, 3, 4).forEach(each -> stream.arrive(each, 0));
        stream.tick(1_000);
        assertThat(stream.delivered).isEmpty();

        stream.skipTo(3);
        stream.paused = false;
        LongStream.rangeClosed(5, 64).forEach(each -> stream.arrive(each, 1_000));

        assertThat(stream.delivered)
                .isEqualTo(LongStream.rangeClosed(3, 64).boxed().toList());
        assertThat(stream.fetches).isEmpty();
    }
}
