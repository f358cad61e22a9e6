package io.covey.wire.channel;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ProtocolViolation;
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
import io.covey.wire.websocket.WebSocketTest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients that send the beginning of large packets cost bounded memory [bounded resources]. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class UnfinishedPacketsTest {
    private static final byte[] CONNECT =
            TestClient.encode(ProtocolVersion.V5, TestClient.connectPacket(ProtocolVersion.V5));
    private static final byte[] LARGE =
            TestClient.encode(ProtocolVersion.V5, TestClient.publish("large", new byte[60_000]));
    private static final int BEGINNING = 40_000;
    private static final long BYTES_MAX = 100_000;

    private final ConnectionGate gate = ConnectionGate.open();

    @BeforeEach
    void limit() {
        gate.limit(new Limits(100, 100, 100, Long.MAX_VALUE, BYTES_MAX, 60), ClientLimits.NONE);
    }

    private void awaitInput(int bytesMin, int bytesMax) throws InterruptedException {
        while (gate.inputBytes() < bytesMin || gate.inputBytes() > bytesMax) {
            TimeUnit.MILLISECONDS.sleep(10);
        }
    }

    /** The first client's packet began first, so the third one's is too much. */
    @Test
    void whoBeganFirstIsDisconnected() throws Exception {
        try (WireFixture fixture =
                        new WireFixture(new FakeBroker(), 1, gate, ListenerSettings.tcp("tcp", WireFixture.HOST, 0));
                TestClient first = fixture.connect()) {
            FakeBroker.Client firstClient = begins(fixture, first);
            try (TestClient second = fixture.connect();
                    TestClient third = fixture.connect()) {
                FakeBroker.Client secondClient = begins(fixture, second);
                awaitInput(2 * BEGINNING, 2 * BEGINNING);
                begins(fixture, third);

                assertThat(firstClient.event())
                        .isInstanceOfSatisfying(
                                ProtocolViolation.class,
                                violation -> assertThat(violation.reason()).isEqualTo(ReasonCode.QUOTA_EXCEEDED));
                second.send(Arrays.copyOfRange(LARGE, BEGINNING, LARGE.length));
                assertThat(secondClient.event()).isInstanceOf(Publish.class);
                awaitInput(BEGINNING, BEGINNING);
            }
            awaitInput(0, 0);
        }
    }

    private static FakeBroker.Client begins(WireFixture fixture, TestClient client) throws Exception {
        client.send(CONNECT);
        FakeBroker.Client accepted = fixture.broker.accepted();
        assertThat(accepted.event()).isInstanceOf(Connect.class);
        client.send(Arrays.copyOf(LARGE, BEGINNING));
        return accepted;
    }

    @Test
    @Tag("memory")
    void partsOfWebSocketFramesCount() throws Exception {
        ListenerSettings listener = ListenerSettings.webSocket("ws", WireFixture.HOST, 0);
        try (WireFixture fixture = new WireFixture(new FakeBroker(), 1, gate, listener)) {
            try (Socket client = upgraded(fixture)) {
                FakeBroker.Client accepted = fixture.broker.accepted();
                byte[] frame = WebSocketTest.frame(0x82, LARGE);
                int sent = frame.length - LARGE.length + BEGINNING;
                client.getOutputStream().write(WebSocketTest.frame(0x82, CONNECT));
                assertThat(accepted.event()).isInstanceOf(Connect.class);
                accepted.runAndWait(() -> accepted.wire.send(new ConnAck(false, ReasonCode.SUCCESS, Properties.EMPTY)));
                client.getOutputStream().write(frame, 0, sent);
                awaitInput(BEGINNING, BEGINNING);
                client.getOutputStream().write(frame, sent, frame.length - sent);
                assertThat(accepted.event()).isInstanceOf(Publish.class);
                awaitInput(0, 0);
                client.getOutputStream().write(frame, 0, sent);
                awaitInput(BEGINNING, BEGINNING);
            }
            awaitInput(0, 0);
        }
    }

    @Test
    void anUnfinishedUpgradeRequestCountsUntilItsConnectionCloses() throws Exception {
        try (WireFixture fixture =
                new WireFixture(new FakeBroker(), 1, gate, ListenerSettings.webSocket("ws", WireFixture.HOST, 0))) {
            try (Socket client = new Socket(WireFixture.HOST, fixture.listeners.port("ws"))) {
                client.getOutputStream().write("G".repeat(20_000).getBytes(StandardCharsets.ISO_8859_1));
                awaitInput(20_000, 20_000);
            }
            awaitInput(0, 0);
        }
    }

    private static Socket upgraded(WireFixture fixture) throws IOException {
        Socket client = new Socket(WireFixture.HOST, fixture.listeners.port("ws"));
        client.getOutputStream()
                .write(("GET /mqtt HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                                + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
                                + "Sec-WebSocket-Protocol: mqtt\r\n\r\n")
                        .getBytes(StandardCharsets.ISO_8859_1));
        ByteArrayOutputStream response = new ByteArrayOutputStream();
        while (!response.toString(StandardCharsets.ISO_8859_1).endsWith("\r\n\r\n")) {
            response.write(client.getInputStream().read());
        }
        return client;
    }
}
