package io.covey.bucket.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.Bucket;
import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DelayedCommand;
import io.covey.bucket.model.DelayedMessage;
import io.covey.protocol.ByteReader;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.SplicedBytes;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A snapshot is outside the memory account, so it must be small even if one client has filled its bucket. */
class SnapshotMemoryTest {
    private static final int MESSAGES = 200;
    private final TestBucket bucket = new TestBucket();

    @ParameterizedTest
    @ValueSource(ints = {16, 256, 1_000, 30_000})
    void delayedMessagesAreNotCopied(int size) {
        store(size, message -> new DelayedCommand.Store(new DelayedMessage("p", "", "", message), 60, MESSAGES, null));

        assertThat(snapshotBufferBytes()).isLessThan(MESSAGES * 150);
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 30_000})
    void queuedMessagesAreNotCopied(int size) {
        long epoch = bucket.connect("device").epoch();
        store(
                size,
                message -> new Command.EnqueueRetained(
                        "device",
                        epoch,
                        List.of(new Command.EnqueueRetained.Item(message, QoS.AT_LEAST_ONCE, true, new int[0]))));

        assertThat(snapshotBufferBytes()).isLessThan(MESSAGES * 500);
    }

    @ParameterizedTest
    @ValueSource(ints = {16, 500, 2_000, 30_000})
    void onlyShortRetainedMessagesAreCopied(int size) {
        store(size, message -> new Command.StoreRetained(message, null));

        assertThat(snapshotBufferBytes()).isLessThan(MESSAGES * 1_500);
    }

    private void store(int size, Function<Message, Command> command) {
        bucket.batch(IntStream.range(0, MESSAGES)
                .mapToObj(i -> bucket.message("t/" + i, "x".repeat(size), QoS.AT_LEAST_ONCE))
                .map(command)
                .toArray(Command[]::new));
        bucket.batch(new Command.Tick()); // replaces the results in the retry cache
        assertThat(bucket.owner.snapshot().length()).isGreaterThan(MESSAGES * size);
    }

    private int snapshotBufferBytes() {
        int capacity = bucket.owner.snapshotCapacity();
        SplicedBytes snapshot = bucket.owner.snapshot();
        assertThat(Bucket.restore(new ByteReader(snapshot.toByteArray()), bucket.limits)
                        .digest())
                .isEqualTo(bucket.owner.digest());
        assertThat(snapshot.writer().array().length)
                .as("the buffer has not grown")
                .isEqualTo(capacity);
        return snapshot.writer().array().length;
    }
}
