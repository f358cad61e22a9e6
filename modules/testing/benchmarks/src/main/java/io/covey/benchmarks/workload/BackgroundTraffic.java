package io.covey.benchmarks.workload;

import io.covey.benchmarks.client.ClientSpec;
import io.covey.benchmarks.client.Connection;
import io.covey.benchmarks.client.EventLoop;
import io.covey.benchmarks.client.LoopGroup;
import io.covey.benchmarks.client.Pacer;
import io.covey.benchmarks.client.PublishTemplate;
import io.covey.benchmarks.client.Publisher;
import io.covey.benchmarks.client.SequenceCheck;
import io.covey.benchmarks.client.Subscriber;
import io.covey.benchmarks.report.TargetOptions;
import java.util.ArrayList;
import java.util.List;

/**
 * Background publisher/subscriber pairs that measure how a reconnect storm affects clients that are already connected.
 */
final class BackgroundTraffic {
    private static final double PER_SECOND_EACH = 2;
    private static final int WINDOW = 64;

    private final LoopGroup loopGroup;
    private final TargetOptions target;
    private final List<Publisher> publishers = new ArrayList<>();
    private final List<Subscriber> subscribers = new ArrayList<>();
    private final List<Connection> connections = new ArrayList<>();

    BackgroundTraffic(LoopGroup loopGroup, TargetOptions target, PairOptions options, String runId, int pairs) {
        this.loopGroup = loopGroup;
        this.target = target;
        byte[] padding = options.padding();
        for (int i = 0; i < pairs; i++) {
            String name = "bench-" + runId + "-w" + i;
            String topic = "bench/" + runId + "/w/" + i;
            EventLoop loop = loopGroup.loop(i);
            PublishTemplate[] stream = {new PublishTemplate(topic, i, options.qos, padding, target.version)};
            publishers.add(new Publisher(loop.stats, stream, options.qos, WINDOW, WINDOW, Integer.MAX_VALUE));
            subscribers.add(new Subscriber(loop.stats, i, options.qos, null));
            ClientSpec listener = new ClientSpec(name + "s", true, false, topic, options.qos, target.version);
            connections.add(new Connection(loop, target.node(i + 1), null, listener, subscribers.get(i)));
            ClientSpec speaker = ClientSpec.publisher(name + "p", target.version);
            connections.add(new Connection(loop, target.node(i), null, speaker, publishers.get(i)));
        }
    }

    void start() throws InterruptedException {
        loopGroup.connect(connections, target.connectRate, target.connectTimeoutSeconds);
        for (int index = 0; index < Math.min(loopGroup.loops().size(), publishers.size()); index++) {
            List<Publisher> own = loopGroup.clientsOf(index, publishers);
            EventLoop loop = loopGroup.loop(index);
            loop.submit(() ->
                    loop.add(new Pacer<>(loop.stats, own, Publisher::publishOne, PER_SECOND_EACH, System.nanoTime())));
        }
    }

    /** Stops the pairs and returns the number of lost or duplicated messages. */
    long stop(int quietSeconds) throws InterruptedException {
        loopGroup.onEachLoop(EventLoop::clearTickers);
        loopGroup.awaitQuiet(
                quietSeconds, () -> loopGroup.sum(stats -> stats.delivered) >= loopGroup.sum(stats -> stats.published));
        loopGroup.settle();
        long wrong = 0;
        for (int i = 0; i < publishers.size(); i++) {
            SequenceCheck check = subscribers.get(i).check();
            wrong += publishers.get(i).sent() - check.distinct() + check.duplicates();
        }
        loopGroup.disconnect(connections, target.connectTimeoutSeconds);
        return wrong;
    }
}
