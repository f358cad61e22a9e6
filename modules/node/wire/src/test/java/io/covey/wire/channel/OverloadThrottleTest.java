package io.covey.wire.channel;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Publish;
import io.covey.wire.FakeBroker;
import io.covey.wire.TestClient;
import io.covey.wire.WireFixture;
import io.covey.wire.loop.VertxEventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("slow")
class OverloadThrottleTest {
    private static final int BURST = 200;

    @Test
    void resumesExpiredPausesAndLightPublishersBeforeHeavyOnes() throws Exception {
        BlockingQueue<String> resumed = new LinkedBlockingQueue<>();
        try (WireFixture fixture = WireFixture.tcp(new FakeBroker())) {
            VertxEventLoop loop = fixture.loops.eventLoops().get(0);
            OverloadThrottle throttle = new OverloadThrottle(loop);
            loop.submit(() -> {
                throttle.pause(() -> resumed.add("heavy"), 500, 0, 60_000);
                throttle.pause(() -> resumed.add("keep alive"), 900, 0, 0); // [MQTT-3.1.2-22]
                throttle.pause(() -> resumed.add("medium"), 100, 0, 60_000);
                throttle.pause(() -> resumed.add("light"), 1, 0, 60_000);
            });

            for (String expected : List.of("light", "medium", "keep alive", "heavy")) {
                assertThat(resumed.take()).isEqualTo(expected);
            }
        }
    }

    @Test
    void anExpensiveBurstLetsOtherWorkRunAndArrivesInOrder() throws Exception {
        AtomicInteger handled = new AtomicInteger();
        CompletableFuture<Integer> handledBeforeTask = new CompletableFuture<>();
        FakeBroker slow = new FakeBroker((client, packet) -> {
            LockSupport.parkNanos(5_000_000);
            if (handled.incrementAndGet() == 1) {
                client.wire.send(new ConnAck(false, ReasonCode.SUCCESS, Properties.EMPTY));
                client.run(() -> handledBeforeTask.complete(handled.get()));
            }
        });
        try (WireFixture fixture = WireFixture.tcp(slow);
                TestClient publisher = fixture.connect()) {
            List<ControlPacket> packets = new ArrayList<>(List.of(TestClient.connectPacket(ProtocolVersion.V5)));
            IntStream.range(0, BURST).forEach(i -> packets.add(TestClient.publish("t", new byte[] {(byte) i})));
            publisher.send(packets.toArray(ControlPacket[]::new));

            assertThat(handledBeforeTask.get()).isLessThan(BURST / 2);
            publisher.socket.shutdownOutput();
            FakeBroker.Client client = slow.accepted();
            assertThat(client.event()).isInstanceOf(Connect.class);
            for (int i = 0; i < BURST; i++) {
                assertThat(((Publish) client.event()).payload()).containsExactly(i);
            }
            assertThat(client.event()).isEqualTo("lost");
        }
    }
}
