package io.covey.cluster;

import io.covey.grid.GridMember;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether another member's machine has vanished: it was silent for long, and then did not answer a question, though it has answered one before. Where a
 * firewall swallows questions no answer means nothing.
 */
final class HostLiveness {
    /** How long a machine may take to answer. An operating system asks a second time after a second, so one packet may be lost. */
    private static final int ANSWER_MILLIS = 1_500;

    /** How soon a machine that has never answered is asked again. */
    private static final int NEXT_QUESTION_MILLIS = 60_000;

    /** After a longer pause between two looks this process itself stood still. What it has not heard meanwhile tells nothing. */
    static final int PAUSE_MILLIS_MAX = 500;

    /** What to do after a look. */
    enum Step {
        NOTHING,
        /** Ask the machine; {@link #look} gets the answer from now on. */
        ASK,
        /** Drop the question. */
        FORGET,
        /** Go on without the member. */
        GIVE_UP
    }

    /** So long before a lease ends a majority goes on without its holder. */
    private static final int BEFORE_LEASE_ENDS_MILLIS = 2_000;

    private final long silentNanosMin;
    private final long silentNanosMax;
    private final long leaseNanos;
    private long lookedNanos;
    private long heardNanos;
    private long readMillis;

    private boolean asking;
    private long askedNanos;
    private long nextQuestionNanos;
    private boolean hasAnswered;

    /**
     * @param timing has how often members send heartbeats, and how long a node serves after its last word to the others. Nodes ask for the lease on connections of
     *     their own, so the last word may be up to a heartbeat younger than the last bytes that Hazelcast has read
     */
    HostLiveness(ClusterSettings.Timing timing, long nowNanos) {
        int heartbeatMillis = (int) TimeUnit.SECONDS.toMillis(timing.heartbeatIntervalSeconds());
        silentNanosMin = nanos(heartbeatMillis + heartbeatMillis / 2);
        silentNanosMax =
                Math.max(silentNanosMin, nanos(timing.leaseMillis() - BEFORE_LEASE_ENDS_MILLIS - ANSWER_MILLIS));
        leaseNanos = nanos(timing.leaseMillis() + heartbeatMillis);
        lookedNanos = nowNanos;
        heardNanos = nowNanos;
        nextQuestionNanos = nowNanos;
    }

    private static long nanos(int millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** Whether nothing has come from the member for so long that its machine is asked. */
    boolean isSilent(long nowNanos) {
        return nowNanos - heardNanos > silentNanosMax;
    }

    /** Whether a question waits for its answer. */
    boolean isAsking() {
        return asking;
    }

    /**
     * Whether the member, which has left by now, may still serve its clients. It was silent before it left, so perhaps it was only cut off, and its lease is not over.
     */
    boolean mayServe(long nowNanos) {
        return lookedNanos - heardNanos >= silentNanosMin && nowNanos - heardNanos <= leaseNanos;
    }

    /**
     * Looks at the member, several times a second.
     *
     * @param newReadMillis when the last bytes of the member came, as Hazelcast says. Only a change counts, since wall clocks jump
     * @param answer what the machine has answered to the question
     * @param inMajority whether this member hears more than half of all, itself included. If not, it may be the one that is cut off. Then it waits until the other's
     *     lease is over, as its own is
     */
    Step look(long nowNanos, long newReadMillis, TcpProbe.Answer answer, boolean inMajority) {
        boolean stoodStill = nowNanos - lookedNanos > nanos(PAUSE_MILLIS_MAX);
        lookedNanos = nowNanos;
        if (stoodStill || newReadMillis != readMillis || newReadMillis == GridMember.NOT_CONNECTED) {
            readMillis = newReadMillis;
            heardNanos = nowNanos;
            if (asking && (stoodStill || hasAnswered)) {
                return forget();
            }
        }
        return asking ? judge(nowNanos, answer, inMajority) : perhapsAsk(nowNanos);
    }

    private Step judge(long nowNanos, TcpProbe.Answer answer, boolean inMajority) {
        if (answer == TcpProbe.Answer.THERE || answer == TcpProbe.Answer.REFUSED) {
            hasAnswered = true;
            heardNanos = nowNanos;
            return forget();
        }
        if (answer == TcpProbe.Answer.NOT_ASKED) {
            heardNanos = nowNanos;
        } else if (nowNanos - askedNanos <= nanos(ANSWER_MILLIS)) {
            return Step.NOTHING;
        } else if (hasAnswered && !inMajority && nowNanos - heardNanos <= leaseNanos) {
            return Step.NOTHING;
        } else if (hasAnswered) {
            asking = false;
            return Step.GIVE_UP;
        }
        nextQuestionNanos = nowNanos + nanos(NEXT_QUESTION_MILLIS);
        return forget();
    }

    private Step forget() {
        asking = false;
        return Step.FORGET;
    }

    private Step perhapsAsk(long nowNanos) {
        boolean asks = hasAnswered ? isSilent(nowNanos) : nowNanos - nextQuestionNanos >= 0;
        if (!asks) {
            return Step.NOTHING;
        }
        asking = true;
        askedNanos = nowNanos;
        return Step.ASK;
    }
}
