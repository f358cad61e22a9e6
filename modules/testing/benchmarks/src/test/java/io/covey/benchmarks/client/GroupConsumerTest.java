package io.covey.benchmarks.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class GroupConsumerTest {
    @Test
    void countsDuplicatesAndReorderingForEachStream() {
        Publisher idle = new Publisher(new LoopStats(), new PublishTemplate[0], 1, 1, 1, 1);
        GroupConsumer.Arrivals arrivals = new GroupConsumer.Arrivals(List.of(idle, idle));

        assertThat(arrivals.accept(0, 50_000)).isTrue();
        assertThat(arrivals.accept(1, 0)).isTrue();
        assertThat(arrivals.accept(0, 49_999)).isTrue();
        assertThat(arrivals.accept(0, 49_999)).isFalse();

        assertThat(arrivals.duplicates()).isOne();
        assertThat(arrivals.reordered()).isOne();
    }
}
