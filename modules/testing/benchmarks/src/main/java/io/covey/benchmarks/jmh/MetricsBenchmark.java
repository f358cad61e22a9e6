package io.covey.benchmarks.jmh;

import io.covey.broker.spi.BrokerEvents;
import io.covey.broker.spi.MessageSource;
import io.covey.observability.BrokerMetrics;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the cost of recording one message's metrics: received, acknowledged and sent, with latencies. Run with
 * {@code -prof gc}.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class MetricsBenchmark {
    private static final int MESSAGES_PER_TURN = 32;

    private final BrokerMetrics metrics = new BrokerMetrics();
    private final BrokerEvents events = metrics.ofShard(0);
    private final Message message = new Message(
            "plant/1/temperature", new byte[64], QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 0, Message.NEVER);
    private long latencyMicros = 1;
    private Runnable endOfTurn = () -> {};
    private int messages;

    /** Batches the counts as a shard does. */
    @Setup
    public void batch() {
        events.batchPerTurn(flush -> endOfTurn = flush);
    }

    /** Records a QoS 1 message with one receiver. */
    @Benchmark
    public void message() {
        latencyMicros = latencyMicros * 5 % 4_093; // from 1 us to 4 ms
        events.publishReceived("sensor", message);
        events.admitted(MessageSource.CLIENT, "sensor", message);
        events.publishAcknowledged(latencyMicros);
        events.publishSent(QoS.AT_LEAST_ONCE, 64);
        events.publishDelivered(latencyMicros >> 10);
        if (++messages % MESSAGES_PER_TURN == 0) {
            endOfTurn.run();
        }
    }

    /** Renders the Prometheus scrape page. */
    @Benchmark
    public String scrape() {
        return metrics.scrape();
    }
}
