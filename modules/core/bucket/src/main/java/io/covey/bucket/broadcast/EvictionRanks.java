package io.covey.bucket.broadcast;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Ranks the messages that a {@link BroadcastLog} has on disk for eviction, without reading them [eviction order].
 *
 * <p>A rank is a time, which is compared with the disconnect times of sessions. It lies halfway between a message's
 * publication and the latest disconnect among its receivers. So a message does not rank before a receiver that has
 * stayed offline, what only abandoned sessions wait for goes early, and older messages go first. Ranks do not decrease
 * along a log. Valid until the log changes.
 */
public final class EvictionRanks {
    /** The runs by the size of those before them. */
    private final NavigableMap<Long, LogStorage.Run> runs = new TreeMap<>();

    /** The known times by {@link Bookmark#bytes}. Publish times in between are interpolated. */
    private final NavigableMap<Long, Times> known = new TreeMap<>();

    private long queueBytes;

    private record Times(long publishedAtMillis, long offlineSinceMillis) {
        Times latest(Times other) {
            return new Times(
                    Math.max(publishedAtMillis, other.publishedAtMillis),
                    Math.max(offlineSinceMillis, other.offlineSinceMillis));
        }
    }

    /** @param log must have messages on disk */
    public EvictionRanks(BroadcastLog log) {
        for (LogStorage.Run run : log.storage().placedRuns()) {
            runs.put(queueBytes, run);
            queueBytes += run.onDisk().size().queueBytes();
            known.put(run.firstBytes(), new Times(run.onDisk().front().publishedAtMillis(), 0));
        }
        log.bookmarks().forEach(this::add);
        add(log.end());
        Times before = new Times(0, 0);
        for (Map.Entry<Long, Times> entry : known.entrySet()) {
            Times times = before.latest(entry.getValue());
            // Reconnecting without catching up must not protect a message, and with it the rest of the log.
            before = new Times(times.publishedAtMillis, Math.min(times.offlineSinceMillis, times.publishedAtMillis));
            entry.setValue(before);
        }
    }

    private void add(Bookmark bookmark) {
        long offlineSinceMillis = bookmark.starts > 0 ? bookmark.offlineSinceMillis : 0;
        known.merge(bookmark.bytes, new Times(bookmark.publishedAtMillis, offlineSinceMillis), Times::latest);
    }

    /** Returns the size of the messages on disk, as it counts towards a queue's limit. */
    public long queueBytes() {
        return queueBytes;
    }

    /** Returns the rank of the message that contains this offset, from 0 to below {@link #queueBytes}. */
    public long rankAt(long offset) {
        Map.Entry<Long, LogStorage.Run> run = Objects.requireNonNull(runs.floorEntry(offset));
        long bytes = run.getValue().firstBytes() + offset - run.getKey();
        Map.Entry<Long, Times> before = Objects.requireNonNull(known.floorEntry(bytes));
        Map.Entry<Long, Times> after = known.higherEntry(bytes);
        long publishedAtMillis = before.getValue().publishedAtMillis;
        if (after != null) {
            double fraction = (double) (bytes - before.getKey()) / (after.getKey() - before.getKey());
            publishedAtMillis += (long) (fraction * (after.getValue().publishedAtMillis - publishedAtMillis));
        }
        return (before.getValue().offlineSinceMillis + publishedAtMillis) / 2;
    }

    /** Returns the size of the messages whose rank is at most this one. */
    public long bytesUpTo(long rank) {
        long low = 0;
        long high = queueBytes;
        while (low < high) {
            long middle = low + (high - low) / 2;
            if (rankAt(middle) <= rank) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
