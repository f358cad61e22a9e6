package io.covey.benchmarks.workload;

import io.covey.benchmarks.client.ClientSpec;
import io.covey.benchmarks.client.Connection;
import io.covey.benchmarks.client.EventLoop;
import io.covey.benchmarks.client.LoopGroup;
import io.covey.benchmarks.client.Measurement;
import io.covey.benchmarks.client.PublishTemplate;
import io.covey.benchmarks.client.Publisher;
import io.covey.benchmarks.report.Report;
import io.covey.benchmarks.report.TargetOptions;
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
    private final Parameters parameters;
    private final int quietSeconds;
    private final String runId = UUID.randomUUID().toString().substring(0, 8);

    /**
     * @param window the maximum unacknowledged messages per publisher
     * @param warmupSeconds passes that start within this time are not measured
     * @param storeOnly whether to leave the messages in the broker and skip the replacement pass
     */
    record Parameters(int topics, int publishers, int window, int warmupSeconds, boolean storeOnly) {}

    RetainedRun(TargetOptions target, PairOptions options, Parameters parameters, int quietSeconds) {
        this.target = target;
        this.options = options;
        this.parameters = parameters;
        this.quietSeconds = quietSeconds;
    }

    Report run() throws InterruptedException {
        try (LoopGroup loopGroup = new LoopGroup(target)) {
            byte[] payload = options.padding();
            long warmEnd = System.nanoTime() + TimeUnit.SECONDS.toNanos(parameters.warmupSeconds);
            while (System.nanoTime() < warmEnd) {
                var unused = pass(loopGroup, payload);
                delete(loopGroup);
            }
            Measurement added = pass(loopGroup, payload);
            Report report = report(loopGroup, added);
            if (!parameters.storeOnly) {
                Measurement replaced = pass(loopGroup, payload);
                report.put("replacedPerSecond", replaced.acknowledged() / replaced.seconds())
                        .put("replacedCpuMicrosPerMessage", cpuMicrosPerMessage(replaced));
                delete(loopGroup);
            }
            return verdict(loopGroup, report, added);
        }
    }

    private void delete(LoopGroup loopGroup) throws InterruptedException {
        var unused = pass(loopGroup, null);
    }

    /** @param padding the rest of each payload; null deletes the messages */
    private Measurement pass(LoopGroup loopGroup, byte @Nullable [] padding) throws InterruptedException {
        List<Publisher> publishers = new ArrayList<>();
        List<Connection> connections = new ArrayList<>();
        for (int p = 0; p < parameters.publishers; p++) {
            EventLoop loop = loopGroup.loop(p);
            List<PublishTemplate> streams = new ArrayList<>();
            for (int i = p; i < parameters.topics; i += parameters.publishers) {
                streams.add(PublishTemplate.retained(
                        "bench/" + runId + "/" + i + "/state", i, options.qos, padding, target.version));
            }
            PublishTemplate[] each = streams.toArray(PublishTemplate[]::new);
            Publisher publisher =
                    new Publisher(loop.stats, each, options.qos, parameters.window, Integer.MAX_VALUE, each.length);
            publishers.add(publisher);
            ClientSpec spec = ClientSpec.publisher("bench-" + runId + "-p" + p, target.version);
            connections.add(new Connection(loop, target.node(p), null, spec, publisher));
        }
        loopGroup.connect(connections, target.connectRate, target.connectTimeoutSeconds);
        long wanted = loopGroup.sum(stats -> stats.acknowledged) + parameters.topics;
        loopGroup.onEachLoop(loop -> loop.stats.measureFrom(System.nanoTime()));
        Measurement.Snapshot start = Measurement.Snapshot.now(loopGroup, target.pids);
        for (int p = 0; p < parameters.publishers; p++) {
            loopGroup.loop(p).submit(publishers.get(p)::start);
        }
        loopGroup.awaitQuiet(quietSeconds, () -> loopGroup.sum(stats -> stats.acknowledged) >= wanted);
        Measurement measured = start.until(Measurement.Snapshot.now(loopGroup, target.pids), target.pids);
        loopGroup.disconnect(connections, target.connectTimeoutSeconds);
        return measured;
    }

    private Report report(LoopGroup loopGroup, Measurement added) throws InterruptedException {
        loopGroup.settle();
        return new Report()
                .put("scenario", "retained")
                .put("label", target.label)
                .put("nodes", target.nodes.size())
                .put("qos", options.qos)
                .put("topics", parameters.topics)
                .put("publishers", parameters.publishers)
                .put("window", parameters.window)
                .put("payloadBytes", options.payloadBytes)
                .put("messagesPerSecond", added.acknowledged() / added.seconds())
                .put("cpuMicrosPerMessage", cpuMicrosPerMessage(added))
                .put("othersCpuShare", added.othersCpuShare())
                .put("ack", loopGroup.merged(stats -> stats.acknowledgement));
    }

    private static double cpuMicrosPerMessage(Measurement measured) {
        return measured.cpuMicrosEach(measured.acknowledged());
    }

    private Report verdict(LoopGroup loopGroup, Report report, Measurement added) {
        return report.requireNone(parameters.topics - added.acknowledged(), "not acknowledged")
                .requireNone(loopGroup.sum(stats -> stats.refused), "rejected by the broker")
                .requireNone(loopGroup.sum(stats -> stats.lostConnections), "connections lost");
    }
}
