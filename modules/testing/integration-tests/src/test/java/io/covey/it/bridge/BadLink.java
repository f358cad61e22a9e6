package io.covey.it.bridge;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A TCP proxy on loopback with little bandwidth and a delay. While it is faulty, it resets each connection after a
 * random number of bytes, or silently drops all further ones. Like a modem, it buffers what it cannot send yet.
 */
final class BadLink implements AutoCloseable {
    private static final int SEGMENT_BYTES = 1_400;

    /** How many connections have failed. */
    final AtomicInteger faults = new AtomicInteger();

    volatile boolean down;

    /** The mean number of bytes until a fault, or 0 for none. */
    volatile int meanBytes;

    private final ServerSocket server;
    private final int target;
    private final int bytesPerSecond;
    private final long delayNanos;
    private final Random random;
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** A segment without bytes is the end of the stream. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Segment(byte[] bytes, long dueNanos) {}

    BadLink(int target, int bytesPerSecond, int delayMillis, long seed) throws IOException {
        this.target = target;
        this.bytesPerSecond = bytesPerSecond;
        delayNanos = TimeUnit.MILLISECONDS.toNanos(delayMillis);
        random = new Random(seed);
        server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        threads.execute(this::accept);
    }

    int port() {
        return server.getLocalPort();
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                new Connection(server.accept()).open();
            } catch (IOException closed) {
                if (!server.isClosed()) {
                    throw new UncheckedIOException(closed);
                }
            }
        }
    }

    private final class Connection {
        private final Socket near;
        private final Socket far = new Socket();
        private final AtomicLong bytesLeft = new AtomicLong((long) (-meanBytes * Math.log(1 - random.nextDouble())));
        private final boolean failsSilently = random.nextInt(5) == 0;
        private volatile boolean silent;

        Connection(Socket near) {
            this.near = near;
        }

        void open() {
            try {
                far.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), target));
                far.setTcpNoDelay(true);
                near.setTcpNoDelay(true);
                carry(near, far);
                carry(far, near);
            } catch (IOException refused) {
                reset();
            }
        }

        private void carry(Socket from, Socket to) {
            BlockingQueue<Segment> segments = new LinkedBlockingQueue<>();
            threads.execute(() -> read(from, segments));
            threads.execute(() -> write(segments, to));
        }

        private void read(Socket from, BlockingQueue<Segment> segments) {
            byte[] buffer = new byte[SEGMENT_BYTES];
            long freeNanos = System.nanoTime();
            for (int count = readSome(from, buffer); ; count = readSome(from, buffer)) {
                freeNanos = Math.max(freeNanos, System.nanoTime()) + TimeUnit.SECONDS.toNanos(count) / bytesPerSecond;
                segments.add(new Segment(Arrays.copyOf(buffer, count), freeNanos + delayNanos));
                if (count == 0) {
                    return;
                }
            }
        }

        private int readSome(Socket from, byte[] buffer) {
            try {
                return Math.max(0, from.getInputStream().read(buffer));
            } catch (IOException reset) {
                return 0; // passed on like a close
            }
        }

        private void write(BlockingQueue<Segment> segments, Socket to) {
            try {
                for (Segment next = segments.take(); next.bytes.length > 0; next = segments.take()) {
                    TimeUnit.NANOSECONDS.sleep(next.dueNanos - System.nanoTime());
                    if (!silent) {
                        pass(next.bytes, to);
                    }
                }
                if (!silent) {
                    to.shutdownOutput();
                }
            } catch (IOException | InterruptedException ended) {
                reset();
            }
        }

        private void pass(byte[] bytes, Socket to) throws IOException {
            long left = down ? 0 : meanBytes == 0 ? Long.MAX_VALUE : Math.max(0, bytesLeft.getAndAdd(-bytes.length));
            to.getOutputStream().write(bytes, 0, (int) Math.min(left, bytes.length));
            if (left < bytes.length) {
                faults.incrementAndGet();
                silent = true;
                if (down || !failsSilently) {
                    reset();
                }
            }
        }

        private void reset() {
            for (Socket socket : new Socket[] {near, far}) {
                try (socket) {
                    socket.setSoLinger(true, 0);
                } catch (IOException alreadyClosed) {
                    silent = true;
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        threads.shutdownNow();
    }
}
