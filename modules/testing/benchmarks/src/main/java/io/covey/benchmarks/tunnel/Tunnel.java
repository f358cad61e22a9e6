package io.covey.benchmarks.tunnel;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;

/**
 * One end of a socket that multiplexes connections. A frame is the id of a connection, a length or a signal, and the
 * bytes. Sending never blocks, so a tunnel has no back-pressure. Thread-safe.
 */
public final class Tunnel {
    /** The distance from a node's MQTT port to its tunnel port. */
    public static final int PORT_OFFSET = 100;

    private static final int OPEN = -1;
    private static final int CLOSE = -2;
    private static final int BUFFER_BYTES = 1 << 16;

    /** The pause after each write, so that the tunnel takes little CPU time from the node. */
    private static final int LINGER_MILLIS = 1;

    private final Socket socket;
    private final ByteBuffer header = ByteBuffer.allocate(2 * Integer.BYTES);
    private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();
    private boolean ended;

    /** Handles what the other end sends. Called on the tunnel's own thread. */
    public interface Receiver {
        default void opened(int id) {}

        void received(int id, byte[] bytes);

        void closed(int id);

        /** Reports the end of the tunnel, and so of all its connections. */
        void ended();
    }

    public Tunnel(Socket socket) {
        this.socket = socket;
    }

    /** Starts the threads that read and write. */
    public void start(Receiver receiver) {
        daemon("tunnel-reader", () -> read(receiver));
        daemon("tunnel-writer", this::write);
    }

    static void daemon(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
    }

    public void open(int id) {
        frame(id, OPEN);
    }

    public void close(int id) {
        frame(id, CLOSE);
    }

    public synchronized void send(int id, byte[] bytes) {
        frame(id, bytes.length);
        unsent.writeBytes(bytes);
    }

    private synchronized void frame(int id, int length) {
        if (unsent.size() == 0) {
            notifyAll();
        }
        unsent.writeBytes(header.putInt(0, id).putInt(Integer.BYTES, length).array());
    }

    private void read(Receiver receiver) {
        try (socket) {
            DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
            while (true) {
                int id = in.readInt();
                int length = in.readInt();
                if (length == OPEN) {
                    receiver.opened(id);
                } else if (length == CLOSE) {
                    receiver.closed(id);
                } else {
                    byte[] bytes = new byte[length];
                    in.readFully(bytes);
                    receiver.received(id, bytes);
                }
            }
        } catch (IOException otherEndExited) {
            end();
            receiver.ended();
        }
    }

    private void write() {
        try {
            socket.setTcpNoDelay(true);
            for (byte[] bytes = take(); bytes.length > 0; bytes = take()) {
                socket.getOutputStream().write(bytes);
                Thread.sleep(LINGER_MILLIS);
            }
        } catch (IOException | InterruptedException otherEndExited) {
            end(); // the reader reports it
        }
    }

    private synchronized byte[] take() throws InterruptedException {
        while (unsent.size() == 0 && !ended) {
            wait();
        }
        byte[] bytes = unsent.toByteArray();
        unsent.reset();
        return bytes;
    }

    private synchronized void end() {
        ended = true;
        notifyAll();
    }
}
