package io.covey.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.VirtualTime;
import io.covey.control.EventLoop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimerWheelTest {
    private final VirtualTime time = new VirtualTime();
    private final EventLoop loop = time.loop();
    private final TimerWheel wheel = new TimerWheel(loop);
    private final List<String> fired = new ArrayList<>();

    private TimerWheel.Timer timer(String name) {
        return new TimerWheel.Timer(() -> fired.add(name));
    }

    private long in(long millis) {
        return loop.clusterMillis() + millis;
    }

    @Test
    void aTimerFiresOnceAtItsTime() {
        TimerWheel.Timer timer = timer("a");
        wheel.atLatest(timer, in(100));

        time.pass(99);
        assertThat(fired).isEmpty();
        time.pass(1 + TimerWheel.SLOT_MILLIS);
        assertThat(fired).containsExactly("a");
        time.pass(100_000);
        assertThat(fired).containsExactly("a");
    }

    @Test
    void theEarliestOfSeveralTimesCounts() {
        TimerWheel.Timer timer = timer("a");
        wheel.atLatest(timer, in(500));
        wheel.atLatest(timer, in(50));
        wheel.atLatest(timer, in(200));

        time.pass(60);
        assertThat(fired).containsExactly("a");
        time.pass(1_000);
        assertThat(fired).hasSize(1);
    }

    @Test
    void aClearedTimerDoesNotFire() {
        TimerWheel.Timer timer = timer("a");
        wheel.atLatest(timer, in(50));
        wheel.clear(timer);
        time.pass(100);
        assertThat(fired).isEmpty();

        wheel.atLatest(timer, in(50));
        time.pass(100);
        assertThat(fired).hasSize(1);
    }

    @Test
    void timersThatFireMayClearAndSetEachOther() {
        TimerWheel.Timer[] timers = new TimerWheel.Timer[3];
        timers[0] = new TimerWheel.Timer(() -> {
            fired.add("0");
            wheel.clear(timers[1]);
            wheel.atLatest(timers[2], in(1));
        });
        timers[1] = new TimerWheel.Timer(() -> {
            fired.add("1");
            wheel.clear(timers[0]);
            wheel.atLatest(timers[2], in(1));
        });
        timers[2] = timer("2");
        wheel.atLatest(timers[0], in(10));
        wheel.atLatest(timers[1], in(10));

        time.pass(100);

        assertThat(fired).hasSize(2).endsWith("2");
    }

    @Test
    void aDeadlineBeyondTheRingIsKept() {
        wheel.atLatest(timer("late"), in(60_000));
        time.pass(59_990);
        assertThat(fired).isEmpty();
        time.pass(20);
        assertThat(fired).containsExactly("late");
    }

    @ParameterizedTest
    @ValueSource(ints = {5_000, 70_000, 600_000})
    void aLoopThatStoodStillFiresAllThatBecameDueAndKeepsTheRest(int standstillMillis) {
        time.lateMicros = standstillMillis * 1_000L;
        for (int millis = 100; millis <= 2 * standstillMillis; millis += 100) {
            wheel.atLatest(timer("at " + millis), in(millis));
        }
        time.lateMicros = 0;

        time.pass(standstillMillis + 150);
        assertThat(fired).hasSize(standstillMillis / 100 + 1);
        time.pass(standstillMillis);
        assertThat(fired).hasSize(2 * standstillMillis / 100).doesNotHaveDuplicates();
    }

    @Test
    void deadlinesThatKeepMovingWakeTheLoopOnceInAFarSlot() {
        for (int i = 0; i < 10_000; i++) {
            TimerWheel.Timer[] timer = new TimerWheel.Timer[1];
            timer[0] = new TimerWheel.Timer(() -> {
                fired.add("looked at");
                wheel.shortlyBefore(timer[0], in(90_000));
            });
            wheel.shortlyBefore(timer[0], in(1_000 + 5 * i));
        }

        time.pass(60_000);

        assertThat(fired).hasSize(10_000);
        assertThat(time.turns).isLessThanOrEqualTo(60_000 / TimerWheel.FAR_SLOT_MILLIS);
    }

    @Test
    void aDeadlineThatHasNotMovedIsMetByTheSecondTry() {
        long due = in(90_100);
        TimerWheel.Timer timer = timer("a");
        wheel.shortlyBefore(timer, due);
        time.pass(90_100 - TimerWheel.FAR_SLOT_MILLIS);
        assertThat(fired).isEmpty();
        time.pass(TimerWheel.FAR_SLOT_MILLIS - 10);
        assertThat(fired).hasSize(1);

        wheel.shortlyBefore(timer, due);

        time.pass(9);
        assertThat(fired).hasSize(1);
        time.pass(1 + TimerWheel.SLOT_MILLIS);
        assertThat(fired).hasSize(2);
    }

    /** The spans reach into the far ring, and beyond it. */
    @ParameterizedTest
    @ValueSource(ints = {10_000, 100_000, 1_000_000})
    void manyTimersFireWhenAndOnlyWhenTheyAreDue(int spanMillis) {
        long seed = 4_711;
        Random random = new Random(seed);
        Map<Integer, Long> due = new HashMap<>();
        List<TimerWheel.Timer> timers = new ArrayList<>();
        List<Long> lateness = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            int name = i;
            timers.add(new TimerWheel.Timer(() -> {
                Long at = due.remove(name);
                assertThat(at).as("not due, seed " + seed).isNotNull();
                lateness.add(loop.clusterMillis() - at);
            }));
        }
        for (int step = 0; step < 3_000; step++) {
            int name = random.nextInt(500);
            if (random.nextInt(4) == 0) {
                wheel.clear(timers.get(name));
                due.remove(name);
            } else {
                long at = in(random.nextInt(spanMillis));
                wheel.atLatest(timers.get(name), at);
                due.merge(name, at, Math::min);
            }
            time.pass(random.nextInt(spanMillis / 1_250));
        }
        time.pass(spanMillis + 1_000);

        assertThat(due).as("seed " + seed).isEmpty();
        assertThat(lateness).hasSizeGreaterThan(500);
        assertThat(lateness).allMatch(late -> late >= 0 && late <= TimerWheel.SLOT_MILLIS + 1);
    }
}
