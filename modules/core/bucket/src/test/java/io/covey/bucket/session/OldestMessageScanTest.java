package io.covey.bucket.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.protocol.QoS;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class OldestMessageScanTest {
    private final TestBucket bucket = new TestBucket();

    private long queueFor(String clientId) {
        bucket.advanceSeconds(1);
        bucket.subscribe(clientId, bucket.connect(clientId).epoch(), clientId, QoS.AT_LEAST_ONCE);
        bucket.publish(clientId, "v");
        return bucket.nowMillis;
    }

    @Test
    void eachCallScansOneSliceAndNeverReportsARemovedMessage() {
        bucket.batch(IntStream.range(0, 2 * OldestMessageScan.SLICE_SESSIONS)
                .mapToObj(i -> new Command.OpenSession(
                        "c" + i, TestBucket.SHARD_A, false, 60, 10, null, Command.OpenSession.IMMEDIATE))
                .toArray(Command[]::new));
        long oldest = queueFor("last");
        long newer = queueFor("c0");

        assertThat(LongStream.generate(bucket.owner::oldestQueuedAtMillis)
                        .limit(4)
                        .toArray())
                .containsExactly(newer, newer, oldest, oldest);

        bucket.open("last", true, 60);
        assertThat(bucket.owner.oldestQueuedAtMillis()).isEqualTo(newer);
    }
}
