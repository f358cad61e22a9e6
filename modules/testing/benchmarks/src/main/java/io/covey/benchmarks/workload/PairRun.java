package io.covey.benchmarks.workload;

import io.covey.benchmarks.client.ClientBehavior;
import io.covey.benchmarks.client.ClientSpec;
import io.covey.benchmarks.client.ConnectOnlyClient;
import io.covey.benchmarks.client.Connection;
import io.covey.benchmarks.client.DuplexClient;
import io.covey.benchmarks.client.EventLoop;
import io.covey.benchmarks.client.FanInSubscriber;
import io.covey.benchmarks.client.LoopGroup;
import io.covey.benchmarks.client.LoopStats;
import io.covey.benchmarks.client.Measurement;
import io.covey.benchmarks.client.Pacer;
import io.covey.benchmarks.client.PublishTemplate;
import io.covey.benchmarks.client.Publisher;
import io.covey.benchmarks.client.SequenceCheck;
import io.covey.benchmarks.client.Subscriber;
import io.covey.benchmarks.report.HostLimits;
import io.covey.benchmarks.report.NodeAddress;
import io.covey.benchmarks.report.Report;
import io.covey.benchmarks.report.RunOptions;
import io.covey.benchmarks.report.TargetOptions;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Runs publisher/subscriber pairs, each on its own topic. Publisher i connects to node i and its subscriber to node i +
 * 1, modulo the number of nodes.
 */
final class PairRun {

    /**
     * The parameters of a run.
     *
     * @param fanOut subscribers per publisher, of which the last controls the publisher's rate
     * @param lagMax the subscriber lag, in messages, at which its publisher pauses
     * @param persistent whether the subscribers' sessions outlive their connections
     * @param duplex whether each client is the publisher of one pair and the subscriber of another
     * @param gathered whether one client subscribes to the topics of all publishers
     * @param oneWay whether all publishers use the first node and all subscribers the second
     * @param perSecond messages per second per publisher; 0 for as many as the window allows
     */
    record Parameters(
            String scenario,
            int pairs,
            int fanOut,
            int window,
            int lagMax,
            boolean persistent,
            boolean duplex,
            boolean gathered,
            boolean oneWay,
            double perSecond) {}

    private final TargetOptions target;
    private final RunOptions run;
    private final PairOptions options;
    private final Parameters parameters;
    private final String runId = UUID.randomUUID().toString().substring(0, 8);
    private final List<Publisher> publishers = new ArrayList<>();
    private final List<Subscriber> subscribers = new ArrayList<>();
    private final List<ClientSpec> persistentSpecs = new ArrayList<>();

    PairRun(TargetOptions target, RunOptions run, PairOptions options, Parameters parameters) {
        this.target = target;
        this.run = run;
        this.options = options;
        this.parameters = parameters;
    }

    Report run() throws InterruptedException {
        int clients = parameters.pairs * (parameters.fanOut + (parameters.duplex ? 0 : 1));
        HostLimits.requireDescriptors(clients);
        List<@Nullable InetSocketAddress> sources =
                HostLimits.sources(target.node(0), clients / target.nodes.size() + 1);
        try (LoopGroup loopGroup = new LoopGroup(target)) {
            List<Connection> connections = build(loopGroup, sources);
            long connectStart = System.nanoTime();
            loopGroup.connect(connections, target.connectRate, target.connectTimeoutSeconds);
            double connectSeconds = (System.nanoTime() - connectStart) / 1e9;
            start(loopGroup);
            Measurement measurement = Measurement.take(
                    loopGroup,
                    target.pids,
                    run,
                    () -> loopGroup.sum(stats -> stats.finishedPublishers) == parameters.pairs);
            stop(loopGroup);
            Report report = report(loopGroup, connectSeconds, measurement);
            loopGroup.disconnect(connections, target.connectTimeoutSeconds);
            eraseSessions(loopGroup, sources);
            return report;
        }
    }

    private List<Connection> build(LoopGroup loopGroup, List<@Nullable InetSocketAddress> sources) {
        byte[] padding = options.padding();
        long budgetEach = Math.max(1, run.messages / parameters.pairs);
        for (int i = 0; i < parameters.pairs; i++) {
            LoopStats stats = loopGroup.loop(i).stats;
            PublishTemplate[] stream = {new PublishTemplate(topic(i), i, options.qos, padding, target.version)};
            Publisher publisher =
                    new Publisher(stats, stream, options.qos, parameters.window, parameters.lagMax, budgetEach);
            boolean followed = parameters.perSecond == 0;
            if (followed) {
                publisher.followDelivery();
            }
            publishers.add(publisher);
            for (int n = 1; n <= parameters.fanOut; n++) {
                boolean controlsRate = followed && n == parameters.fanOut;
                subscribers.add(new Subscriber(stats, i, options.qos, controlsRate ? publisher : null));
            }
        }
        // Connect subscribers first, or QoS 0 messages would be lost.
        List<Connection> connections = new ArrayList<>();
        int receivers = parameters.gathered ? 1 : subscribers.size();
        for (int i = 0; i < receivers; i++) {
            int pair = i / parameters.fanOut;
            ClientBehavior role = parameters.gathered ? new FanInSubscriber(subscribers) : subscribers.get(i);
            if (parameters.duplex) {
                role = new DuplexClient(publishers.get((i + 1) % parameters.pairs), subscribers.get(i));
            }
            String filter = parameters.gathered ? "bench/" + runId + "/+" : topic(pair);
            ClientSpec spec = new ClientSpec(
                    clientId("s", i),
                    !parameters.persistent,
                    parameters.persistent,
                    filter,
                    options.qos,
                    target.version);
            if (parameters.persistent) {
                persistentSpecs.add(spec);
            }
            connections.add(new Connection(
                    loopGroup.loop(pair), subscribersNode(pair), sources.get(i % sources.size()), spec, role));
        }
        for (int i = 0; i < parameters.pairs && !parameters.duplex; i++) {
            ClientSpec spec = ClientSpec.publisher(clientId("p", i), target.version);
            connections.add(new Connection(
                    loopGroup.loop(i),
                    target.node(parameters.oneWay ? 0 : i),
                    sources.get(i % sources.size()),
                    spec,
                    publishers.get(i)));
        }
        return connections;
    }

    private void start(LoopGroup loopGroup) throws InterruptedException {
        for (int index = 0; index < loopGroup.loops().size(); index++) {
            EventLoop loop = loopGroup.loop(index);
            List<Publisher> own = loopGroup.clientsOf(index, publishers);
            if (own.isEmpty()) {
                continue;
            }
            loop.submit(() -> {
                if (parameters.perSecond > 0) {
                    loop.add(new Pacer<>(
                            loop.stats, own, Publisher::publishOne, parameters.perSecond, System.nanoTime()));
                    return;
                }
                own.forEach(Publisher::start);
                if (options.qos == 0) {
                    loop.add(nowNanos -> checkStalls(own, nowNanos));
                }
            });
        }
        loopGroup.settle();
    }

    private static long checkStalls(List<Publisher> publishers, long nowNanos) {
        for (Publisher publisher : publishers) {
            publisher.checkStall(nowNanos);
        }
        return nowNanos + Publisher.STALL_NANOS / 4;
    }

    private void stop(LoopGroup loopGroup) throws InterruptedException {
        loopGroup.onEachLoop(EventLoop::clearTickers);
        loopGroup.onEachLoop(loop -> {
            for (int i = 0; i < publishers.size(); i++) {
                if (loopGroup.loop(i) == loop) {
                    publishers.get(i).stop();
                }
            }
        });
        long published = loopGroup.sum(stats -> stats.published);
        long deliveries = published * parameters.fanOut;
        loopGroup.awaitQuiet(
                run.quietSeconds,
                () -> loopGroup.sum(stats -> stats.delivered) >= deliveries
                        && (options.qos == 0 || loopGroup.sum(stats -> stats.acknowledged) >= published)
                        && (options.qos < 2 || loopGroup.sum(stats -> stats.completed) >= deliveries));
        loopGroup.settle();
    }

    private Report report(LoopGroup loopGroup, double connectSeconds, Measurement measurement) {
        Report report = target.report(parameters.scenario)
                .put("roundMicros", target.roundMicros)
                .put("qos", options.qos)
                .put("pairs", parameters.pairs)
                .put("fanOut", parameters.fanOut)
                .put("payloadBytes", options.payloadBytes)
                .put("persistent", parameters.persistent)
                .put("oneSubscriber", parameters.gathered);
        if (parameters.perSecond > 0) {
            report.put("perSecondEach", parameters.perSecond).put("duplex", parameters.duplex);
        } else {
            report.put("window", parameters.window);
        }
        report.put("connectSeconds", connectSeconds);
        measurement.report(report, measurement.delivered());
        if (options.qos > 0) {
            report.put("ack", loopGroup.merged(stats -> stats.acknowledgement));
        }
        report.put("delivery", loopGroup.merged(stats -> stats.delivery));
        if (parameters.perSecond > 0) {
            report.put("sendLag", loopGroup.merged(stats -> stats.sendLag))
                    .put("skipped", loopGroup.sum(stats -> stats.skipped));
        }
        return verdict(loopGroup, report);
    }

    private Report verdict(LoopGroup loopGroup, Report report) {
        long lost = 0;
        long duplicates = 0;
        long reordered = 0;
        for (int i = 0; i < subscribers.size(); i++) {
            SequenceCheck check = subscribers.get(i).check();
            lost += publishers.get(i / parameters.fanOut).sent() - check.distinct();
            duplicates += check.duplicates();
            reordered += check.reordered();
        }
        long unacknowledged =
                publishers.stream().filter(publisher -> !publisher.idle()).count();
        return report.put("totalPublished", loopGroup.sum(stats -> stats.published))
                .put("totalDelivered", loopGroup.sum(stats -> stats.delivered))
                .put("lost", lost)
                .put("duplicates", duplicates)
                .put("reordered", reordered)
                .requireNone(options.qos == 0 ? 0 : lost, "lost")
                .requireNone(duplicates, "duplicates")
                .requireNone(reordered, "reordered")
                .requireNone(unacknowledged, "publishers without all acknowledgements")
                .requireNone(loopGroup.sum(stats -> stats.refused), "rejected by the broker")
                .requireNone(loopGroup.sum(stats -> stats.faults), "unexpected packets")
                .requireNone(loopGroup.sum(stats -> stats.lostConnections), "connections lost");
    }

    private void eraseSessions(LoopGroup loopGroup, List<@Nullable InetSocketAddress> sources)
            throws InterruptedException {
        List<Connection> visitors = new ArrayList<>();
        for (int i = 0; i < persistentSpecs.size(); i++) {
            visitors.add(new Connection(
                    loopGroup.loop(i),
                    subscribersNode(i),
                    sources.get(i % sources.size()),
                    persistentSpecs.get(i).cleanSession(),
                    new ConnectOnlyClient()));
        }
        loopGroup.connect(visitors, target.connectRate, target.connectTimeoutSeconds);
        loopGroup.disconnect(visitors, target.connectTimeoutSeconds);
    }

    private NodeAddress subscribersNode(int pair) {
        return target.node(parameters.oneWay ? 1 : pair + 1);
    }

    private String topic(int pair) {
        return "bench/" + runId + "/" + pair;
    }

    private String clientId(String kind, int index) {
        return "bench-" + runId + "-" + kind + index;
    }
}
