package io.covey.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.cluster.HostLiveness.Step;
import io.covey.cluster.TcpProbe.Answer;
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

    private Step look(Answer answer) {
        nowMillis += LOOK_MILLIS;
        return watch.look(nanos(), readMillis, answer, inMajority);
    }

    /** Looks until there is something to do. Returns how long that took. */
    private long until(Step step, Answer answer) {
        long begun = nowMillis;
        Step next = look(answer);
        while (next == Step.NOTHING && nowMillis - begun < 100_000) {
            next = look(answer);
        }
        assertThat(next).isEqualTo(step);
        return nowMillis - begun;
    }

    private void answersAtFirst() {
        assertThat(look(Answer.NOT_ASKED)).isEqualTo(Step.ASK);
        assertThat(look(Answer.REFUSED)).isEqualTo(Step.FORGET);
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
        return until(Step.ASK, Answer.NOT_ASKED) + until(Step.GIVE_UP, Answer.NONE);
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
        look(Answer.NOT_ASKED);
        nowMillis += 1_000;
        assertThat(watch.mayServe(nanos())).isFalse();
    }

    @Test
    void theNetworksWordThatNobodyIsThereIsNoAnswer() {
        answersAtFirst();
        until(Step.ASK, Answer.NOT_ASKED);
        until(Step.GIVE_UP, Answer.NOBODY);
    }

    @Test
    void aProcessThatStandsStillIsWaitedFor() {
        answersAtFirst();
        for (int i = 0; i < 5; i++) {
            until(Step.ASK, Answer.NOT_ASKED);
            assertThat(look(Answer.NONE)).isEqualTo(Step.NOTHING);
            assertThat(look(Answer.THERE)).isEqualTo(Step.FORGET);
        }
    }

    @Test
    void whoeverSendsIsNotAsked() {
        answersAtFirst();
        for (int i = 0; i < 1_000; i++) {
            readMillis += i % 10 == 0 ? 1_000 : 0;
            assertThat(look(Answer.NOT_ASKED)).isEqualTo(Step.NOTHING);
        }
    }

    @Test
    void bytesThatComeAfterTheQuestionAreAnAnswer() {
        answersAtFirst();
        until(Step.ASK, Answer.NOT_ASKED);
        readMillis++;
        assertThat(look(Answer.NONE)).isEqualTo(Step.FORGET);
    }

    /** A firewall swallows the questions, so a silent member may only stand still. */
    @Test
    void aMachineThatNeverAnswersIsNotGivenUp() {
        assertThat(look(Answer.NOT_ASKED)).isEqualTo(Step.ASK);
        until(Step.FORGET, Answer.NONE);
        assertThat(until(Step.ASK, Answer.NOT_ASKED)).isGreaterThan(10_000);
        until(Step.FORGET, Answer.NONE);
    }

    @Test
    void afterAStandstillOfItsOwnAMemberGivesNobodyUp() {
        answersAtFirst();
        until(Step.ASK, Answer.NOT_ASKED);
        nowMillis += 20_000;
        assertThat(look(Answer.NONE)).isEqualTo(Step.FORGET);
        assertThat(until(Step.ASK, Answer.NOT_ASKED)).isGreaterThanOrEqualTo(1_500);
    }

    @Test
    void whoCannotAskGivesNobodyUp() {
        answersAtFirst();
        until(Step.ASK, Answer.NOT_ASKED);
        assertThat(look(Answer.NOT_ASKED)).isEqualTo(Step.FORGET);
    }
}
