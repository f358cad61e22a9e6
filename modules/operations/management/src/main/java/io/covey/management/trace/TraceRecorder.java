package io.covey.management.trace;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Buffers one trace's steps on one node until the node that streams the trace polls them. Thread-safe.
 *
 * <p>A client trace shows the whole path of the client's messages, but a step on the subscriber's side does not
 * identify the publisher. The nodes therefore exchange the keys of traced messages, and each node keeps all recent
 * steps in ring buffers until those keys arrive.
 */
final class TraceRecorder {
    /** The maximum number of steps per second that one node records for one trace. */
    static final int PER_SECOND_MAX = 1_000;

    /** The maximum estimated size of the steps that have not been polled yet. */
    static final int WAITING_BYTES_MAX = 1 << 20;

    /** The maximum number of traced message keys. It exceeds what a node can record during a message's delivery. */
    private static final int FOLLOWED_MAX = 50_000;

    /** The maximum number of new message keys reported per poll. */
    private static final int NEW_KEYS_MAX = 4_000;

    private static final int RINGS = 16;
    private static final long SECOND_MICROS = 1_000_000;

    /**
     * The traced messages by key. True if a traced client published the message, so that all its steps are recorded;
     * false to skip the steps of other subscribers.
     */
    private final Map<Long, Boolean> followed = new ConcurrentHashMap<>();

    private final TraceRingBuffer[] others = new TraceRingBuffer[RINGS];
    private final TraceFilter filter;

    // Guarded by this.
    private List<TraceStep> waiting = new ArrayList<>();
    private int waitingBytes;
    private long lost;
    private long second;
    private int inSecond;
    private List<Long> published = new ArrayList<>();
    private List<Long> received = new ArrayList<>();

    TraceRecorder(TraceFilter filter) {
        this.filter = filter;
        for (int i = 0; i < RINGS; i++) {
            others[i] = new TraceRingBuffer();
        }
    }

    TraceFilter filter() {
        return filter;
    }

    /** Records a step if it matches the trace. */
    void add(TraceStep step) {
        if (!filter.takesTopic(step)) {
            return;
        }
        if (!filter.isOfClients()) {
            keep(step);
        } else if (filter.takesClient(step)) {
            if (step.message() != 0) {
                follow(step.message(), step.publishing());
            }
            keep(step);
        } else if (isFollowed(step)) {
            keep(step);
        } else if (step.message() != 0) {
            // Choose the ring buffer by thread id to reduce lock contention.
            others[(int) Thread.currentThread().threadId() % RINGS].add(step);
        }
    }

    private boolean isFollowed(TraceStep step) {
        Boolean all = step.message() == 0 ? null : followed.get(step.message());
        return all != null && (all || step.publishing());
    }

    private void follow(long message, boolean all) {
        Boolean before = followed.get(message);
        if (before != null && (before || !all) || !note(message, all)) {
            return;
        }
        synchronized (this) {
            List<Long> newKeys = all ? published : received;
            if (newKeys.size() < NEW_KEYS_MAX) {
                newKeys.add(message);
            }
        }
    }

    private boolean note(long message, boolean all) {
        if (followed.size() >= FOLLOWED_MAX) {
            followed.clear(); // old messages are long finished; current ones are added again at their next step on a
            // traced client
        }
        return !Boolean.valueOf(all).equals(followed.put(message, all));
    }

    private synchronized void keep(TraceStep step) {
        long now = step.atMicros() / SECOND_MICROS;
        if (now > second) {
            second = now;
            inSecond = 0;
        }
        if (++inSecond > PER_SECOND_MAX || waitingBytes + step.size() > WAITING_BYTES_MAX) {
            lost++;
        } else {
            waiting.add(step);
            waitingBytes += step.size();
        }
    }

    /**
     * Removes and returns the steps and message keys recorded since the previous call.
     *
     * @param newlyPublished the keys of messages that other nodes have started tracing; likewise {@code newlyReceived}
     */
    TracePoll.Steps take(List<Long> newlyPublished, List<Long> newlyReceived) {
        newlyReceived.forEach(message -> followed.putIfAbsent(message, false));
        newlyPublished.forEach(message -> note(message, true));
        if (filter.isOfClients()) {
            for (TraceRingBuffer ring : others) {
                List<TraceStep> found = new ArrayList<>();
                ring.take(this::isFollowed, found::add);
                found.forEach(this::keep);
            }
        }
        List<TraceStep> taken;
        TracePoll.Steps result;
        synchronized (this) {
            taken = waiting;
            waiting = new ArrayList<>();
            waitingBytes = 0;
            result = new TracePoll.Steps(false, lost, published, received, new ArrayList<>(taken.size()));
            lost = 0;
            published = new ArrayList<>();
            received = new ArrayList<>();
        }
        taken.forEach(step -> result.steps().add(step.export()));
        return result;
    }
}
