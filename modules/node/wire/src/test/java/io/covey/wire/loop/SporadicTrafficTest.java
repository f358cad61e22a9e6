package io.covey.wire.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SporadicTrafficTest {
    private final LoopPacer pacer = new LoopPacer(1_000_000, new LongAdder(), 0);
    private long now;

    /** Lets the connections publish in turn, for five seconds. */
    private void publish(int connections, int perSecond) {
        int[] countedIn = new int[connections];
        for (int i = 0; i < 5 * perSecond; i++) {
            now += 1_000_000_000 / perSecond;
            countedIn[i % connections] = pacer.count(countedIn[i % connections]);
            pacer.pauseNanos(now);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1, 5000, 0",
        "10, 5000, 0",
        "200, 100, 0",
        "100, 20000, 4000",
        "3000, 1500, 12000",
        "10000, 5000, 8000",
        "20000, 20000, 4000"
    })
    void theLingerFollowsTheRate(int connections, int perSecond, int lingerMicros) {
        publish(connections, perSecond);

        assertThat(pacer.lingerMicros(4_000)).isEqualTo(lingerMicros);
        assertThat(pacer.lingerMicros(0)).isZero();
    }

    @Test
    void lingeringStopsWithTheTraffic() {
        publish(3_000, 1_500);

        assertThat(pacer.pauseNanos(now + 1_000_000_000)).isZero();
        assertThat(pacer.lingerMicros(4_000)).isZero();
    }

    @Test
    void trafficCountsHoweverManyLoopsShareIt() {
        LongAdder node = new LongAdder();
        List<SporadicTraffic> loops =
                Stream.generate(() -> new SporadicTraffic(node, 0)).limit(8).toList();
        for (int millis = 0; millis < 1_000; millis += 2) {
            SporadicTraffic loop = loops.get(millis / 2 % loops.size());
            loop.arrived();
            loop.advance(millis * 1_000_000L);
        }
        assertThat(loops).extracting(SporadicTraffic::stretch).containsOnly(3);
    }
}
