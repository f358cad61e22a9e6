package io.covey.wire.websocket;

import static io.covey.wire.TestClient.connectPacket;
import static io.covey.wire.TestClient.encode;
import static io.covey.wire.TestClient.publish;
import static io.covey.wire.websocket.WebSocketTest.frame;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.PingReq;
import io.covey.protocol.packet.Publish;
import io.covey.wire.FakeBroker;
import io.covey.wire.WireFixture;
import io.covey.wire.channel.MqttChannel;
import io.covey.wire.settings.ListenerSettings;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The opening handshake and the control frames of RFC 6455, also under back-pressure. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WebSocketRfcTest {
    private static final int BINARY = 0x82;
    private static final int CLOSE = 0x88;
    private static final int PING = 0x89;
    private static final int PONG = 0x8A;
    private static final HexFormat HEX = HexFormat.of();

    private static final String REQUEST = """
            GET /mqtt HTTP/1.1\r
            Host: localhost\r
            Upgrade: websocket\r
            Connection: Upgrade\r
            Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r
            Sec-WebSocket-Version: 13\r
            Sec-WebSocket-Protocol: mqtt\r
            \r
            """;

    private final Socket socket = new Socket();
    private WireFixture fixture;
    private DataInputStream in;

    @BeforeEach
    void open() throws Exception {
        fixture = new WireFixture(new FakeBroker(), 1, ListenerSettings.webSocket("ws", WireFixture.HOST, 0));
        socket.setReceiveBufferSize(16 << 10);
        socket.connect(new InetSocketAddress(InetAddress.ofLiteral(WireFixture.HOST), fixture.listeners.port("ws")));
        socket.setSoTimeout((int) TimeUnit.SECONDS.toMillis(FakeBroker.PATIENCE_SECONDS));
        in = new DataInputStream(socket.getInputStream());
    }

    @AfterEach
    void close() throws Exception {
        socket.close();
        fixture.close();
    }

    static Stream<String> validRequests() {
        return Stream.of(
                REQUEST.replace("/mqtt", "http://localhost/mqtt"),
                REQUEST.replace("/mqtt", "HTTPS://[::1]:443/mqtt?next=/other"),
                REQUEST.replace("/mqtt", "ws://localhost"),
                REQUEST.replace("/mqtt", "wss://localhost?a=/b"),
                REQUEST.replace("/mqtt", "/%6Dqt%74"),
                REQUEST.replace("/mqtt", "/mqtt?url=http://a/b&c=%2F?;"),
                REQUEST.replace("HTTP/1.1", "HTTP/1.2"),
                REQUEST.replace("HTTP/1.1", "HTTP/2.0"),
                "\r\n\r\n" + REQUEST,
                REQUEST.replace("Sec-WebSocket", "sec-websocket").replace("Upgrade", "UPGRADE"),
                REQUEST.replace(": websocket", ": WebSocket"),
                REQUEST.replace(": websocket", ": h2c,\twebsocket , other/1"),
                REQUEST.replace(": websocket", ": h2c\r\nUpgrade: websocket"),
                REQUEST.replace(": Upgrade", ": keep-alive,, upgrade"),
                REQUEST.replace(": Upgrade", ": keep-alive\r\nConnection: Upgrade"),
                REQUEST.replace(": mqtt", ": ,chat,\tmqtt ,"),
                REQUEST.replace(": mqtt", ": chat\r\nSec-WebSocket-Protocol: mqtt"),
                REQUEST.replace(": mqtt", ": chat,\r\n mqtt"),
                REQUEST.replace(": ", ":"),
                REQUEST.replace(": ", ": \t").replace("==", "== \t").replace("13", "13 "),
                withHeader("Sec-WebSocket-Extensions: permessage-deflate; client_max_window_bits, x; a=\"b\""),
                withHeader("Content-Length: 0"),
                withHeader("Expect: 100-continue"),
                withHeader("Cookie: name=K\u00fcche\r\nCookie: a=b\r\nEmpty:"),
                withHeader("Origin: http://localhost"),
                withHeader("X-Other: a\r\n".repeat(500) + "Authorization: Bearer a"));
    }

    private static String withHeader(String header) {
        return REQUEST.replace("Host:", header + "\r\nHost:");
    }

    @ParameterizedTest
    @MethodSource("validRequests")
    void aValidRequestIsAccepted(String request) throws Exception {
        assertThat(upgrade(request).lines())
                .containsExactlyInAnyOrder(
                        "HTTP/1.1 101 Switching Protocols",
                        "Upgrade: websocket",
                        "Connection: Upgrade",
                        "Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=",
                        "Sec-WebSocket-Protocol: mqtt",
                        "");
        send(PING, "01");
        assertThat(receive(PONG)).isEqualTo("01");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://localhost/other", "http://localhost/other?/mqtt", "/%6", "/mqtt%3Fa"})
    void anotherPathIsRejectedInEveryForm(String target) throws Exception {
        assertThat(upgrade(REQUEST.replace("/mqtt", target))).startsWith("HTTP/1.1 404 ");
    }

    @ParameterizedTest
    @CsvSource({
        "'', ''",
        "03e8, 03e8",
        "03e9627965, 03e9",
        "0fa0c3bc, 0fa0",
        "1387, 1387",
        "03, 03ea", // half a code
        "03e7, 03ea",
        "03ed, 03ea", // 1005 and 1006 must not be sent
        "03ee, 03ea",
        "07d0, 03ea",
        "1388, 03ea",
        "03e8eda080, 03ef", // a surrogate in the reason
        "03e8c3, 03ef"
    })
    void aCloseFrameIsEchoedOrRejected(String sent, String code) throws Exception {
        FakeBroker.Client server = connect();

        send(CLOSE, sent);

        assertThat(receive(CLOSE)).startsWith(code).matches(payload -> code.isEmpty() == payload.isEmpty());
        assertThat(server.event()).isEqualTo("lost");
    }

    @Test
    void everyPingGetsItsPongWhileTheClientReads() throws Exception {
        connect();
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        for (int length = 0; length <= 125; length++) {
            frames.writeBytes(frame(PING, HEX.parseHex("ab".repeat(length))));
        }
        frames.writeTo(socket.getOutputStream());

        for (int length = 0; length <= 125; length++) {
            assertThat(receive(PONG)).isEqualTo("ab".repeat(length));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 2_000_000})
    void theLatestPingGetsItsPongWhenTheOutputIsFull(int payloadBytes) throws Exception {
        FakeBroker.Client server = connect();
        fillOutput(server, payloadBytes);

        send(PING, "01");
        send(PING, "02");
        send(PING, "03");
        socket.getOutputStream().write(frame(BINARY, encode(ProtocolVersion.V5, new PingReq())));
        assertThat(nextEvent(server)).isEqualTo(new PingReq());

        assertThat(receive(PONG)).isEqualTo("01");
        assertThat(receive(PONG)).isEqualTo("03");
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 2_000_000})
    void theCloseHandshakeCompletesWhenTheOutputIsFull(int payloadBytes) throws Exception {
        FakeBroker.Client server = connect();
        fillOutput(server, payloadBytes);

        send(PING, "01");
        send(PING, "02");
        send(CLOSE, "03e9");
        assertThat(nextEvent(server))
                .as("the will does not wait for the socket")
                .isEqualTo("lost");

        assertThat(receive(PONG)).isEqualTo("01");
        assertThat(receive(PONG)).isEqualTo("02");
        assertThat(receive(CLOSE)).isEqualTo("03e9");
        assertThat(in.read()).isEqualTo(-1);
    }

    @Test
    void controlFramesGetResponsesWhileReadingIsPaused() throws Exception {
        FakeBroker.Client server = connect();
        server.runAndWait(() -> server.wire.reading(false));

        socket.getOutputStream().write(frame(BINARY, encode(ProtocolVersion.V5, publish("a", new byte[10]))));
        send(PING, "01");
        assertThat(receive(PONG)).isEqualTo("01");
        send(CLOSE, "03e8");
        assertThat(receive(CLOSE)).isEqualTo("03e8");

        server.run(() -> server.wire.reading(true));
        assertThat(nextEvent(server)).isInstanceOf(Publish.class);
        assertThat(nextEvent(server)).isEqualTo("lost");
    }

    @Test
    void aPausedConnectionReadsLittleAhead() throws Exception {
        FakeBroker.Client server = connect();
        Channel channel = ((MqttChannel) server.wire).channel();
        server.runAndWait(() -> server.wire.reading(false));

        socket.getOutputStream().write(frame(BINARY, encode(ProtocolVersion.V5, publish("a", new byte[8_000]))));
        while (channel.config().isAutoRead()) {
            server.runAndWait(() -> {});
        }

        server.run(() -> server.wire.reading(true));
        assertThat(nextEvent(server)).isInstanceOf(Publish.class);
    }

    /** Returns the next packet, or "lost". */
    private static Object nextEvent(FakeBroker.Client server) throws Exception {
        Object event = server.event();
        return event instanceof String && !event.equals("lost") ? nextEvent(server) : event;
    }

    /** Sends messages until the socket takes no more and the write buffer is above its high-water mark. */
    private static void fillOutput(FakeBroker.Client server, int payloadBytes) throws Exception {
        Channel channel = ((MqttChannel) server.wire).channel();
        channel.config().setOption(ChannelOption.SO_SNDBUF, 16 << 10);
        Message message =
                new Message("a", new byte[payloadBytes], QoS.AT_MOST_ONCE, false, Properties.EMPTY, 0, Message.NEVER);
        // A socket that was just full may take more once the kernel has moved its data to the client's buffer.
        for (int rounds = 0; rounds < 20; rounds++) {
            while (channel.isWritable()) {
                server.runAndWait(
                        () -> server.wire.sendPublish(new Delivery(message, QoS.AT_MOST_ONCE, false), 0, false, 0));
            }
            Thread.sleep(20);
        }
    }

    private FakeBroker.Client connect() throws Exception {
        upgrade(REQUEST);
        FakeBroker.Client server = fixture.broker.accepted();
        socket.getOutputStream().write(frame(BINARY, encode(ProtocolVersion.V5, connectPacket(ProtocolVersion.V5))));
        server.event();
        server.runAndWait(() -> server.wire.send(new ConnAck(false, ReasonCode.SUCCESS, Properties.EMPTY)));
        return server;
    }

    private String upgrade(String request) throws IOException {
        socket.getOutputStream().write(request.getBytes(ISO_8859_1));
        StringBuilder response = new StringBuilder();
        while (response.indexOf("\r\n\r\n") < 0) {
            response.append((char) in.readUnsignedByte());
        }
        return response.toString();
    }

    private void send(int firstByte, String hex) throws IOException {
        socket.getOutputStream().write(frame(firstByte, HEX.parseHex(hex)));
    }

    /** Skips data frames, and returns the payload of the next control frame in hexadecimal. */
    private String receive(int expectedFirstByte) throws IOException {
        while (true) {
            int first = in.readUnsignedByte();
            int length = in.readUnsignedByte();
            byte[] payload = in.readNBytes(
                    length == 126 ? in.readUnsignedShort() : length == 127 ? (int) in.readLong() : length);
            if (first != BINARY) {
                assertThat(first).isEqualTo(expectedFirstByte);
                return HEX.formatHex(payload);
            }
        }
    }
}
