package io.covey.benchmarks.sink;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.benchmarks.client.ClientSpec;
import io.covey.benchmarks.client.Connection;
import io.covey.benchmarks.client.EventLoop;
import io.covey.benchmarks.client.LoopGroup;
import io.covey.benchmarks.client.Measurement;
import io.covey.benchmarks.client.PublishTemplate;
import io.covey.benchmarks.client.Publisher;
import io.covey.benchmarks.report.NodeAddress;
import io.covey.benchmarks.report.Report;
import io.covey.benchmarks.report.TargetOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** One round of the sinks benchmark. It publishes for some seconds, and ends when the target has every message. */
final class SinkRound {
    private static final int QUIET_SECONDS = 30;
    private static final long POLL_MILLIS_MIN = 20;
    private static final long POLL_MILLIS_MAX = 1_000;

    private final TargetOptions options;
    private final BenchTarget.Counter counter;
    private final Load load;

    /** @param prefix the topic levels before the device's name */
    record Load(String prefix, int publishers, int window, int seconds) {}

    /** @param pids the processes whose CPU time counts */
    record Side(String label, NodeAddress broker, List<Long> pids) {}

    SinkRound(TargetOptions options, BenchTarget.Counter counter, Load load) {
        this.options = options;
        this.counter = counter;
        this.load = load;
    }

    Report run(Side side) throws InterruptedException {
        counter.prepare();
        long before = counter.rows();
        try (LoopGroup loops = new LoopGroup(options)) {
            EventLoop loop = loops.loop(0);
            List<Publisher> publishers = new ArrayList<>();
            List<Connection> connections = new ArrayList<>();
            for (int i = 0; i < load.publishers; i++) {
                String device = String.format(Locale.ROOT, "pump-%05d", i);
                PublishTemplate[] stream = {
                    PublishTemplate.constant(load.prefix + device, 1, SensorValues.PAYLOAD.getBytes(UTF_8), 4)
                };
                publishers.add(new Publisher(loop.stats, stream, 1, load.window, Integer.MAX_VALUE, Long.MAX_VALUE));
                connections.add(
                        new Connection(loop, side.broker, null, ClientSpec.publisher(device, 4), publishers.get(i)));
            }
            loops.connect(connections, options.connectRate, options.connectTimeoutSeconds);
            Measurement.Snapshot start = Measurement.Snapshot.now(loops, side.pids);
            loops.onEachLoop(each -> publishers.forEach(Publisher::start));
            TimeUnit.SECONDS.sleep(load.seconds);
            loops.onEachLoop(each -> publishers.forEach(Publisher::stop));
            long published = loops.sum(stats -> stats.published);
            loops.awaitQuiet(QUIET_SECONDS, () -> loops.sum(stats -> stats.acknowledged) == published);
            long rows = awaitRows(before, published, start);
            Measurement measured = start.until(Measurement.Snapshot.now(loops, side.pids), side.pids);
            loops.disconnect(connections, options.connectTimeoutSeconds);
            return report(side, measured, rows)
                    .requireNone(loops.sum(stats -> stats.refused), "rejected by the broker")
                    .requireNone(loops.sum(stats -> stats.lostConnections), "connections lost");
        }
    }

    /** Counting takes CPU time from the target, so each pause is half of the time that the rest should need. */
    private long awaitRows(long before, long expected, Measurement.Snapshot start) throws InterruptedException {
        long rows = counter.rows() - before;
        double changedAt = start.secondsAgo();
        while (rows < expected && start.secondsAgo() - changedAt < QUIET_SECONDS) {
            long restMillis = (long) (start.secondsAgo() * 1_000 * (expected - rows) / expected);
            Thread.sleep(Math.max(POLL_MILLIS_MIN, Math.min(POLL_MILLIS_MAX, restMillis / 2)));
            long now = counter.rows() - before;
            changedAt = now == rows ? changedAt : start.secondsAgo();
            rows = now;
        }
        return rows;
    }

    private static Report report(Side side, Measurement measured, long rows) {
        Report report =
                new Report().put("scenario", "sinks").put("label", side.label).put("qos", 1);
        measured.report(report, rows);
        return report.put("rows", rows)
                .put("machineCpuMicrosPerMessage", (double) measured.hostCpuMicros() / rows)
                .requireNone(measured.published() - measured.acknowledged(), "not acknowledged")
                .requireNone(Math.max(0, measured.published() - rows), "missing at the target")
                .requireNone(Math.max(0, rows - measured.published()), "duplicated at the target");
    }
}
