package io.covey.broker.tenant;

import io.covey.bucket.model.QueueName;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.List;

/**
 * The queues that have rejected a message which all other receivers have. The message is deferred only for them.
 *
 * @param partitions the cluster's partition count, which a restore may change
 */
public record Remainder(int partitions, List<InBucket> buckets, List<InPart> parts) {
    /** The matching sessions of a partition, and these groups at their home. */
    public record InBucket(int partition, List<String> groups) {}

    /** A part of a spread group. */
    public record InPart(QueueName queue, long generation) {}

    public void write(ByteWriter out) {
        ListCodec.write(
                buckets,
                (to, each) -> ListCodec.write(each.groups, ByteWriter::string, to.varInt(each.partition)),
                out.varInt(partitions));
        ListCodec.write(
                parts,
                (to, each) -> {
                    each.queue.write(to);
                    to.varLong(each.generation);
                },
                out);
    }

    public static Remainder read(ByteReader in) {
        return new Remainder(
                in.varInt(),
                ListCodec.read(in, from -> new InBucket(from.varInt(), ListCodec.read(from, ByteReader::string))),
                ListCodec.read(in, from -> new InPart(QueueName.read(from), from.varLong())));
    }
}
