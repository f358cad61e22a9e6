package io.covey.bucket.chunk;

import io.covey.bucket.model.UnknownFormatException;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The headers and flags of chunks, as specified in docs/internals/storage-format.md. */
public final class ChunkFormat {
    static final int QOS = 3;
    static final int RETAIN = 4;
    static final int UNLESS_OUTDATED = 8;

    /** The entry has a reference to a shared chunk in place of its message. */
    public static final int SHARED = 16;

    /** The entry may have been sent. Its Packet Identifier follows the flag byte, and is in the higher bits of the flags. */
    private static final int PARKED = 32;

    /** The entry has an order relative to broadcasts, which follows the flags. */
    static final int ORDERED = 64;

    private static final int VERSION = 1;
    private static final int HEADER_BYTES = 32;

    private ChunkFormat() {}

    /**
     * The header of a queue's chunk.
     *
     * @param sharedRun the number of the run with the shared chunks that the entries reference
     */
    record Header(long firstPosition, long sharedRun, List<Dependency> dependencies) {}

    /** A shared chunk, and the position of the last entry that references it. */
    record Dependency(long chunk, long lastPosition) {}

    /**
     * Returns an entry's delivery options as bits.
     *
     * @param sendState the Packet Identifier with which the entry may have been sent, plus 65,536 if it has its outcome,
     *     plus 131,072 if it is recalled
     */
    public static int flagsOf(QoS qos, boolean retain, boolean unlessOutdated, int sendState) {
        return qos.value()
                | (retain ? RETAIN : 0)
                | (unlessOutdated ? UNLESS_OUTDATED : 0)
                | (sendState == 0 ? 0 : PARKED | sendState << Byte.SIZE);
    }

    /** Writes an entry's flags, and its order relative to broadcasts unless that is 0. */
    public static ByteWriter writeFlags(int flags, long order, ByteWriter out) {
        out.u8(flags & 0xFF | (order == 0 ? 0 : ORDERED));
        if ((flags & PARKED) != 0) {
            out.varInt(flags >>> Byte.SIZE);
        }
        return order == 0 ? out : out.varLong(order);
    }

    /** Reads the order that follows these flags. */
    static long readOrder(int flags, ByteReader in) {
        return (flags & ORDERED) == 0 ? 0 : in.varLong();
    }

    static int readFlags(ByteReader in) {
        int flags = in.u8();
        return (flags & PARKED) == 0 ? flags : flags | in.varInt() << Byte.SIZE;
    }

    /**
     * Returns a queue's chunk.
     *
     * @param dependencies maps each referenced shared chunk to the position of the last entry that references it
     */
    public static byte[] queueChunk(
            long firstPosition, RunId shared, Map<Integer, Long> dependencies, ByteWriter entries) {
        ByteWriter header = new ByteWriter(HEADER_BYTES).u8(VERSION).varLong(firstPosition);
        header.varInt(dependencies.size());
        if (!dependencies.isEmpty()) {
            header.varLong(shared.number());
            dependencies.forEach((chunk, last) -> header.varInt(chunk).varLong(last - firstPosition));
        }
        return concatenate(header, entries);
    }

    public static byte[] sharedChunk(ChunkRanges referrers, ByteWriter messages) {
        ByteWriter encoded = new ByteWriter(HEADER_BYTES);
        referrers.write(encoded);
        return concatenate(new ByteWriter(HEADER_BYTES).u8(VERSION).blob(encoded.toByteArray()), messages);
    }

    private static byte[] concatenate(ByteWriter first, ByteWriter second) {
        byte[] bytes = new byte[first.size() + second.size()];
        System.arraycopy(first.array(), 0, bytes, 0, first.size());
        System.arraycopy(second.array(), 0, bytes, first.size(), second.size());
        return bytes;
    }

    /** Reads the header of a queue's chunk, and leaves the reader at the first entry. */
    static Header readHeader(ByteReader in) {
        long first = checkVersion(in).varLong();
        int count = ListCodec.count(in);
        long sharedRun = count == 0 ? 0 : in.varLong();
        List<Dependency> dependencies = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            dependencies.add(new Dependency(in.varInt(), first + in.varLong()));
        }
        return new Header(first, sharedRun, dependencies);
    }

    static long firstPosition(byte[] queueChunk) {
        return checkVersion(new ByteReader(queueChunk)).varLong();
    }

    static List<ChunkRange> dependencies(Chunk chunk) {
        Header header = readHeader(new ByteReader(chunk.bytes()));
        if (header.dependencies().isEmpty()) {
            return List.of();
        }
        RunId shared = new RunId(chunk.range().run().writer(), header.sharedRun());
        return header.dependencies().stream()
                .filter(dependency -> dependency.lastPosition() >= chunk.range().from())
                .map(dependency -> ChunkRange.at(shared, dependency.chunk()))
                .toList();
    }

    static ChunkRanges referrers(byte[] sharedChunk) {
        return ChunkRanges.read(
                new ByteReader(checkVersion(new ByteReader(sharedChunk)).blob()));
    }

    /** Returns a reader for the message at this offset after the header of a shared chunk. */
    public static ByteReader sharedMessageAt(byte[] sharedChunk, int offset) {
        ByteReader in = checkVersion(new ByteReader(sharedChunk));
        int referrerBytes = in.varInt();
        int start = sharedChunk.length - in.remaining() + referrerBytes + offset;
        return new ByteReader(sharedChunk, start, sharedChunk.length - start);
    }

    private static ByteReader checkVersion(ByteReader in) {
        int version = in.u8();
        if (version != VERSION) {
            throw new UnknownFormatException("a chunk of queued messages", version, VERSION);
        }
        return in;
    }
}
