package io.covey.testkit.check;

import io.covey.testkit.check.History.InvariantViolated;
import io.covey.testkit.check.History.PublishKey;
import io.covey.testkit.time.EventQueue;
import io.covey.testkit.time.SimulatedProcess;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks wills. When a connection ends without a normal DISCONNECT, the broker must publish its will once: after the
 * Will Delay Interval, or when the session ends if that is earlier [MQTT-3.1.2-8]. It must not publish the will after a
 * normal DISCONNECT [MQTT-3.1.2-10], or if the client reconnects within the delay [MQTT-3.1.3-9].
 */
public final class WillChecker {
    /**
     * If a node dies within this time after a DISCONNECT, the session's bucket may not have recorded the DISCONNECT.
     */
    private static final long DISCONNECT_MICROS_MAX = 20_000_000;

    /** What the broker must do with a will. */
    public enum ExpectedOutcome {
        /** Undecided, or unknown to clients. */
        OPEN,
        PUBLISHED,
        DISCARDED
    }

    /** The will of one connection. */
    public static final class TrackedWill {
        final PublishKey key;
        /** The Will Delay Interval, or the Session Expiry Interval if that is shorter. */
        public final long delayMicros;

        public final long sentMicros;
        private long notBeforeMicros;
        private ExpectedOutcome fate = ExpectedOutcome.OPEN;
        private String reason = "";
        private @Nullable SimulatedProcess discardedBy;
        private long decidedMicros;
        private final Map<String, Long> receivedMicros = new HashMap<>();

        private TrackedWill(PublishKey key, long delayMicros, long sentMicros) {
            this.key = key;
            this.delayMicros = delayMicros;
            this.sentMicros = sentMicros;
            this.notBeforeMicros = sentMicros;
        }

        /** Sets the earliest time at which the broker may publish the will. */
        public void notBefore(long micros) {
            notBeforeMicros = micros;
        }

        public long notBeforeMicros() {
            return notBeforeMicros;
        }
    }

    private final EventQueue events;
    private final History history;
    private final Map<PublishKey, TrackedWill> all = new LinkedHashMap<>();

    WillChecker(EventQueue events, History history) {
        this.events = events;
        this.history = history;
    }

    /** Records a CONNECT with a will. */
    public TrackedWill connecting(PublishKey key, long delayMicros) {
        TrackedWill will = new TrackedWill(key, delayMicros, events.nowMicros());
        all.put(key, will);
        return will;
    }

    /** Records what the broker must do with a will. */
    public void decide(TrackedWill will, ExpectedOutcome fate, String reason) {
        will.fate = fate;
        will.reason = reason;
        will.decidedMicros = events.nowMicros();
    }

    /**
     * Records a normal DISCONNECT. The incarnation that received it must discard the will, unless it dies right
     * afterwards.
     */
    public void disconnected(TrackedWill will, SimulatedProcess by) {
        decide(will, ExpectedOutcome.DISCARDED, "DISCONNECT");
        will.discardedBy = by;
    }

    /** Records a message that a client received. Returns whether it was a will. */
    boolean received(PublishKey key, String client) {
        TrackedWill will = all.get(key);
        if (will == null) {
            return false;
        }
        will.receivedMicros.putIfAbsent(client, events.nowMicros());
        return true;
    }

    boolean isWill(PublishKey key) {
        return all.containsKey(key);
    }

    /** Adds the wills that are due and that a persistent subscriber has not received. */
    void missing(List<Missing> missing) {
        for (TrackedWill will : all.values()) {
            if (will.fate == ExpectedOutcome.PUBLISHED) {
                for (SubscriptionChecker watcher : watchers(will)) {
                    if (!will.receivedMicros.containsKey(watcher.client())) {
                        String text = watcher.client() + " lacks the will " + will.key + " (" + will.reason + " at "
                                + will.decidedMicros / 1000 + " ms)";
                        missing.add(new Missing(count -> Missing.NOT_QUEUED, text));
                    }
                }
            }
        }
    }

    private List<SubscriptionChecker> watchers(TrackedWill will) {
        List<SubscriptionChecker> watchers = new ArrayList<>();
        for (SubscriptionChecker subscription : history.subscriptions()) {
            if (subscription.persistent()
                    && !subscription.isEnded()
                    && subscription.matches(will.key.topic())
                    && subscription.isLiveSince(will.sentMicros)) {
                watchers.add(subscription);
            }
        }
        return watchers;
    }

    /** Checks at the end of a run that no will was published too early or after being discarded. */
    void verify() {
        for (TrackedWill will : all.values()) {
            will.receivedMicros.forEach((client, micros) -> {
                if (will.fate == ExpectedOutcome.DISCARDED && !mayHaveBeenLost(will)) {
                    throw new InvariantViolated("will: " + client + " received " + will.key + " although " + will.reason
                            + " at " + will.decidedMicros / 1000 + " ms");
                }
                if (micros < will.notBeforeMicros) {
                    throw new InvariantViolated("will: " + client + " received " + will.key + " at " + micros / 1000
                            + " ms, not due before " + will.notBeforeMicros / 1000 + " ms");
                }
            });
        }
    }

    private boolean mayHaveBeenLost(TrackedWill will) {
        SimulatedProcess by = will.discardedBy;
        return by != null && history.endedSoonAfter(by, will.decidedMicros, DISCONNECT_MICROS_MAX);
    }
}
