package io.covey.bucket.memory;

import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.SelfTestClient;
import io.covey.bucket.model.SessionKind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sums up the drops of the batch that the owner applies. Backups and log recovery apply the same batches, but report
 * their counts only if the owner fails. Allocates nothing for a batch without drops.
 */
public final class DropRecorder {
    private record Key(String receiver, DropReport.Cause cause, long limit) {}

    private @Nullable Consumer<DropReport> events;
    private boolean recording;
    private @Nullable Map<Key, DropReport> drops;
    private @Nullable RecentDrops recent;
    private List<DropReport> inherited = List.of();

    /**
     * Starts recording a batch. Discards the drops of earlier batches, which bounds memory if they are never collected.
     */
    public void start() {
        recording = true;
        drops = null;
    }

    public void stop() {
        recording = false;
    }

    /** Stops recording a batch that another node has applied as the owner, and keeps only its counts. */
    public void stopAsBackup(long nowMillis) {
        recording = false;
        if (drops != null) {
            RecentDrops counts = recent == null ? new RecentDrops() : recent;
            take().forEach(drop -> counts.add(drop, nowMillis));
            recent = counts;
        }
    }

    /**
     * Records that this replica has become the owner.
     *
     * @param failed whether the previous owner has left the cluster
     * @param lastBatchMillis the time of the previous owner's last batch
     */
    public void promote(boolean failed, long lastBatchMillis) {
        inherited = failed && recent != null ? recent.before(lastBatchMillis) : List.of();
        recent = null;
    }

    /** Returns and clears the counts that the previous owner may not have logged. */
    public List<DropReport> takeInherited() {
        List<DropReport> taken = inherited;
        inherited = List.of();
        return taken;
    }

    /** Passes all drops, on every replica, to the recorder of client events. */
    public void reportTo(Consumer<DropReport> recorder) {
        events = recorder;
    }

    public void record(DropReport drop) {
        if (!SessionKind.isWithheld(drop.receiver())) {
            record(drop, drop);
            return;
        }
        DropReport ofClient = drop.forReceiver(SessionKind.receiverOf(drop.receiver()), drop.count());
        boolean lacksSpace = drop.isOverflow() || drop.isEviction();
        record(
                ofClient,
                lacksSpace
                        ? new DropReport(
                                ofClient.receiver(), DropReport.Cause.WITHHELD_FULL, 0, drop.topic(), drop.count())
                        : ofClient);
    }

    private void record(DropReport event, DropReport drop) {
        if (events != null) {
            events.accept(event);
        }
        if (!recording || drop.count() == 0 || SelfTestClient.matches(drop.receiver())) {
            return;
        }
        if (drops == null) {
            drops = new LinkedHashMap<>();
        }
        drops.merge(new Key(drop.receiver(), drop.cause(), drop.limit()), drop, DropRecorder::sum);
    }

    private static DropReport sum(DropReport first, DropReport next) {
        return new DropReport(
                first.receiver(), first.cause(), first.limit(), first.topic(), first.count() + next.count());
    }

    /** Returns and clears the recorded drops. */
    public List<DropReport> take() {
        List<DropReport> taken = drops == null ? List.of() : List.copyOf(drops.values());
        drops = null;
        return taken;
    }
}
