package io.covey.management.trace;

import io.covey.api.DiagnosisApi.TraceEvent;
import io.covey.api.binding.PayloadData;
import io.covey.management.http.EventStream;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.RpcResult;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerResponse;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Streams one trace to an HTTP client: polls the steps from all nodes, sorts them by time and writes them. A slow
 * client loses steps and never blocks the broker. Confined to the management event loop.
 */
final class TraceStream {
    /** The interval at which each node is polled. */
    static final long POLL_MILLIS = 250;

    /** How long a step is held back, so that earlier steps from other nodes can be sorted before it. */
    private static final long ORDER_MILLIS = 700;

    /** The heartbeat interval. The server closes idle connections after a minute, and proxies may do so sooner. */
    private static final long HEARTBEAT_MILLIS = 10_000;

    /** The maximum number of steps buffered for the client. */
    private static final int WAITING_MAX = 5_000;

    /** The maximum number of entries in the map from message keys to display numbers. */
    private static final int NUMBERED_MAX = 50_000;

    private final Vertx vertx;
    private final ClusterRpc clusterRpc;
    private final TraceSource source;
    private final String nodeName;
    private final HttpServerResponse response;
    private final boolean hidesPayloads;
    private final EventStream events;
    private final Runnable ended;
    private final TraceFilter filter;
    private final String id = UUID.randomUUID().toString();
    private final long endsNanos;
    /** The offset from cluster time to this machine's clock, in which the client receives timestamps. */
    private final long offsetMicros;

    private final List<NodeStep> waiting = new ArrayList<>();
    private final Map<Long, PollState> nodes = new HashMap<>();
    private final Set<String> silent = new HashSet<>();
    private final Map<Long, Integer> numbers = new LinkedHashMap<>();
    private final Map<String, Long> lost = new LinkedHashMap<>();
    private int lastNumber;
    private long writtenNanos = System.nanoTime();
    private long timer;
    private boolean over;

    private record NodeStep(String node, TracePoll.Step step) {
        long at() {
            return step.at();
        }
    }

    /** The polling state of one node, including the message keys to send it with the next poll. */
    private static final class PollState {
        private List<Long> published = new ArrayList<>();
        private List<Long> received = new ArrayList<>();
        private boolean asked;
    }

    /**
     * @param events true for server-sent events, false for newline-delimited JSON
     * @param ended runs once, when the trace ends
     */
    TraceStream(
            Vertx vertx,
            ClusterRpc clusterRpc,
            TraceSource source,
            String nodeName,
            HttpServerResponse response,
            boolean hidesPayloads,
            TraceFilter filter,
            int seconds,
            boolean events,
            Runnable ended) {
        this.vertx = vertx;
        this.clusterRpc = clusterRpc;
        this.source = source;
        this.nodeName = nodeName;
        this.response = response;
        this.hidesPayloads = hidesPayloads;
        if (!events) {
            response.putHeader("content-disposition", "attachment; filename=\"trace.jsonl\"");
        }
        this.events = EventStream.begin(response, events);
        this.ended = ended;
        this.filter = filter;
        this.endsNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        this.offsetMicros = TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis() - source.clusterMillis());
    }

    void begin() {
        response.closeHandler(closed -> end());
        response.exceptionHandler(broken -> end());
        timer = vertx.setPeriodic(POLL_MILLIS, tick -> turn());
        turn();
    }

    private void turn() {
        long now = System.nanoTime();
        if (now >= endsNanos) {
            waiting.sort(Comparator.comparingLong(NodeStep::at));
            waiting.forEach(this::write);
            finish("the trace has reached its time limit");
            return;
        }
        List<Long> present = source.nodes();
        nodes.keySet().retainAll(present);
        for (long node : present) {
            ask(node, nodes.computeIfAbsent(node, added -> new PollState()));
        }
        flush();
        if (now - writtenNanos > TimeUnit.MILLISECONDS.toNanos(HEARTBEAT_MILLIS) && !events.isFull()) {
            writtenNanos = now;
            events.sendHeartbeat();
        }
    }

    /** Ends the response with a reason, and stops the trace. */
    void finish(String reason) {
        if (!over) {
            sendStatus("ended", reason);
            events.end();
            end();
        }
    }

    private void ask(long node, PollState state) {
        if (!state.asked) {
            state.asked = true;
            TracePoll asked = new TracePoll(filter, id, false, state.published, state.received);
            state.published = new ArrayList<>();
            state.received = new ArrayList<>();
            clusterRpc.ask(node, TracePoll.METHOD, asked, answers -> answered(node, state, answers));
        }
    }

    private void answered(long node, PollState asked, RpcResult<TracePoll.Steps> answers) {
        asked.asked = false;
        if (over) {
            return;
        }
        String name = clusterRpc.name(node);
        if (answers.all().isEmpty()) {
            if (nodes.containsKey(node) && silent.add(name)) {
                sendStatus("missing", "node " + name + " is not responding; its steps are missing");
            }
            return;
        }
        TracePoll.Steps answer = answers.all().get(0);
        String from = answers.responses().get(0).node();
        silent.remove(from);
        if (answer.full()) {
            if (silent.add(from)) {
                sendStatus(
                        "missing",
                        "node " + from + " has reached its limit of " + ActiveTraces.MAX
                                + " traces; its steps are missing");
            }
            return;
        }
        lost.merge(from, answer.lost(), Long::sum);
        nodes.forEach((other, state) -> {
            if (other != node) {
                state.published.addAll(answer.published());
                state.received.addAll(answer.received());
            }
        });
        for (TracePoll.Step step : answer.steps()) {
            if (waiting.size() < WAITING_MAX) {
                waiting.add(new NodeStep(from, step));
            } else {
                lost.merge(from, 1L, Long::sum);
            }
        }
    }

    /** Writes the steps whose reordering delay has passed, until the write queue is full. */
    private void flush() {
        long before = TimeUnit.MILLISECONDS.toMicros(source.clusterMillis() - ORDER_MILLIS);
        waiting.sort(Comparator.comparingLong(NodeStep::at));
        int written = 0;
        while (written < waiting.size() && waiting.get(written).at() <= before && !events.isFull()) {
            write(waiting.get(written));
            written++;
        }
        waiting.subList(0, written).clear();
        if (!events.isFull()) {
            lost.forEach((node, count) -> {
                if (count > 0) {
                    writeLost(node, count);
                }
            });
            lost.clear();
        }
    }

    private void writeLost(String node, long count) {
        String text = count + " steps of node " + node + " were dropped because there were too many";
        send(status("lost", node, text, count));
    }

    /** Sends a status event about the trace itself. */
    private void sendStatus(String step, String text) {
        if (!events.isFull()) {
            send(status(step, nodeName, text, null));
        }
    }

    private static TraceEvent status(String step, String node, String text, @Nullable Long lost) {
        Instant now = Instant.now().truncatedTo(ChronoUnit.MICROS);
        return new TraceEvent(now, node, step, "", null, null, null, null, null, null, lost, text);
    }

    private void write(NodeStep taken) {
        TracePoll.Step step = taken.step();
        Long message = step.message();
        send(new TraceEvent(
                Instant.EPOCH.plus(step.at() + offsetMicros, ChronoUnit.MICROS),
                taken.node(),
                step.step(),
                step.clientId(),
                step.address(),
                step.topic(),
                step.qos(),
                message == null ? null : number(message),
                step.reason(),
                step.sink(),
                null,
                // The cause of a failed validation can quote the payload.
                hidesPayloads && step.step().equals(TraceStep.Kind.FAILED.word()) ? PayloadData.HIDDEN : step.text()));
    }

    /**
     * Maps a message key to a sequential number, since the key is a hash that would leak information about the payload.
     */
    private String number(long message) {
        Integer known = numbers.get(message);
        if (known == null) {
            known = ++lastNumber;
            numbers.put(message, known);
            if (numbers.size() > NUMBERED_MAX) {
                numbers.remove(numbers.keySet().iterator().next());
            }
        }
        return Integer.toString(known);
    }

    private void send(TraceEvent event) {
        writtenNanos = System.nanoTime();
        events.send(event);
    }

    /** Stops the trace on all nodes. A node that misses the request stops when it is no longer polled. */
    void end() {
        if (!over) {
            over = true;
            vertx.cancelTimer(timer);
            for (long node : nodes.keySet()) {
                clusterRpc.ask(
                        node, TracePoll.METHOD, new TracePoll(filter, id, true, List.of(), List.of()), answers -> {});
            }
            ended.run();
        }
    }
}
