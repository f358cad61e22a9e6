package io.covey.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.UUID;

/** An MQTT 5 client for short packets, on a blocking socket. */
final class PlainClient implements AutoCloseable {
    static final int BAD_PASSWORD = 0x86;
    static final int NOT_AUTHORIZED = 0x87;

    /** For a temporary cause, a node closes the connection without a CONNACK. */
    static final int CLOSED = -1;

    /** The reason code of the CONNACK. */
    final int reason;

    private final Socket socket;

    /** Connects with the password "secret", or anonymously if the user is null. */
    PlainClient(int port, String user) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(30_000);
        byte[] header = {0, 4, 'M', 'Q', 'T', 'T', 5, (byte) (user == null ? 2 : 0xC2), 0, 0, 0};
        byte[] id = text(UUID.randomUUID().toString());
        if (user == null) {
            send(0x10, header, id);
        } else {
            send(0x10, header, id, text(user), text("secret"));
        }
        reason = readReason();
    }

    private int readReason() throws IOException {
        try {
            return read()[2] & 0xFF;
        } catch (EOFException closed) {
            return CLOSED;
        }
    }

    static int reasonOf(int port, String user) throws IOException {
        try (PlainClient client = new PlainClient(port, user)) {
            return client.reason;
        }
    }

    private static byte[] text(String text) {
        return ("\0" + (char) text.length() + text).getBytes(UTF_8);
    }

    private void send(int type, byte[]... parts) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            body.write(part);
        }
        socket.getOutputStream().write(new byte[] {(byte) type, (byte) body.size()});
        body.writeTo(socket.getOutputStream());
    }

    /** Returns the next packet without its length. */
    byte[] read() throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte type = in.readByte();
        int length = in.readUnsignedByte();
        byte[] packet = new byte[1 + (length < 0x80 ? length : (length & 0x7F) | in.readUnsignedByte() << 7)];
        packet[0] = type;
        in.readFully(packet, 1, packet.length - 1);
        return packet;
    }

    /** Subscribes at QoS 0, and returns the reason code. */
    int subscribe(String filter) throws IOException {
        send(0x82, new byte[] {0, 1, 0}, text(filter), new byte[] {0});
        byte[] reply = read();
        return reply[reply.length - 1] & 0xFF;
    }

    void publish(String topic, byte[] payload) throws IOException {
        send(0x30, text(topic), new byte[] {0}, payload);
    }

    boolean respondsToPing() throws IOException {
        send(0xC0);
        return read()[0] == (byte) 0xD0;
    }

    /** Waits until the server has closed the connection. */
    void awaitClose() throws IOException {
        socket.getInputStream().readAllBytes();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
