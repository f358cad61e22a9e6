package io.covey.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Simulates a reconnect storm, as after a power failure. Each client resumes its session, receives one queued message,
 * and subscribes to unique filters. Meanwhile {@link Witnesses} exchanges messages. A first pass creates the sessions
 * and warms up.
 */
final class CrowdRun {

    /** The parameters of a run. */
    record Shape(int clients, int filters, int witnesses) {}

    private static final int PUBLISHER_WINDOW = 64;

    private final TargetOptions target;
    private final PairOptions options;
    private final Shape shape;
    private final int quietSeconds;
    private final String runId = UUID.randomUUID().toString().substring(0, 8);
    private final List<ClientSpec> specs = new ArrayList<>();

    CrowdRun(TargetOptions target, PairOptions options, Shape shape, int quietSeconds) {
        this.target = target;
        this.options = options;
        this.shape = shape;
        this.quietSeconds = quietSeconds;
        for (int i = 0; i < shape.clients; i++) {
            specs.add(new ClientSpec("bench-" + runId + "-c" + i, false, true, null, options.qos, target.version));
        }
    }

    /** @return a report of the second pass */
    Report run() throws InterruptedException {
        HostLimits.requireDescriptors(shape.clients + 2 * shape.witnesses);
        try (Fleet fleet = new Fleet(target)) {
            pass(fleet, 0, target.connectRate, 0);
            int waiting = options.qos == 0 ? 0 : 1;
            if (waiting > 0) {
                publishToAll(fleet);
            }
            Witnesses witnesses = new Witnesses(fleet, target, options, runId, shape.witnesses);
            witnesses.start();
            Report report = pass(fleet, 1, 0, waiting);
            report.requireNone(witnesses.stop(quietSeconds), "background messages lost or duplicated");
            erase(fleet);
            return report;
        }
    }

    /** Queues one message for each client. */
    private void publishToAll(Fleet fleet) throws InterruptedException {
        EventLoop loop = fleet.loop(0);
        byte[] padding = options.padding();
        PublishTemplate[] streams = new PublishTemplate[shape.clients];
        for (int i = 0; i < streams.length; i++) {
            streams[i] = new PublishTemplate(topic(i, 0), i, options.qos, padding, target.version);
        }
        Publisher publisher =
                new Publisher(loop.stats, streams, options.qos, PUBLISHER_WINDOW, Integer.MAX_VALUE, shape.clients);
        ClientSpec spec = ClientSpec.publisher("bench-" + runId + "-p", target.version);
        List<Connection> connection = List.of(new Connection(loop, target.node(0), null, spec, publisher));
        fleet.connect(connection, target.connectRate, target.connectTimeoutSeconds);
        long wanted = fleet.sum(stats -> stats.acknowledged) + shape.clients;
        loop.submit(publisher::start);
        fleet.awaitQuiet(quietSeconds, () -> fleet.sum(stats -> stats.acknowledged) >= wanted);
        fleet.leave(connection, target.connectTimeoutSeconds);
    }

    /**
     * @param shift the offset in the node list relative to the first pass
     * @param waiting the number of queued messages per client
     */
    private Report pass(Fleet fleet, int shift, int perSecond, int waiting) throws InterruptedException {
        fleet.onEachLoop(loop -> loop.stats.measureFrom(System.nanoTime()));
        long wanted = fleet.sum(stats -> stats.served) + shape.clients;
        List<Connection> connections = new ArrayList<>();
        for (int i = 0; i < shape.clients; i++) {
            EventLoop loop = fleet.loop(i);
            List<String> filters = new ArrayList<>();
            for (int filter = 0; filter < shape.filters; filter++) {
                filters.add(topic(i, filter));
            }
            Newcomer newcomer = new Newcomer(loop.stats, filters, options.qos, target.version, waiting);
            connections.add(new Connection(loop, target.node(i + shift), null, specs.get(i), newcomer));
        }
        Measurement.Moment start = Measurement.Moment.now(fleet, target.pids);
        fleet.connect(connections, perSecond, target.connectTimeoutSeconds);
        fleet.awaitQuiet(quietSeconds, () -> fleet.sum(stats -> stats.served) >= wanted);
        double seconds = start.secondsAgo();
        Measurement measured = start.until(Measurement.Moment.now(fleet, target.pids), target.pids);
        fleet.settle();
        Report report = report(fleet, measured, seconds)
                .requireNone(
                        wanted - fleet.sum(stats -> stats.served), "clients without SUBACK or their queued message");
        fleet.leave(connections, target.connectTimeoutSeconds);
        return report;
    }

    private String topic(int client, int filter) {
        return "bench/" + runId + "/" + client + "/" + filter;
    }

    private void erase(Fleet fleet) throws InterruptedException {
        List<Connection> erasing = new ArrayList<>();
        for (int i = 0; i < shape.clients; i++) {
            erasing.add(new Connection(
                    fleet.loop(i), target.node(i), null, specs.get(i).eraser(), new Visitor()));
        }
        fleet.connect(erasing, target.connectRate, target.connectTimeoutSeconds);
        fleet.leave(erasing, target.connectTimeoutSeconds);
    }

    private Report report(Fleet fleet, Measurement measured, double seconds) {
        double cpuMicros = measured.cpuMicrosEach(shape.clients);
        return target.report("crowd")
                .put("qos", options.qos)
                .put("clients", shape.clients)
                .put("filters", shape.filters)
                .put("witnesses", shape.witnesses)
                .put("handshakes", target.handshakes)
                .put("seconds", seconds)
                .put("perSecond", shape.clients / seconds)
                .put("cpuMicrosPerClient", cpuMicros)
                .put("othersCpuShare", measured.othersCpuShare())
                .put("suback", fleet.merged(stats -> stats.subscribing))
                .put("firstMessage", fleet.merged(stats -> stats.firstMessage))
                .put("witnessDelivery", fleet.merged(stats -> stats.delivery))
                .requireNone(fleet.sum(stats -> stats.refused), "rejected by the broker")
                .requireNone(fleet.sum(stats -> stats.faults), "unexpected packets")
                .requireNone(fleet.sum(stats -> stats.lostConnections), "connections lost");
    }
}
