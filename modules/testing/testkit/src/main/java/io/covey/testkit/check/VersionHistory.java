package io.covey.testkit.check;

import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.ReplicationStep;
import io.covey.bucket.model.BucketVersion;
import io.covey.routing.ShardAddress;
import io.covey.testkit.check.History.InvariantViolated;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Records the version history of each bucket, across all members that considered themselves its owner. After a split
 * brain the replica with the highest version replaces the others, so every version newer than a confirmed batch must
 * contain that batch [durable before ack] (ADR 0014). Clients would notice a violation only if the wrong replica
 * actually won, which is rare; this class detects that it could win.
 */
public final class VersionHistory {
    private final List<NavigableMap<BucketVersion, VersionStep>> made = new ArrayList<>();
    private final @Nullable BucketVersion[] confirmed;
    private final boolean checked;

    /** A version's predecessor and the batch that produced it. */
    private record VersionStep(BucketVersion before, ShardAddress sender, long sequence, boolean byOneOnly) {
        boolean isBy(Batch batch) {
            return sender.equals(batch.sender()) && sequence == batch.sequence();
        }
    }

    /** @param checked whether a violation fails the run */
    public VersionHistory(int partitions, boolean checked) {
        this.confirmed = new BucketVersion[partitions];
        this.checked = checked;
        for (int i = 0; i < partitions; i++) {
            made.add(new TreeMap<>());
        }
    }

    /** Begins a new history, because a redistribution has replaced the bucket. */
    public void restart(int partition, BucketVersion version) {
        made.get(partition).clear();
        confirmed[partition] = version;
    }

    /** Records that an owner applied a batch for the first time. */
    public void applied(int partition, Batch batch, ReplicationStep step) {
        made.get(partition)
                .merge(
                        step.after(),
                        new VersionStep(step.before(), batch.sender(), batch.sequence(), true),
                        (before, now) -> before.isBy(batch)
                                ? before
                                : new VersionStep(before.before, before.sender, before.sequence, false));
    }

    /** Records that all replicas have confirmed the batch that produced this version. */
    public void confirmed(int partition, BucketVersion version) {
        BucketVersion last = confirmed[partition];
        if (last != null && descends(partition, last, version)) {
            return; // the last confirmed version contains this batch, and is newer than all replicas without it
        }
        if (checked) {
            checkIsNewest(partition, version);
        }
        if (last == null || descends(partition, version, last)) {
            confirmed[partition] = version;
        } else if (checked) {
            throw new InvariantViolated("[durable before ack] partition " + partition + " at confirmed version "
                    + version + " lacks the batch confirmed at " + last);
        }
    }

    private void checkIsNewest(int partition, BucketVersion version) {
        Set<BucketVersion> holding = new HashSet<>();
        holding.add(version);
        made.get(partition).tailMap(version, true).forEach((newer, step) -> {
            boolean holds = newer.equals(version) || holding.contains(step.before);
            if (!holds || !step.byOneOnly) {
                throw new InvariantViolated("[durable before ack] partition " + partition + " is confirmed at "
                        + version + ", but without that batch another owner reached " + newer);
            }
            holding.add(newer);
        });
    }

    /** Returns whether a replica at this version contains all confirmed batches. */
    public boolean holdsAllConfirmed(int partition, BucketVersion version) {
        BucketVersion last = confirmed[partition];
        return last == null || descends(partition, version, last);
    }

    private boolean descends(int partition, BucketVersion from, BucketVersion ancestor) {
        BucketVersion at = from;
        while (at.number() > ancestor.number()) {
            VersionStep step = made.get(partition).get(at);
            if (step == null) {
                return false;
            }
            at = step.before;
        }
        return at.equals(ancestor);
    }

    /** Checks at the end of a run that the cluster's version contains all confirmed batches. */
    public void verify(int partition, BucketVersion version) {
        if (checked && !holdsAllConfirmed(partition, version)) {
            throw new InvariantViolated("[durable before ack] partition " + partition + " ends at " + version
                    + " without the batch confirmed at " + confirmed[partition]);
        }
    }
}
