package io.covey.benchmarks.workload;

import io.covey.benchmarks.client.ClientSpec;
import io.covey.benchmarks.client.ConnectOnlyClient;
import io.covey.benchmarks.client.Connection;
import io.covey.benchmarks.client.EventLoop;
import io.covey.benchmarks.client.LoopGroup;
import io.covey.benchmarks.client.Measurement;
import io.covey.benchmarks.client.PublishTemplate;
import io.covey.benchmarks.client.Publisher;
import io.covey.benchmarks.client.Subscriber;
import io.covey.benchmarks.report.DriverFailure;
import io.covey.benchmarks.report.HostLimits;
import io.covey.benchmarks.report.LatencyHistogram;
import io.covey.benchmarks.report.Report;
import io.covey.benchmarks.report.TargetOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Stores a large backlog for offline sessions, or drains and verifies it while other clients measure their latency. */
final class BacklogRun {
    private static final int PUBLISHERS_MAX = 50;
    private static final int IN_FLIGHT = 2_500;

    /** How many sessions are connected at a time. */
    private static final int WAVE = 1_000;

    /** The store rate is reported for each of this many equal parts. */
    private static final int PARTS = 10;

    /** How many sessions connect alone, to measure the delay of the first message without a queue ahead of them. */
    private static final int PROBES = 20;

    private static final int BACKGROUND_PAIRS = 100;
    private static final int BACKGROUND_SECONDS = 4;
    private static final int QUIET_SECONDS = 30;

    private final TargetOptions target;
    private final PairOptions options;
    private final String name;
    private final int sessions;
    private final long messagesEach;
    private long lost;
    private long duplicates;
    private long reordered;

    BacklogRun(TargetOptions target, PairOptions options, String name, int sessions, long messagesEach) {
        this.target = target;
        this.options = options;
        this.name = name;
        this.sessions = sessions;
        this.messagesEach = messagesEach;
    }

    Report store() throws InterruptedException {
        HostLimits.requireDescriptors(Math.min(sessions, WAVE) + PUBLISHERS_MAX);
        try (LoopGroup loops = new LoopGroup(target)) {
            createSessions(loops);
            List<Publisher> publishers = new ArrayList<>();
            List<Connection> connections = connectPublishers(loops, publishers);
            Measurement.Snapshot start = Measurement.Snapshot.now(loops, target.pids);
            loops.onEachLoop(loop -> loop.stats.measureFrom(System.nanoTime()));
            for (int p = 0; p < publishers.size(); p++) {
                loops.loop(p).submit(publishers.get(p)::start);
            }
            List<Long> rates = awaitStored(loops);
            Measurement store = start.until(Measurement.Snapshot.now(loops, target.pids), target.pids);
            loops.disconnect(connections, target.connectTimeoutSeconds);
            loops.settle();
            return report("store", store, store.acknowledged(), loops)
                    .put("firstTenthPerSecond", rates.get(0))
                    .put("lastTenthPerSecond", rates.get(PARTS - 1))
                    .put("tenthsPerSecond", rates)
                    .put("ack", loops.merged(stats -> stats.acknowledgement))
                    .requireNone(sessions * messagesEach - store.acknowledged(), "not acknowledged");
        }
    }

    private void createSessions(LoopGroup loops) throws InterruptedException {
        for (int first = 0; first < sessions; first += WAVE) {
            List<Connection> connections = new ArrayList<>();
            for (int i = first; i < Math.min(sessions, first + WAVE); i++) {
                connections.add(new Connection(loops.loop(i), target.node(i), null, spec(i), new ConnectOnlyClient()));
            }
            loops.connect(connections, target.connectRate, target.connectTimeoutSeconds);
            loops.disconnect(connections, target.connectTimeoutSeconds);
        }
    }

    private List<Connection> connectPublishers(LoopGroup loops, List<Publisher> publishers)
            throws InterruptedException {
        int count = Math.min(PUBLISHERS_MAX, sessions);
        byte[] padding = options.padding();
        List<Connection> connections = new ArrayList<>();
        for (int p = 0; p < count; p++) {
            List<PublishTemplate> streams = new ArrayList<>();
            for (int i = p; i < sessions; i += count) {
                streams.add(new PublishTemplate(topic(i), i, options.qos, padding, target.version));
            }
            EventLoop loop = loops.loop(p);
            Publisher publisher = new Publisher(
                    loop.stats,
                    streams.toArray(PublishTemplate[]::new),
                    options.qos,
                    IN_FLIGHT / count,
                    Integer.MAX_VALUE,
                    streams.size() * messagesEach);
            publishers.add(publisher);
            ClientSpec spec = ClientSpec.publisher("bench-" + name + "-p" + p, target.version);
            connections.add(new Connection(loop, target.node(p), null, spec, publisher));
        }
        loops.connect(connections, target.connectRate, target.connectTimeoutSeconds);
        return connections;
    }

    /** Returns the messages per second of each part. */
    private List<Long> awaitStored(LoopGroup loops) throws InterruptedException {
        List<Long> rates = new ArrayList<>();
        for (int part = 1; part <= PARTS; part++) {
            long before = loops.sum(stats -> stats.acknowledged);
            long begun = System.nanoTime();
            long wanted = sessions * messagesEach * part / PARTS;
            loops.awaitQuiet(QUIET_SECONDS, () -> loops.sum(stats -> stats.acknowledged) >= wanted);
            long stored = loops.sum(stats -> stats.acknowledged) - before;
            rates.add((long) (stored * 1e9 / Math.max(1, System.nanoTime() - begun)));
            if (before + stored < wanted) {
                throw new DriverFailure("the broker stopped acknowledging after " + (before + stored) + " messages");
            }
        }
        return rates;
    }

    Report drain() throws InterruptedException {
        HostLimits.requireDescriptors(Math.min(sessions, WAVE) + 2 * BACKGROUND_PAIRS);
        try (LoopGroup loops = new LoopGroup(target);
                LoopGroup others = new LoopGroup(target)) {
            BackgroundTraffic background = new BackgroundTraffic(others, target, options, name, BACKGROUND_PAIRS);
            background.start();
            TimeUnit.SECONDS.sleep(1);
            restartLatency(others);
            TimeUnit.SECONDS.sleep(BACKGROUND_SECONDS);
            LatencyHistogram usual = restartLatency(others);
            Measurement.Snapshot start = Measurement.Snapshot.now(loops, target.pids);
            int probes = Math.min(sessions, PROBES);
            for (int i = 0; i < probes; i++) {
                drain(loops, i, i + 1);
            }
            loops.settle();
            LatencyHistogram firstMessage = loops.merged(stats -> stats.firstMessage);
            for (int first = probes; first < sessions && lost == 0; first += WAVE) {
                drain(loops, first, Math.min(sessions, first + WAVE));
            }
            Measurement drain = start.until(Measurement.Snapshot.now(loops, target.pids), target.pids);
            LatencyHistogram during = restartLatency(others);
            return report("drain", drain, drain.delivered(), loops)
                    .put("firstMessage", firstMessage)
                    .put("usualDelivery", usual)
                    .put("witnessDelivery", during)
                    .requireNone(lost, "lost")
                    .requireNone(duplicates, "duplicates")
                    .requireNone(reordered, "reordered")
                    .requireNone(background.stop(QUIET_SECONDS), "background messages lost or duplicated");
        }
    }

    /** Returns the delivery latency since the last call. */
    private static LatencyHistogram restartLatency(LoopGroup loops) throws InterruptedException {
        LatencyHistogram all = new LatencyHistogram();
        loops.onEachLoop(loop -> {
            synchronized (all) {
                all.add(loop.stats.delivery);
            }
            loop.stats.measureFrom(System.nanoTime());
        });
        return all;
    }

    private void drain(LoopGroup loops, int from, int to) throws InterruptedException {
        List<Subscriber> subscribers = new ArrayList<>();
        List<Connection> connections = new ArrayList<>();
        for (int i = from; i < to; i++) {
            Subscriber subscriber = new Subscriber(loops.loop(i).stats, i, options.qos, null);
            subscriber.expect(messagesEach);
            subscribers.add(subscriber);
            connections.add(new Connection(loops.loop(i), target.node(i + 1), null, spec(i).resuming(), subscriber));
        }
        long wanted = to * messagesEach;
        loops.connect(connections, 0, target.connectTimeoutSeconds);
        loops.awaitQuiet(
                QUIET_SECONDS,
                () -> loops.sum(stats -> stats.delivered) >= wanted
                        && (options.qos < 2 || loops.sum(stats -> stats.completed) >= wanted));
        loops.disconnect(connections, target.connectTimeoutSeconds);
        loops.settle();
        for (Subscriber subscriber : subscribers) {
            lost += messagesEach - subscriber.check().distinct();
            duplicates += subscriber.check().duplicates();
            reordered += subscriber.check().reordered();
        }
    }

    private Report report(String phase, Measurement measured, long messages, LoopGroup loops) {
        return target.report("backlog")
                .put("qos", options.qos)
                .put("sessions", sessions)
                .put("messagesEach", messagesEach)
                .put("payloadBytes", options.payloadBytes)
                .put(phase + "Seconds", measured.seconds())
                .put(phase + "PerSecond", messages / measured.seconds())
                .put(phase + "CpuMicrosPerMessage", measured.cpuMicrosEach(Math.max(1, messages)))
                .put(phase + "OthersCpuShare", measured.othersCpuShare())
                .put(phase + "ResidentBytes", measured.brokerResidentBytes())
                .requireNone(loops.sum(stats -> stats.refused), "rejected by the broker")
                .requireNone(loops.sum(stats -> stats.faults), "unexpected packets")
                .requireNone(loops.sum(stats -> stats.lostConnections), "connections lost");
    }

    private ClientSpec spec(int session) {
        return new ClientSpec(
                "bench-" + name + "-s" + session, false, true, topic(session), options.qos, target.version);
    }

    private String topic(int session) {
        return "bench/" + name + "/" + session;
    }
}
