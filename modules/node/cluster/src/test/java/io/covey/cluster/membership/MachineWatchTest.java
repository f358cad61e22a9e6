package io.covey.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.cluster.ClusterSettings;
import io.covey.cluster.membership.HostLiveness.Action;
import io.covey.cluster.membership.TcpProbe.ProbeResult;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MachineWatchTest {
    private static final ClusterSettings.Timing TIMING = ClusterSettings.Timing.DEFAULT;
    private static final int LOOK_MILLIS = 100;

    private long nowMillis = 1_000_000;
    private long readMillis = 50;
    private boolean inMajority = true;
    private HostLiveness watch = new HostLiveness(TIMING, nanos());

    private long nanos() {
        return TimeUnit.MILLISECONDS.toNanos(nowMillis);
    }

    private Action look(ProbeResult answer) {
        nowMillis += LOOK_MILLIS;
        return watch.poll(nanos(), readMillis, answer, inMajority);
    }

    /** Looks until there is something to do. Returns how long that took. */
    private long until(Action step, ProbeResult answer) {
        long begun = nowMillis;
        Action next = look(answer);
        while (next == Action.NOTHING && nowMillis - begun < 100_000) {
            next = look(answer);
        }
        assertThat(next).isEqualTo(step);
        return nowMillis - begun;
    }

    private void answersAtFirst() {
        assertThat(look(ProbeResult.NOT_ASKED)).isEqualTo(Action.ASK);
        assertThat(look(ProbeResult.REFUSED)).isEqualTo(Action.FORGET);
    }

    @Test
    void aMajorityGivesAMemberUpThreeSecondsAfterItsMachineVanished() {
        answersAtFirst();
        assertThat(untilGivenUp()).isBetween(3_000L, 3_500L);
        assertThat(watch.mayServe(nanos())).isTrue();

        nowMillis += TIMING.leaseMillis() - 3_000;
        assertThat(watch.mayServe(nanos())).isTrue();
        nowMillis += TimeUnit.SECONDS.toMillis(TIMING.heartbeatIntervalSeconds());
        assertThat(watch.mayServe(nanos())).as("after its lease").isFalse();
    }

    private long untilGivenUp() {
        return until(Action.ASK, ProbeResult.NOT_ASKED) + until(Action.GIVE_UP, ProbeResult.NONE);
    }

    @Test
    void aLongerLeaseLetsAMemberBeSilentForLonger() {
        watch = new HostLiveness(TIMING.withLease(8_000), nanos());
        answersAtFirst();
        assertThat(untilGivenUp()).isBetween(6_000L, 6_500L);
    }

    /** Whoever hears no majority may be cut off itself. The other may have renewed its lease until the next heartbeat was due. */
    @Test
    void withoutAMajorityAMemberIsGivenUpWhenItsLeaseIsOver() {
        answersAtFirst();
        inMajority = false;
        long longest = TimeUnit.SECONDS.toMillis(TIMING.heartbeatIntervalSeconds()) + TIMING.leaseMillis();
        assertThat(untilGivenUp()).isBetween(longest, longest + 500);
        assertThat(watch.mayServe(nanos())).isFalse();
    }

    @Test
    void aMemberThatLeftWhileItSpokeServesNobody() {
        answersAtFirst();
        readMillis++;
        look(ProbeResult.NOT_ASKED);
        nowMillis += 1_000;
        assertThat(watch.mayServe(nanos())).isFalse();
    }

    @Test
    void theNetworksWordThatNobodyIsThereIsNoAnswer() {
        answersAtFirst();
        until(Action.ASK, ProbeResult.NOT_ASKED);
        until(Action.GIVE_UP, ProbeResult.NOBODY);
    }

    @Test
    void aProcessThatStandsStillIsWaitedFor() {
        answersAtFirst();
        for (int i = 0; i < 5; i++) {
            until(Action.ASK, ProbeResult.NOT_ASKED);
            assertThat(look(ProbeResult.NONE)).isEqualTo(Action.NOTHING);
            assertThat(look(ProbeResult.THERE)).isEqualTo(Action.FORGET);
        }
    }

    @Test
    void whoeverSendsIsNotAsked() {
        answersAtFirst();
        for (int i = 0; i < 1_000; i++) {
            readMillis += i % 10 == 0 ? 1_000 : 0;
            assertThat(look(ProbeResult.NOT_ASKED)).isEqualTo(Action.NOTHING);
        }
    }

    @Test
    void bytesThatComeAfterTheQuestionAreAnAnswer() {
        answersAtFirst();
        until(Action.ASK, ProbeResult.NOT_ASKED);
        readMillis++;
        assertThat(look(ProbeResult.NONE)).isEqualTo(Action.FORGET);
    }

    /** A firewall swallows the questions, so a silent member may only stand still. */
    @Test
    void aMachineThatNeverAnswersIsNotGivenUp() {
        assertThat(look(ProbeResult.NOT_ASKED)).isEqualTo(Action.ASK);
        until(Action.FORGET, ProbeResult.NONE);
        assertThat(until(Action.ASK, ProbeResult.NOT_ASKED)).isGreaterThan(10_000);
        until(Action.FORGET, ProbeResult.NONE);
    }

    @Test
    void afterAStandstillOfItsOwnAMemberGivesNobodyUp() {
        answersAtFirst();
        until(Action.ASK, ProbeResult.NOT_ASKED);
        nowMillis += 20_000;
        assertThat(look(ProbeResult.NONE)).isEqualTo(Action.FORGET);
        assertThat(until(Action.ASK, ProbeResult.NOT_ASKED)).isGreaterThanOrEqualTo(1_500);
    }

    @Test
    void whoCannotAskGivesNobodyUp() {
        answersAtFirst();
        until(Action.ASK, ProbeResult.NOT_ASKED);
        assertThat(look(ProbeResult.NOT_ASKED)).isEqualTo(Action.FORGET);
    }
}
