package io.covey.bucket.chunk;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.protocol.PayloadReader;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decodes the entries of a range in order. */
final class RunCursor {
    private final ChunkRange range;
    private final ChunkSource source;
    private final long readBytes;
    private final Supplier<PayloadReader> payloads;
    private final ArrayDeque<Chunk> chunks = new ArrayDeque<>();

    /** The shared chunks that the current chunk has referenced so far. */
    private final Map<Integer, byte[]> shared = new HashMap<>();

    private ByteReader in = new ByteReader(new byte[0]);
    private long sharedRun;
    private long position;
    private int diskBytes;
    private long chunkEnd;

    /** @param readBytes how much to request from the source at a time */
    RunCursor(ChunkRange range, ChunkSource source, long readBytes, Supplier<PayloadReader> payloads) {
        this.range = range;
        this.source = source;
        this.readBytes = readBytes;
        this.payloads = payloads;
        this.position = range.from();
    }

    /** Returns the next entry, or null if it is unavailable or the range has ended. Must not be called after that. */
    @Nullable
    SpilledEntry next() {
        if (position == range.to() || in.remaining() == 0 && !openChunk()) {
            return null;
        }
        int before = in.remaining();
        int flags = ChunkFormat.readFlags(in);
        long order = ChunkFormat.readOrder(flags, in);
        int[] ids = ListCodec.readInts(in);
        Message message =
                (flags & ChunkFormat.SHARED) == 0 ? Message.read(in) : sharedMessage(in.varInt(), in.varInt());
        diskBytes = before - in.remaining();
        position++;
        return message == null
                ? null
                : new SpilledEntry(message, flags & ~(ChunkFormat.SHARED | ChunkFormat.ORDERED), ids, order);
    }

    /** Returns the encoded size of the last entry. */
    int diskBytes() {
        return diskBytes;
    }

    /** Returns the end of the chunk with the last entry. */
    long chunkEnd() {
        return chunkEnd;
    }

    private boolean openChunk() {
        if (chunks.isEmpty()) {
            chunks.addAll(source.read(range.startingAt(position), readBytes));
        }
        Chunk chunk = chunks.poll();
        if (chunk == null) {
            return false;
        }
        in = new ByteReader(chunk.bytes()).with(payloads.get());
        ChunkFormat.Header header = ChunkFormat.readHeader(in);
        if (!chunk.range().run().equals(range.run())
                || header.firstPosition() > position
                || chunk.range().to() <= position) {
            throw new IllegalStateException("read " + chunk.range() + " instead of " + range.startingAt(position));
        }
        sharedRun = header.sharedRun();
        chunkEnd = chunk.range().to();
        shared.clear();
        for (long skipped = header.firstPosition(); skipped < position; skipped++) {
            skipEntry();
        }
        return true;
    }

    private void skipEntry() {
        int flags = ChunkFormat.readFlags(in);
        ChunkFormat.readOrder(flags, in);
        ListCodec.readInts(in);
        if ((flags & ChunkFormat.SHARED) == 0) {
            Message.read(in);
        } else {
            in.varInt();
            in.varInt();
        }
    }

    private @Nullable Message sharedMessage(int chunk, int offset) {
        byte[] bytes = shared.get(chunk);
        if (bytes == null) {
            List<Chunk> found = source.read(ChunkRange.at(new RunId(range.run().writer(), sharedRun), chunk), 1);
            if (found.isEmpty()) {
                return null;
            }
            bytes = found.get(0).bytes();
            shared.put(chunk, bytes);
        }
        return Message.read(ChunkFormat.sharedMessageAt(bytes, offset).with(payloads.get()));
    }
}
