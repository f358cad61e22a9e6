package io.covey.cluster.transfer;

import com.hazelcast.core.HazelcastException;
import io.covey.bucket.Bucket;
import io.covey.bucket.model.BucketLimits;
import io.covey.protocol.ByteReader;
import io.covey.protocol.PayloadReader;
import io.covey.protocol.PayloadReferences;
import io.covey.protocol.SplicedBytes;
import io.covey.storage.format.PayloadPool;
import java.lang.ref.SoftReference;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Encodes and decodes a snapshot that names its large payloads by SHA-256. The receiver uses those that it has, and
 * fetches the others from the sender. Buckets share such payloads, so a snapshot with them can be too large for the free
 * heap. Thread-safe.
 */
public final class NamedPayloads {
    private static final int CHUNK_BYTES = 1 << 20;

    /** The first byte, which distinguishes it from the forms of {@code ReplicaCodec}. */
    private static final int WITHOUT_PAYLOADS = 0x7F;

    private static final int HEAD_CAPACITY = 256;

    private final BucketLimits limits;
    private final long inlineBytesMax;
    private final PayloadSource members;

    /** Arrays are compared by identity. */
    @SuppressWarnings("UndefinedEquals")
    private final Map<byte[], String> digests = Collections.synchronizedMap(new WeakHashMap<>());

    /** The payloads that other members may fetch, by digest. Soft, since the bucket may drop one before it is fetched. */
    private final Map<String, SoftReference<byte[]>> offered = new ConcurrentHashMap<>();

    /** What a transfer needs from the cluster. */
    public interface PayloadSource {
        /** Returns the name by which other members {@link #fetch} from this one. */
        String self();

        /**
         * Returns {@link NamedPayloads#chunk} of a member. Blocks, and throws {@link HazelcastException} if the member
         * does not respond.
         */
        byte[] fetch(String member, String digest, int offset);

        /** Starts a {@link #fetch}, so that several can be in flight. The result blocks and throws like it. */
        default Supplier<byte[]> start(String member, String digest, int offset) {
            return () -> fetch(member, digest, offset);
        }
    }

    /** @param inlineBytesMax up to this many bytes of large payloads stay in the snapshot, because a fetch can fail */
    public NamedPayloads(BucketLimits limits, long inlineBytesMax, PayloadSource members) {
        this.limits = limits;
        this.inlineBytesMax = inlineBytesMax;
        this.members = members;
    }

    /** Encodes a bucket. On the partition's thread, or while no batch may run. */
    public SplicedBytes encode(Bucket bucket) {
        List<byte[]> payloads = new ArrayList<>();
        SplicedBytes snapshot = bucket.distinctPayloadBytes() <= inlineBytesMax
                ? bucket.snapshot()
                : bucket.snapshot(new PayloadReferences(payloads));
        offered.values().removeIf(reference -> reference.refersTo(null));
        SplicedBytes bytes = new SplicedBytes(HEAD_CAPACITY);
        bytes.writer().u8(WITHOUT_PAYLOADS).string(members.self()).varInt(payloads.size());
        for (byte[] payload : payloads) {
            String digest = digest(payload);
            offered.put(digest, new SoftReference<>(payload));
            bytes.writer().varInt(payload.length).i64(PayloadPool.key(payload)).string(digest);
        }
        bytes.append(snapshot);
        return bytes;
    }

    /**
     * Decodes a bucket. Blocks while it fetches payloads; the sender responds without its partition threads, so two
     * members cannot deadlock.
     *
     * @throws HazelcastException if a payload cannot be fetched. The transfer must then be retried
     */
    public Bucket decode(byte[] bytes) {
        PayloadReader payloads = PayloadPool.payloadReader();
        ByteReader in = new ByteReader(bytes, 1, bytes.length - 1).with(payloads);
        String sender = in.string();
        for (int left = in.varInt(); left > 0; left--) {
            payloads.add(payload(sender, in.varInt(), in.i64(), in.string()));
        }
        return Bucket.restore(in, limits);
    }

    private byte[] payload(String sender, int length, long key, String digest) {
        byte[] known = PayloadPool.candidate(key);
        if (known != null && digest(known).equals(digest)) {
            return known;
        }
        byte[] payload = ChunkFetcher.fetch(members, sender, digest, length, CHUNK_BYTES);
        if (PayloadPool.key(payload) != key) {
            throw new HazelcastException("a fetched payload fails its checksum; member=" + sender);
        }
        PayloadPool.register(payload);
        // Another partition's thread may have fetched the same payload meanwhile.
        byte[] pooled = PayloadPool.candidate(key);
        return pooled != null && Arrays.equals(pooled, payload) ? pooled : payload;
    }

    /** Returns the chunk at this offset of a payload that {@link #encode} has named, or no bytes if this member no longer has it. */
    public byte[] chunk(String digest, int offset) {
        SoftReference<byte[]> reference = offered.get(digest);
        byte[] payload = reference == null ? null : reference.get();
        return payload == null
                ? new byte[0]
                : Arrays.copyOfRange(payload, offset, Math.min(payload.length, offset + CHUNK_BYTES));
    }

    private String digest(byte[] payload) {
        String digest = digests.get(payload);
        if (digest == null) {
            try {
                digest = HexFormat.of()
                        .formatHex(MessageDigest.getInstance("SHA-256").digest(payload));
            } catch (NoSuchAlgorithmException missing) {
                throw new IllegalStateException("every JDK has SHA-256", missing);
            }
            digests.put(payload, digest);
        }
        return digest;
    }
}
