package io.covey.benchmarks.client;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One of several QoS 1 consumers, any of which may receive any stream. All run on the loop of the publishers. */
public final class GroupConsumer implements ClientBehavior {
    /** What all consumers together have received. Unlike {@link SequenceCheck}, it is exact in any order of arrival. */
    public static final class Arrivals {
        private final List<Publisher> publishers;
        private final List<BitSet> received;
        private long duplicates;
        private long reordered;

        /** @param publishers by stream number */
        public Arrivals(List<Publisher> publishers) {
            this.publishers = publishers;
            this.received =
                    Stream.generate(BitSet::new).limit(publishers.size()).toList();
        }

        public long duplicates() {
            return duplicates;
        }

        public long reordered() {
            return reordered;
        }

        private boolean wasSent(int stream, long sequence) {
            return stream >= 0
                    && stream < publishers.size()
                    && sequence >= 0
                    && sequence < publishers.get(stream).sent();
        }

        /** Records an arrival, and returns whether it is the message's first. */
        boolean accept(int stream, int sequence) {
            BitSet numbers = received.get(stream);
            if (numbers.get(sequence)) {
                duplicates++;
                return false;
            }
            if (sequence < numbers.length()) {
                reordered++;
            }
            numbers.set(sequence);
            publishers.get(stream).onDelivered();
            publishers.get(stream).pump();
            return true;
        }
    }

    private final LoopStats stats;
    private final Arrivals arrivals;
    private final int receiveMaximum;
    private @Nullable Connection connection;

    public GroupConsumer(LoopStats stats, Arrivals arrivals, int receiveMaximum) {
        this.stats = stats;
        this.arrivals = arrivals;
        this.receiveMaximum = receiveMaximum;
    }

    @Override
    public int receiveMaximum() {
        return receiveMaximum;
    }

    @Override
    public void onReady(Connection ready, boolean sessionPresent, int brokerReceiveMaximum) {
        connection = ready;
    }

    @Override
    public void onPublish(int flags, int packetId, ByteBuffer in, int payloadAt, int payloadBytes) {
        if (connection == null
                || (flags >>> 1 & 3) != 1
                || payloadBytes < PublishTemplate.PAYLOAD_HEAD_BYTES
                || !arrivals.wasSent(in.getInt(payloadAt), in.getLong(payloadAt + 4))) {
            LoopStats.add(stats.faults, 1);
            return;
        }
        WireFormat.writeAck(connection.reserve(WireFormat.ACK_BYTES), WireFormat.PUBACK, packetId);
        if (arrivals.accept(in.getInt(payloadAt), Math.toIntExact(in.getLong(payloadAt + 4)))) {
            LoopStats.add(stats.delivered, 1);
            long sentNanos = in.getLong(payloadAt + 12);
            if (stats.measures(sentNanos)) {
                stats.delivery.record(System.nanoTime() - sentNanos);
            }
        }
    }

    @Override
    public void onAck(int type, int packetId, int reason) {
        LoopStats.add(stats.faults, 1);
    }

    @Override
    public void onReadEnd() {}

    @Override
    public void onWritable() {}
}
