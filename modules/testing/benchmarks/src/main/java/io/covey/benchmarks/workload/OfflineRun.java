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
import io.covey.benchmarks.report.HostLimits;
import io.covey.benchmarks.report.Report;
import io.covey.benchmarks.report.TargetOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Measures queueing for offline sessions. In each cycle the clients subscribe and disconnect, publishers fill their
 * queues (store), and the clients reconnect and receive (drain). The last cycle is measured; earlier ones warm up.
 */
final class OfflineRun {

    /**
     * @param perConnectSecond reconnects per second, 0 for no limit
     * @param storeOnly whether to skip the drain phase and leave the sessions and messages in the broker
     */
    record Parameters(
            int sessions,
            int messagesEach,
            int publishers,
            int window,
            int warmupCycles,
            int perConnectSecond,
            boolean storeOnly) {}

    /** The number of concurrent connections used to create or delete sessions. */
    private static final int CONCURRENT_CONNECTS = 5_000;

    private final TargetOptions target;
    private final PairOptions options;
    private final Parameters parameters;
    private final int quietSeconds;

    OfflineRun(TargetOptions target, PairOptions options, Parameters parameters, int quietSeconds) {
        this.target = target;
        this.options = options;
        this.parameters = parameters;
        this.quietSeconds = quietSeconds;
    }

    /** @return one report for the store and the drain of the last cycle */
    Report run() throws InterruptedException {
        int concurrent =
                parameters.storeOnly ? Math.min(parameters.sessions, CONCURRENT_CONNECTS) : parameters.sessions;
        HostLimits.requireDescriptors(concurrent + parameters.publishers);
        for (int i = 0; i < parameters.warmupCycles; i++) {
            Report warmup = new Cycle().run();
            if (!warmup.isGood()) {
                return warmup;
            }
        }
        return new Cycle().run();
    }

    /** One store-and-drain cycle, with unique client ids and topics. */
    private final class Cycle {

        private final String runId = UUID.randomUUID().toString().substring(0, 8);
        private final List<ClientSpec> specs = new ArrayList<>();
        private final List<Subscriber> subscribers = new ArrayList<>();
        private final List<Publisher> publishers = new ArrayList<>();

        /** The time until the last message, or at QoS 2 the last PUBCOMP. */
        private double drainSeconds;

        Report run() throws InterruptedException {
            try (LoopGroup loopGroup = new LoopGroup(target)) {
                createSessions(loopGroup);
                Measurement store = store(loopGroup);
                if (parameters.storeOnly) {
                    return stored(loopGroup, store);
                }
                Measurement drain = drain(loopGroup);
                loopGroup.settle();
                Report report = report(loopGroup, store, drain);
                visit(loopGroup, specs.stream().map(ClientSpec::cleanSession).toList());
                return report;
            }
        }

        private void createSessions(LoopGroup loopGroup) throws InterruptedException {
            for (int i = 0; i < parameters.sessions; i++) {
                specs.add(new ClientSpec(
                        "bench-" + runId + "-s" + i, false, true, topic(i), options.qos, target.version));
            }
            visit(loopGroup, specs);
        }

        private void visit(LoopGroup loopGroup, List<ClientSpec> clients) throws InterruptedException {
            for (int i = 0; i < clients.size(); i += CONCURRENT_CONNECTS) {
                connectBatch(loopGroup, clients.subList(i, Math.min(clients.size(), i + CONCURRENT_CONNECTS)));
            }
        }

        private void connectBatch(LoopGroup loopGroup, List<ClientSpec> clients) throws InterruptedException {
            List<Connection> connections = new ArrayList<>();
            for (int i = 0; i < clients.size(); i++) {
                connections.add(new Connection(
                        loopGroup.loop(i), target.node(i), null, clients.get(i), new ConnectOnlyClient()));
            }
            loopGroup.connect(connections, target.connectRate, target.connectTimeoutSeconds);
            loopGroup.disconnect(connections, target.connectTimeoutSeconds);
        }

        private Measurement store(LoopGroup loopGroup) throws InterruptedException {
            List<Connection> connections = new ArrayList<>();
            for (int p = 0; p < parameters.publishers; p++) {
                EventLoop loop = loopGroup.loop(p);
                PublishTemplate[] streams = streams(p);
                long budget = (long) streams.length * parameters.messagesEach;
                Publisher publisher =
                        new Publisher(loop.stats, streams, options.qos, parameters.window, Integer.MAX_VALUE, budget);
                publishers.add(publisher);
                ClientSpec spec = ClientSpec.publisher("bench-" + runId + "-p" + p, target.version);
                connections.add(new Connection(loop, target.node(p), null, spec, publisher));
            }
            loopGroup.connect(connections, target.connectRate, target.connectTimeoutSeconds);
            long wanted = (long) parameters.sessions * parameters.messagesEach;
            loopGroup.onEachLoop(loop -> loop.stats.measureFrom(System.nanoTime()));
            Measurement.Snapshot start = Measurement.Snapshot.now(loopGroup, target.pids);
            for (int p = 0; p < parameters.publishers; p++) {
                loopGroup.loop(p).submit(publishers.get(p)::start);
            }
            loopGroup.awaitQuiet(quietSeconds, () -> loopGroup.sum(stats -> stats.acknowledged) >= wanted);
            Measurement store = start.until(Measurement.Snapshot.now(loopGroup, target.pids), target.pids);
            loopGroup.disconnect(connections, target.connectTimeoutSeconds);
            return store;
        }

        /** Returns the streams of publisher p: those of the sessions p, p + publishers, p + 2 publishers and so on. */
        private PublishTemplate[] streams(int p) {
            byte[] padding = options.padding();
            List<PublishTemplate> streams = new ArrayList<>();
            for (int i = p; i < parameters.sessions; i += parameters.publishers) {
                streams.add(new PublishTemplate(topic(i), i, options.qos, padding, target.version));
            }
            return streams.toArray(PublishTemplate[]::new);
        }

        private Measurement drain(LoopGroup loopGroup) throws InterruptedException {
            List<Connection> connections = new ArrayList<>();
            for (int i = 0; i < parameters.sessions; i++) {
                EventLoop loop = loopGroup.loop(i);
                Subscriber subscriber = new Subscriber(loop.stats, i, options.qos, null);
                subscribers.add(subscriber);
                // In a cluster, reconnect to a different node than the one that created the session.
                connections.add(new Connection(
                        loop, target.node(i + 1), null, specs.get(i).resuming(), subscriber));
            }
            long wanted = (long) parameters.sessions * parameters.messagesEach;
            Measurement.Snapshot start = Measurement.Snapshot.now(loopGroup, target.pids);
            for (Subscriber subscriber : subscribers) {
                subscriber.expect(parameters.messagesEach);
            }
            loopGroup.connect(connections, parameters.perConnectSecond, target.connectTimeoutSeconds);
            loopGroup.awaitQuiet(
                    quietSeconds,
                    () -> loopGroup.sum(stats -> stats.delivered) >= wanted
                            && (options.qos < 2 || loopGroup.sum(stats -> stats.completed) >= wanted));
            drainSeconds = start.secondsAgo();
            // Include the broker's work on the last acknowledgements, which is done once it has closed the connections.
            loopGroup.disconnect(connections, target.connectTimeoutSeconds);
            return start.until(Measurement.Snapshot.now(loopGroup, target.pids), target.pids);
        }

        private Report stored(LoopGroup loopGroup, Measurement store) {
            long wanted = (long) parameters.sessions * parameters.messagesEach;
            Report report = new Report()
                    .put("scenario", "offline")
                    .put("label", target.label)
                    .put("qos", options.qos)
                    .put("sessions", parameters.sessions)
                    .put("messagesEach", parameters.messagesEach)
                    .put("payloadBytes", options.payloadBytes);
            putPhase(report, "store", store.seconds(), store, Math.max(1, store.acknowledged()));
            return report.requireNone(wanted - store.acknowledged(), "not acknowledged")
                    .requireNone(loopGroup.sum(stats -> stats.refused), "rejected by the broker")
                    .requireNone(loopGroup.sum(stats -> stats.lostConnections), "connections lost");
        }

        private Report report(LoopGroup loopGroup, Measurement store, Measurement drain) {
            Report report = target.report("offline")
                    .put("roundMicros", target.roundMicros)
                    .put("qos", options.qos)
                    .put("sessions", parameters.sessions)
                    .put("messagesEach", parameters.messagesEach)
                    .put("publishers", parameters.publishers)
                    .put("window", parameters.window)
                    .put("payloadBytes", options.payloadBytes);
            putPhase(report, "store", store.seconds(), store, store.acknowledged());
            report.put("ack", loopGroup.merged(stats -> stats.acknowledgement));
            putPhase(report, "drain", drainSeconds, drain, drain.delivered());
            report.put("sessionDrain", loopGroup.merged(stats -> stats.drain));
            return verdict(loopGroup, report);
        }

        private static void putPhase(Report report, String phase, double seconds, Measurement measured, long messages) {
            report.put(phase + "Seconds", seconds)
                    .put(phase + "PerSecond", messages / seconds)
                    .put(phase + "CpuMicrosPerMessage", measured.cpuMicrosEach(messages))
                    .put(phase + "DriverCpuMicrosPerMessage", (double) measured.driverCpuMicros() / messages)
                    .put(phase + "OthersCpuShare", measured.othersCpuShare())
                    .put(phase + "ResidentBytes", measured.brokerResidentBytes());
        }

        private Report verdict(LoopGroup loopGroup, Report report) {
            long lost = 0;
            long duplicates = 0;
            long reordered = 0;
            long sessionsMissing = 0;
            for (Subscriber subscriber : subscribers) {
                lost += parameters.messagesEach - subscriber.check().distinct();
                duplicates += subscriber.check().duplicates();
                reordered += subscriber.check().reordered();
                sessionsMissing += subscriber.sessionPresent() ? 0 : 1;
            }
            return report.put("lost", lost)
                    .put("duplicates", duplicates)
                    .put("reordered", reordered)
                    .requireNone(lost, "lost")
                    .requireNone(duplicates, "duplicates")
                    .requireNone(reordered, "reordered")
                    .requireNone(sessionsMissing, "sessions not present")
                    .requireNone(loopGroup.sum(stats -> stats.refused), "rejected by the broker")
                    .requireNone(loopGroup.sum(stats -> stats.faults), "unexpected packets")
                    .requireNone(loopGroup.sum(stats -> stats.lostConnections), "connections lost");
        }

        private String topic(int session) {
            return "bench/" + runId + "/" + session;
        }
    }
}
