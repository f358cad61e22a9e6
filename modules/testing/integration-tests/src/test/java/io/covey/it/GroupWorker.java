package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** A QoS 1 member of a shared group that reads on its own thread, and can withhold its acknowledgements. */
@NullMarked
public final class GroupWorker implements Closeable {
    private final Wire wire;
    private final List<Packet> messages = new ArrayList<>();
    private final CompletableFuture<Void> reader;
    private int acknowledged;
    private int pendingRequests;
    private boolean stalled;

    public GroupWorker(Wire wire) throws IOException {
        this.wire = wire;
        wire.waitForever();
        reader = CompletableFuture.runAsync(this::read, task -> new Thread(task, wire.clientId).start());
    }

    private void read() {
        try {
            for (Packet packet = wire.nextOrEnd(); packet != null; packet = wire.nextOrEnd()) {
                received(packet);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private synchronized void received(Packet packet) throws IOException {
        assertThat(packet.code()).as("%s", packet).isLessThan(0x80);
        if (packet.type() != Packet.PUBLISH) {
            pendingRequests--;
            return;
        }
        messages.add(packet);
        if (!stalled) {
            acknowledge();
        }
    }

    /** Acknowledges the messages that have arrived so far. */
    public synchronized void acknowledge() throws IOException {
        while (acknowledged < messages.size()) {
            wire.accept(messages.get(acknowledged++));
        }
    }

    public synchronized void stall() {
        stalled = true;
    }

    public synchronized void resume() throws IOException {
        stalled = false;
        acknowledge();
    }

    public void subscribe(String filter, int qos) throws IOException, InterruptedException {
        request(wire.make.subscribe(wire.nextId(), filter, qos));
    }

    public void unsubscribe(String filter) throws IOException, InterruptedException {
        request(wire.make.unsubscribe(wire.nextId(), filter));
    }

    /** Sends both packets without waiting for the UNSUBACK. */
    public void unsubscribeAndSubscribe(String filter) throws IOException, InterruptedException {
        request(wire.make.unsubscribe(wire.nextId(), filter), wire.make.subscribe(wire.nextId(), filter, 1));
    }

    private void request(byte[]... packets) throws IOException, InterruptedException {
        synchronized (this) {
            pendingRequests += packets.length;
            wire.send(packets);
        }
        Waiting.until(wire.clientId + " has a response", this::hasAllResponses);
    }

    private synchronized boolean hasAllResponses() {
        reader.getNow(null); // throws the reader's failure
        return pendingRequests == 0;
    }

    /** Returns the payloads in the order of their first arrival. */
    public synchronized List<String> payloads() {
        reader.getNow(null); // throws the reader's failure
        return messages.stream().map(Packet::text).distinct().toList();
    }

    @Override
    public void close() throws IOException {
        wire.close();
    }
}
