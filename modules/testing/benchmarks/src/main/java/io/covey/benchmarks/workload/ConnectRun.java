package io.covey.benchmarks.workload;

import io.covey.benchmarks.client.ClientBehavior;
import io.covey.benchmarks.client.ClientSpec;
import io.covey.benchmarks.client.Connection;
import io.covey.benchmarks.client.EventLoop;
import io.covey.benchmarks.client.LoopGroup;
import io.covey.benchmarks.client.LoopStats;
import io.covey.benchmarks.client.Measurement;
import io.covey.benchmarks.client.WireFormat;
import io.covey.benchmarks.report.Report;
import io.covey.benchmarks.report.RunOptions;
import io.covey.benchmarks.report.TargetOptions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Measures the cost of a connection without traffic. Several concurrent workers each connect, await CONNACK,
 * optionally subscribe, and disconnect in a loop.
 */
final class ConnectRun {

    private final TargetOptions target;
    private final RunOptions run;
    private final int lines;
    private final int subscriptions;
    private final String runId = UUID.randomUUID().toString().substring(0, 8);

    ConnectRun(TargetOptions target, RunOptions run, int lines, int subscriptions) {
        this.target = target;
        this.run = run;
        this.lines = lines;
        this.subscriptions = subscriptions;
    }

    /**
     * Connects, disconnects after CONNACK, and reconnects when the broker has closed the connection. Owned by the loop.
     */
    private final class ConnectWorker implements ClientBehavior {
        private final EventLoop loop;
        private final int number;
        private int visits;
        private long openedNanos;
        private boolean over;
        private @Nullable Connection open;
        private int subscribed;

        ConnectWorker(EventLoop loop, int number) {
            this.loop = loop;
            this.number = number;
        }

        void next() {
            ClientSpec spec = ClientSpec.publisher("bench-" + runId + "-" + number + "-" + visits, target.version);
            openedNanos = System.nanoTime();
            new Connection(loop, target.node(number + visits++), null, spec, this).open();
        }

        @Override
        public void onReady(Connection connection, boolean sessionPresent, int receiveMaximum) {
            if (loop.stats.measures(openedNanos)) {
                loop.stats.acknowledgement.record(System.nanoTime() - openedNanos);
            }
            LoopStats.add(loop.stats.acknowledged, 1);
            open = connection;
            subscribed = 0;
            subscribeOrLeave();
        }

        private void subscribeOrLeave() {
            Connection connection = Objects.requireNonNull(open);
            if (subscribed == subscriptions) {
                connection.disconnect();
                return;
            }
            String filter = "bench/" + runId + "/" + number + "/" + visits + "/" + subscribed++;
            byte[] packet = WireFormat.subscribe(1, filter, 0, target.version);
            connection.reserve(packet.length).put(packet);
        }

        @Override
        public void onSubAck() {
            LoopStats.add(loop.stats.delivered, 1); // the counter is free, because no message is delivered
            subscribeOrLeave();
        }

        @Override
        public void onClosed() {
            if (!over) {
                loop.submit(this::next);
            }
        }

        @Override
        public void onPublish(int flags, int packetId, ByteBuffer in, int payloadAt, int payloadBytes) {
            LoopStats.add(loop.stats.faults, 1);
        }

        @Override
        public void onAck(int type, int packetId, int reason) {
            LoopStats.add(loop.stats.faults, 1);
        }

        @Override
        public void onReadEnd() {}

        @Override
        public void onWritable() {}
    }

    Report run() throws InterruptedException {
        List<ConnectWorker> all = new ArrayList<>();
        try (LoopGroup loopGroup = new LoopGroup(target)) {
            for (int i = 0; i < lines; i++) {
                ConnectWorker line = new ConnectWorker(loopGroup.loop(i), i);
                all.add(line);
                line.loop.submit(line::next);
            }
            Measurement measured = Measurement.take(loopGroup, target.pids, run, () -> false);
            loopGroup.onEachLoop(loop -> all.forEach(line -> line.over |= line.loop == loop));
            return report(loopGroup, measured);
        }
    }

    private Report report(LoopGroup loopGroup, Measurement measured) {
        Report report = target.report("connect");
        if (subscriptions > 0) {
            report.put("cpuMicrosPerSubscribe", measured.cpuMicrosEach(measured.delivered()));
        }
        return report.put("qos", 1)
                .put("lines", lines)
                .put("perSecond", measured.acknowledged() / measured.seconds())
                .put("cpuMicrosPerClient", measured.cpuMicrosEach(measured.acknowledged()))
                .put("othersCpuShare", measured.othersCpuShare())
                .put("busiestNodeShare", measured.busiestNodeShare())
                .put("connack", loopGroup.merged(stats -> stats.acknowledgement))
                .requireNone(loopGroup.sum(stats -> stats.faults), "unexpected packets")
                .requireNone(loopGroup.sum(stats -> stats.lostConnections), "connections lost");
    }
}
