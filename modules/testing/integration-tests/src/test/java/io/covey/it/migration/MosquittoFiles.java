package io.covey.it.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Bytes;
import io.covey.it.ConnectBytes;
import io.covey.it.Mosquitto;
import io.covey.it.Mqtt;
import io.covey.it.Packet;
import io.covey.it.Wire;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** Has a real Mosquitto write a mosquitto.db with every kind of data, and provides a recorded one. */
@NullMarked
public final class MosquittoFiles {
    /** The first level of the recorded file's client ids and topics. */
    public static final String RECORDED_PREFIX = "rec";

    static final int BULK_MESSAGES = 1_200;
    static final byte[] SUBSCRIPTION_ID = Bytes.of(0x0B, 7);
    static final byte[] CONTENT_TYPE = Bytes.join(Bytes.of(0x03), Bytes.text("text/plain"));
    private static final byte[] EXPIRY_OF_DECADES = Bytes.of(0x02, 0x7F, 0, 0, 0);
    private static final int FILE_HEADER_BYTES = 23;
    private static final int CLIENT_CHUNK = 6;

    private MosquittoFiles() {}

    /** Returns the file that {@link #write} has produced with Mosquitto 2.0.20, with two bulk messages. */
    public static byte[] recorded() throws IOException {
        try (InputStream in = Objects.requireNonNull(MosquittoFiles.class.getResourceAsStream("mosquitto-2.0.20.db"))) {
            return in.readAllBytes();
        }
    }

    /** Converts a file of a 64-bit machine to version 5, whose clients have no listener and no user. */
    public static byte[] asVersion5(byte[] file) {
        ByteBuffer in = ByteBuffer.wrap(file).position(FILE_HEADER_BYTES);
        ByteBuffer out = ByteBuffer.allocate(file.length)
                .put(file, 0, FILE_HEADER_BYTES - Integer.BYTES)
                .putInt(5);
        while (in.hasRemaining()) {
            int type = in.getInt();
            byte[] body = new byte[in.getInt()];
            in.get(body);
            if (type == CLIENT_CHUNK) {
                int idBytes = ByteBuffer.wrap(body).getChar(14);
                body = Bytes.join(Arrays.copyOf(body, 16), Arrays.copyOfRange(body, 24, 24 + idBytes));
            }
            out.putInt(type).putInt(body.length).put(body);
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    /** Converts a file of version 6 to version 2, 3 or 4, without its properties, expiries and users. */
    public static byte[] asOldVersion(byte[] file, int version, int timeBytes) {
        ByteBuffer in = ByteBuffer.wrap(file).position(FILE_HEADER_BYTES);
        ByteBuffer out = ByteBuffer.allocate(2 * file.length)
                .put(file, 0, FILE_HEADER_BYTES - Integer.BYTES)
                .putInt(version);
        while (in.hasRemaining()) {
            int type = in.getInt();
            byte[] body = new byte[in.getInt()];
            in.get(body);
            byte[] old = asOldChunk(type, body, version, timeBytes);
            out.putShort((short) type).putInt(old.length).put(old);
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    private static byte[] asOldChunk(int type, byte[] body, int version, int timeBytes) {
        ByteBuffer in = ByteBuffer.wrap(body);
        byte[] id = Arrays.copyOf(body, Long.BYTES);
        return switch (type) {
            case 1 -> Bytes.join(Bytes.of(1, Long.BYTES), id);
            case 2 -> {
                int topicAt = 32 + in.getChar(22) + in.getChar(24);
                int payloadAt = topicAt + in.getChar(26);
                yield Bytes.join(
                        id,
                        text(body, 32, in.getChar(22)),
                        version == 4
                                ? Bytes.join(text(body, 32 + in.getChar(22), in.getChar(24)), new byte[2])
                                : new byte[0],
                        new byte[4],
                        text(body, topicAt, in.getChar(26)),
                        Arrays.copyOfRange(body, 30, 32),
                        Arrays.copyOfRange(body, 16, 20),
                        Arrays.copyOfRange(body, payloadAt, payloadAt + in.getInt(16)));
            }
            case 3 ->
                Bytes.join(
                        text(body, 16, in.getChar(10)),
                        Arrays.copyOf(body, 10),
                        Bytes.of(body[12], body[14] >> 4, body[15], body[13], body[14] & 1));
            case 5 ->
                Bytes.join(
                        text(body, 12, in.getChar(4)),
                        text(body, 12 + in.getChar(4), in.getChar(6)),
                        Bytes.of(body[8]));
            case CLIENT_CHUNK ->
                Bytes.join(
                        text(body, 24, in.getChar(14)),
                        Arrays.copyOfRange(body, 12, 14),
                        new byte[version == 2 ? 0 : timeBytes]);
            default -> body;
        };
    }

    private static byte[] text(byte[] body, int offset, int length) {
        return ByteBuffer.allocate(2 + length)
                .putShort((short) length)
                .put(body, offset, length)
                .array();
    }

    static Wire connect(int port, Mqtt mqtt, String clientId, boolean sessionPresent) throws IOException {
        Wire wire = new Wire(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), mqtt, clientId, true);
        wire.send(new ConnectBytes(mqtt, clientId)
                .resume()
                .with(mqtt == Mqtt.V5 ? new byte[][] {Bytes.of(0x11, 0xFF, 0xFF, 0xFF, 0xFF)} : new byte[0][])
                .userName(Bytes.utf8("fleet"))
                .keepAlive(0)
                .bytes());
        Packet connAck = wire.next(Packet.CONNACK);
        assertThat(connAck.code()).isZero();
        assertThat(connAck.sessionPresent())
                .as("Session Present of " + clientId)
                .isEqualTo(sessionPresent);
        return wire;
    }

    /** Runs clients whose ids and topics start with the prefix, stops Mosquitto, and returns its file. */
    static Path write(Path directory, String prefix, int bulkMessages) throws Exception {
        try (Mosquitto mosquitto = Mosquitto.start(directory, "persistence true", "max_queued_messages 0");
                Wire backend = connect(mosquitto.port(), Mqtt.V5, prefix + "-backend", false);
                Wire sleeper = connect(mosquitto.port(), Mqtt.V5, prefix + "-sleeper", false);
                Wire bulk = connect(mosquitto.port(), Mqtt.V311, prefix + "-bulk", false);
                Wire busy = connect(mosquitto.port(), Mqtt.V311, prefix + "-busy", false)) {
            sleeper.subscribe(prefix + "/sleeper/#", 2, SUBSCRIPTION_ID).disconnect();
            bulk.subscribe(prefix + "/bulk", 1).disconnect();
            busy.subscribe(prefix + "/busy", 2);
            backend.retain(prefix + "/state", "on", 1, CONTENT_TYPE);
            backend.publish(prefix + "/sleeper/\u00E4", "first", 1, CONTENT_TYPE, EXPIRY_OF_DECADES)
                    .publish(prefix + "/sleeper/b", "", 2);
            for (int i = 0; i < bulkMessages; i++) {
                backend.publish(prefix + "/bulk", bulkPayload(i), 1);
            }

            // The Packet Identifiers 1 to 3 await PUBCOMP, PUBREC and PUBACK.
            backend.publish(prefix + "/busy", "received", 2)
                    .publish(prefix + "/busy", "sent", 2)
                    .publish(prefix + "/busy", "unacknowledged", 1);
            for (int id = 1; id <= 3; id++) {
                busy.next(Packet.PUBLISH, id);
            }
            busy.send(busy.make.acknowledge(Packet.PUBREC, 1)).next(Packet.PUBREL, 1);
            busy.send(busy.make.publish(prefix + "/sleeper/c", "unreleased", 2, 9))
                    .next(Packet.PUBREC, 9);
            busy.disconnect();
            backend.publish(prefix + "/busy", "queued", 1);
            mosquitto.stop();
        }
        return directory.resolve("mosquitto.db");
    }

    static String bulkPayload(int index) {
        return index + "x".repeat(1_000);
    }
}
