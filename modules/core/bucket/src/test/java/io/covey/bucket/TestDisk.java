package io.covey.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.ChunkSource;
import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.QueueRead;
import io.covey.bucket.chunk.RunId;
import io.covey.protocol.PayloadReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Keeps every chunk that a bucket has written. */
public final class TestDisk implements ChunkSource {
    private final Map<RunId, NavigableMap<Long, Chunk>> runs = new HashMap<>();
    public long writtenBytes;
    public int reads;

    /** Selects the chunks that cannot be read. */
    public Predicate<ChunkRange> damaged = range -> false;

    /** Stores the chunks of the last batch, and checks that the backup has written the same. */
    void store(Bucket owner, Bucket backup) {
        List<Chunk> chunks = owner.takeChunks();
        List<Chunk> copies = backup.takeChunks();
        assertThat(copies).hasSameSizeAs(chunks);
        for (int i = 0; i < chunks.size(); i++) {
            Chunk chunk = chunks.get(i);
            ChunkRange range = chunk.range();
            assertThat(copies.get(i).range()).isEqualTo(range);
            assertThat(Arrays.equals(copies.get(i).bytes(), chunk.bytes()))
                    .as("equal chunks")
                    .isTrue();
            NavigableMap<Long, Chunk> run = runs.computeIfAbsent(range.run(), id -> new TreeMap<>());
            assertThat(run.higherKey(range.from()))
                    .as("no position is written twice")
                    .isNull();
            run.put(range.to(), chunk);
            writtenBytes += chunk.bytes().length;
        }
    }

    List<Chunk> all() {
        return runs.values().stream().flatMap(run -> run.values().stream()).toList();
    }

    /** Stores a chunk from a backup file. */
    void add(Chunk chunk) {
        assertThat(runs.computeIfAbsent(chunk.range().run(), id -> new TreeMap<>())
                        .put(chunk.range().to(), chunk))
                .as("no position is written twice")
                .isNull();
    }

    @Override
    public List<Chunk> read(ChunkRange range, long bytesMax) {
        reads++;
        List<Chunk> found = new ArrayList<>();
        long bytes = 0;
        for (Chunk chunk : Objects.requireNonNull(runs.get(range.run()))
                .tailMap(range.from(), false)
                .values()) {
            if (bytes >= bytesMax || chunk.range().from() >= range.to() || damaged.test(chunk.range())) {
                break;
            }
            found.add(chunk);
            bytes += chunk.bytes().length;
        }
        return found;
    }

    /** Returns the parts of the reads that succeed. */
    public List<QueuePart> execute(List<QueueRead> planned) {
        return planned.stream()
                .map(read -> read.execute(this, TestDisk::payloads))
                .filter(Objects::nonNull)
                .toList();
    }

    public @Nullable QueuePart skipUnreadable(QueueRead read) {
        return read.skipUnreadable(this, TestDisk::payloads);
    }

    private static PayloadReader payloads() {
        return new PayloadReader(Arrays::copyOfRange);
    }
}
