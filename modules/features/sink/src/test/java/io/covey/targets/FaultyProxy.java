package io.covey.targets;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/** A TCP proxy for a test's own server that can lose one request or one response. */
final class FaultyProxy implements AutoCloseable {
    enum Fault {
        /** The server gets the request. The connection is closed instead of forwarding the response. */
        LOSE_RESPONSE,
        /** The server gets the request. The connection stays open, but forwards no further response. */
        WITHHOLD_RESPONSE,
        /** The server gets neither the request nor anything after it, not even the close, as after a power loss. */
        GO_SILENT
    }

    private record Plan(Fault fault, Predicate<byte[]> request) {}

    private final ServerSocket listener = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final AtomicReference<Plan> planned = new AtomicReference<>();
    private final AtomicBoolean injected = new AtomicBoolean();
    private final int serverPort;

    FaultyProxy(int serverPort) throws IOException {
        this.serverPort = serverPort;
        start(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Applies a fault to the next request that matches. */
    void inject(Fault fault, Predicate<byte[]> request) {
        injected.set(false);
        planned.set(new Plan(fault, request));
    }

    boolean hasInjected() {
        return injected.get();
    }

    private interface Task {
        void run() throws IOException;
    }

    private static void start(Task task) {
        Thread thread = new Thread(() -> {
            try {
                task.run();
            } catch (IOException closed) {
                // A closed socket is how each task ends.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() throws IOException {
        while (true) {
            Socket client = listener.accept();
            sockets.add(client);
            start(() -> serve(client));
        }
    }

    private void serve(Socket client) throws IOException {
        AtomicReference<Fault> fault = new AtomicReference<>();
        Socket server = new Socket();
        sockets.add(server);
        try (client) {
            server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), serverPort));
            server.setTcpNoDelay(true);
            client.setTcpNoDelay(true);
            start(() -> forwardResponses(server, client, fault));
            InputStream in = client.getInputStream();
            for (byte[] bytes = read(in); bytes.length > 0; bytes = read(in)) {
                Plan plan = planned.get();
                if (plan != null && plan.request.test(bytes) && planned.compareAndSet(plan, null)) {
                    fault.set(plan.fault);
                    injected.set(true);
                }
                if (fault.get() != Fault.GO_SILENT) {
                    server.getOutputStream().write(bytes);
                }
            }
        } finally {
            if (fault.get() != Fault.GO_SILENT) {
                server.close();
            }
        }
    }

    private static void forwardResponses(Socket server, Socket client, AtomicReference<Fault> fault)
            throws IOException {
        try (client) {
            InputStream in = server.getInputStream();
            for (byte[] bytes = read(in); bytes.length > 0 && fault.get() != Fault.LOSE_RESPONSE; bytes = read(in)) {
                if (fault.get() == null) {
                    client.getOutputStream().write(bytes);
                }
            }
        }
    }

    private static byte[] read(InputStream in) throws IOException {
        byte[] buffer = new byte[1 << 16];
        return Arrays.copyOf(buffer, Math.max(0, in.read(buffer)));
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
