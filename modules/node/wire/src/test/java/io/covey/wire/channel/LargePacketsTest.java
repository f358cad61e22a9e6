package io.covey.wire.channel;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.spi.RevealedName;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.Publish;
import io.covey.wire.FakeBroker;
import io.covey.wire.TestClient;
import io.covey.wire.WireFixture;
import io.covey.wire.channel.ConnectionGate.Limits;
import io.covey.wire.settings.ClientLimits;
import io.covey.wire.settings.ListenerSettings;
import io.netty.channel.ChannelOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Large packets in both directions: receivers share the payload, and publishers wait for memory. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LargePacketsTest {
    private static final int BYTES = 12_000_000;
    private final ConnectionGate gate = ConnectionGate.open();

    private WireFixture fixture(long outputBytesMax, long publishBytesMax) throws Exception {
        gate.limit(
                new Limits(100, 100, 100, outputBytesMax, Long.MAX_VALUE, 60, publishBytesMax, 60), ClientLimits.NONE);
        return new WireFixture(new FakeBroker(), 1, gate, ListenerSettings.tcp("tcp", WireFixture.HOST, 0));
    }

    private static FakeBroker.Client connected(WireFixture fixture, TestClient client) throws Exception {
        client.send(TestClient.connectPacket(ProtocolVersion.V5));
        FakeBroker.Client server = fixture.broker.accepted();
        assertThat(server.event()).isInstanceOf(Connect.class);
        server.runAndWait(() -> server.wire.send(new ConnAck(false, ReasonCode.SUCCESS, Properties.EMPTY)));
        assertThat(client.receive()).isInstanceOf(ConnAck.class);
        return server;
    }

    private static byte[] payload(int bytes) {
        byte[] payload = new byte[bytes];
        new Random(bytes).nextBytes(payload);
        return payload;
    }

    private static void send(FakeBroker.Client to, byte[] payload) throws InterruptedException {
        Message message = new Message("t", payload, QoS.AT_MOST_ONCE, false, Properties.EMPTY, 0, Message.NEVER);
        to.runAndWait(() -> {
            ((MqttChannel) to.wire).channel().config().setOption(ChannelOption.SO_SNDBUF, 1 << 16);
            to.wire.sendPublish(new Delivery(message, QoS.AT_MOST_ONCE, false), 0, false, 0);
        });
    }

    private void awaitOutput(long bytesMin, long bytesMax) throws InterruptedException {
        while (gate.outputBytes() < bytesMin || gate.outputBytes() > bytesMax) {
            TimeUnit.MILLISECONDS.sleep(10);
        }
    }

    @Test
    void aPayloadCountsOnceForAllReadersAndLaterPacketsFollowIt() throws Exception {
        byte[] payload = payload(BYTES);
        try (WireFixture fixture = fixture(BYTES * 3L / 2, Long.MAX_VALUE)) {
            List<TestClient> readers = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                TestClient reader = fixture.connect();
                readers.add(reader);
                FakeBroker.Client server = connected(fixture, reader);
                send(server, payload);
                send(server, payload(10));
                assertThat(server.event()).isEqualTo("unwritable");
            }
            awaitOutput(BYTES, BYTES + 4L * 2 * PayloadStream.CHUNK_BYTES_MAX);

            for (TestClient reader : readers) {
                assertThat(Arrays.equals(((Publish) reader.receive()).payload(), payload))
                        .isTrue();
                assertThat(((Publish) reader.receive()).payload()).isEqualTo(payload(10));
            }
            awaitOutput(0, 0);
            for (TestClient reader : readers) {
                reader.close();
            }
        }
    }

    @Test
    void differentPayloadsBeyondTheLimitCloseTheOldestReader() throws Exception {
        try (WireFixture fixture = fixture(BYTES * 3L / 2, Long.MAX_VALUE);
                TestClient first = fixture.connect()) {
            FakeBroker.Client oldest = connected(fixture, first);
            send(oldest, payload(BYTES));
            awaitOutput(BYTES, Long.MAX_VALUE);
            try (TestClient second = fixture.connect()) {
                send(connected(fixture, second), payload(BYTES + 1));

                assertThat(oldest.event()).isEqualTo("unwritable");
                assertThat(oldest.event()).isEqualTo("lost");
                assertThat(((Publish) second.receive()).payload()).hasSize(BYTES + 1);
            }
            awaitOutput(0, 0);
        }
    }

    @Test
    void aLargePublishWaitsForMemoryWhileSmallOnesPass() throws Exception {
        byte[] payload = payload(Message.LARGE_PAYLOAD_BYTES);
        try (WireFixture fixture = fixture(Long.MAX_VALUE, 1_000);
                TestClient publisher = fixture.connect()) {
            FakeBroker.Client server = connected(fixture, publisher);
            server.runAndWait(() -> server.wire.addPublishBytes(1_000));
            publisher.send(TestClient.publish("small", new byte[1]), TestClient.publish("large", payload));

            assertThat(((Publish) server.event()).topic()).isEqualTo("small");
            while (gate.inputBytes() < payload.length) {
                TimeUnit.MILLISECONDS.sleep(10);
            }
            assertThat(server.events).isEmpty();

            server.runAndWait(() -> server.wire.addPublishBytes(-1_000));
            assertThat(((Publish) server.event()).payload()).isEqualTo(payload);
            server.runAndWait(() -> assertThat(gate.publishBytes()).hasValue(0));
        }
    }

    @Test
    void uploadsTakeTurnsWhenTheInputIsHalfFullButDoNotWaitForever() {
        AtomicLong nanos = new AtomicLong();
        AtomicInteger waits = new AtomicInteger();
        ConnectionGate.Observer observer = new ConnectionGate.Observer() {
            @Override
            public void throttled(String listener) {
                waits.incrementAndGet();
            }

            @Override
            public void refusedBeforeMqtt(
                    String listener,
                    String remoteAddress,
                    RevealedName name,
                    String reason,
                    String why,
                    String remedy) {}

            @Override
            public void refused(String listener, ConnectionGate.Refusal reason) {}

            @Override
            public void tooFast(String listener) {}

            @Override
            public void closed(String listener, ConnectionGate.SlowConsumerReason reason) {}
        };
        ConnectionGate timed =
                new ConnectionGate(new Limits(1, 1, 1, 1, BYTES, 60), ClientLimits.NONE, observer, nanos::get);
        LargePacketThrottle oldest = new LargePacketThrottle(timed, "tcp", () -> false);
        LargePacketThrottle later = new LargePacketThrottle(timed, "tcp", () -> true);
        assertThat(later.admits(BYTES, false)).isTrue();

        timed.addInput(BYTES / 2 + 1);
        assertThat(oldest.admits(BYTES, false)).isTrue();
        assertThat(later.admits(BYTES, false)).isFalse();
        assertThat(later.admits(BYTES, false)).isFalse();
        assertThat(waits).hasValue(1);

        nanos.addAndGet(LargePacketThrottle.TURN_NANOS_MAX);
        assertThat(later.admits(BYTES, false)).isTrue();
    }
}
