package io.covey.testkit.jobs;

import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.testkit.client.SimulatedClient;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Function;

/** A member of a declared group that acknowledges, skips or rejects each job, or crashes or disconnects on it. */
final class JobWorker extends SimulatedClient {

    private static final long WORK_MICROS_MAX = 20_000;

    private final String filter;
    private final QoS qos;
    private final boolean persistent;
    private final Function<Publish, Outcome> handler;
    private final Style style;
    private final ArrayDeque<Publish> waiting = new ArrayDeque<>();
    private int connections;
    private boolean subscribed;

    private enum Style {
        SEQUENTIAL,
        CONCURRENT,
        /** One bad job fails its whole batch. */
        BATCHING
    }

    /** What a worker does with a job. */
    enum Outcome {
        DONE,
        SKIP,
        REJECT,
        CRASH,
        DISCONNECT
    }

    JobWorker(Environment world, String id, String filter, Function<Publish, Outcome> handler) {
        this(world, id, filter, QoS.AT_LEAST_ONCE, handler);
    }

    JobWorker(Environment world, String id, String filter, QoS qos, Function<Publish, Outcome> handler) {
        super(world, id, false);
        this.qos = qos;
        this.filter = filter;
        this.persistent = events.chance(0.25);
        this.handler = handler;
        this.style = Style.values()[(int) events.between(0, Style.values().length - 1)];
    }

    @Override
    protected SessionOptions sessionOptions() {
        return persistent ? SessionOptions.PERSISTENT : SessionOptions.TRANSIENT;
    }

    @Override
    protected void connected(boolean sessionPresent) {
        subscribed = false;
        waiting.clear();
        connections++;
        send(new Subscribe(1, Properties.EMPTY, List.of(new SubscriptionRequest(filter, qos, false, false, 0))));
    }

    @Override
    protected void packet(ControlPacket packet) {
        if (packet instanceof SubAck) {
            subscribed = true;
        } else if (packet instanceof PubRel release) {
            send(new PubComp(release.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
        } else if (packet instanceof Publish job) {
            waiting.add(job);
            if (style == Style.CONCURRENT || waiting.size() == 1) {
                begin(job);
            }
        }
    }

    private void begin(Publish job) {
        int connection = connections;
        events.after(events.between(0, WORK_MICROS_MAX), () -> {
            if (connection == connections && isConnected()) {
                finish(style == Style.BATCHING ? List.copyOf(waiting) : List.of(job));
            }
        });
    }

    private void finish(List<Publish> batch) {
        waiting.removeAll(batch);
        List<Outcome> outcomes = batch.stream().map(handler).toList();
        if (outcomes.contains(Outcome.CRASH)) {
            drop();
            return;
        }
        if (outcomes.contains(Outcome.DISCONNECT)) {
            stopCleanly();
            return;
        }
        for (int i = 0; i < batch.size() && !outcomes.contains(Outcome.SKIP); i++) {
            boolean isDone = outcomes.get(i) == Outcome.DONE;
            if (isDone || version.isV5()) {
                Publish job = batch.get(i);
                ReasonCode reason = isDone ? ReasonCode.SUCCESS : ReasonCode.UNSPECIFIED_ERROR;
                send(
                        job.qos() == QoS.EXACTLY_ONCE
                                ? new PubRec(job.packetId(), reason, Properties.EMPTY)
                                : new PubAck(job.packetId(), reason, Properties.EMPTY));
            }
        }
        if (style == Style.SEQUENTIAL && !waiting.isEmpty()) {
            begin(waiting.element());
        }
    }

    /** Sends DISCONNECT without finishing the jobs in progress. */
    void stopCleanly() {
        if (isConnected()) {
            connections++;
            disconnect(ReasonCode.SUCCESS);
        }
    }

    @Override
    public boolean isIdle() {
        return isConnected() && subscribed;
    }
}
