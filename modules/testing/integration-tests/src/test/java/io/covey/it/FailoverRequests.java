package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.TimeBounds;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Measures the requests that must wait for a stalled or isolated node. */
final class FailoverRequests {

    private FailoverRequests() {}

    /** Subscribes in the background, so that the wait does not delay the caller's other measurements. */
    static Future<Wire> subscribe(Wire client, String filter, long boundMillis) {
        FutureTask<Wire> subscribed = new FutureTask<>(() -> {
            long start = System.nanoTime();
            client.subscribe(filter, 1);
            TimeBounds.check("SUBACK", millisSince(start), boundMillis);
            return client;
        });
        new Thread(subscribed, "subscribe").start();
        return subscribed;
    }

    /** Connects until the node accepts the client, and asserts that its session is present. */
    static Wire takeOver(Probe node, ConnectBytes connect, long boundMillis) {
        record Attempt(Wire wire, Packet connack) {}
        long start = System.nanoTime();
        Attempt accepted = Waiting.atMost(Duration.ofSeconds(Waiting.PATIENCE_SECONDS))
                .alias("the session is taken over")
                .pollInterval(Duration.ofMillis(200))
                .until(
                        () -> {
                            Wire wire = node.send(connect);
                            return new Attempt(wire, wire.nextOrEnd());
                        },
                        attempt ->
                                attempt.connack() != null && attempt.connack().code() == 0);
        TimeBounds.check("takeover", millisSince(start), boundMillis);
        assertThat(accepted.connack().sessionPresent()).isTrue();
        return accepted.wire();
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }
}
