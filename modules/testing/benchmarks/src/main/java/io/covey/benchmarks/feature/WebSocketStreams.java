package io.covey.benchmarks.feature;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;

/** Carries a {@link BlockingClient}'s bytes in binary WebSocket frames [RFC 6455, 5.2]. */
final class WebSocketStreams {
    private static final int LENGTH_16_BITS = 126;
    private static final int LENGTH_64_BITS = 127;
    private static final int FINAL_BINARY_FRAME = 0x82;
    private static final int MASKED = 0x80;
    private static final int END_OF_HEADERS = 0x0D0A0D0A;

    private WebSocketStreams() {}

    static BlockingClient open(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        String request = String.join(
                "\r\n",
                "GET /mqtt HTTP/1.1",
                "Host: localhost",
                "Upgrade: websocket",
                "Connection: Upgrade",
                "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==",
                "Sec-WebSocket-Version: 13",
                "Sec-WebSocket-Protocol: mqtt",
                "",
                "");
        socket.getOutputStream().write(request.getBytes(UTF_8));
        DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        int lastBytes = 0;
        while (lastBytes != END_OF_HEADERS) {
            lastBytes = lastBytes << 8 | in.readUnsignedByte();
        }
        return new BlockingClient(socket, new Input(in), new Output(socket.getOutputStream()));
    }

    private static final class Input extends FilterInputStream {
        private final DataInputStream frames;
        private long remaining;

        Input(DataInputStream frames) {
            super(frames);
            this.frames = frames;
        }

        @Override
        public int read(byte[] bytes, int from, int length) throws IOException {
            if (remaining == 0) {
                if (frames.read() != FINAL_BINARY_FRAME) {
                    return -1;
                }
                int code = frames.readUnsignedByte();
                remaining = code < LENGTH_16_BITS
                        ? code
                        : code == LENGTH_16_BITS ? frames.readUnsignedShort() : frames.readLong();
            }
            int count = frames.read(bytes, from, (int) Math.min(length, remaining));
            remaining -= count;
            return count;
        }
    }

    private static final class Output extends FilterOutputStream {
        Output(OutputStream socket) {
            super(socket);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            ByteBuffer frame = ByteBuffer.allocate(length + 14).put((byte) FINAL_BINARY_FRAME);
            if (length < LENGTH_16_BITS) {
                frame.put((byte) (MASKED | length));
            } else if (length <= 0xFFFF) {
                frame.put((byte) (MASKED | LENGTH_16_BITS)).putShort((short) length);
            } else {
                frame.put((byte) (MASKED | LENGTH_64_BITS)).putLong(length);
            }
            frame.putInt(0).put(bytes, from, length); // a mask of zeros leaves the payload as it is
            out.write(frame.array(), 0, frame.position());
        }
    }
}
