package io.covey.management.trace;

import io.covey.protocol.topic.TopicFilters;
import io.covey.rpc.ClusterRpc;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The traces that this node is recording. The streaming node polls each trace several times a second. A trace that is
 * no longer polled expires, so nothing leaks when a client or node disappears. Confined to the management event loop,
 * except for {@link #accept} and {@link #takesTopic}.
 */
final class ActiveTraces implements NodeTracer.Sink {

    /** The maximum number of traces that this node records, for all streaming nodes together. */
    static final int MAX = 16;

    /** A trace expires if it is not polled for this long. */
    static final long SILENCE_MILLIS_MAX = 5_000;

    private static final long CHECK_MILLIS = 1_000;
    private static final TraceRecorder[] NONE = {};

    private final Vertx vertx;
    private final TraceSource source;
    private final BooleanSupplier hidesUserNames;
    private final Map<String, ActiveTrace> byId = new HashMap<>();
    private volatile TraceRecorder[] recorders = NONE;

    private static final class ActiveTrace {
        private final TraceRecorder recorder;
        private long askedNanos;

        private ActiveTrace(TraceRecorder recorder) {
            this.recorder = recorder;
        }
    }

    ActiveTraces(Vertx vertx, ClusterRpc clusterRpc, TraceSource source, BooleanSupplier hidesUserNames) {
        this.hidesUserNames = hidesUserNames;
        this.vertx = vertx;
        this.source = source;
        clusterRpc.on(TracePoll.METHOD, this::answer);
    }

    private void answer(TracePoll asked, Consumer<TracePoll.Steps> answer) {
        String id = asked.id();
        if (asked.end()) {
            if (byId.remove(id) != null) {
                changed();
            }
            answer.accept(TracePoll.Steps.none(false));
            return;
        }
        ActiveTrace followed = byId.get(id);
        if (followed == null) {
            if (byId.size() >= MAX) {
                answer.accept(TracePoll.Steps.none(true));
                return;
            }
            followed = new ActiveTrace(new TraceRecorder(asked.filter()));
            byId.put(id, followed);
            changed();
            if (byId.size() == 1) {
                vertx.setTimer(CHECK_MILLIS, this::expireIdle);
            }
        }
        followed.askedNanos = System.nanoTime();
        answer.accept(followed.recorder.take(asked.published(), asked.received()));
    }

    private void expireIdle(long timer) {
        long now = System.nanoTime();
        long silentNanos = TimeUnit.MILLISECONDS.toNanos(SILENCE_MILLIS_MAX);
        if (byId.values().removeIf(followed -> now - followed.askedNanos > silentNanos)) {
            changed();
        }
        if (!byId.isEmpty()) {
            vertx.setTimer(CHECK_MILLIS, this::expireIdle);
        }
    }

    private void changed() {
        boolean wereAny = recorders.length > 0;
        recorders = byId.values().stream().map(followed -> followed.recorder).toArray(TraceRecorder[]::new);
        if (wereAny != recorders.length > 0) {
            source.traceBy(
                    wereAny ? null : new NodeTracer(source.clusterMillis(), hidesUserNames.getAsBoolean(), this));
        }
    }

    @Override
    public boolean takesTopic(String topic) {
        for (TraceRecorder recorder : recorders) {
            String filter = recorder.filter().topic();
            if (filter == null || TopicFilters.matches(filter, topic)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void accept(TraceStep step) {
        for (TraceRecorder recorder : recorders) {
            recorder.add(step);
        }
    }
}
