package io.covey.cluster.transfer;

import com.hazelcast.core.HazelcastException;
import io.covey.protocol.ByteReader;
import io.covey.protocol.SplicedBytes;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Sends a large snapshot as a short reference, with which one receiver fetches it in small chunks. Hazelcast would copy
 * the whole snapshot into about ten new arrays, which takes several times as long as encoding it. Thread-safe.
 */
public final class StreamedSnapshots {
    /** Small enough that a chunk and its copies are not humongous objects for G1. Part of the protocol. */
    static final int CHUNK_BYTES = 192 << 10;

    /** The number of chunks that a receiver requests concurrently. */
    private static final int WINDOW_CHUNKS = ChunkFetcher.WINDOW_BYTES / CHUNK_BYTES;

    /** A snapshot is dropped if its receiver has not read from it for this long. */
    static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

    /** Replaces {@link #IDLE_NANOS_MAX} while the snapshots exceed their memory limit. */
    static final long IDLE_NANOS_WHEN_FULL = TimeUnit.SECONDS.toNanos(2);

    /** The first byte of a reference. It differs from those of {@code ReplicaCodec} and {@link NamedPayloads}. */
    private static final int REFERENCE = 0x7C;

    private static final String ID_PREFIX = "snapshot:";
    private static final int REFERENCE_CAPACITY = 128;
    private static final byte[] GONE = {};

    private final NamedPayloads.PayloadSource members;
    private final LongSupplier nanos;
    private final long bytesMax;
    private final Map<String, Outgoing> outgoing = new ConcurrentHashMap<>();

    private static final class Outgoing {
        private final SplicedBytes.Cursor bytes;
        private final int length;
        private final Map<Integer, byte[]> overtaken = new HashMap<>();
        private int offset;
        private volatile long readNanos;

        Outgoing(SplicedBytes snapshot, long nowNanos) {
            this.bytes = snapshot.cursor();
            this.length = snapshot.length();
            this.readNanos = nowNanos;
        }

        /** Returns each chunk once. Concurrent requests can overtake each other. */
        synchronized byte[] take(int wantedOffset, long nowNanos) {
            while (offset <= wantedOffset && offset < length && overtaken.size() < WINDOW_CHUNKS) {
                byte[] chunk = new byte[Math.min(CHUNK_BYTES, length - offset)];
                bytes.read(chunk);
                overtaken.put(offset, chunk);
                offset += chunk.length;
            }
            readNanos = nowNanos;
            return Objects.requireNonNullElse(overtaken.remove(wantedOffset), GONE);
        }

        synchronized boolean isComplete() {
            return offset == length && overtaken.isEmpty();
        }
    }

    public StreamedSnapshots(NamedPayloads.PayloadSource members, LongSupplier nanos, long bytesMax) {
        this.bytesMax = bytesMax;
        this.members = members;
        this.nanos = nanos;
    }

    /** Keeps a snapshot until it has been fetched once, and returns the reference to it. */
    public SplicedBytes offer(SplicedBytes snapshot) {
        String id = ID_PREFIX + UUID.randomUUID();
        SplicedBytes reference = new SplicedBytes(REFERENCE_CAPACITY);
        reference.writer().u8(REFERENCE).string(members.self()).string(id).varInt(snapshot.length());
        outgoing.put(id, new Outgoing(snapshot, nanos.getAsLong()));
        expire();
        return reference;
    }

    /** Returns whether the id of a requested payload names a snapshot. */
    public static boolean isId(String id) {
        return id.startsWith(ID_PREFIX);
    }

    /** Returns a chunk of an offered snapshot, or no bytes if it has expired or was fetched before. */
    public byte[] chunk(String id, int offset) {
        Outgoing snapshot = outgoing.get(id);
        byte[] chunk = snapshot == null ? GONE : snapshot.take(offset, nanos.getAsLong());
        if (snapshot != null && snapshot.isComplete()) {
            outgoing.remove(id);
        }
        return chunk;
    }

    /**
     * Fetches the snapshot that a reference names, and returns any other bytes unchanged. Blocks; the sender responds
     * without its partition threads, so two members cannot deadlock.
     *
     * @throws HazelcastException if the snapshot cannot be fetched. The transfer must then be repeated
     */
    public byte[] resolve(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        if (bytes.length == 0 || in.u8() != REFERENCE) {
            return bytes;
        }
        return ChunkFetcher.fetch(members, in.string(), in.string(), in.varInt(), CHUNK_BYTES);
    }

    /** Drops the snapshots of failed transfers. Call it periodically. */
    public void expire() {
        long bytes = outgoing.values().stream()
                .mapToLong(snapshot -> snapshot.length)
                .sum();
        long idleNanosMax = bytes > bytesMax ? IDLE_NANOS_WHEN_FULL : IDLE_NANOS_MAX;
        outgoing.values().removeIf(snapshot -> nanos.getAsLong() - snapshot.readNanos > idleNanosMax);
    }
}
