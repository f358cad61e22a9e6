package io.covey.benchmarks;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * Appends chunks to segment files, and keeps eight bytes of index per chunk in the heap. The index is saved only on
 * close, so this is the best case for such a store: a real one would also have to recover from a crash.
 */
final class SegmentChunkStore implements ChunkStore {
    private static final int SEGMENT_BITS = 26;
    private static final int SEGMENT_BYTES = 1 << SEGMENT_BITS;
    private static final int LENGTH_BITS = 22;

    /** The locations of a queue's chunks: the position across all segments, followed by the length. */
    private static final class Locations {
        long[] values = new long[4];
        int size;

        void add(long location) {
            if (size == values.length) {
                values = Arrays.copyOf(values, size + size / 4 + 1);
            }
            values[size++] = location;
        }
    }

    private final Path directory;
    private final Map<Integer, Locations> queues = new HashMap<>();
    private final Map<Integer, FileChannel> segments = new HashMap<>();
    private final ByteBuffer pending = ByteBuffer.allocateDirect(1 << LENGTH_BITS);
    private final CRC32C checksum = new CRC32C();

    /** The position after the last chunk, including the pending ones. */
    private long end;

    SegmentChunkStore(Path directory) throws IOException {
        this.directory = directory;
        if (Files.exists(directory.resolve("index"))) {
            readIndex();
        }
    }

    @Override
    public void append(int queue, int index, byte[] chunk) throws IOException {
        queues.computeIfAbsent(queue, unused -> new Locations()).add(write(chunk));
    }

    private long write(byte[] chunk) throws IOException {
        int length = Integer.BYTES + chunk.length;
        if (end % SEGMENT_BYTES + length >= SEGMENT_BYTES) {
            startSegment();
        } else if (pending.remaining() < length) {
            writePending();
        }
        pending.putInt(checksum(chunk, 0)).put(chunk);
        end += length;
        return (end - length) << LENGTH_BITS | length;
    }

    private void startSegment() throws IOException {
        sync();
        end = (end / SEGMENT_BYTES + 1) * SEGMENT_BYTES;
    }

    private int checksum(byte[] bytes, int from) {
        checksum.reset();
        checksum.update(bytes, from, bytes.length - from);
        return (int) checksum.getValue();
    }

    private void writePending() throws IOException {
        pending.flip();
        while (pending.hasRemaining()) {
            segment(end).write(pending, (end - pending.remaining()) % SEGMENT_BYTES);
        }
        pending.clear();
    }

    private FileChannel segment(long position) throws IOException {
        int number = (int) (position >> SEGMENT_BITS);
        FileChannel segment = segments.get(number);
        if (segment == null) {
            segment = FileChannel.open(directory.resolve(number + ".seg"), CREATE, READ, WRITE);
            segments.put(number, segment);
        }
        return segment;
    }

    @Override
    public void sync() throws IOException {
        writePending();
        segment(end).force(false);
    }

    @Override
    public void read(int queue, Reader reader) throws IOException {
        Locations locations = queues.get(queue);
        for (int i = 0; locations != null && i < locations.size; i++) {
            if (!reader.accept(chunkAt(locations.values[i]))) {
                return;
            }
        }
    }

    private byte[] chunkAt(long location) throws IOException {
        long position = location >>> LENGTH_BITS;
        ByteBuffer record = ByteBuffer.allocate((int) (location & ((1 << LENGTH_BITS) - 1)));
        while (record.hasRemaining()) {
            if (segment(position).read(record, position % SEGMENT_BYTES + record.position()) < 0) {
                throw new IOException("truncated chunk; position=" + position);
            }
        }
        if (record.getInt(0) != checksum(record.array(), Integer.BYTES)) {
            throw new IOException("checksum mismatch; position=" + position);
        }
        return Arrays.copyOfRange(record.array(), Integer.BYTES, record.capacity());
    }

    @Override
    public void delete(int queue) {
        queues.remove(queue);
    }

    /** Copies all live chunks to new segments, and deletes the old segments. */
    @Override
    public void reclaim() throws IOException {
        startSegment();
        int firstKept = (int) (end >> SEGMENT_BITS);
        for (Locations locations : queues.values()) {
            for (int i = 0; i < locations.size; i++) {
                locations.values[i] = write(chunkAt(locations.values[i]));
            }
        }
        sync();
        for (int number = 0; number < firstKept; number++) {
            FileChannel segment = segments.remove(number);
            if (segment != null) {
                segment.close();
            }
            Files.deleteIfExists(directory.resolve(number + ".seg"));
        }
    }

    private void readIndex() throws IOException {
        try (DataInputStream in =
                new DataInputStream(new BufferedInputStream(Files.newInputStream(directory.resolve("index"))))) {
            end = in.readLong();
            for (int left = in.readInt(); left > 0; left--) {
                Locations locations = new Locations();
                queues.put(in.readInt(), locations);
                for (int chunks = in.readInt(); chunks > 0; chunks--) {
                    locations.add(in.readLong());
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        sync();
        try (DataOutputStream out =
                new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(directory.resolve("index"))))) {
            out.writeLong(end);
            out.writeInt(queues.size());
            for (Map.Entry<Integer, Locations> queue : queues.entrySet()) {
                out.writeInt(queue.getKey());
                out.writeInt(queue.getValue().size);
                for (int i = 0; i < queue.getValue().size; i++) {
                    out.writeLong(queue.getValue().values[i]);
                }
            }
        }
        for (FileChannel segment : segments.values()) {
            segment.close();
        }
    }
}
