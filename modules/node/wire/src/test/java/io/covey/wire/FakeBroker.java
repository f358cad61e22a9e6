package io.covey.wire;

import io.covey.broker.spi.ClientConnection;
import io.covey.broker.spi.ClientInput;
import io.covey.control.EventLoop;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.packet.ControlPacket;
import io.covey.wire.channel.ConnectionAcceptor;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

/** The broker's side of the wire: records what comes in and lets a test, or a script, answer. */
public final class FakeBroker implements ConnectionAcceptor {
    /** Longer than a busy machine stands still. */
    public static final long PATIENCE_SECONDS = 30;

    private final BlockingQueue<Client> accepted = new LinkedBlockingQueue<>();
    private final BiConsumer<Client, ControlPacket> script;
    private List<EventLoop> loops = List.of();

    public FakeBroker() {
        this((client, packet) -> {});
    }

    /** With what a client's packets are answered, on the client's loop. */
    public FakeBroker(BiConsumer<Client, ControlPacket> script) {
        this.script = script;
    }

    public void loops(List<EventLoop> shardLoops) {
        loops = shardLoops;
    }

    @Override
    public ClientInput connect(int shard, ClientConnection wire) {
        Client client = new Client(shard, wire);
        accepted.add(client);
        return client;
    }

    /** The next connection. */
    public Client accepted() throws InterruptedException {
        Client client = accepted.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
        if (client == null) {
            throw new AssertionError("no connection came");
        }
        return client;
    }

    public boolean hasAccepted() {
        return !accepted.isEmpty();
    }

    /** One connection as the broker sees it. */
    public final class Client implements ClientInput {
        public final int shard;
        public final ClientConnection wire;
        final Thread thread = Thread.currentThread();
        public final BlockingQueue<Object> events = new LinkedBlockingQueue<>();

        public final CountDownLatch inputClosed = new CountDownLatch(1);
        public final AtomicInteger discarded = new AtomicInteger();

        Client(int shard, ClientConnection wire) {
            this.shard = shard;
            this.wire = wire;
        }

        @Override
        public void packet(ControlPacket packet) {
            event(packet);
            script.accept(this, packet);
        }

        @Override
        public void violated(ProtocolViolation violation, ProtocolVersion version) {
            event(violation);
        }

        @Override
        public void writable(boolean writable) {
            event(writable ? "writable" : "unwritable");
        }

        @Override
        public void lost() {
            event("lost");
        }

        @Override
        public void inputClosed() {
            inputClosed.countDown();
        }

        @Override
        public void discarded(int publishes) {
            discarded.addAndGet(publishes);
        }

        private void event(Object event) {
            events.add(Thread.currentThread() == thread ? event : "on a foreign thread: " + event);
        }

        /** The next event. */
        public Object event() throws InterruptedException {
            Object event = events.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
            if (event == null) {
                throw new AssertionError("nothing came");
            }
            return event;
        }

        /** Runs the task on the connection's loop. */
        public void run(Runnable task) {
            loops.get(shard).submit(task);
        }

        /** Runs the task on the connection's loop, and waits until it is done. */
        public void runAndWait(Runnable task) throws InterruptedException {
            BlockingQueue<Object> done = new LinkedBlockingQueue<>();
            run(() -> {
                try {
                    task.run();
                    done.add("done");
                } catch (RuntimeException | Error failure) {
                    done.add(failure);
                }
            });
            Object outcome = done.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
            if (!"done".equals(outcome)) {
                throw new AssertionError("task on the loop: " + outcome, outcome instanceof Throwable t ? t : null);
            }
        }
    }
}
