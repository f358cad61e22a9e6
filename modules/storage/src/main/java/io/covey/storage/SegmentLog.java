package io.covey.storage;

import io.covey.protocol.ByteWriter;
import io.covey.protocol.SplicedBytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends records to the log. The threads of all partitions share it. Its lock is held while bytes are copied or written into the system's cache, but never
 * during a sync.
 *
 * <p>{@link #append} collects records in a buffer, and {@link #flush} writes them together. If a write fails, the buffer keeps its records. The next flush
 * then cuts off the part that got into the file, and writes all of them again. So each record keeps its position, and the log has no holes.
 */
final class SegmentLog {
    /** A segment ends with the record that takes it beyond this size. */
    static final int SEGMENT_BYTES = 16 << 20;

    private static final int BUFFER_BYTES = 256 << 10;

    /** On a full disk, a segment is completed early when it has a quarter of its size. */
    private static final int PART_FOR_ROOM = 4;

    private static final byte[] NOTHING = {};
    private static final byte[] EMPTY_HEADER = new byte[LogFormat.RECORD_HEADER_BYTES];

    private static final Logger LOG = LoggerFactory.getLogger(SegmentLog.class);

    /** One file of the log. */
    static final class Segment {
        final long base;
        private final long[] lastOfPartition;
        private long end;

        Segment(long base, int partitions) {
            this.base = base;
            this.end = base;
            this.lastOfPartition = new long[partitions];
            Arrays.fill(lastOfPartition, -1);
        }

        /** Notes the position of a partition's newest record. */
        void note(int partition, long position) {
            lastOfPartition[partition] = position;
        }

        void end(long position) {
            end = position;
        }

        long end() {
            return end;
        }

        /** The position of the partition's newest record in this segment, or -1. */
        long last(int partition) {
            return lastOfPartition[partition];
        }
    }

    private final Disk disk;
    private final int partitions;
    private final int segmentBytes;
    private final DiskReserve reserve;
    private final List<Segment> segments = new ArrayList<>();
    private final List<Disk.Output> unsynced = new ArrayList<>();
    private Disk.Output output;
    private SplicedBytes buffer = new SplicedBytes(BUFFER_BYTES);

    /** The log position up to which all records are in the files. */
    private long written;

    /** Whether the last write failed, so that the file may end with a part of a record. */
    private boolean broken;

    private boolean rolled;
    private boolean namesChanged = true;

    /**
     * Begins a new segment after those that recovery has read.
     *
     * @param kept the earlier segments, oldest first
     * @param base the position at which the new segment begins
     * @param before the position at which the records of the earlier segments end
     * @param reserve gives space for records when the device is full
     */
    SegmentLog(
            Disk disk,
            int partitions,
            int segmentBytes,
            List<Segment> kept,
            long base,
            long before,
            DiskReserve reserve)
            throws IOException {
        this.disk = disk;
        this.partitions = partitions;
        this.reserve = reserve;
        this.segmentBytes = segmentBytes;
        segments.addAll(kept);
        output = begin(base, before);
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
     * Adds a record with large payloads and writes the buffer, as one step: recovery reads a segment into memory, so a segment must not collect several such
     * records beyond its size. If the write fails, the record stays in the buffer.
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
            newest().note(partition, position);
        }
    }

    /** Writes the buffer and returns its number of bytes. The records then survive a crash of this process. */
    synchronized int flush() throws IOException {
        return flush(reserve::lend);
    }

    /** A method of {@link DiskReserve} that gives space for a write when the device is full. */
    private interface Lender {
        void lend(long bytes, DiskReserve.Write write) throws IOException;
    }

    private int flush(Lender lender) throws IOException {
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

    private void write(Lender lender) throws IOException {
        long base = newest().base;
        try {
            lender.lend(buffer.length(), () -> {
                if (broken) {
                    output.cut(written - base);
                }
                broken = true;
                buffer.writeTo(output::write);
                broken = false;
            });
        } catch (IOException failure) {
            broken = true; // also if the reserve did not even try to write
            throw failure;
        }
    }

    /**
     * Completes the newest segment early, because compaction can delete only complete segments and the disk is full. Does so only if the segment has a good
     * part of its size, or if no more records can be written.
     *
     * @throws IOException if that fails and there is no other complete segment
     */
    synchronized void completeForRoom() throws IOException {
        boolean stuck = broken;
        try {
            var unused = flush(reserve::lendToBegin);
        } catch (IOException noRoom) {
            if (segments.size() == 1) {
                throw noRoom;
            }
            LOG.debug("the newest log segment cannot be completed; older ones are compacted", noRoom);
            return;
        }
        Segment newest = newest();
        long filled = written - newest.base - LogFormat.HEADER_BYTES;
        if (filled > 0 && (stuck || filled >= segmentBytes / PART_FOR_ROOM)) {
            roll(newest, reserve::lendToBegin);
        }
    }

    /**
     * Adds a mark which says that all records before this position are on the device.
     *
     * @return the position up to which no further sync is needed; it includes the mark if no other record came before it
     */
    synchronized long appendSynced(long position) {
        boolean quiet = newest().end() == position;
        append(LogFormat.SYNCED, -1, new ByteWriter(8).i64(position), NOTHING, 0);
        return quiet ? newest().end() : position;
    }

    /**
     * Syncs a mark at the beginning of the newest segment, after records before it may have been lost. The mark lets recovery skip the lost records, instead
     * of cutting the log there.
     */
    void markBegin() throws IOException {
        var unused = appendSynced(written());
        flush();
        sync();
    }

    /** Begins the next segment. If that fails, the present one grows beyond its size. */
    private void roll(Segment full, Lender lender) {
        Disk.Output complete = output;
        try {
            lender.lend(LogFormat.HEADER_BYTES, () -> output = begin(full.end(), full.end()));
            unsynced.add(complete);
            rolled = true;
        } catch (IOException noRoom) {
            LOG.debug("no new log segment can be made; the last one goes on", noRoom);
        }
    }

    /**
     * Begins a new file after a sync has failed, and never syncs the earlier ones again. Drops the records in the buffer, since all buckets will be written
     * whole. Only the thread that syncs may call this.
     */
    void startOver() throws IOException {
        List<Disk.Output> left;
        synchronized (this) {
            Segment last = newest();
            Disk.Output current = output;
            if (broken) {
                current.cut(written - last.base);
            }
            long end = written;
            reserve.lendToBegin(LogFormat.HEADER_BYTES, () -> output = begin(last.end(), end));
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

    /** Whether a segment was completed since the last call. */
    synchronized boolean takeRolled() {
        boolean before = rolled;
        rolled = false;
        return before;
    }

    /** Whether the last write failed. */
    synchronized boolean isBroken() {
        return broken;
    }

    /** The position after the last record, which may still be in the buffer. */
    synchronized long end() {
        return newest().end();
    }

    /** The position up to which all records are in the files. */
    synchronized long written() {
        return written;
    }

    /** Syncs all files. Only one thread at a time may call this. */
    void sync() throws IOException {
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

    /** The bytes of all segments. */
    synchronized long bytes() {
        return newest().end() - segments.get(0).base;
    }

    /** The complete segments, oldest first. */
    synchronized List<Segment> complete() {
        return List.copyOf(segments.subList(0, segments.size() - 1));
    }

    /**
     * Deletes the oldest segment. Before that, syncs the directory, so that earlier deletions are final: if a loss of power undid one of them but not
     * this one, recovery would find a hole in the log.
     */
    void deleteOldest() throws IOException {
        Segment oldest;
        synchronized (this) {
            oldest = segments.get(0);
        }
        disk.forceDirectory();
        disk.delete(LogFormat.name(oldest.base));
        synchronized (this) {
            segments.remove(oldest);
        }
    }

    /** Writes and syncs all records and a mark that says so, then closes the file. */
    void close() throws IOException {
        flush();
        sync();
        var unused = appendSynced(written());
        flush();
        sync();
        synchronized (this) {
            output.close();
        }
    }
}
