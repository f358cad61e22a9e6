package io.covey.exclusion;

import io.covey.exclusion.HealthReport.Complaint;
import java.util.List;
import java.util.UUID;

/** Smooths the samples of one check, taken once per tick, so that neither a hiccup nor a brief recovery counts. */
public final class Symptom {
    /** An episode begins with a bad sample, and ends after this many good ones in a row. */
    private static final int RECOVERY_SAMPLES = 6;

    private static final int PRESENT_SAMPLES = 3;

    /** The shortest episode that is persistent. It equals the default lease. */
    static final int WINDOW_SAMPLES = 10;

    private final int badSamplesMin;

    /** One bit per sample of the episode, newest lowest. */
    private int history;

    private int length;
    private boolean persistent;

    private Symptom(int badSamplesMin) {
        this.badSamplesMin = badSamplesMin;
    }

    /** Creates a symptom that is persistent if most samples are bad. */
    public static Symptom ofStall() {
        return new Symptom(7);
    }

    /** Creates a symptom for random delays: with 15 % packet loss, half of the probes are still on time. */
    static Symptom ofDelay() {
        return new Symptom(4);
    }

    public void sample(boolean bad) {
        history = history << 1 | (bad ? 1 : 0);
        if (badAmong(RECOVERY_SAMPLES) == 0) {
            reset();
        } else {
            length = Math.min(length + 1, WINDOW_SAMPLES);
            persistent |= bad && length == WINDOW_SAMPLES && badAmong(WINDOW_SAMPLES) >= badSamplesMin;
        }
    }

    /** Ends the episode. */
    void reset() {
        history = 0;
        length = 0;
        persistent = false;
    }

    private int badAmong(int newest) {
        return Integer.bitCount(history & ((1 << newest) - 1));
    }

    /** Returns whether the node cannot be relied on to replace another. */
    boolean isPresent() {
        return persistent || badAmong(WINDOW_SAMPLES) >= PRESENT_SAMPLES;
    }

    /** Adds the complaint that this symptom amounts to, if it is present. */
    void report(UUID observer, UUID about, Degradation cause, List<Complaint> complaints) {
        if (isPresent()) {
            complaints.add(new Complaint(observer, about, cause, persistent));
        }
    }

    /** Returns whether the episode has lasted long enough for an exclusion. */
    public boolean isPersistent() {
        return persistent;
    }
}
