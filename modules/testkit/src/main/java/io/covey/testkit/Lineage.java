package io.covey.testkit;

import io.covey.bucket.Batch;
import io.covey.bucket.BucketVersion;
import io.covey.bucket.ReplicationStep;
import io.covey.routing.ShardAddress;
import io.covey.testkit.History.InvariantViolated;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers for each bucket which version came from which, at every member that took itself for the owner. After a split the copy with the highest version wins
 * whole. So each copy that counts as newer than a confirmed batch must have that batch [acknowledged means kept] (ADR 0014). Clients would see a fault only when a
 * wrong copy wins, which takes many accidents; this class sees that it could win.
 */
final class Lineage {
    private final List<NavigableMap<BucketVersion, Made>> made = new ArrayList<>();
    private final @Nullable BucketVersion[] confirmed;
    private final boolean checked;

    /** The version before this one, and the batch between them. */
    private record Made(BucketVersion before, ShardAddress sender, long sequence, boolean byOneOnly) {
        boolean isBy(Batch batch) {
            return sender.equals(batch.sender()) && sequence == batch.sequence();
        }
    }

    /** @param checked whether a wrong version fails the run */
    Lineage(int partitions, boolean checked) {
        this.confirmed = new BucketVersion[partitions];
        this.checked = checked;
        for (int i = 0; i < partitions; i++) {
            made.add(new TreeMap<>());
        }
    }

    /** An owner applied a batch for the first time. */
    void applied(int partition, Batch batch, ReplicationStep step) {
        made.get(partition)
                .merge(
                        step.after(),
                        new Made(step.before(), batch.sender(), batch.sequence(), true),
                        (before, now) -> before.isBy(batch)
                                ? before
                                : new Made(before.before, before.sender, before.sequence, false));
    }

    /** The sender has all confirmations of the batch that made this version. */
    void confirmed(int partition, BucketVersion version) {
        BucketVersion last = confirmed[partition];
        if (last != null && descends(partition, last, version)) {
            return; // what was confirmed last has this batch, and is newer than all copies without it
        }
        if (checked) {
            checkIsNewest(partition, version);
        }
        if (last == null || descends(partition, version, last)) {
            confirmed[partition] = version;
        } else if (checked) {
            throw new InvariantViolated("[acknowledged means kept] partition " + partition + " lacks at " + version
                    + ", which is confirmed, what was confirmed at " + last);
        }
    }

    private void checkIsNewest(int partition, BucketVersion version) {
        Set<BucketVersion> holding = new HashSet<>();
        holding.add(version);
        made.get(partition).tailMap(version, true).forEach((newer, step) -> {
            boolean holds = newer.equals(version) || holding.contains(step.before);
            if (!holds || !step.byOneOnly) {
                throw new InvariantViolated("[acknowledged means kept] partition " + partition + " is confirmed at "
                        + version + ", and without that batch another owner came to " + newer);
            }
            holding.add(newer);
        });
    }

    /** Whether a copy at this version has all confirmed batches. */
    boolean holdsAllConfirmed(int partition, BucketVersion version) {
        BucketVersion last = confirmed[partition];
        return last == null || descends(partition, version, last);
    }

    private boolean descends(int partition, BucketVersion from, BucketVersion ancestor) {
        BucketVersion at = from;
        while (at.number() > ancestor.number()) {
            Made step = made.get(partition).get(at);
            if (step == null) {
                return false;
            }
            at = step.before;
        }
        return at.equals(ancestor);
    }

    /** Checks, at the end of a run, the version that the cluster uses. */
    void verify(int partition, BucketVersion version) {
        if (checked && !holdsAllConfirmed(partition, version)) {
            throw new InvariantViolated("[acknowledged means kept] partition " + partition + " ends at " + version
                    + " without what was confirmed at " + confirmed[partition]);
        }
    }
}
