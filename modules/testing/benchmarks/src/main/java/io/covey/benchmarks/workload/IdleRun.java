package io.covey.benchmarks.workload;

import io.covey.benchmarks.client.ClientBehavior;
import io.covey.benchmarks.client.ClientSpec;
import io.covey.benchmarks.client.Connection;
import io.covey.benchmarks.client.EventLoop;
import io.covey.benchmarks.client.LoopGroup;
import io.covey.benchmarks.client.LoopStats;
import io.covey.benchmarks.client.Measurement;
import io.covey.benchmarks.client.Pacer;
import io.covey.benchmarks.client.WireFormat;
import io.covey.benchmarks.report.HostLimits;
import io.covey.benchmarks.report.Report;
import io.covey.benchmarks.report.RunOptions;
import io.covey.benchmarks.report.TargetOptions;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Measures the CPU time per ping. The result includes the broker's background work, such as Keep Alive checks. */
final class IdleRun {
    /** The Keep Alive in ping intervals. It is more than one, so that a late ping does not close the connection. */
    private static final int KEEP_ALIVE_INTERVALS = 2;

    private final TargetOptions target;
    private final RunOptions run;
    private final int clients;
    private final int intervalSeconds;
    private final String runId = UUID.randomUUID().toString().substring(0, 8);

    IdleRun(TargetOptions target, RunOptions run, int clients, int intervalSeconds) {
        this.target = target;
        this.run = run;
        this.clients = clients;
        this.intervalSeconds = intervalSeconds;
    }

    /** A client that pings. Its loop counts a PINGREQ as published and a PINGRESP as acknowledged. */
    private final class Pinger implements ClientBehavior {
        private final LoopStats stats;
        private @Nullable Connection connection;
        private long sentNanos;

        Pinger(LoopStats stats) {
            this.stats = stats;
        }

        void ping(long nowNanos) {
            if (connection != null) {
                sentNanos = nowNanos;
                connection.ping();
                LoopStats.add(stats.published, 1);
            }
        }

        @Override
        public int keepAliveSeconds() {
            return KEEP_ALIVE_INTERVALS * intervalSeconds;
        }

        @Override
        public void onReady(Connection ready, boolean sessionPresent, int receiveMaximum) {
            connection = ready;
        }

        @Override
        public void onAck(int type, int packetId, int reason) {
            LoopStats.add(type == WireFormat.PINGRESP ? stats.acknowledged : stats.faults, 1);
            if (stats.measures(sentNanos)) {
                stats.acknowledgement.record(System.nanoTime() - sentNanos);
            }
        }

        @Override
        public void onPublish(int flags, int packetId, ByteBuffer in, int payloadAt, int payloadBytes) {
            LoopStats.add(stats.faults, 1);
        }

        @Override
        public void onReadEnd() {}

        @Override
        public void onWritable() {}
    }

    Report run() throws InterruptedException {
        HostLimits.requireDescriptors(clients);
        List<@Nullable InetSocketAddress> sources = HostLimits.sources(target.node(0), clients);
        try (LoopGroup loopGroup = new LoopGroup(target)) {
            List<Pinger> pingers = new ArrayList<>();
            List<Connection> connections = new ArrayList<>();
            for (int i = 0; i < clients; i++) {
                EventLoop loop = loopGroup.loop(i);
                Pinger pinger = new Pinger(loop.stats);
                ClientSpec spec = ClientSpec.publisher("bench-" + runId + "-" + i, target.version);
                pingers.add(pinger);
                connections.add(new Connection(loop, target.node(i), sources.get(i % sources.size()), spec, pinger));
            }
            beginPings(loopGroup, pingers); // the first clients must ping while the last ones connect
            loopGroup.connect(connections, target.connectRate, target.connectTimeoutSeconds);
            Measurement measured = Measurement.take(loopGroup, target.pids, run, () -> false);
            loopGroup.onEachLoop(EventLoop::clearTickers);
            loopGroup.awaitQuiet(run.quietSeconds, () -> unanswered(loopGroup) == 0);
            Report report = report(loopGroup, measured);
            loopGroup.disconnect(connections, target.connectTimeoutSeconds);
            return report;
        }
    }

    private void beginPings(LoopGroup loopGroup, List<Pinger> pingers) {
        for (int i = 0; i < Math.min(clients, loopGroup.loops().size()); i++) {
            EventLoop loop = loopGroup.loop(i);
            List<Pinger> own = loopGroup.clientsOf(i, pingers);
            loop.submit(() ->
                    loop.add(new Pacer<>(loop.stats, own, Pinger::ping, 1.0 / intervalSeconds, System.nanoTime())));
        }
    }

    private static long unanswered(LoopGroup loopGroup) {
        return loopGroup.sum(stats -> stats.published) - loopGroup.sum(stats -> stats.acknowledged);
    }

    private Report report(LoopGroup loopGroup, Measurement measured) {
        return target.report("idle")
                .put("qos", 1)
                .put("clients", clients)
                .put("pingsPerSecond", measured.acknowledged() / measured.seconds())
                .put("cpuMicrosPerPing", measured.cpuMicrosEach(measured.acknowledged()))
                .put("othersCpuShare", measured.othersCpuShare())
                .put("brokerResidentBytes", measured.brokerResidentBytes())
                .put("pingresp", loopGroup.merged(stats -> stats.acknowledgement))
                .requireNone(unanswered(loopGroup), "pings without a response")
                .requireNone(loopGroup.sum(stats -> stats.faults), "unexpected packets")
                .requireNone(loopGroup.sum(stats -> stats.lostConnections), "connections lost");
    }
}
