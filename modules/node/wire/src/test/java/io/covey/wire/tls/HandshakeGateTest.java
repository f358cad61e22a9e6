package io.covey.wire.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.packet.Connect;
import io.covey.wire.FakeBroker;
import io.covey.wire.TestClient;
import io.covey.wire.WireFixture;
import io.covey.wire.channel.ConnectionGate;
import io.covey.wire.channel.MqttChannel;
import io.covey.wire.loop.HandshakeThrottle;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class HandshakeGateTest {
    @Test
    void aStormDelaysLaterHandshakesButNotConnectedClients() throws Exception {
        AtomicInteger remaining = new AtomicInteger(200);
        try (WireFixture fixture = WireFixture.tcp(new FakeBroker());
                TestClient connected = fixture.connect()) {
            FakeBroker.Client served = fixture.broker.accepted();
            HandshakeThrottle throttle = fixture.loops.eventLoops().get(0).handshakeThrottle();
            try (TestClient late = fixture.connect()) {
                FakeBroker.Client gated = fixture.broker.accepted();
                gated.runAndWait(() -> {
                    for (int i = 0; i < remaining.get(); i++) {
                        throttle.enqueue(System.nanoTime(), () -> {
                            LockSupport.parkNanos(5_000_000);
                            remaining.decrementAndGet();
                        });
                    }
                    ((MqttChannel) gated.wire)
                            .channel()
                            .pipeline()
                            .addFirst(new HandshakeGate(throttle, ConnectionGate.open(), "tls"));
                });

                late.send(TestClient.connectPacket(ProtocolVersion.V5));
                connected.send(TestClient.connectPacket(ProtocolVersion.V5));

                assertThat(served.event()).isInstanceOf(Connect.class);
                assertThat(remaining).hasPositiveValue();
                assertThat(gated.event()).isInstanceOf(Connect.class);
                assertThat(remaining).hasValue(0);
            }
        }
    }
}
