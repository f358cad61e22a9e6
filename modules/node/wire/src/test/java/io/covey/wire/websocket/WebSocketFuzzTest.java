package io.covey.wire.websocket;

import static io.covey.wire.TestClient.connectPacket;
import static io.covey.wire.TestClient.encode;
import static io.covey.wire.TestClient.publish;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.spi.ClientConnection;
import io.covey.broker.spi.ClientInput;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PingReq;
import io.covey.testkit.Fuzz;
import io.covey.wire.WireFixture;
import io.covey.wire.channel.ConnectionGate;
import io.covey.wire.channel.MqttChannel;
import io.covey.wire.loop.VertxEventLoop;
import io.covey.wire.loop.VertxEventLoops;
import io.covey.wire.settings.ListenerSettings;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.vertx.core.Vertx;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Mutated upgrades and frames: each connection goes on or ends, and leaves no memory behind. */
class WebSocketFuzzTest {
    private static final int INPUT_BYTES_MAX = 20_000;
    private static final int PACKET_BYTES_MAX = 4_096;

    private static final long HELD_BYTES_MAX = 8L * PACKET_BYTES_MAX + INPUT_BYTES_MAX;
    private static final long ALLOCATED_BYTES_MAX = 16 << 20;
    private static final long PATIENCE_SECONDS = 30;
    private static final int CHUNK_BYTES = 700;

    private static final String UPGRADE = "GET /mqtt HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\n"
            + "Connection: Upgrade\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n"
            + "Sec-WebSocket-Protocol: mqtt\r\n\r\n";

    private static final ListenerSettings SETTINGS = ListenerSettings.webSocket("ws", WireFixture.HOST, 0)
            .with(ListenerSettings.Limits.DEFAULT.withPackets(PACKET_BYTES_MAX, PACKET_BYTES_MAX, 16));

    private final Vertx vertx = Vertx.vertx();
    private final ConnectionGate gate = ConnectionGate.open();
    private int packets;
    private VertxEventLoop loop;

    @BeforeEach
    void deploy() throws Exception {
        loop = WireFixture.await(VertxEventLoops.deploy(vertx, 1, 0, System::currentTimeMillis))
                .eventLoops()
                .get(0);
    }

    @AfterEach
    void close() throws Exception {
        WireFixture.await(vertx.close());
    }

    /** A broker that ends what breaks the protocol, as the real one does. */
    private final class Ending implements ClientInput {
        private final ClientConnection wire;

        Ending(ClientConnection wire) {
            this.wire = wire;
        }

        @Override
        public void packet(ControlPacket packet) {
            if (packets++ == 0) { // until then, a closed connection keeps its input
                wire.send(new ConnAck(false, ReasonCode.SUCCESS, Properties.EMPTY));
            }
        }

        @Override
        public void violated(ProtocolViolation violation, @Nullable ProtocolVersion version) {
            wire.close();
        }

        @Override
        public void writable(boolean writable) {}

        @Override
        public void lost() {}
    }

    private static byte[] frame(int first, byte[] payload) {
        ByteArrayOutputStream frame = new ByteArrayOutputStream();
        frame.write(first);
        if (payload.length < 126) {
            frame.write(0x80 | payload.length);
        } else {
            frame.write(0x80 | 126);
            frame.write(payload.length >> 8);
            frame.write(payload.length);
        }
        frame.writeBytes(new byte[4]); // a mask that changes nothing, so that mutations reach the packets
        frame.writeBytes(payload);
        return frame.toByteArray();
    }

    private static byte[] joined(byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            all.writeBytes(part);
        }
        return all.toByteArray();
    }

    private static byte[] conversation() {
        byte[] connect = encode(ProtocolVersion.V5, connectPacket(ProtocolVersion.V5));
        byte[] publish = encode(ProtocolVersion.V5, publish("a/b", new byte[300]));
        return joined(
                frame(0x82, connect),
                frame(0x02, publish),
                frame(0x89, new byte[] {1, 2}),
                frame(0x80, encode(ProtocolVersion.V5, new PingReq())),
                frame(0x82, joined(publish, publish)));
    }

    @Test
    void upgrades() {
        byte[] upgrade = UPGRADE.getBytes(StandardCharsets.ISO_8859_1);
        List<String> telling = List.of(
                "\r\n",
                "\r\n\r\n",
                ":",
                " ",
                "\0",
                "%",
                "?",
                "/",
                "Content-Length: 99999999\r\n",
                "Transfer-Encoding: chunked\r\n");

        new Fuzz(List.of(upgrade), telling, INPUT_BYTES_MAX, ALLOCATED_BYTES_MAX)
                .run(input -> onLoop(input, conversation()));
    }

    @Test
    @Tag("slow")
    void frames() {
        byte[] upgrade = UPGRADE.getBytes(StandardCharsets.ISO_8859_1);
        byte[] end = frame(0x88, new byte[] {0x03, (byte) 0xE8});
        List<String> telling = List.of("\0", "\0\0\0\0", "\u0001", "\u0002", "\u007f", "\u007e", "\r");

        new Fuzz(List.of(conversation(), joined(conversation(), end)), telling, INPUT_BYTES_MAX, ALLOCATED_BYTES_MAX)
                .run(input -> onLoop(upgrade, input));
    }

    private boolean onLoop(byte[] first, byte[] second) throws Exception {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        loop.submit(() -> {
            try {
                done.complete(isServed(first, second));
            } catch (RuntimeException | Error defect) {
                done.completeExceptionally(defect);
            }
        });
        return done.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    /** Whether packets came through, and nothing ended the connection. */
    private boolean isServed(byte[] first, byte[] second) {
        packets = 0;
        UnpooledByteBufAllocator memory = new UnpooledByteBufAllocator(false);
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.config().setAllocator(memory);
        MqttChannel mqtt = new MqttChannel(channel, loop, SETTINGS, (shard, wire) -> new Ending(wire), gate);
        channel.pipeline().addLast(new WebSocketUpgrade(SETTINGS, gate, mqtt));
        write(channel, memory, first);
        write(channel, memory, second);
        boolean served = channel.isOpen() && packets > 0;
        channel.finishAndReleaseAll();
        assertThat(held(memory)).as("what a closed connection holds").isZero();
        return served;
    }

    private static void write(EmbeddedChannel channel, UnpooledByteBufAllocator memory, byte[] bytes) {
        for (int at = 0; at < bytes.length && channel.isOpen(); at += CHUNK_BYTES) {
            int length = Math.min(CHUNK_BYTES, bytes.length - at);
            channel.writeInbound(memory.buffer(length).writeBytes(bytes, at, length));
            channel.releaseOutbound();
            assertThat(held(memory)).as("what an open connection holds").isLessThan(HELD_BYTES_MAX);
        }
    }

    private static long held(UnpooledByteBufAllocator memory) {
        return memory.metric().usedHeapMemory() + memory.metric().usedDirectMemory();
    }
}
