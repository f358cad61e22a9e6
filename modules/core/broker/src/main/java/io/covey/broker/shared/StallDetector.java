package io.covey.broker.shared;

/** Detects that a member is <em>overdue</em>: it has acknowledged nothing of one group for the stall timeout (ADR 0024).
 * It then gets one message as a <em>trial</em> from time to time, to show that it works again.
 */
final class StallDetector {
    /** The keys of a hung member wait this long for each trial. */
    private static final int TRIAL_TICKS = 1_000 / GroupConsumers.TICK_MILLIS;

    /** The pause between trials doubles up to this many times, because a hung member keeps each trial's message. */
    private static final int DOUBLINGS_MAX = 4;

    private final int stallTicks;

    // The last values of LentMessage.orderInGroup that were sent and acknowledged.
    long lastOrder;
    long completedOrder;

    private int progressAtTick;
    private Trial trial = Trial.NONE;
    private int trialAtTick;
    private int failedTrials;

    private enum Trial {
        NONE,
        OFFERED,
        SENT
    }

    StallDetector(int stallTicks) {
        this.stallTicks = stallTicks;
    }

    /** Starts the timeout again, because an idle member has got a message. */
    void restart(int tick) {
        progressAtTick = tick;
    }

    boolean hasProgressedAt(int tick) {
        return progressAtTick == tick;
    }

    void completed(int tick) {
        progressAtTick = tick;
        trial = Trial.NONE;
        failedTrials = 0;
    }

    /**
     * Returns whether the member is overdue, which also ends a trial.
     *
     * @param inFlight the number of messages that are sent or begun, and neither completed nor skipped
     * @param prefetched whether further messages wait for the client
     */
    boolean checkStalled(int tick, int inFlight, boolean prefetched) {
        int idleTicks = tick - progressAtTick - 1;
        if (trial == Trial.NONE) {
            return (prefetched || inFlight > 0) && idleTicks >= stallTicks;
        }
        if ((prefetched || trial == Trial.SENT) && idleTicks >= Math.min(stallTicks, TRIAL_TICKS)) {
            trial = Trial.NONE;
            failedTrials++;
            progressAtTick = tick - stallTicks - 1;
            return true;
        }
        return false;
    }

    /** Schedules the next trial of a member that has just become overdue. */
    void scheduleTrial(int tick) {
        trialAtTick = tick + (stallTicks << Math.min(failedTrials, DOUBLINGS_MAX));
    }

    boolean isTrialDue(int tick) {
        return tick - trialAtTick >= 0;
    }

    void beginTrial(int tick) {
        trial = Trial.OFFERED;
        progressAtTick = tick;
    }

    boolean isInTrial() {
        return trial != Trial.NONE;
    }

    /** Returns whether a trial has yet to get its message. */
    boolean awaitsTrialMessage() {
        return trial == Trial.OFFERED;
    }

    /** Records that a message was assigned to the client, which may be that of a trial. */
    void taken() {
        trial = trial == Trial.OFFERED ? Trial.SENT : trial;
    }
}
