package io.covey.wire;

import io.netty.channel.ChannelOutboundBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Watches the connections of one loop whose clients have not read all bytes within a turn. Closes a client that reads nothing for too long. Also closes clients
 * where too many bytes wait for all clients of the node together, those first that have waited longest. Persistent sessions lose nothing by that. Owned by the loop.
 */
final class SlowConsumerMonitor {
    private static final long SWEEP_MILLIS = 100;

    private final VertxEventLoop loop;
    private final ConnectionGate gate;
    private List<Reader> waiting = new ArrayList<>();
    private boolean sweeping;

    /** A connection as it was at the last look. */
    private static final class Reader {
        private final MqttChannel channel;
        /** Since when the client has read nothing. */
        private long sinceNanos;

        private long pendingBytes;
        /** The buffer that the socket sends now, and how many bytes of it are sent. */
        private @Nullable Object next;

        private long takenOfNext;

        /** The large payload that is being streamed, and the stream's progress. */
        private byte @Nullable [] payload;

        private long streamed;

        private Reader(MqttChannel channel) {
            this.channel = channel;
        }

        /** Looks again, and updates the gate's count of waiting bytes. */
        private void look(ConnectionGate gate, long nowNanos) {
            PayloadStream stream = channel.payloadStream();
            if (stream != null && stream.progress() != streamed) {
                streamed = stream.progress();
                sinceNanos = nowNanos;
            }
            hold(gate, stream == null ? null : stream.payload());
            long before = pendingBytes;
            pendingBytes = channel.pendingBytes();
            ChannelOutboundBuffer buffer = channel.channel().unsafe().outboundBuffer();
            Object nextNow = buffer == null ? null : buffer.current();
            long taken = buffer == null ? 0 : buffer.currentProgress();
            // The number of waiting bytes alone does not show that a client reads: new packets may come faster. And a
            // slow link takes minutes for one large packet.
            if (nextNow != next || taken != takenOfNext || pendingBytes < before) {
                sinceNanos = nowNanos;
            }
            next = nextNow;
            takenOfNext = taken;
            gate.addOutput(pendingBytes - before);
        }

        private void hold(ConnectionGate gate, byte @Nullable [] now) {
            if (now != payload) {
                gate.replaceOutputPayload(payload, now);
                payload = now;
            }
        }
    }

    SlowConsumerMonitor(VertxEventLoop loop, ConnectionGate gate) {
        this.loop = loop;
        this.gate = gate;
    }

    /** Begins to watch a connection. */
    void list(MqttChannel channel) {
        Reader reader = new Reader(channel);
        reader.look(gate, gate.nanos());
        waiting.add(reader);
        if (!sweeping) {
            sweeping = true;
            sweepLater();
        }
    }

    private void sweepLater() {
        var unused = loop.eventLoop().schedule(this::sweep, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void sweep() {
        long now = gate.nanos();
        List<Reader> swept = waiting;
        List<Reader> left = new ArrayList<>(swept.size());
        waiting = left;
        for (Reader reader : swept) {
            reader.look(gate, now);
            if (reader.pendingBytes == 0) {
                reader.hold(gate, null);
                reader.channel.waitsNoMore();
            } else {
                left.add(reader);
            }
        }
        close(now);
        sweeping = !waiting.isEmpty();
        if (sweeping) {
            sweepLater();
        }
    }

    private void close(long now) {
        List<Reader> looked = waiting; // the longest listed first
        waiting = new ArrayList<>(looked.size());
        for (Reader reader : looked) {
            if (now - reader.sinceNanos >= gate.sendTimeoutNanos()) {
                close(reader, ConnectionGate.Slowness.TIMEOUT);
            } else if (gate.isOutputAboveMax()) {
                close(reader, ConnectionGate.Slowness.MEMORY);
            } else {
                waiting.add(reader);
            }
        }
    }

    private void close(Reader reader, ConnectionGate.Slowness reason) {
        gate.addOutput(-reader.pendingBytes);
        reader.hold(gate, null);
        reader.channel.waitsNoMore();
        gate.closed(reader.channel.listener(), reason);
        MqttChannel.closeNow(reader.channel.channel());
    }
}
