package io.covey.cluster.transfer;

import com.hazelcast.core.HazelcastException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Supplier;

/** Fetches a snapshot, a tail or a large payload from another member, several chunks at a time. */
final class ChunkFetcher {
    /** The size of the chunks that are requested concurrently. */
    static final int WINDOW_BYTES = 3 << 19;

    private ChunkFetcher() {}

    /**
     * Blocks until all bytes have arrived. The sender responds without its partition threads, so two members cannot
     * deadlock.
     *
     * @param chunkBytes the size of the chunks in which the sender serves this id
     * @throws HazelcastException if a chunk is missing. The transfer must then be repeated
     */
    static byte[] fetch(NamedPayloads.PayloadSource members, String sender, String id, int length, int chunkBytes) {
        byte[] bytes = new byte[length];
        Queue<Supplier<byte[]>> inFlight = new ArrayDeque<>();
        long requested = 0;
        int received = 0;
        while (received < length) {
            for (; requested < length && inFlight.size() < WINDOW_BYTES / chunkBytes; requested += chunkBytes) {
                inFlight.add(members.start(sender, id, (int) requested));
            }
            byte[] chunk = inFlight.remove().get();
            if (chunk.length != Math.min(chunkBytes, length - received)) {
                throw new HazelcastException(
                        "bucket migration failed: the sender no longer has a part of it; member=" + sender);
            }
            System.arraycopy(chunk, 0, bytes, received, chunk.length);
            received += chunk.length;
        }
        return bytes;
    }
}
