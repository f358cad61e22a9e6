package io.covey.cluster;

import io.covey.bucket.batch.AppliedBatch;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.bucket.batch.ReplicationStep;
import io.covey.protocol.ByteReader;
import io.covey.protocol.SplicedBytes;
import io.covey.storage.FileNames;
import io.covey.storage.format.PayloadPool;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The latest batches of a large replica, with which an older copy on another node catches up (ADR 0026). A write buffer
 * always has the last few, because a node's failure is noticed only after it has missed them. While the tail is
 * {@linkplain #record recording}, the buffer overflows into a file. Thread-safe.
 */
public final class ReplicaTail {
    private static final int BUFFER_BYTES_MIN = 64 << 10;

    /** The buffer may take this fraction of its bucket's size. */
    private static final int BUCKET_BYTES_PER_BUFFER_BYTE = 128;

    /** The estimated heap size of a buffered batch without its commands. */
    private static final int ENTRY_BYTES = 192;

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaTail.class);

    private final Path directory;
    private final ArrayDeque<Entry> buffer = new ArrayDeque<>();

    /** The blocks of the file, by the batch count of the version that they follow. */
    private final NavigableMap<Long, Block> blocks = new TreeMap<>();

    private @Nullable FileChannel file;
    private @Nullable ReplicaVersion end;
    private long bufferBytes;
    private volatile long fileBytes;
    private boolean recording;

    @SuppressWarnings("ArrayRecordComponent") // shared with the log, and never changed
    private record Entry(ReplicationStep step, byte[] batch, int length) {}

    private record Block(long offset, int length, int batches) {}

    /** Consecutive batches in the encoding of {@link AppliedBatch}. */
    public record Batches(int count, SplicedBytes bytes) {}

    public ReplicaTail(Path directory) {
        this.directory = directory;
    }

    /** Keeps all batches from now on, until they exceed their bucket or the tail is {@linkplain #clear cleared}. */
    public synchronized void record() {
        recording = true;
    }

    /**
     * Adds a batch that the replica has. A retried batch is ignored.
     *
     * @param batch must not change afterwards
     * @param bucketBytes the estimated size of the bucket
     */
    public synchronized void add(ReplicationStep step, byte[] batch, int length, long bucketBytes) {
        if (!advance(step)) {
            return;
        }
        buffer.add(new Entry(step, batch, length));
        bufferBytes += ENTRY_BYTES + (long) batch.length;
        long bufferBytesMax = Math.max(BUFFER_BYTES_MIN, bucketBytes / BUCKET_BYTES_PER_BUFFER_BYTE);
        if (recording && bufferBytes > bufferBytesMax) {
            flush(bucketBytes);
        }
        while (bufferBytes > bufferBytesMax) {
            bufferBytes -= ENTRY_BYTES + (long) buffer.remove().batch.length;
        }
    }

    /** Like {@link #add}, for a batch with large payloads. It is never buffered, so it is only encoded while recording. */
    public synchronized void addLarge(ReplicationStep step, Supplier<SplicedBytes> batch, long bucketBytes) {
        if (!advance(step)) {
            return;
        }
        flush(bucketBytes);
        if (recording) {
            SplicedBytes bytes = new SplicedBytes(ENTRY_BYTES);
            step.write(bytes.writer());
            bytes.append(batch.get());
            write(step, new Batches(1, bytes), bucketBytes);
        }
    }

    /** Moves the end past a new batch, and returns false for one that the tail has passed. */
    private boolean advance(ReplicationStep step) {
        if (end != null && !end.precedes(step)) {
            if (step.after().compareTo(end.version()) <= 0) {
                return false;
            }
            dropBatches(); // the replica was replaced
        }
        end = ReplicaVersion.after(step);
        return true;
    }

    private void flush(long bucketBytes) {
        if (recording && !buffer.isEmpty()) {
            write(buffer.element().step, encode(buffer), bucketBytes);
        }
        buffer.clear();
        bufferBytes = 0;
    }

    private static Batches encode(Collection<Entry> entries) {
        SplicedBytes bytes = new SplicedBytes(
                entries.stream().mapToInt(each -> each.length + ENTRY_BYTES).sum());
        for (Entry entry : entries) {
            entry.step.write(bytes.writer());
            bytes.writer().raw(entry.batch, 0, entry.length);
        }
        return new Batches(entries.size(), bytes);
    }

    private void write(ReplicationStep first, Batches batches, long bucketBytes) {
        int length = batches.bytes.length();
        if (fileBytes + length > bucketBytes) {
            clear(); // a snapshot is cheaper now
            return;
        }
        try {
            if (file == null) {
                file = FileChannel.open(
                        Files.createTempFile(directory, "tail", FileNames.UNFINISHED),
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
            }
            FileChannel out = file;
            batches.bytes.writeTo(Channels.newOutputStream(out)::write);
            blocks.put(first.before().number(), new Block(fileBytes, length, batches.count));
            fileBytes = out.position();
        } catch (IOException failure) {
            fail(failure);
        }
    }

    private void fail(IOException failure) {
        LOG.info(
                "cannot use the tail of a partition, so a returning node copies the whole replica; cause={}",
                failure.toString());
        clear();
    }

    /** Returns the batches that lead from one state to another, or null if any is missing or the states have diverged. */
    public synchronized @Nullable Batches between(ReplicaVersion from, ReplicaVersion to) {
        if (from.equals(to)) {
            return encode(List.of());
        }
        if (!to.equals(end)) {
            return null;
        }
        List<Entry> buffered =
                buffer.stream().dropWhile(each -> !from.precedes(each.step)).toList();
        if (!buffered.isEmpty()) {
            return encode(buffered);
        }
        Long first = blocks.floorKey(from.version().number());
        try {
            return first == null
                    ? null
                    : read(from, List.copyOf(blocks.tailMap(first).values()));
        } catch (IOException failure) {
            fail(failure);
            return null;
        }
    }

    private @Nullable Batches read(ReplicaVersion from, List<Block> wanted) throws IOException {
        SplicedBytes bytes = new SplicedBytes(ENTRY_BYTES);
        byte[] head = read(wanted.get(0));
        ByteReader in = new ByteReader(head).with(PayloadPool.payloadReader());
        int count = wanted.stream().mapToInt(Block::batches).sum();
        while (in.remaining() > 0 && !from.precedes(ReplicationStep.read(in.duplicate()))) {
            var unused = AppliedBatch.read(in);
            count--;
        }
        if (in.remaining() == 0) {
            return null;
        }
        bytes.writer().raw(head, head.length - in.remaining(), in.remaining());
        for (Block block : wanted.subList(1, wanted.size())) {
            bytes.writer().raw(read(block));
        }
        Batches rest = encode(buffer);
        bytes.append(rest.bytes);
        return new Batches(count + rest.count, bytes);
    }

    private byte[] read(Block block) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(block.length);
        while (bytes.hasRemaining()) {
            if (Objects.requireNonNull(file).read(bytes, block.offset + bytes.position()) < 0) {
                throw new EOFException("the file is too short");
            }
        }
        return bytes.array();
    }

    /** Returns the size of the file. Does not block. */
    public long fileBytes() {
        return fileBytes;
    }

    /** Stops recording, and deletes the file. The buffer stays. */
    public synchronized void stopRecording() {
        recording = false;
        blocks.clear();
        fileBytes = 0;
        FileChannel open = file;
        file = null;
        try {
            if (open != null) {
                open.close();
            }
        } catch (IOException failure) {
            LOG.debug("cannot close the tail of a partition", failure);
        }
    }

    /** Stops recording, and releases all batches. */
    public synchronized void clear() {
        stopRecording();
        buffer.clear();
        bufferBytes = 0;
        end = null;
    }

    private void dropBatches() {
        boolean wasRecording = recording;
        clear();
        recording = wasRecording;
    }
}
