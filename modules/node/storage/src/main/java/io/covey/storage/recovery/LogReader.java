package io.covey.storage.recovery;

import io.covey.protocol.ByteReader;
import io.covey.storage.LogFormat;
import io.covey.storage.StorageDamage;
import io.covey.storage.disk.Disk;
import io.covey.storage.disk.PageCacheState;
import io.covey.storage.log.SegmentLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the log in two passes. {@link #check} finds the gaps, which are ranges without a valid record, and
 * {@link #replay} then delivers the valid records in order. A gap is one of:
 *
 * <ul>
 *   <li>A torn tail, if a crash can explain it. The log is truncated there. A power loss or a failed fsync can damage
 *       anything that was not synced. A process crash can only leave one partial record at the end, since the page
 *       cache keeps the rest.
 *   <li>Corruption otherwise. The valid records after it are still replayed.
 * </ul>
 *
 * <p>Padding at the end of a segment is no gap: the segment is read as if the file ended before it.
 */
final class LogReader {
    /** Receives the records of a log. */
    interface Visitor {
        /** Receives a valid record. */
        void record(int kind, long position, SegmentLog.Segment segment, ByteReader body);

        /** Reports that records may be missing between the previous record and this position. */
        void gap(long position);
    }

    /**
     * A range of the log without a valid record.
     *
     * @param resumedAt the position of the next valid record
     * @param unfinished whether it looks like an interrupted write
     * @param recordsBefore the number of valid records before it
     */
    private record Gap(long position, long resumedAt, String file, boolean unfinished, int recordsBefore) {}

    private final Disk disk;
    private final int partitions;
    private final PageCacheState cache;
    private final ReadProgress progress;
    private final List<Long> bases = new ArrayList<>();
    private final Map<Long, Long> unpaddedEnds = new HashMap<>();
    private final List<Gap> gaps = new ArrayList<>();
    private final List<Gap> corrupt = new ArrayList<>();
    private final List<StorageDamage> faults = new ArrayList<>();
    private final List<SegmentLog.Segment> segments = new ArrayList<>();
    private long synced;
    private long end;
    private long fileEnd;
    private long truncateAt = Long.MAX_VALUE;
    private int records;

    /**
     * Creates a reader for all segments in the directory.
     *
     * @param cache whether the page cache has survived since the log was last written
     */
    LogReader(Disk disk, int partitions, PageCacheState cache, ReadProgress progress) throws IOException {
        this.disk = disk;
        this.partitions = partitions;
        this.cache = cache;
        this.progress = progress;
        for (String name : disk.list()) {
            long base = LogFormat.base(name);
            if (base >= 0) {
                bases.add(base);
                progress.expect(2 * disk.size(name)); // each file is read twice
            }
        }
    }

    /** Returns the damage found in the log, for reporting. */
    List<StorageDamage> faults() {
        return faults;
    }

    /** Returns the position after the last record to replay. */
    long end() {
        return end;
    }

    /** Returns the position of the oldest segment, or -1 if there is none. */
    long start() {
        return bases.isEmpty() ? -1 : bases.get(0);
    }

    /** Returns the position after the last byte of any segment, valid or not, excluding padding. */
    long fileEnd() {
        return fileEnd;
    }

    /** Returns the highest position recorded by a sync marker. */
    long synced() {
        return synced;
    }

    /** Returns the segments that {@link #replay} has read. */
    List<SegmentLog.Segment> segments() {
        return segments;
    }

    /** Returns the number of valid records. */
    int records() {
        return records;
    }

    long bytes() {
        return bases.isEmpty() ? 0 : end - bases.get(0);
    }

    /** Finds the gaps, classifies them, and determines where the log ends. */
    void check() throws IOException {
        end = bases.isEmpty() ? 0 : bases.get(0);
        for (long base : bases) {
            byte[] segment = disk.read(LogFormat.name(base));
            check(LogFormat.name(base), base, segment);
            progress.done(segment.length);
        }
        for (Gap gap : gaps) {
            boolean tail = gap.position >= synced
                    && (cache != PageCacheState.SAME || gap.unfinished && gap.recordsBefore == records);
            if (gap.position < truncateAt) {
                faults.add(new StorageDamage(gap.file, tail ? tornTail(gap) : corruptMiddle(gap), tail));
            }
            if (tail) {
                truncateAt = Math.min(truncateAt, gap.position);
            } else {
                corrupt.add(gap);
                // Corruption stays in the file, so that the next startup reports it too.
                end = Math.max(end, gap.resumedAt);
            }
        }
        corrupt.removeIf(gap -> gap.position >= truncateAt);
        end = Math.min(end, truncateAt);
    }

    private String tornTail(Gap gap) {
        int behind = records - gap.recordsBefore;
        String truncateTail = "log truncated at position " + gap.position + "; the data after it was never synced";
        if (cache == PageCacheState.DISTRUSTED) {
            return truncateTail + " because of a disk failure; " + behind + " valid records are discarded too; with"
                    + " storage.durability=os some of them may have been acknowledged";
        }
        return behind == 0
                ? truncateTail
                : truncateTail + "; " + behind + " valid records are discarded too, due to a power loss or corruption";
    }

    private static String corruptMiddle(Gap gap) {
        return "corrupt from position " + gap.position + " to " + gap.resumedAt;
    }

    private void check(String name, long base, byte[] segment) {
        String fault = LogFormat.validateHeader(segment, base);
        if (fault != null && base < end && segment.length <= LogFormat.HEADER_BYTES) {
            return; // a full disk prevented this segment's creation, and the previous one kept growing
        }
        if (fault == null && base != end && LogFormat.before(segment) != end) {
            gaps.add(new Gap(Math.min(base, end), base, name, false, records));
        }
        int at = LogFormat.HEADER_BYTES;
        // If the header is invalid, the gap starts at the end of the previous segment.
        long validEnd = fault == null ? base + at : Math.min(base, end);
        while (at < segment.length) {
            int length = LogFormat.bodyLength(segment, at, base);
            if (length < 0) {
                at++;
                continue;
            }
            if (base + at != validEnd) {
                gaps.add(new Gap(validEnd, base + at, name, false, records));
            }
            records++;
            if (segment[at + 1] == LogFormat.SYNCED) {
                synced = Math.max(synced, new ByteReader(segment, at + LogFormat.RECORD_HEADER_BYTES, length).i64());
            }
            at += LogFormat.RECORD_HEADER_BYTES + length;
            validEnd = base + at;
        }
        int validBytes = (int) Math.max(0, validEnd - base);
        int length = LogFormat.unpaddedLength(segment, validBytes);
        if (validEnd < base + Math.max(length, LogFormat.HEADER_BYTES)) {
            boolean unfinished = LogFormat.isUnfinished(segment, validBytes, length);
            gaps.add(new Gap(validEnd, base + length, name, unfinished, records));
        }
        unpaddedEnds.put(base, base + length);
        fileEnd = Math.max(fileEnd, base + length);
        end = validEnd;
    }

    /** Passes the valid records to the visitor. Call it after {@link #check}. */
    void replay(Visitor visitor) throws IOException {
        int nextGap = 0;
        for (long base : bases) {
            if (base >= end) {
                return;
            }
            byte[] bytes = disk.read(LogFormat.name(base));
            SegmentLog.Segment segment = new SegmentLog.Segment(base, partitions);
            segments.add(segment);
            int at = LogFormat.HEADER_BYTES;
            while (at < bytes.length && base + at < end) {
                int length = LogFormat.bodyLength(bytes, at, base);
                if (length < 0) {
                    at++;
                    continue;
                }
                while (nextGap < corrupt.size() && corrupt.get(nextGap).position <= base + at) {
                    visitor.gap(corrupt.get(nextGap++).resumedAt);
                }
                ByteReader body = new ByteReader(bytes, at + LogFormat.RECORD_HEADER_BYTES, length);
                visitor.record(bytes[at + 1], base + at, segment, body);
                at += LogFormat.RECORD_HEADER_BYTES + length;
            }
            segment.end(Math.min(end, unpaddedEnds.getOrDefault(base, base + bytes.length)));
            progress.done(bytes.length);
        }
        while (nextGap < corrupt.size()) {
            visitor.gap(corrupt.get(nextGap++).resumedAt);
        }
    }

    /**
     * Syncs all segments that may exist only in the page cache, because this process's sync markers will claim that
     * everything before them is durable. Call it after {@link #replay}.
     */
    void forceUnsynced() throws IOException {
        for (SegmentLog.Segment segment : segments) {
            if (segment.end() > synced) {
                disk.force(LogFormat.name(segment.base));
            }
        }
    }

    /**
     * Truncates a torn tail and padding, and returns the position for new records, which is beyond any position that the log has
     * used.
     */
    long truncateTail() throws IOException {
        long next = end;
        for (long base : bases) {
            String name = LogFormat.name(base);
            long size = disk.size(name);
            next = Math.max(next, base + size);
            if (base >= end || end - base < LogFormat.HEADER_BYTES) {
                disk.delete(name);
            } else if (base + size > end) {
                disk.truncate(name, end - base);
            }
        }
        return next;
    }
}
