package io.covey.cluster.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hazelcast.core.HazelcastException;
import io.covey.bucket.ApplyContext;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.BucketLimits;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** A bucket with many bytes of large payloads is sent without them. */
class NamedPayloadsTest implements NamedPayloads.PayloadSource {
    private static final int BYTES = 2_500_000;
    private final NamedPayloads sender = new NamedPayloads(BucketLimits.DEFAULT, BYTES, this);
    private final NamedPayloads receiver = new NamedPayloads(BucketLimits.DEFAULT, BYTES, this);
    private final Bucket bucket = new Bucket(BucketLimits.DEFAULT);
    private UnaryOperator<byte[]> network = UnaryOperator.identity();
    private int fetchedBytes;

    @Override
    public String self() {
        return "sender";
    }

    @Override
    public byte[] fetch(String member, String digest, int offset) {
        byte[] chunk = network.apply(sender.chunk(digest, offset));
        fetchedBytes += chunk.length;
        return chunk;
    }

    /** Each test has its own seeds, since the pool of payloads is shared by the process. */
    private void retain(int... seeds) {
        List<Command> commands = new ArrayList<>();
        for (int seed : seeds) {
            byte[] payload = new byte[BYTES];
            new Random(seed).nextBytes(payload);
            commands.add(new Command.StoreRetained(
                    new Message("t" + seed, payload, QoS.AT_LEAST_ONCE, true, Properties.EMPTY, 0, Message.NEVER),
                    null));
        }
        assertThat(bucket.apply(
                        new Batch(new ShardAddress(1, 0), 1, 1, commands),
                        new ApplyContext(1, ApplyContext.STANDALONE_TERM, true, node -> true, 1)))
                .isInstanceOf(BatchOutcome.Applied.class);
    }

    @Test
    void theReceiverFetchesEachPayloadOnce() {
        retain(1, 2);
        byte[] bytes = sender.encode(bucket).toByteArray();
        assertThat(bytes.length).isLessThan(1_000);

        Bucket first = receiver.decode(bytes);
        assertThat(receiver.decode(bytes).digest()).isEqualTo(bucket.digest());
        assertThat(first.digest()).isEqualTo(bucket.digest());
        assertThat(fetchedBytes).isEqualTo(2 * BYTES);
    }

    @Test
    void fewPayloadBytesStayInTheSnapshot() {
        retain(4);

        assertThat(receiver.decode(sender.encode(bucket).toByteArray()).digest())
                .isEqualTo(bucket.digest());
        assertThat(fetchedBytes).isZero();
    }

    @Test
    void aMissingOrCorruptPayloadFailsTheTransfer() {
        retain(6, 7);
        byte[] bytes = sender.encode(bucket).toByteArray();

        network = chunk -> receiver.chunk("unknown", 0);
        assertThatThrownBy(() -> receiver.decode(bytes))
                .isInstanceOf(HazelcastException.class)
                .hasMessageContaining("no longer has");
        network = chunk -> new byte[chunk.length];
        assertThatThrownBy(() -> receiver.decode(bytes))
                .isInstanceOf(HazelcastException.class)
                .hasMessageContaining("checksum");
        network = UnaryOperator.identity();
        assertThat(receiver.decode(bytes).digest()).isEqualTo(bucket.digest());
    }
}
