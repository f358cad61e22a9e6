package io.covey.bucket.queue;

import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkFormat;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.ChunkRanges;
import io.covey.bucket.chunk.RunId;
import io.covey.bucket.memory.RefCountedMessage;
import io.covey.protocol.ByteWriter;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Stores a message once if one spill moves it out of several queues. A shared chunk has only messages for the same set
 * of queues, so a queue that is never consumed retains no messages of the others.
 */
public final class SharedChunks {
    /** Sharing costs each consumer an extra read, so it must save at least this fraction of a chunk. */
    private static final int SAVING_DIVISOR = 8;

    private static final long HASH_FACTOR = 0x9E37_79B9_7F4A_7C15L;

    private final IdentityHashMap<RefCountedMessage, Location> locations = new IdentityHashMap<>();

    /** The values of {@link #locations} in a deterministic order. */
    private final List<Location> candidates = new ArrayList<>();

    private final List<ByteWriter> bodies = new ArrayList<>();
    private final List<ChunkRanges> referrers = new ArrayList<>();

    /** The queues that have a message and, once it is placed, where it is stored. */
    static final class Location {
        private final RefCountedMessage held;
        private long queuesHash;
        private int queues;
        private int chunk = -1;
        private int offset;

        private Location(RefCountedMessage held) {
            this.held = held;
        }

        int chunk() {
            return chunk;
        }

        int offset() {
            return offset;
        }
    }

    /** Records that the queue with this index spills the message. */
    public void count(RefCountedMessage held, int queue) {
        if (held.references() < 2) {
            return;
        }
        Location location = locations.get(held);
        if (location == null) {
            location = new Location(held);
            locations.put(held, location);
            candidates.add(location);
        }
        location.queues++;
        location.queuesHash = Long.rotateLeft((location.queuesHash + queue + 1) * HASH_FACTOR, Integer.SIZE);
    }

    /** Assigns the counted messages to chunks. Call it once, before {@link #find}. */
    public void place(int chunkBytes) {
        Map<Long, List<Location>> byQueues = new LinkedHashMap<>();
        for (Location location : candidates) {
            if (location.queues > 1) {
                byQueues.computeIfAbsent(location.queuesHash, first -> new ArrayList<>())
                        .add(location);
            }
        }
        for (List<Location> group : byQueues.values()) {
            long saved = group.stream()
                    .mapToLong(location -> (location.queues - 1L) * location.held.sizeBytes())
                    .sum();
            if (saved >= chunkBytes / SAVING_DIVISOR) {
                place(group, chunkBytes);
            }
        }
    }

    private void place(List<Location> group, int chunkBytes) {
        ByteWriter body = null;
        for (Location location : group) {
            if (body == null || body.size() >= chunkBytes) {
                body = new ByteWriter(location.held.sizeBytes());
                bodies.add(body);
                referrers.add(new ChunkRanges());
            }
            location.chunk = bodies.size() - 1;
            location.offset = body.size();
            location.held.message().write(body);
        }
    }

    /** Returns where the message is stored, or null if each queue stores its own copy. */
    @Nullable
    Location find(RefCountedMessage held) {
        Location location = bodies.isEmpty() ? null : locations.get(held);
        return location == null || location.chunk < 0 ? null : location;
    }

    /** Records that entries in this range reference a shared chunk. */
    void addReferrer(int chunk, ChunkRange range) {
        referrers.get(chunk).add(range);
    }

    /** Returns the shared chunks, once all referrers are known. */
    List<Chunk> chunks(RunId run) {
        List<Chunk> chunks = new ArrayList<>(bodies.size());
        for (int i = 0; i < bodies.size(); i++) {
            chunks.add(new Chunk(ChunkRange.at(run, i), ChunkFormat.sharedChunk(referrers.get(i), bodies.get(i))));
        }
        return chunks;
    }
}
