package io.covey.testkit;

import io.covey.testkit.History.InvariantViolated;
import io.covey.testkit.History.PublishKey;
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
final class Testaments {
    /**
     * If a node dies within this time after a DISCONNECT, the session's bucket may not have recorded the DISCONNECT.
     */
    private static final long DISCONNECT_MICROS_MAX = 20_000_000;

    /** What the broker must do with a will. */
    enum Fate {
        /** Undecided, or unknown to clients. */
        OPEN,
        PUBLISHED,
        DISCARDED
    }

    /** The will of one connection. */
    static final class Testament {
        final PublishKey key;
        /** The Will Delay Interval, or the Session Expiry Interval if that is shorter. */
        final long delayMicros;

        final long sentMicros;
        private long notBeforeMicros;
        private Fate fate = Fate.OPEN;
        private String reason = "";
        private @Nullable SimulatedProcess discardedBy;
        private long decidedMicros;
        private final Map<String, Long> receivedMicros = new HashMap<>();

        private Testament(PublishKey key, long delayMicros, long sentMicros) {
            this.key = key;
            this.delayMicros = delayMicros;
            this.sentMicros = sentMicros;
            this.notBeforeMicros = sentMicros;
        }

        /** Sets the earliest time at which the broker may publish the will. */
        void notBefore(long micros) {
            notBeforeMicros = micros;
        }

        long notBeforeMicros() {
            return notBeforeMicros;
        }
    }

    private final EventQueue events;
    private final History history;
    private final Map<PublishKey, Testament> all = new LinkedHashMap<>();

    Testaments(EventQueue events, History history) {
        this.events = events;
        this.history = history;
    }

    /** Records a CONNECT with a will. */
    Testament connecting(PublishKey key, long delayMicros) {
        Testament testament = new Testament(key, delayMicros, events.nowMicros());
        all.put(key, testament);
        return testament;
    }

    /** Records what the broker must do with a will. */
    void decide(Testament testament, Fate fate, String reason) {
        testament.fate = fate;
        testament.reason = reason;
        testament.decidedMicros = events.nowMicros();
    }

    /**
     * Records a normal DISCONNECT. The incarnation that received it must discard the will, unless it dies right
     * afterwards.
     */
    void disconnected(Testament testament, SimulatedProcess by) {
        decide(testament, Fate.DISCARDED, "DISCONNECT");
        testament.discardedBy = by;
    }

    /** Records a message that a client received. Returns whether it was a will. */
    boolean received(PublishKey key, String client) {
        Testament testament = all.get(key);
        if (testament == null) {
            return false;
        }
        testament.receivedMicros.putIfAbsent(client, events.nowMicros());
        return true;
    }

    /** Adds the wills that are due and that a persistent subscriber has not received. */
    void missing(List<Missing> missing) {
        for (Testament testament : all.values()) {
            if (testament.fate == Fate.PUBLISHED) {
                for (Listening watcher : watchers(testament)) {
                    if (!testament.receivedMicros.containsKey(watcher.client())) {
                        String text = watcher.client() + " lacks the will " + testament.key + " (" + testament.reason
                                + " at " + testament.decidedMicros / 1000 + " ms)";
                        missing.add(new Missing(Missing.NOT_QUEUED, text));
                    }
                }
            }
        }
    }

    private List<Listening> watchers(Testament testament) {
        List<Listening> watchers = new ArrayList<>();
        for (Listening listening : history.listenings()) {
            if (listening.persistent()
                    && !listening.isEnded()
                    && listening.matches(testament.key.topic())
                    && listening.isLiveSince(testament.sentMicros)) {
                watchers.add(listening);
            }
        }
        return watchers;
    }

    /** Checks at the end of a run that no will was published too early or after being discarded. */
    void verify() {
        for (Testament testament : all.values()) {
            testament.receivedMicros.forEach((client, micros) -> {
                if (testament.fate == Fate.DISCARDED && !mayHaveBeenLost(testament)) {
                    throw new InvariantViolated("will: " + client + " received " + testament.key + " although "
                            + testament.reason + " at " + testament.decidedMicros / 1000 + " ms");
                }
                if (micros < testament.notBeforeMicros) {
                    throw new InvariantViolated("will: " + client + " received " + testament.key + " at "
                            + micros / 1000 + " ms, not due before " + testament.notBeforeMicros / 1000 + " ms");
                }
            });
        }
    }

    private boolean mayHaveBeenLost(Testament testament) {
        SimulatedProcess by = testament.discardedBy;
        return by != null && history.endedSoonAfter(by, testament.decidedMicros, DISCONNECT_MICROS_MAX);
    }
}
