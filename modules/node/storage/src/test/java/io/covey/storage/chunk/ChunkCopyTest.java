package io.covey.storage.chunk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.bucket.batch.Spill;
import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.ChunkRanges;
import io.covey.bucket.chunk.RunId;
import io.covey.storage.Durability;
import io.covey.storage.ExpectedChunks;
import io.covey.storage.MemoryDisk;
import io.covey.storage.StorageSettings;
import io.covey.storage.recovery.SpillNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Copies chunks from suppliers that fail, have only some of them, or respond with nonsense. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ChunkCopyTest {
    private final ExpectedChunks intact = new ExpectedChunks();
    private final ChunkStore target = ChunkStore.none(1);
    private ChunkRanges wanted;
    private int requests;

    private interface Response {
        List<Chunk> to(List<ChunkRange> ranges) throws IOException;
    }

    @BeforeEach
    void spill() {
        try (SpillNode node = new SpillNode(new MemoryDisk(), 1, StorageSettings.of(Durability.OS), 1, intact)) {
            node.subscribe(0);
            for (int i = 0; i < 3; i++) {
                node.publish(0, "a", 10, 300, null);
                node.publish(0, SpillNode.ALL, 10, 300, new Spill(0, 1_000));
            }
            node.consume(0, "a", 1); // so that a range starts inside a chunk
            wanted = node.referenced(0);
        }
    }

    private ChunkSupplier supplier(Response response) {
        return new ChunkSupplier() {
            @Override
            public List<Chunk> fetch(int partition, List<ChunkRange> ranges, long bytesMax) throws IOException {
                requests++;
                return response.to(ranges);
            }

            @Override
            public void hold(int partition) {}
        };
    }

    /** Returns a supplier that has only some chunks, and responds with one at a time. */
    private ChunkSupplier having(Predicate<ChunkRange> has) {
        return supplier(ranges -> ranges.stream()
                .map(range -> intact.fetch(0, List.of(range), 1).get(0))
                .filter(chunk -> has.test(chunk.range()))
                .limit(1)
                .toList());
    }

    private ChunkCopy copy(ChunkSupplier... suppliers) {
        PartitionChunks chunks = target.of(0);
        ChunkCopy copy = new ChunkCopy(0, chunks.lacking(wanted), List.of(suppliers), chunks::has);
        for (List<Chunk> next = copy.next(2_000); !next.isEmpty(); next = copy.next(2_000)) {
            chunks.addCopies(next);
        }
        assertThat(intact.unreadable(0, wanted, target).list())
                .isEqualTo(copy.unavailable().list());
        return copy;
    }

    @Test
    void aSupplierThatFailsIsNotQueriedAgain() {
        ChunkSupplier failing = supplier(ranges -> {
            throw new IOException("timeout");
        });

        ChunkCopy copy = copy(failing, intact);

        assertThat(copy.unavailable().list()).isEmpty();
        assertThat(copy.failure()).hasMessage("timeout");
        assertThat(requests).isOne();
    }

    @Test
    void suppliersWithoutTheChunksAreNotAFailure() {
        ChunkCopy copy = copy(having(range -> false), having(range -> false));

        assertThat(copy.unavailable().list()).isEqualTo(wanted.list());
        assertThat(copy.failure()).isNull();
    }

    @Test
    void incompleteSuppliersComplementEachOther() {
        ChunkCopy copy = copy(having(range -> range.to() % 2 == 0), having(range -> range.to() % 2 == 1));

        assertThat(copy.unavailable().list()).isEmpty();
    }

    @Test
    void aChunkIsNotCopiedWithoutItsSharedChunksAndALaterCopyFetchesOnlyTheRest() {
        ChunkRanges left = copy(having(range -> !range.run().isShared())).unavailable();
        assertThat(left.messages()).isPositive().isLessThan(wanted.messages());

        List<ChunkRange> requested = new ArrayList<>();
        ChunkCopy resumed = copy(supplier(ranges -> {
            requested.addAll(ranges);
            return intact.fetch(0, ranges, Long.MAX_VALUE);
        }));

        assertThat(resumed.unavailable().list()).isEmpty();
        assertThat(requested)
                .doesNotHaveDuplicates()
                .allMatch(range -> range.run().isShared() || left.covers(range));
    }

    static Stream<Named<UnaryOperator<Chunk>>> nonsense() {
        return Stream.of(
                Named.of("another run", chunk -> new Chunk(new ChunkRange(new RunId(7, 7), 0, 1), chunk.bytes())),
                Named.of(
                        "an empty range",
                        chunk -> chunk.startingAt(chunk.range().to())),
                Named.of("no bytes", chunk -> new Chunk(chunk.range(), new byte[0])),
                Named.of("an unknown format", chunk -> new Chunk(chunk.range(), new byte[] {99, 0, 0})),
                Named.of("a truncated header", chunk -> new Chunk(chunk.range(), Arrays.copyOf(chunk.bytes(), 2))),
                Named.of("later messages", chunk -> new Chunk(chunk.range(), new byte[] {1, 127, 0})));
    }

    @ParameterizedTest
    @MethodSource("nonsense")
    void nonsenseIsRejectedAndTheNextSupplierIsUsed(UnaryOperator<Chunk> distortion) {
        ChunkSupplier confused = supplier(ranges ->
                intact.fetch(0, ranges, Long.MAX_VALUE).stream().map(distortion).toList());

        ChunkCopy copy = copy(confused, intact);

        assertThat(copy.unavailable().list()).isEmpty();
        assertThat(copy.failure()).isNotNull();
        assertThat(requests).isOne();
    }

    @Test
    void aResponseWithAnyFlippedByteOrWithoutItsEndFailsItsChecksum() throws IOException {
        List<Chunk> chunks = intact.fetch(0, wanted.first(1), Long.MAX_VALUE).subList(0, 1);
        byte[] encoded = ChunkCodec.encode(chunks);
        assertThat(ChunkCodec.decode(encoded)).usingRecursiveComparison().isEqualTo(chunks);

        for (int i = 0; i < encoded.length; i += 3) {
            byte[] flipped = encoded.clone();
            flipped[i] ^= 1;
            byte[] truncated = Arrays.copyOf(encoded, i);
            assertThatThrownBy(() -> ChunkCodec.decode(flipped)).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> ChunkCodec.decode(truncated)).isInstanceOf(IOException.class);
        }
    }
}
