package io.covey.management;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps the steps of one trace at one node until the node of its reader fetches them. From any thread.
 *
 * <p>Whoever follows a client wants the whole way of its messages, and a step at a receiver does not tell who has published. So the nodes tell each other
 * which messages are followed, and until then each node remembers the steps of all.
 */
final class StepRecorder {
    /** Steps a second that a node tells of one trace. */
    static final int PER_SECOND_MAX = 1_000;

    /** Bytes that wait to be fetched, by estimate. */
    static final int WAITING_BYTES_MAX = 1 << 20;

    /** Messages that are followed at a time; more than a node may tell of in the time that their steps take. */
    private static final int FOLLOWED_MAX = 50_000;

    /** New ones told to the other nodes at a time. */
    private static final int NEWS_MAX = 4_000;

    private static final int RINGS = 16;
    private static final long SECOND_MICROS = 1_000_000;

    /** Whether a followed message was published by a followed client. Then all its steps count, else not those at other receivers. */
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

    StepRecorder(TraceFilter filter) {
        this.filter = filter;
        for (int i = 0; i < RINGS; i++) {
            others[i] = new TraceRingBuffer();
        }
    }

    TraceFilter filter() {
        return filter;
    }

    /** Takes a step, if the trace is about it. */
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
            // Each thread mostly has a ring of its own, so that threads do not wait for each other.
            others[(int) Thread.currentThread().getId() % RINGS].add(step);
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
            List<Long> news = all ? published : received;
            if (news.size() < NEWS_MAX) {
                news.add(message);
            }
        }
    }

    private boolean note(long message, boolean all) {
        if (followed.size() >= FOLLOWED_MAX) {
            followed.clear(); // the oldest are done long ago, and the others go on with their next step at a followed
            // client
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
     * Hands over what has come since the last call.
     *
     * @param news what other nodes have begun to follow since: {@code published} and {@code received}, lists of messages
     */
    JsonObject take(JsonObject news) {
        news.getJsonArray("received", new JsonArray())
                .forEach(message -> followed.putIfAbsent(((Number) message).longValue(), false));
        news.getJsonArray("published", new JsonArray()).forEach(message -> note(((Number) message).longValue(), true));
        if (filter.isOfClients()) {
            for (TraceRingBuffer ring : others) {
                List<TraceStep> found = new ArrayList<>();
                ring.take(this::isFollowed, found::add);
                found.forEach(this::keep);
            }
        }
        List<TraceStep> taken;
        JsonObject answer = new JsonObject();
        synchronized (this) {
            taken = waiting;
            waiting = new ArrayList<>();
            waitingBytes = 0;
            answer.put("lost", lost)
                    .put("published", new JsonArray(published))
                    .put("received", new JsonArray(received));
            lost = 0;
            published = new ArrayList<>();
            received = new ArrayList<>();
        }
        return answer.put(
                "steps", new JsonArray(taken.stream().map(TraceStep::toJson).toList()));
    }
}
