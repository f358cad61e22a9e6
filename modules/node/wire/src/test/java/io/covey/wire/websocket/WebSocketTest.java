package io.covey.wire.websocket;

import static io.covey.wire.TestClient.connectPacket;
import static io.covey.wire.TestClient.encode;
import static io.covey.wire.TestClient.publish;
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
import io.covey.protocol.packet.PingReq;
import io.covey.protocol.packet.PingResp;
import io.covey.protocol.packet.Publish;
import io.covey.wire.FakeBroker;
import io.covey.wire.WireFixture;
import io.covey.wire.channel.ConnectionGate;
import io.covey.wire.channel.MqttChannel;
import io.covey.wire.channel.PayloadStream;
import io.covey.wire.settings.ClientLimits;
import io.covey.wire.settings.ListenerSettings;
import io.netty.channel.Channel;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
public class WebSocketTest {
    private static final int CONTINUATION = 0;
    private static final int TEXT = 1;
    private static final int BINARY = 2;
    private static final int CLOSE = 8;
    private static final int PING = 9;
    private static final int PONG = 10;
    private static final int FINAL = 0x80;

    private final Queue<String> refusals = new ConcurrentLinkedQueue<>();
    private WireFixture fixture;
    private Socket socket;
    private DataInputStream in;

    @BeforeEach
    void open() throws Exception {
        ConnectionGate gate =
                new ConnectionGate(ConnectionGate.Limits.NONE, ClientLimits.NONE, new ConnectionGate.Observer() {
                    @Override
                    public void refused(String listener, ConnectionGate.Refusal reason) {}

                    @Override
                    public void tooFast(String listener) {}

                    @Override
                    public void closed(String listener, ConnectionGate.SlowConsumerReason reason) {}

                    @Override
                    public void refusedBeforeMqtt(
                            String listener,
                            String remoteAddress,
                            RevealedName name,
                            String reason,
                            String why,
                            String remedy) {
                        refusals.add(listener + " " + remoteAddress + " " + reason + ": " + why);
                    }
                });
        fixture = new WireFixture(new FakeBroker(), 1, gate, ListenerSettings.webSocket("ws", WireFixture.HOST, 0));
        socket = new Socket(WireFixture.HOST, fixture.listeners.port("ws"));
        socket.setSoTimeout((int) TimeUnit.SECONDS.toMillis(FakeBroker.PATIENCE_SECONDS));
        in = new DataInputStream(socket.getInputStream());
    }

    @AfterEach
    void close() throws Exception {
        socket.close();
        fixture.close();
    }

    private String request(String target, String headers) throws IOException {
        socket.getOutputStream()
                .write(("GET " + target + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "\r\n")
                        .getBytes(StandardCharsets.ISO_8859_1));
        StringBuilder response = new StringBuilder();
        while (response.indexOf("\r\n\r\n") < 0) {
            response.append((char) in.readUnsignedByte());
        }
        return response.toString();
    }

    private String upgrade(String target, String subProtocols) throws IOException {
        return request(
                target,
                "Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"
                        + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Protocol: " + subProtocols
                        + "\r\n");
    }

    private FakeBroker.Client upgraded() throws Exception {
        assertThat(upgrade("/mqtt", "mqtt")).startsWith("HTTP/1.1 101 ");
        return fixture.broker.accepted();
    }

    /** A masked frame, as clients must send it. */
    public static byte[] frame(int firstByte, byte[] payload) {
        ByteArrayOutputStream frame = new ByteArrayOutputStream();
        frame.write(firstByte);
        if (payload.length < 126) {
            frame.write(0x80 | payload.length);
        } else if (payload.length < 65_536) {
            frame.write(0x80 | 126);
            frame.write(payload.length >> 8);
            frame.write(payload.length);
        } else {
            frame.write(0x80 | 127);
            frame.writeBytes(new byte[4]);
            for (int shift = 24; shift >= 0; shift -= 8) {
                frame.write(payload.length >> shift);
            }
        }
        byte[] mask = {1, 2, 3, 4};
        frame.writeBytes(mask);
        for (int i = 0; i < payload.length; i++) {
            frame.write(payload[i] ^ mask[i & 3]);
        }
        return frame.toByteArray();
    }

    private void send(int firstByte, byte[] payload) throws IOException {
        socket.getOutputStream().write(frame(firstByte, payload));
    }

    private byte[] receive(int expectedFirstByte) throws IOException {
        assertThat(in.readUnsignedByte()).isEqualTo(expectedFirstByte);
        int length = in.readUnsignedByte();
        length = length == 126 ? in.readUnsignedShort() : length == 127 ? (int) in.readLong() : length;
        return in.readNBytes(length);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "mqtt | mqtt",
                "mqttv3.1 | mqttv3.1",
                "mqttv3.1.1 | mqttv3.1.1",
                "other, mqtt | mqtt",
                "mqttv3.1,mqtt | mqttv3.1"
            })
    @DisplayName("the sub-protocol is answered [MQTT-6.0.0-3] [MQTT-6.0.0-4]")
    void theSubProtocolIsAnswered(String offered, String chosen) throws Exception {
        String response = upgrade("/mqtt", offered);

        assertThat(response).startsWith("HTTP/1.1 101 ");
        assertThat(response.toLowerCase(java.util.Locale.ROOT)).contains("sec-websocket-protocol: " + chosen + "\r\n");
        send(FINAL | BINARY, encode(ProtocolVersion.V5, connectPacket(ProtocolVersion.V5)));
        assertThat(fixture.broker.accepted().event()).isInstanceOf(Connect.class);
    }

    @Test
    void aQueryBehindThePathIsAllowed() throws Exception {
        assertThat(upgrade("/mqtt?token=x", "mqtt")).startsWith("HTTP/1.1 101 ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/mqtt", "/mqtt/", "/ws", "/ws/", "/", "/?clientId=a"})
    void thePathsThatClientLibrariesAskForAreServed(String target) throws Exception {
        assertThat(upgrade(target, "mqtt")).startsWith("HTTP/1.1 101 ");
        send(FINAL | BINARY, encode(ProtocolVersion.V5, connectPacket(ProtocolVersion.V5)));
        assertThat(fixture.broker.accepted().event()).isInstanceOf(Connect.class);
    }

    private String upgradeOfPage(String origin, List<String> allowed) throws Exception {
        close();
        fixture = new WireFixture(
                new FakeBroker(),
                1,
                ListenerSettings.webSocket("ws", WireFixture.HOST, 0).forPagesOf(allowed));
        socket = new Socket(WireFixture.HOST, fixture.listeners.port("ws"));
        socket.setSoTimeout((int) TimeUnit.SECONDS.toMillis(FakeBroker.PATIENCE_SECONDS));
        in = new DataInputStream(socket.getInputStream());
        return upgrade("/mqtt", "mqtt" + (origin.isEmpty() ? "" : "\r\nOrigin: " + origin));
    }

    @Test
    void onlyPagesOfAllowedOriginsConnect() throws Exception {
        List<String> allowed = List.of("https://app.example", "http://localhost:3000");

        assertThat(upgradeOfPage("https://APP.example", allowed)).startsWith("HTTP/1.1 101 ");
        assertThat(upgradeOfPage("", allowed)).startsWith("HTTP/1.1 101 "); // a device
        assertThat(upgradeOfPage("https://evil.example", List.of())).startsWith("HTTP/1.1 403 ");
        assertThat(upgradeOfPage("https://evil.example", List.of("*"))).startsWith("HTTP/1.1 101 ");
        assertThat(upgradeOfPage("https://localhost", allowed)).startsWith("HTTP/1.1 101 "); // Paho for Python
        for (String other : List.of("https://evil.example", "http://app.example", "null", "https://app.example.evil")) {
            assertThat(upgradeOfPage(other, allowed)).as(other).startsWith("HTTP/1.1 403 ");
            assertThat(rest()).isEqualTo("Add the origin of the web page to the listener's allowed-origins\n");
        }
    }

    private String rest() throws IOException {
        return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/mqttx", "/mqtt/x", "/mqtt//", "/MQTT", "/health?x=/mqtt"})
    void aWrongPathIsAnsweredWithTheRightOnes(String target) throws Exception {
        assertThat(upgrade(target, "mqtt")).startsWith("HTTP/1.1 404 ");
        assertThat(rest()).isEqualTo("MQTT over WebSocket is served at /mqtt, /ws, /\n");
        assertThat(fixture.broker.hasAccepted()).isFalse();
        assertThat(refusals)
                .containsExactly("ws 127.0.0.1:" + socket.getLocalPort() + " websocket_path: unknown WebSocket path '"
                        + target.replaceFirst("\\?.*", "") + "'");
    }

    @Test
    void whatIsNoUpgradeToMqttIsRefused() throws Exception {
        assertThat(upgrade("/mqtt", "chat")).startsWith("HTTP/1.1 400 ");
        assertThat(rest()).contains("sub-protocol mqtt,");
        assertThat(refusals).hasSize(1);
    }

    @Test
    void aPlainRequestIsToldToUpgrade() throws Exception {
        assertThat(request("/mqtt", "")).startsWith("HTTP/1.1 426 ").containsIgnoringCase("\r\nupgrade: websocket\r\n");
        assertThat(rest()).contains("A proxy must forward the headers Upgrade and Connection");
        assertThat(refusals).hasSize(1);
    }

    @Test
    void bytesThatAreNoHttpAreRefused() throws Exception {
        byte[] connect = encode(ProtocolVersion.V5, connectPacket(ProtocolVersion.V5));
        String request = new String(connect, StandardCharsets.ISO_8859_1) + "\r\n\r\n";
        // One write: bytes that arrive after the server has closed would reset the connection.
        socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));

        assertThat(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1)).startsWith("HTTP/1.1 400 ");
    }

    @Test
    void aBodyIsNotHeld() throws Exception {
        String response = request("/mqtt", "Content-Length: 1000000\r\n");

        assertThat(response).startsWith("HTTP/1.1 413 ");
    }

    @Test
    @DisplayName("packets need not be aligned with frames [MQTT-6.0.0-2]")
    void packetsNeedNotBeAlignedWithFrames() throws Exception {
        FakeBroker.Client server = upgraded();
        byte[] large = new byte[100_000];
        Arrays.fill(large, (byte) 7);
        byte[] bytes = encode(
                ProtocolVersion.V5,
                connectPacket(ProtocolVersion.V5),
                new PingReq(),
                publish("a", large),
                publish("b", new byte[3]));

        send(FINAL | BINARY, Arrays.copyOfRange(bytes, 0, 5)); // a part of a packet
        send(BINARY, Arrays.copyOfRange(bytes, 5, 6)); // a message in three frames
        send(CONTINUATION, Arrays.copyOfRange(bytes, 6, 50));
        send(FINAL | PING, new byte[] {9}); // may stand between them
        send(FINAL | CONTINUATION, Arrays.copyOfRange(bytes, 50, 90_000));
        send(FINAL | BINARY, Arrays.copyOfRange(bytes, 90_000, bytes.length)); // the end of one packet and another

        assertThat(server.event()).isInstanceOf(Connect.class);
        assertThat(server.event()).isEqualTo(new PingReq());
        assertThat(((Publish) server.event()).payload()).isEqualTo(large);
        assertThat(((Publish) server.event()).topic()).isEqualTo("b");
        assertThat(receive(FINAL | PONG)).containsExactly(9);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    @DisplayName("frames of any size and any split of them carry the same packets [MQTT-6.0.0-2]")
    void framesAreDecodedAsAStream(long seed) throws Exception {
        FakeBroker.Client server = upgraded();
        Random random = new Random(seed);
        List<byte[]> payloads = new ArrayList<>();
        ByteArrayOutputStream packets = new ByteArrayOutputStream();
        for (int i = 0; i < 200; i++) {
            payloads.add(new byte[random.nextInt(random.nextBoolean() ? 50 : 60_000)]);
            random.nextBytes(payloads.get(i));
            packets.writeBytes(encode(ProtocolVersion.V5, publish("a", payloads.get(i))));
        }
        byte[] bytes = packets.toByteArray();
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        boolean continues = false;
        for (int at = 0, end; at < bytes.length; at = end) {
            end = seed == 1 ? bytes.length : Math.min(bytes.length, at + random.nextInt(1 << random.nextInt(20)));
            boolean isFinal = random.nextBoolean();
            frames.writeBytes(frame(
                    (isFinal ? FINAL : 0) | (continues ? CONTINUATION : BINARY), Arrays.copyOfRange(bytes, at, end)));
            frames.writeBytes(
                    random.nextInt(4) == 0 ? frame(FINAL | PONG, new byte[random.nextInt(126)]) : new byte[0]);
            continues = !isFinal;
        }
        send(FINAL | BINARY, encode(ProtocolVersion.V5, connectPacket(ProtocolVersion.V5)));
        assertThat(server.event()).isInstanceOf(Connect.class);
        server.runAndWait(() -> server.wire.send(new ConnAck(false, ReasonCode.SUCCESS, Properties.EMPTY)));

        byte[] stream = frames.toByteArray();
        socket.setTcpNoDelay(true);
        for (int at = 0, length; at < stream.length; at += length) {
            length = Math.min(stream.length - at, 1 + random.nextInt(1 << random.nextInt(16)));
            socket.getOutputStream().write(stream, at, length);
        }

        for (byte[] payload : payloads) {
            assertThat(((Publish) server.event()).payload()).isEqualTo(payload);
        }
    }

    @Test
    void connectMayArriveWithARequestThatHasALongToken() throws Exception {
        ByteArrayOutputStream both = new ByteArrayOutputStream();
        both.writeBytes(
                ("GET /mqtt?token=" + "t".repeat(20_000) + " HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\n"
                                + "Connection: Upgrade\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
                                + "Sec-WebSocket-Protocol: mqtt\r\n\r\n")
                        .getBytes(StandardCharsets.ISO_8859_1));
        both.writeBytes(frame(FINAL | BINARY, encode(ProtocolVersion.V5, connectPacket(ProtocolVersion.V5))));

        both.writeTo(socket.getOutputStream());

        assertThat(fixture.broker.accepted().event()).isInstanceOf(Connect.class);
    }

    @Test
    void aRequestThatDoesNotEndIsRejectedAtTheLimit() throws Exception {
        String start = "GET /mqtt?token=";
        socket.getOutputStream()
                .write((start + "t".repeat(WebSocketUpgrade.REQUEST_BYTES_MAX - start.length()))
                        .getBytes(StandardCharsets.ISO_8859_1));

        assertThat(rest()).startsWith("HTTP/1.1 431 ").endsWith("within 32768 bytes\n");
        assertThat(refusals).singleElement().asString().endsWith("the WebSocket upgrade request is too large");
    }

    @ParameterizedTest
    @ValueSource(ints = {FINAL | 0x40 | BINARY, FINAL | CONTINUATION, PING, FINAL | 3})
    void anInvalidFrameClosesTheConnectionWithAProtocolError(int firstByte) throws Exception {
        upgraded();

        send(firstByte, new byte[1]);

        assertThat(receive(FINAL | CLOSE)).startsWith(0x03, 0xEA); // 1002
    }

    @Test
    @DisplayName("packets are sent in binary frames [MQTT-6.0.0-1]")
    void packetsAreSentInBinaryFrames() throws Exception {
        FakeBroker.Client server = upgraded();
        send(FINAL | BINARY, encode(ProtocolVersion.V5, connectPacket(ProtocolVersion.V5)));
        server.event();
        byte[] large = new byte[70_000];
        ConnAck connAck = new ConnAck(false, ReasonCode.SUCCESS, Properties.EMPTY);
        Message message = new Message("a", large, QoS.AT_MOST_ONCE, false, Properties.EMPTY, 0, Message.NEVER);
        server.run(() -> {
            server.wire.send(connAck);
            server.wire.send(new PingResp());
            server.wire.sendPublish(new Delivery(message, QoS.AT_MOST_ONCE, false), 0, false, 0);
        });

        byte[] expected = encode(ProtocolVersion.V5, connAck, new PingResp(), publish("a", large));
        byte[] small = receive(FINAL | BINARY);
        assertThat(small).isEqualTo(Arrays.copyOf(expected, expected.length - large.length));
        assertThat(receive(FINAL | BINARY)).isEqualTo(Arrays.copyOf(large, PayloadStream.CHUNK_BYTES));
        assertThat(receive(FINAL | BINARY))
                .isEqualTo(Arrays.copyOfRange(large, PayloadStream.CHUNK_BYTES, large.length));
    }

    @Test
    @DisplayName("a text frame closes the connection [MQTT-6.0.0-1]")
    void aTextFrameClosesTheConnection() throws Exception {
        FakeBroker.Client server = upgraded();

        send(FINAL | TEXT, "hello".getBytes(StandardCharsets.UTF_8));

        assertThat(receive(FINAL | CLOSE)).startsWith(0x03, 0xEB); // 1003
        assertThat(in.read()).isEqualTo(-1);
        socket.close();
        assertThat(server.event()).isEqualTo("lost");
    }

    @Test
    void closeSendsWhatWasSentAndACloseFrame() throws Exception {
        FakeBroker.Client server = upgraded();
        send(FINAL | BINARY, encode(ProtocolVersion.V5, connectPacket(ProtocolVersion.V5)));
        server.event();

        server.run(() -> {
            server.wire.send(new PingResp());
            server.wire.close();
        });

        assertThat(receive(FINAL | BINARY)).isEqualTo(encode(ProtocolVersion.V5, new PingResp()));
        assertThat(receive(FINAL | CLOSE)).startsWith(0x03, 0xE8); // 1000
        assertThat(in.read()).isEqualTo(-1);
        send(FINAL | CLOSE, new byte[] {0x03, (byte) 0xE8});
        assertThat(server.event()).isEqualTo("lost");
    }

    @Test
    void theClientsCloseFrameEndsTheConnection() throws Exception {
        FakeBroker.Client server = upgraded();

        send(FINAL | CLOSE, new byte[] {0x03, (byte) 0xE8});

        assertThat(server.event()).isEqualTo("lost");
        assertThat(receive(FINAL | CLOSE)).startsWith(0x03, 0xE8);
        assertThat(in.read()).isEqualTo(-1);
    }

    @Test
    void pingsOfAClientThatTakesNoAnswerAreDropped() throws Exception {
        FakeBroker.Client server = upgraded();
        byte[] ping = frame(FINAL | PING, new byte[125]);
        byte[] pings = new byte[512 * ping.length];
        for (int i = 0; i < pings.length; i += ping.length) {
            System.arraycopy(ping, 0, pings, i, ping.length);
        }
        Channel channel = ((MqttChannel) server.wire).channel();
        while (channel.isWritable()) {
            socket.getOutputStream().write(pings);
        }
        for (int i = 0; i < 20; i++) {
            socket.getOutputStream().write(pings); // more than a megabyte
        }

        server.runAndWait(() -> assertThat(channel.unsafe().outboundBuffer().totalPendingWriteBytes())
                .isLessThan(200_000));
    }

    @Test
    void anUnmaskedFrameEndsTheConnection() throws Exception {
        FakeBroker.Client server = upgraded();

        socket.getOutputStream().write(new byte[] {(byte) (FINAL | BINARY), 1, 0});

        assertThat(server.event()).isEqualTo("lost");
    }

    @Test
    void responseHeadersHaveTheirCustomaryCapitals() throws Exception {
        assertThat(upgrade("/mqtt", "mqtt").lines())
                .containsExactlyInAnyOrder(
                        "HTTP/1.1 101 Switching Protocols",
                        "Upgrade: websocket",
                        "Connection: Upgrade",
                        "Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=",
                        "Sec-WebSocket-Protocol: mqtt",
                        "");
    }
}
