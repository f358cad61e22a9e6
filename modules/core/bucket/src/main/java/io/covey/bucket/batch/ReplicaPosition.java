package io.covey.bucket.batch;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.routing.ShardAddress;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The part of a replica's state that decides whether it may confirm a batch: its version, and each sender's last batch.
 * With it, a backup confirms batches by logging them before it has decoded its snapshot. Not thread-safe.
 */
public final class ReplicaPosition {
    private final Map<ShardAddress, Last> senders = new LinkedHashMap<>();
    private ReplicaVersion version;

    private record Last(long sequence, ReplicationStep step) {}

    /** How a batch relates to the replica. */
    public enum Relation {
        /** The replica already has the batch. */
        CONTAINED,
        /** The batch directly follows the replica's version. */
        NEXT,
        /** Earlier batches are missing, or the replica has diverged from the owner. */
        UNRELATED
    }

    private ReplicaPosition(ReplicaVersion version) {
        this.version = version;
    }

    /** Returns a position that knows no sender, and therefore cannot {@link #relate} batches. */
    public static ReplicaPosition at(ReplicaVersion version) {
        return new ReplicaPosition(version);
    }

    public static ReplicaPosition of(ReplicaVersion version, BatchRetryCache cache) {
        ReplicaPosition position = new ReplicaPosition(version);
        cache.senders().forEach((sender, last) -> position.senders.put(sender, new Last(last.sequence(), last.step())));
        return position;
    }

    public ReplicaVersion version() {
        return version;
    }

    /** Decides like {@code Bucket.replicate}, but changes nothing. */
    public Relation relate(Batch batch, ReplicationStep step) {
        Last last = senders.get(batch.sender());
        if (last != null && last.sequence >= batch.sequence()) {
            return last.sequence > batch.sequence() || last.step.equals(step) ? Relation.CONTAINED : Relation.UNRELATED;
        }
        boolean follows = version.precedes(step) && batch.sequence() == (last == null ? 1 : last.sequence + 1);
        return follows ? Relation.NEXT : Relation.UNRELATED;
    }

    /** Moves past a batch that is {@link Relation#NEXT}. */
    public void advance(Batch batch, ReplicationStep step) {
        version = ReplicaVersion.after(step);
        senders.put(batch.sender(), new Last(batch.sequence(), step));
    }

    public void write(ByteWriter out) {
        version.write(out);
        out.varInt(senders.size());
        senders.forEach((sender, last) -> {
            sender.write(out);
            last.step.write(out.varLong(last.sequence));
        });
    }

    public static ReplicaPosition read(ByteReader in) {
        ReplicaPosition position = new ReplicaPosition(ReplicaVersion.read(in));
        for (int i = ListCodec.count(in); i > 0; i--) {
            position.senders.put(ShardAddress.read(in), new Last(in.varLong(), ReplicationStep.read(in)));
        }
        return position;
    }
}
