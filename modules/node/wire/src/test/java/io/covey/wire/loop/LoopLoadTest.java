package io.covey.wire.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LoopLoadTest {
    private static final long MILLI = 1_000_000;

    private long now = -5_000 * MILLI;
    private final LoopLoad load = new LoopLoad(now);

    private void iterate(int count, long millis, Runnable work) {
        for (int i = 0; i < count; i++) {
            load.iterationStarted(now);
            work.run();
            now += millis * MILLI;
            load.iterationEnded(now);
        }
    }

    private void admitAll() {
        IntStream.range(0, load.acceptsMax()).forEach(i -> load.admitted());
    }

    @Test
    void throttlesNewConnectionsBeforePublishers() {
        iterate(100, 10, this::admitAll);
        assertThat(load.acceptsMax()).isEqualTo(LoopLoad.ACCEPTS_MAX);

        iterate(100, 80, this::admitAll);
        assertThat(load.acceptsMax()).isEqualTo(LoopLoad.ACCEPTS_MIN);
        assertThat(load.isOverloaded()).isFalse();

        iterate(10, 200, this::admitAll);
        assertThat(load.isOverloaded()).isTrue();
        assertThat(load.overloadSeconds()).isBetween(1.0, 2.0);

        iterate(200, 10, this::admitAll);
        assertThat(load.isOverloaded()).isFalse();
        assertThat(load.acceptsMax()).isEqualTo(LoopLoad.ACCEPTS_MAX);
    }

    @Test
    void onePauseOrOneBurstIsNoOverload() {
        iterate(1, 3_000, () -> {});
        iterate(100, 10, () -> {});
        iterate(10, 10, () -> load.reportBacklog(5_000 * MILLI));
        iterate(100, 10, () -> {});

        assertThat(load.overloadSeconds()).isZero();
        assertThat(load.hasBacklog()).isFalse();
    }

    @Test
    void aLastingBacklogIsAnOverloadWhilePublishersWait() {
        iterate(60, 10, () -> load.reportBacklog(300 * MILLI));
        assertThat(load.isOverloaded()).isTrue();
        assertThat(load.hasBacklog()).isTrue();

        iterate(500, 5, () -> load.setPublishersWait(true));
        assertThat(load.isOverloaded()).isTrue();
        assertThat(load.publishes()).isGreaterThan(10 * LoopLoad.PUBLISHES_MIN);

        iterate(250, 5, () -> load.setPublishersWait(false));
        assertThat(load.isOverloaded()).isFalse();
    }
}
