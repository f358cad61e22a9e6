package io.covey.wire.channel;

import static io.covey.wire.TestClient.connectPacket;
import static io.covey.wire.TestClient.encode;
import static io.covey.wire.TestClient.publish;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.spi.RevealedName;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Disconnect;
import io.covey.protocol.packet.PingResp;
import io.covey.wire.FakeBroker;
import io.covey.wire.TestClient;
import io.covey.wire.WireFixture;
import io.covey.wire.settings.ClientLimits;
import io.covey.wire.settings.ListenerSettings;
import io.covey.wire.websocket.WebSocketTest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Crosses the reasons for a pause with the ways to close a connection. */
@NullMarked
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class InputDrainTest {
    private static final int NO = ClientLimits.NO_LIMIT;
    private static final int COUNT = 120;
    private static final ConnAck ACCEPTED = new ConnAck(false, ReasonCode.SUCCESS, Properties.EMPTY);
    private static final Disconnect DISCONNECT = new Disconnect(ReasonCode.SUCCESS, Properties.EMPTY);

    private final AtomicLong skippedNanos = new AtomicLong();

    enum Pause {
        BROKER,
        BEFORE_CONNACK,
        RATE,
        UNREAD_OUTPUT
    }

    enum Close {
        FIN,
        RESET,
        WEBSOCKET_FRAME,
        WEBSOCKET_RESET
    }

    private ConnectionGate gate(ConnectionGate.Limits limits, int rate) {
        ConnectionGate.Observer observer = new ConnectionGate.Observer() {
            @Override
            public void refused(String listener, ConnectionGate.Refusal reason) {}

            @Override
            public void tooFast(String listener) {}

            @Override
            public void closed(String listener, ConnectionGate.SlowConsumerReason reason) {}

            @Override
            public void refusedBeforeMqtt(
                    String listener, String address, RevealedName name, String reason, String why, String remedy) {}
        };
        return new ConnectionGate(
                limits,
                new ClientLimits(NO, NO, NO, 300, rate, NO, ClientLimits.RateLimitAction.PAUSE),
                observer,
                () -> System.nanoTime() + skippedNanos.get());
    }

    private static WireFixture fixture(ConnectionGate gate, boolean web) throws Exception {
        return new WireFixture(
                new FakeBroker(),
                1,
                gate,
                web
                        ? ListenerSettings.webSocket("tcp", WireFixture.HOST, 0)
                        : ListenerSettings.tcp("tcp", WireFixture.HOST, 0));
    }

    private static byte[] framed(boolean web, ControlPacket packet) {
        byte[] bytes = encode(ProtocolVersion.V5, packet);
        return web ? WebSocketTest.frame(0x82, bytes) : bytes;
    }

    private static byte[] burst(boolean web) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int i = 0; i < COUNT; i++) {
            bytes.writeBytes(framed(web, publish("t" + i, new byte[150])));
        }
        bytes.writeBytes(framed(web, DISCONNECT));
        return bytes.toByteArray();
    }

    private static FakeBroker.Client connect(WireFixture fixture, TestClient client, boolean web, Pause pause)
            throws Exception {
        if (web) {
            String upgrade = String.join(
                    "\r\n",
                    "GET /mqtt HTTP/1.1",
                    "Host: localhost",
                    "Upgrade: websocket",
                    "Connection: Upgrade",
                    "Sec-WebSocket-Version: 13",
                    "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==",
                    "Sec-WebSocket-Protocol: mqtt",
                    "\r\n");
            client.send(upgrade.getBytes(UTF_8));
        }
        FakeBroker.Client server = fixture.broker.accepted();
        client.send(framed(web, connectPacket(ProtocolVersion.V5)));
        assertThat(server.event()).isInstanceOf(Connect.class);
        server.runAndWait(() -> {
            if (pause != Pause.BEFORE_CONNACK) {
                server.wire.send(ACCEPTED);
            }
            server.wire.reading(pause == Pause.RATE || pause == Pause.UNREAD_OUTPUT);
            for (int i = 0; pause == Pause.UNREAD_OUTPUT && i < 400; i++) {
                server.wire.send(publish("unread", new byte[40_000]));
            }
        });
        return server;
    }

    private static void assertProcessed(FakeBroker.Client server) throws InterruptedException {
        List<ControlPacket> packets = new ArrayList<>();
        for (Object event = server.event(); !event.equals("lost"); event = server.event()) {
            if (event instanceof ControlPacket packet) {
                packets.add(packet);
            }
        }
        assertThat(encode(ProtocolVersion.V5, packets.toArray(ControlPacket[]::new)))
                .isEqualTo(burst(false));
        assertThat(server.discarded).hasValue(0);
    }

    static Stream<Arguments> cases() {
        return Stream.of(Pause.values())
                .flatMap(pause -> Stream.of(Close.values()).map(close -> Arguments.of(pause, close)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    @EnabledOnOs(OS.LINUX) // other systems discard unread input at a reset, and report no close while reading is paused
    void inputBeforeTheCloseIsProcessed(Pause pause, Close close) throws Exception {
        boolean web = close == Close.WEBSOCKET_FRAME || close == Close.WEBSOCKET_RESET;
        ConnectionGate gate = gate(ConnectionGate.Limits.NONE, pause == Pause.RATE ? 100 : NO);
        try (WireFixture fixture = fixture(gate, web);
                TestClient client = fixture.connect()) {
            FakeBroker.Client server = connect(fixture, client, web, pause);
            long beganNanos = System.nanoTime();
            client.send(burst(web));
            if (close == Close.WEBSOCKET_FRAME) {
                client.send(WebSocketTest.frame(0x88, new byte[0]));
            }
            if (close == Close.FIN || close == Close.WEBSOCKET_FRAME) {
                client.socket.shutdownOutput();
            } else {
                reset(client);
            }

            if (pause == Pause.BROKER || pause == Pause.BEFORE_CONNACK) {
                server.inputClosed.await();
                server.runAndWait(() -> server.wire.send(pause == Pause.BROKER ? new PingResp() : ACCEPTED));
                assertThat(gate.connections())
                        .as("it still counts towards the limits")
                        .isOne();
                server.run(() -> server.wire.reading(true));
            }

            assertProcessed(server);
            assertThat(Duration.ofNanos(System.nanoTime() - beganNanos).toMillis())
                    .isGreaterThanOrEqualTo(pause == Pause.RATE ? 150 : 0);
            if (close == Close.WEBSOCKET_FRAME) { // the socket stays open until it has taken the close frame
                client.socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            }
            server.runAndWait(() -> assertThat(gate.connections()).isZero());
            assertThat(gate.inputBytes()).isZero();
        }
    }

    private static void reset(TestClient client) throws IOException {
        client.socket.setSoLinger(true, 0);
        client.close();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aFailedWriteDoesNotDiscardUnreadInput() throws Exception {
        try (WireFixture fixture = WireFixture.javaSockets(new FakeBroker());
                TestClient client = fixture.connect()) {
            FakeBroker.Client server = connect(fixture, client, false, Pause.BROKER);
            client.send(burst(false));
            reset(client);
            do {
                server.runAndWait(() -> server.wire.send(new PingResp()));
            } while (!server.inputClosed.await(10, TimeUnit.MILLISECONDS));

            server.run(() -> server.wire.reading(true));

            assertProcessed(server);
        }
    }

    @ParameterizedTest
    @CsvSource({"1000000, 30", "1000, -3600"})
    @EnabledOnOs(OS.LINUX)
    void inputBeyondALimitIsCountedAndReported(long bytesMax, int skippedSeconds) throws Exception {
        ConnectionGate gate =
                gate(ConnectionGate.Limits.builder().inputBytesMax(bytesMax).build(), NO);
        try (WireFixture fixture = fixture(gate, false);
                TestClient client = fixture.connect()) {
            FakeBroker.Client server = connect(fixture, client, false, Pause.BROKER);
            client.send(burst(false));
            client.socket.shutdownOutput();
            server.inputClosed.await();

            skippedNanos.set(TimeUnit.SECONDS.toNanos(skippedSeconds));

            assertThat((ProtocolViolation) server.event()).hasMessageContaining(ProtocolViolation.UNPROCESSED_INPUT);
            assertThat(server.event()).isEqualTo("lost");
            assertThat(server.discarded).hasValue(COUNT);
            assertThat(gate.inputBytes()).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 157, 100_000})
    void discardedPublishesAreCountedAcrossReads(int readBytes) {
        ByteBuf stream = Unpooled.wrappedBuffer(burst(false), new byte[] {0x30, 5, 0});
        DiscardedInput discarded = new DiscardedInput();
        int publishes = 0;
        while (stream.isReadable()) {
            publishes += discarded.skip(stream.readSlice(Math.min(readBytes, stream.readableBytes())));
        }

        assertThat(publishes).isEqualTo(COUNT);
    }
}
