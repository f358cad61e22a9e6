package io.covey.it;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The network that a device is in: brings its bytes to a node, which sees them come from the network's address. */
final class DeviceNetwork implements Closeable {
    private final ServerSocket listener;
    private final InetAddress address;
    private final int nodePort;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private volatile boolean left;

    DeviceNetwork(String address, int nodePort) throws IOException {
        this.address = InetAddress.getByName(address);
        this.nodePort = nodePort;
        listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        start(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    /** The device is out of reach: nothing goes through any more, and neither side learns that the other has gone. */
    void leave() throws IOException {
        left = true;
        listener.close();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket device = listener.accept();
                Socket node = new Socket(InetAddress.getLoopbackAddress(), nodePort, address, 0);
                sockets.addAll(List.of(device, node));
                start(() -> carry(device, node));
                start(() -> carry(node, device));
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void carry(Socket from, Socket to) {
        byte[] buffer = new byte[1 << 16];
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int length = in.read(buffer); length >= 0 && !left; length = in.read(buffer)) {
                out.write(buffer, 0, length);
            }
        } catch (IOException ended) {
            // The other side learns it below, unless the device has left.
        }
        if (!left) {
            close(from);
            close(to);
        }
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "device network");
        thread.setDaemon(true);
        thread.start();
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException closedAlready) {
            // Nothing is left to close.
        }
    }

    /** The network fails, and both sides learn it. */
    void fail() throws IOException {
        listener.close();
        sockets.forEach(DeviceNetwork::close);
    }

    @Override
    public void close() throws IOException {
        fail();
    }
}
