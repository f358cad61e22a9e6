package io.covey.storage.log;

import io.covey.protocol.ByteWriter;
import io.covey.protocol.SplicedBytes;
import io.covey.storage.LogFormat;
import io.covey.storage.disk.Disk;
import io.covey.storage.disk.DiskReserve;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The append-only write-ahead log, shared by all partition threads. Its lock is held while bytes are copied or written
 * to the page cache, but never during an fsync.
 *
 * <p>{@link #append} buffers records, and {@link #flush} writes them together. If a write fails, the records stay
 * buffered, and the next flush truncates the partial write and rewrites them all. So each record keeps its position,
 * and the log has no holes.
 */
public final class SegmentLog {

    private static final int BUFFER_BYTES = 256 << 10;

    private static final byte[] NOTHING = {};
    private static final byte[] EMPTY_HEADER = new byte[LogFormat.RECORD_HEADER_BYTES];

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.storage.SegmentLog");

    /** One file of the log. */
    public static final class Segment {
        public final long base;
        private final long[] lastOfPartition;
        private volatile long end;
        private volatile boolean deleted;

        public Segment(long base, int partitions) {
            this.base = base;
            this.end = base;
            this.lastOfPartition = new long[partitions];
            Arrays.fill(lastOfPartition, -1);
        }

        /** Records the position of a partition's newest record. */
        public void recordPosition(int partition, long position) {
            lastOfPartition[partition] = position;
        }

        public void end(long position) {
            end = position;
        }

        public long end() {
            return end;
        }

        /** Returns whether compaction has begun to delete the file. */
        boolean isDeleted() {
            return deleted;
        }

        /** Returns the position of the partition's newest record in this segment, or -1. */
        long last(int partition) {
            return lastOfPartition[partition];
        }
    }

    private final Disk disk;
    private final int partitions;
    private final int segmentBytes;
    private final DiskReserve reserve;
    private final LogPadding padding;
    private final List<Segment> segments = new ArrayList<>();
    private final List<Disk.Output> unsynced = new ArrayList<>();
    private Disk.Output output;
    private SplicedBytes buffer = new SplicedBytes(BUFFER_BYTES);

    /** The log position up to which all records are in the files. */
    private volatile long written;

    /** The position at which the oldest segment starts. */
    private volatile long oldestBase;

    private volatile long activeBase;

    /** Whether the last write failed, so that the file may end with a partial record. */
    private boolean broken;

    /** The highest position passed to {@link #appendSynced}. */
    private long synced;

    private boolean rolled;
    private boolean namesChanged = true;

    /**
     * Starts a new segment after the recovered ones.
     *
     * @param kept the recovered segments, oldest first
     * @param base the position at which the new segment starts
     * @param before the position at which the recovered records end
     * @param reserve provides space for records when the device is full
     */
    public SegmentLog(
            Disk disk,
            int partitions,
            int segmentBytes,
            List<Segment> kept,
            long base,
            long before,
            DiskReserve reserve,
            LogPadding padding)
            throws IOException {
        this.disk = disk;
        this.partitions = partitions;
        this.reserve = reserve;
        this.padding = padding;
        this.segmentBytes = segmentBytes;
        segments.addAll(kept);
        output = begin(base, before);
        oldestBase = segments.get(0).base;
    }

    private Disk.Output begin(long base, long before) throws IOException {
        Disk.Output next = disk.create(LogFormat.name(base));
        try {
            byte[] header = LogFormat.header(base, before);
            next.write(header, 0, header.length);
        } catch (IOException failure) {
            next.close();
            disk.delete(LogFormat.name(base));
            throw failure;
        }
        Segment segment = new Segment(base, partitions);
        segment.end(base + LogFormat.HEADER_BYTES);
        segments.add(segment);
        activeBase = base;
        padding.clear();
        namesChanged = true;
        written = base + LogFormat.HEADER_BYTES;
        return next;
    }

    private Segment newest() {
        return segments.get(segments.size() - 1);
    }

    /**
     * Adds a record to the buffer. Its body is {@code head} followed by {@code rest}.
     *
     * @param partition the record's partition, or -1 if it concerns all
     */
    synchronized void append(int kind, int partition, ByteWriter head, byte[] rest, int restLength) {
        int length = head.size() + restLength;
        int at = beginRecord(head);
        byte[] bytes = buffer.writer().raw(rest, 0, restLength).array();
        int crc = LogFormat.recordCrc(kind, end(), bytes, at + LogFormat.RECORD_HEADER_BYTES, length);
        endRecord(at, kind, partition, length, crc);
    }

    /**
     * Adds a record with large payloads and writes the buffer, as one step: recovery reads a segment into memory, so a
     * segment must not collect several such records beyond its size. If the write fails, the record stays in the
     * buffer.
     *
     * @return the number of bytes written
     */
    synchronized int appendAndFlush(int kind, int partition, ByteWriter head, SplicedBytes rest) throws IOException {
        CRC32C body = new CRC32C();
        body.update(head.array(), 0, head.size());
        rest.writeTo(body::update);
        int at = beginRecord(head);
        buffer.append(rest);
        endRecord(at, kind, partition, head.size() + rest.length(), LogFormat.recordCrc(kind, end(), body));
        return flush();
    }

    /** Adds an empty record header and the first part of the body to the buffer. Returns the header's offset. */
    private int beginRecord(ByteWriter head) {
        int at = buffer.writer().size();
        buffer.writer().raw(EMPTY_HEADER).raw(head.array(), 0, head.size());
        return at;
    }

    private void endRecord(int at, int kind, int partition, int length, int crc) {
        LogFormat.putRecordHeader(buffer.writer().array(), at, kind, length, crc);
        long position = newest().end();
        newest().end(position + LogFormat.RECORD_HEADER_BYTES + length);
        if (partition >= 0) {
            newest().recordPosition(partition, position);
        }
    }

    /** Writes the buffer and returns its number of bytes. The records then survive a crash of this process. */
    synchronized int flush() throws IOException {
        return flush(reserve::writeLog);
    }

    /** A method of {@link DiskReserve} that runs a write, releasing reserved space if the device is full. */
    private interface ReserveWriter {
        void lend(long bytes, DiskReserve.RetryableWrite write) throws IOException;
    }

    private synchronized int flush(ReserveWriter lender) throws IOException {
        int bytes = buffer.length();
        if (bytes == 0) {
            return 0;
        }
        Segment segment = newest();
        write(lender);
        written += bytes;
        buffer = buffer.writer().array().length > 4 * BUFFER_BYTES ? new SplicedBytes(BUFFER_BYTES) : buffer.clear();
        if (written - segment.base >= segmentBytes) {
            roll(segment, lender);
        }
        return bytes;
    }

    private void write(ReserveWriter lender) throws IOException {
        try {
            lender.lend(buffer.length(), () -> {
                if (broken) {
                    truncateToWritten();
                }
                broken = true;
                buffer.writeTo(output::write);
                broken = false;
            });
        } catch (IOException failure) {
            broken = true; // also if the reserve rejected the write without attempting it
            throw failure;
        }
    }

    /** Removes a partial record and the padding from the active segment. */
    private void truncateToWritten() throws IOException {
        padding.clear();
        output.truncate(written - newest().base);
    }

    /**
     * Rolls the active segment early on a full disk, because compaction can delete only closed segments. Does so only
     * if the segment has at least the given size, or no more records can be written.
     *
     * @throws IOException if that fails and there is no other closed segment
     */
    synchronized void rollEarly(long bytesMin) throws IOException {
        boolean stuck = broken;
        try {
            var unused = flush(reserve::writeToStartCompaction);
        } catch (IOException diskFull) {
            if (segments.size() == 1) {
                throw diskFull;
            }
            LOG.debug("cannot roll the active log segment, compacting only the older ones", diskFull);
            return;
        }
        Segment newest = newest();
        long filled = written - newest.base - LogFormat.HEADER_BYTES;
        if (filled > 0 && (stuck || filled >= bytesMin)) {
            if (padding.highestEnd() > written) {
                truncateToWritten();
            }
            roll(newest, reserve::writeToStartCompaction);
        }
    }

    /**
     * Appends a sync marker, which states that all records before the given position are durable.
     *
     * @return the position up to which no further fsync is needed; it includes the marker if no other record was
     *     appended in between
     */
    synchronized long appendSynced(long position) {
        synced = Math.max(synced, position);
        boolean quiet = newest().end() == position;
        append(LogFormat.SYNCED, -1, new ByteWriter(8).i64(position), NOTHING, 0);
        return quiet ? newest().end() : position;
    }

    /**
     * Writes and syncs a sync marker at the start of the active segment, after earlier records may have been lost. The
     * marker makes recovery skip the lost records instead of truncating the log there.
     */
    public void markBegin() throws IOException {
        append(LogFormat.SYNCED, -1, new ByteWriter(8).i64(written()), NOTHING, 0);
        flush();
        sync();
    }

    /** Rolls to a new segment. If that fails, the active segment keeps growing. */
    private void roll(Segment full, ReserveWriter lender) {
        Disk.Output complete = output;
        try {
            lender.lend(LogFormat.HEADER_BYTES, () -> output = begin(full.end(), full.end()));
            unsynced.add(complete);
            rolled = true;
        } catch (IOException diskFull) {
            LOG.debug("cannot create a new log segment, continuing with the current one", diskFull);
        }
    }

    /**
     * Starts a new segment after a failed fsync; the earlier ones are never synced again. Discards the buffered
     * records, since all buckets will be rewritten as snapshots. Call it only on the sync thread.
     */
    void startOver() throws IOException {
        List<Disk.Output> left;
        synchronized (this) {
            Segment last = newest();
            Disk.Output current = output;
            if (broken) {
                truncateToWritten();
            }
            long end = written;
            // Lost padding looks like lost records, so the new snapshots must have later positions.
            long base = Math.max(last.end(), padding.highestEnd());
            reserve.writeToStartCompaction(LogFormat.HEADER_BYTES, () -> output = begin(base, end));
            last.end(end);
            buffer.clear();
            broken = false;
            left = new ArrayList<>(unsynced);
            left.add(current);
            unsynced.clear();
        }
        for (Disk.Output each : left) {
            each.close();
        }
    }

    /** Closes the newest file without writing or syncing anything. */
    synchronized void abandon() throws IOException {
        output.close();
    }

    /** Returns whether the log has rolled to a new segment since the last call. */
    synchronized boolean takeRolled() {
        boolean before = rolled;
        rolled = false;
        return before;
    }

    /** Returns whether the last write failed. */
    synchronized boolean isBroken() {
        return broken;
    }

    /** Returns the position after the last record, which may still be in the buffer. */
    synchronized long end() {
        return newest().end();
    }

    /** Returns the position up to which all records are in the files. */
    long written() {
        return written;
    }

    /** Returns the position at which the active segment starts. */
    long activeBase() {
        return activeBase;
    }

    /** Syncs all files. Only one thread at a time may call this. */
    void sync() throws IOException {
        synchronized (this) {
            if (!broken) {
                padding.beforeSync(output, newest().base, written);
            }
        }
        syncFiles();
    }

    private void syncFiles() throws IOException {
        List<Disk.Output> complete;
        Disk.Output current;
        boolean names;
        synchronized (this) {
            names = namesChanged;
            namesChanged = false;
            complete = new ArrayList<>(unsynced);
            current = output;
        }
        try {
            forceAll(complete, current);
            if (names) {
                disk.forceDirectory();
            }
        } catch (IOException failure) {
            synchronized (this) {
                namesChanged |= names;
            }
            throw failure;
        }
    }

    private void forceAll(List<Disk.Output> complete, Disk.Output current) throws IOException {
        for (Disk.Output each : complete) {
            each.force();
            each.close();
            synchronized (this) {
                unsynced.remove(each);
            }
        }
        current.force();
    }

    /** Returns the size of the files without the lock, which a write to a hung disk would hold. */
    long fileBytes() {
        return written - oldestBase;
    }

    /** Returns the bytes of all segments. */
    synchronized long bytes() {
        return newest().end() - segments.get(0).base;
    }

    /** Returns a position up to which this process has synced the log, or 0. */
    synchronized long synced() {
        return synced;
    }

    /** Returns the start positions of all segments, oldest first. */
    synchronized List<Long> bases() {
        return segments.stream().map(segment -> segment.base).toList();
    }

    /** Returns all segments, oldest first. */
    synchronized List<Segment> all() {
        return List.copyOf(segments);
    }

    /** Returns the position up to which a segment's records are in its file. */
    synchronized long writtenEnd(Segment segment) {
        return Math.min(segment.end(), written);
    }

    /** Rolls the segment if it is the active one, so that compaction can delete it. */
    synchronized void retire(Segment segment) throws IOException {
        if (segment == newest()) {
            rollEarly(0);
        }
    }

    /** Returns the closed segments, oldest first. */
    synchronized List<Segment> complete() {
        return List.copyOf(segments.subList(0, segments.size() - 1));
    }

    /**
     * Deletes the oldest segment. The caller must sync the directory first: if a power loss undid an earlier deletion
     * but not this one, recovery would find a hole in the log.
     */
    void deleteOldest() throws IOException {
        Segment oldest;
        synchronized (this) {
            oldest = segments.get(0);
        }
        oldest.deleted = true;
        disk.delete(LogFormat.name(oldest.base));
        synchronized (this) {
            segments.remove(oldest);
            oldestBase = segments.get(0).base;
        }
    }

    /** Writes and syncs all records and a final sync marker, then closes the file without padding. */
    void close() throws IOException {
        flush();
        synchronized (this) {
            if (padding.highestEnd() > written) {
                truncateToWritten();
            }
        }
        syncFiles();
        var unused = appendSynced(written());
        flush();
        syncFiles();
        synchronized (this) {
            output.close();
        }
    }
}
