package io.covey.cluster.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hazelcast.core.HazelcastException;
import io.covey.protocol.Message;
import io.covey.protocol.PayloadReferences;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.SplicedBytes;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class StreamedSnapshotsTest {
    private static final int BYTES_MAX = 8 << 20;

    private final Random order = new Random(1);
    private long nanos;
    private int largestChunk;

    private final StreamedSnapshots snapshots = new StreamedSnapshots(
            new NamedPayloads.PayloadSource() {
                @Override
                public String self() {
                    return "sender";
                }

                @Override
                public byte[] fetch(String member, String id, int offset) {
                    byte[] chunk = snapshots.chunk(id, offset);
                    largestChunk = Math.max(largestChunk, chunk.length);
                    return chunk;
                }

                /** Some requests overtake the earlier ones. */
                @Override
                public Supplier<byte[]> start(String member, String id, int offset) {
                    byte[] early = order.nextBoolean() ? fetch(member, id, offset) : null;
                    return () -> early == null ? fetch(member, id, offset) : early;
                }
            },
            () -> nanos,
            BYTES_MAX);

    /** Mixes inline bytes with spliced payloads, some of which are longer than a chunk. */
    private static SplicedBytes snapshot(Random random) {
        SplicedBytes bytes = SplicedBytes.forSnapshot(16, new PayloadReferences());
        bytes.writer().u8(1);
        for (int i = random.nextInt(40); i > 0; i--) {
            byte[] payload = new byte[random.nextInt(1 << random.nextInt(20))];
            random.nextBytes(payload);
            if (random.nextBoolean()) {
                bytes.writer().raw(payload);
            } else {
                new Message("t", payload, QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 0, Message.NEVER)
                        .write(bytes.writer());
            }
        }
        return bytes;
    }

    @Test
    void theReceiverGetsTheSameBytesInSmallChunks() {
        for (int seed = 0; seed < 50; seed++) {
            SplicedBytes snapshot = snapshot(new Random(seed));

            byte[] reference = snapshots.offer(snapshot).toByteArray();

            assertThat(reference.length).isLessThan(128);
            assertThat(snapshots.resolve(reference)).as("seed " + seed).isEqualTo(snapshot.toByteArray());
        }
        assertThat(largestChunk).isEqualTo(StreamedSnapshots.CHUNK_BYTES);
    }

    @Test
    void theSenderDropsASnapshotOnceItIsFetched() {
        byte[] reference = snapshots.offer(snapshot(new Random(1))).toByteArray();
        snapshots.resolve(reference);

        assertThatThrownBy(() -> snapshots.resolve(reference)).isInstanceOf(HazelcastException.class);
    }

    @Test
    void theSenderDropsASnapshotThatIsNeverFetched() {
        byte[] abandoned = snapshots.offer(snapshot(new Random(1))).toByteArray();
        nanos += StreamedSnapshots.IDLE_NANOS_MAX;
        byte[] recent = snapshots.offer(snapshot(new Random(2))).toByteArray();
        nanos++;

        snapshots.expire();

        assertThatThrownBy(() -> snapshots.resolve(abandoned)).isInstanceOf(HazelcastException.class);
        assertThat(snapshots.resolve(recent)).isEqualTo(snapshot(new Random(2)).toByteArray());
    }

    @Test
    void abandonedSnapshotsAreDroppedEarlyAtTheMemoryLimit() {
        byte[] abandoned = snapshots.offer(snapshot(new Random(1))).toByteArray();
        nanos += StreamedSnapshots.IDLE_NANOS_WHEN_FULL + 1;
        SplicedBytes large = new SplicedBytes(BYTES_MAX);
        large.writer().raw(new byte[BYTES_MAX]);

        byte[] recent = snapshots.offer(large).toByteArray();

        assertThatThrownBy(() -> snapshots.resolve(abandoned)).isInstanceOf(HazelcastException.class);
        assertThat(snapshots.resolve(recent)).hasSize(BYTES_MAX);
    }

    @Test
    void otherBytesAreUnchanged() {
        byte[] plain = {14, 1, 2};

        assertThat(snapshots.resolve(plain)).isSameAs(plain);
        assertThat(snapshots.resolve(new byte[0])).isEmpty();
    }
}
