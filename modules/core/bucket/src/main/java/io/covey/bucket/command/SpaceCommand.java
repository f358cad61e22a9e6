package io.covey.bucket.command;

import io.covey.bucket.model.QueueName;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.QoS;
import java.util.List;

/** A command that a node sends while the space for queues is nearly full. */
public sealed interface SpaceCommand extends Command.SpaceBase {
    /** Measures the sessions and broadcast logs that would queue a publish. Returns {@link Result.QueueSizes}. */
    record MeasureReceivers(String topic, QoS qos, String publisher) implements SpaceCommand {
        @Override
        public CommandType type() {
            return CommandType.MEASURE_RECEIVERS;
        }

        @Override
        public boolean isQuery() {
            return true;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(topic).u8(qos.ordinal()).string(publisher);
        }

        static MeasureReceivers read(ByteReader in) {
            return new MeasureReceivers(in.string(), QoS.values()[in.u8()], in.string());
        }
    }

    /** Measures the queues of a group, as its home knows them. Returns {@link Result.QueueSizes}. */
    record MeasureGroup(String filter) implements SpaceCommand {
        @Override
        public CommandType type() {
            return CommandType.MEASURE_GROUP;
        }

        @Override
        public boolean isQuery() {
            return true;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(filter);
        }

        static MeasureGroup read(ByteReader in) {
            return new MeasureGroup(in.string());
        }
    }

    /**
     * Evicts the oldest messages that the given queues have in memory. The work per command is bounded. Returns
     * {@link Result.MessagesDropped}.
     *
     * @param bucketBytesMax the bucket's limit if that is the cause, or 0 for the node's memory
     */
    record EvictQueues(List<Victim> victims, long bucketBytesMax) implements SpaceCommand {
        /** How much to evict from one queue, as it counts towards the queue's limit. */
        public record Victim(QueueName queue, long bytes) {
            private static void write(ByteWriter out, Victim victim) {
                victim.queue.write(out);
                out.varLong(victim.bytes);
            }
        }

        @Override
        public CommandType type() {
            return CommandType.EVICT_QUEUES;
        }

        @Override
        public void write(ByteWriter out) {
            ListCodec.write(victims, Victim::write, out);
            out.varLong(bucketBytesMax);
        }

        static EvictQueues read(ByteReader in) {
            return new EvictQueues(
                    ListCodec.read(in, from -> new Victim(QueueName.read(from), from.varLong())), in.varLong());
        }
    }
}
