package io.covey.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Measures the cost of storing a retained message for a new topic, and of replacing one. A few publishers write to many
 * topics. Warm-up passes store and delete all messages, and a final pass deletes the measured ones.
 */
final class RetainedRun {

    private final TargetOptions target;
    private final PairOptions options;
    private final Shape shape;
    private final int quietSeconds;
    private final String runId = UUID.randomUUID().toString().substring(0, 8);

    /**
     * @param window the maximum unacknowledged messages per publisher
     * @param warmupSeconds passes that start within this time are not measured
     * @param storeOnly whether to leave the messages in the broker and skip the replacement pass
     */
    record Shape(int topics, int publishers, int window, int warmupSeconds, boolean storeOnly) {}

    RetainedRun(TargetOptions target, PairOptions options, Shape shape, int quietSeconds) {
        this.target = target;
        this.options = options;
        this.shape = shape;
        this.quietSeconds = quietSeconds;
    }

    Report run() throws InterruptedException {
        try (Fleet fleet = new Fleet(target)) {
            byte[] payload = options.padding();
            long warmEnd = System.nanoTime() + TimeUnit.SECONDS.toNanos(shape.warmupSeconds);
            while (System.nanoTime() < warmEnd) {
                var unused = pass(fleet, payload);
                delete(fleet);
            }
            Measurement added = pass(fleet, payload);
            Report report = report(fleet, added);
            if (!shape.storeOnly) {
                Measurement replaced = pass(fleet, payload);
                report.put("replacedPerSecond", replaced.acknowledged() / replaced.seconds())
                        .put("replacedCpuMicrosPerMessage", cpuMicrosPerMessage(replaced));
                delete(fleet);
            }
            return verdict(fleet, report, added);
        }
    }

    private void delete(Fleet fleet) throws InterruptedException {
        var unused = pass(fleet, null);
    }

    /** @param padding the rest of each payload; null deletes the messages */
    private Measurement pass(Fleet fleet, byte @Nullable [] padding) throws InterruptedException {
        List<Publisher> publishers = new ArrayList<>();
        List<Connection> connections = new ArrayList<>();
        for (int p = 0; p < shape.publishers; p++) {
            EventLoop loop = fleet.loop(p);
            List<PublishTemplate> streams = new ArrayList<>();
            for (int i = p; i < shape.topics; i += shape.publishers) {
                streams.add(PublishTemplate.retained(
                        "bench/" + runId + "/" + i + "/state", i, options.qos, padding, target.version));
            }
            PublishTemplate[] each = streams.toArray(PublishTemplate[]::new);
            Publisher publisher =
                    new Publisher(loop.stats, each, options.qos, shape.window, Integer.MAX_VALUE, each.length);
            publishers.add(publisher);
            ClientSpec spec = ClientSpec.publisher("bench-" + runId + "-p" + p, target.version);
            connections.add(new Connection(loop, target.node(p), null, spec, publisher));
        }
        fleet.connect(connections, target.connectRate, target.connectTimeoutSeconds);
        long wanted = fleet.sum(stats -> stats.acknowledged) + shape.topics;
        fleet.onEachLoop(loop -> loop.stats.measureFrom(System.nanoTime()));
        Measurement.Moment start = Measurement.Moment.now(fleet, target.pids);
        for (int p = 0; p < shape.publishers; p++) {
            fleet.loop(p).submit(publishers.get(p)::start);
        }
        fleet.awaitQuiet(quietSeconds, () -> fleet.sum(stats -> stats.acknowledged) >= wanted);
        Measurement measured = start.until(Measurement.Moment.now(fleet, target.pids), target.pids);
        fleet.leave(connections, target.connectTimeoutSeconds);
        return measured;
    }

    private Report report(Fleet fleet, Measurement added) throws InterruptedException {
        fleet.settle();
        return new Report()
                .put("scenario", "retained")
                .put("label", target.label)
                .put("nodes", target.nodes.size())
                .put("qos", options.qos)
                .put("topics", shape.topics)
                .put("publishers", shape.publishers)
                .put("window", shape.window)
                .put("payloadBytes", options.payloadBytes)
                .put("messagesPerSecond", added.acknowledged() / added.seconds())
                .put("cpuMicrosPerMessage", cpuMicrosPerMessage(added))
                .put("othersCpuShare", added.othersCpuShare())
                .put("ack", fleet.merged(stats -> stats.acknowledgement));
    }

    private static double cpuMicrosPerMessage(Measurement measured) {
        return measured.cpuMicrosEach(measured.acknowledged());
    }

    private Report verdict(Fleet fleet, Report report, Measurement added) {
        return report.requireNone(shape.topics - added.acknowledged(), "not acknowledged")
                .requireNone(fleet.sum(stats -> stats.refused), "rejected by the broker")
                .requireNone(fleet.sum(stats -> stats.lostConnections), "connections lost");
    }
}
