package io.covey.benchmarks.workload;

import io.covey.benchmarks.client.ClientSpec;
import io.covey.benchmarks.client.ConnectOnlyClient;
import io.covey.benchmarks.client.Connection;
import io.covey.benchmarks.client.EventLoop;
import io.covey.benchmarks.client.LoopGroup;
import io.covey.benchmarks.client.Measurement;
import io.covey.benchmarks.client.PublishTemplate;
import io.covey.benchmarks.client.Publisher;
import io.covey.benchmarks.client.ReconnectingClient;
import io.covey.benchmarks.report.HostLimits;
import io.covey.benchmarks.report.Report;
import io.covey.benchmarks.report.TargetOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Simulates a reconnect storm, as after a power failure. Each client resumes its session, receives one queued message,
 * and subscribes to unique filters. Meanwhile {@link BackgroundTraffic} exchanges messages. A first pass creates the sessions
 * and warms up.
 */
final class ReconnectStormRun {

    /** The parameters of a run. */
    record Parameters(int clients, int filters, int witnesses) {}

    private static final int PUBLISHER_WINDOW = 64;

    private final TargetOptions target;
    private final PairOptions options;
    private final Parameters parameters;
    private final int quietSeconds;
    private final String runId = UUID.randomUUID().toString().substring(0, 8);
    private final List<ClientSpec> specs = new ArrayList<>();

    ReconnectStormRun(TargetOptions target, PairOptions options, Parameters parameters, int quietSeconds) {
        this.target = target;
        this.options = options;
        this.parameters = parameters;
        this.quietSeconds = quietSeconds;
        for (int i = 0; i < parameters.clients; i++) {
            specs.add(new ClientSpec("bench-" + runId + "-c" + i, false, true, null, options.qos, target.version));
        }
    }

    /** @return a report of the second pass */
    Report run() throws InterruptedException {
        HostLimits.requireDescriptors(parameters.clients + 2 * parameters.witnesses);
        try (LoopGroup loopGroup = new LoopGroup(target)) {
            pass(loopGroup, 0, target.connectRate, 0);
            int waiting = options.qos == 0 ? 0 : 1;
            if (waiting > 0) {
                publishToAll(loopGroup);
            }
            BackgroundTraffic witnesses =
                    new BackgroundTraffic(loopGroup, target, options, runId, parameters.witnesses);
            witnesses.start();
            Report report = pass(loopGroup, 1, 0, waiting);
            report.requireNone(witnesses.stop(quietSeconds), "background messages lost or duplicated");
            erase(loopGroup);
            return report;
        }
    }

    /** Queues one message for each client. */
    private void publishToAll(LoopGroup loopGroup) throws InterruptedException {
        EventLoop loop = loopGroup.loop(0);
        byte[] padding = options.padding();
        PublishTemplate[] streams = new PublishTemplate[parameters.clients];
        for (int i = 0; i < streams.length; i++) {
            streams[i] = new PublishTemplate(topic(i, 0), i, options.qos, padding, target.version);
        }
        Publisher publisher = new Publisher(
                loop.stats, streams, options.qos, PUBLISHER_WINDOW, Integer.MAX_VALUE, parameters.clients);
        ClientSpec spec = ClientSpec.publisher("bench-" + runId + "-p", target.version);
        List<Connection> connection = List.of(new Connection(loop, target.node(0), null, spec, publisher));
        loopGroup.connect(connection, target.connectRate, target.connectTimeoutSeconds);
        long wanted = loopGroup.sum(stats -> stats.acknowledged) + parameters.clients;
        loop.submit(publisher::start);
        loopGroup.awaitQuiet(quietSeconds, () -> loopGroup.sum(stats -> stats.acknowledged) >= wanted);
        loopGroup.disconnect(connection, target.connectTimeoutSeconds);
    }

    /**
     * @param shift the offset in the node list relative to the first pass
     * @param waiting the number of queued messages per client
     */
    private Report pass(LoopGroup loopGroup, int shift, int perSecond, int waiting) throws InterruptedException {
        loopGroup.onEachLoop(loop -> loop.stats.measureFrom(System.nanoTime()));
        long wanted = loopGroup.sum(stats -> stats.served) + parameters.clients;
        List<Connection> connections = new ArrayList<>();
        for (int i = 0; i < parameters.clients; i++) {
            EventLoop loop = loopGroup.loop(i);
            List<String> filters = new ArrayList<>();
            for (int filter = 0; filter < parameters.filters; filter++) {
                filters.add(topic(i, filter));
            }
            ReconnectingClient newcomer =
                    new ReconnectingClient(loop.stats, filters, options.qos, target.version, waiting);
            connections.add(new Connection(loop, target.node(i + shift), null, specs.get(i), newcomer));
        }
        Measurement.Snapshot start = Measurement.Snapshot.now(loopGroup, target.pids);
        loopGroup.connect(connections, perSecond, target.connectTimeoutSeconds);
        loopGroup.awaitQuiet(quietSeconds, () -> loopGroup.sum(stats -> stats.served) >= wanted);
        double seconds = start.secondsAgo();
        Measurement measured = start.until(Measurement.Snapshot.now(loopGroup, target.pids), target.pids);
        loopGroup.settle();
        Report report = report(loopGroup, measured, seconds)
                .requireNone(
                        wanted - loopGroup.sum(stats -> stats.served),
                        "clients without SUBACK or their queued message");
        loopGroup.disconnect(connections, target.connectTimeoutSeconds);
        return report;
    }

    private String topic(int client, int filter) {
        return "bench/" + runId + "/" + client + "/" + filter;
    }

    private void erase(LoopGroup loopGroup) throws InterruptedException {
        List<Connection> erasing = new ArrayList<>();
        for (int i = 0; i < parameters.clients; i++) {
            erasing.add(new Connection(
                    loopGroup.loop(i), target.node(i), null, specs.get(i).cleanSession(), new ConnectOnlyClient()));
        }
        loopGroup.connect(erasing, target.connectRate, target.connectTimeoutSeconds);
        loopGroup.disconnect(erasing, target.connectTimeoutSeconds);
    }

    private Report report(LoopGroup loopGroup, Measurement measured, double seconds) {
        double cpuMicros = measured.cpuMicrosEach(parameters.clients);
        return target.report("crowd")
                .put("qos", options.qos)
                .put("clients", parameters.clients)
                .put("filters", parameters.filters)
                .put("witnesses", parameters.witnesses)
                .put("handshakes", target.handshakes)
                .put("seconds", seconds)
                .put("perSecond", parameters.clients / seconds)
                .put("cpuMicrosPerClient", cpuMicros)
                .put("othersCpuShare", measured.othersCpuShare())
                .put("suback", loopGroup.merged(stats -> stats.subscribing))
                .put("firstMessage", loopGroup.merged(stats -> stats.firstMessage))
                .put("witnessDelivery", loopGroup.merged(stats -> stats.delivery))
                .requireNone(loopGroup.sum(stats -> stats.refused), "rejected by the broker")
                .requireNone(loopGroup.sum(stats -> stats.faults), "unexpected packets")
                .requireNone(loopGroup.sum(stats -> stats.lostConnections), "connections lost");
    }
}
