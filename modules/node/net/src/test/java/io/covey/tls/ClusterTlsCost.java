package io.covey.tls;

import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/** Prints the CPU time for encrypting and decrypting one TLS record between nodes. Start it with the test class path. */
final class ClusterTlsCost {
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int HANDSHAKE_STEPS = 30;
    private static final int ROUNDS = 4;
    private static final int RECORDS = 50_000;

    private ClusterTlsCost() {}

    public static void main(String[] arguments) throws SSLException {
        SSLContext context =
                ClusterCredentials.derive("cost", "any secret", null).context();
        SSLEngine client = context.createSSLEngine();
        SSLEngine server = context.createSSLEngine();
        handshake(client, server);
        ByteBuffer record = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer received = ByteBuffer.allocate(BUFFER_BYTES);
        for (int round = 0; round < ROUNDS; round++) {
            for (int bytes : List.of(200, 16_000)) {
                ByteBuffer sent = ByteBuffer.allocate(bytes);
                long begun = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
                for (int i = 0; i < RECORDS; i++) {
                    client.wrap(sent.clear(), record.clear());
                    if (server.unwrap(record.flip(), received.clear()).bytesProduced() != bytes) {
                        throw new IllegalStateException("the record did not arrive");
                    }
                }
                long nanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - begun;
                System.out.printf(Locale.ROOT, "%5d bytes: %.1f us%n", bytes, nanos / 1_000.0 / RECORDS);
            }
        }
    }

    private static void handshake(SSLEngine client, SSLEngine server) throws SSLException {
        client.setUseClientMode(true);
        server.setUseClientMode(false);
        server.setNeedClientAuth(true);
        ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
        for (int i = 0; i < HANDSHAKE_STEPS; i++) {
            step(client, toClient, toServer);
            step(server, toServer, toClient);
        }
    }

    private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
        engine.unwrap(in.flip(), ByteBuffer.allocate(BUFFER_BYTES));
        in.compact();
        for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
            task.run();
        }
        engine.wrap(ByteBuffer.allocate(0), out);
    }
}
