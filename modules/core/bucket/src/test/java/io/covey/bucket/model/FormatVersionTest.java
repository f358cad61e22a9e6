package io.covey.bucket.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.bucket.Redistribution;
import io.covey.bucket.TestBucket;
import io.covey.bucket.batch.MemoryPressure;
import io.covey.bucket.batch.ReplicationStep;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FormatVersionTest {
    private final TestBucket bucket = new TestBucket(BucketLimits.DEFAULT);

    private int formatAfterBatchAt(int clusterVersion) {
        bucket.format = clusterVersion;
        bucket.tick();
        assertThat(bucket.backup.format()).isEqualTo(bucket.owner.format());
        return bucket.owner.snapshot().toByteArray()[0];
    }

    @Test
    void replicasFollowTheClusterVersionAndNeverGoBack() {
        assertThat(formatAfterBatchAt(FormatVersion.OLDEST)).isEqualTo(FormatVersion.OLDEST);
        assertThat(formatAfterBatchAt(FormatVersion.NEWEST)).isEqualTo(FormatVersion.NEWEST);
        assertThat(formatAfterBatchAt(FormatVersion.OLDEST)).isEqualTo(FormatVersion.NEWEST);
    }

    @ParameterizedTest
    @ValueSource(ints = {FormatVersion.OLDEST, FormatVersion.NEWEST})
    void aChangeOfThePartitionCountKeepsTheVersion(int version) {
        formatAfterBatchAt(version);
        Redistribution redistribution = new Redistribution(1, 2);
        redistribution.scan(0, bucket.owner);

        assertThat(redistribution.merge(1, List.of()).format()).isEqualTo(version);
    }

    @Test
    void aStepOfANewerVersionIsRejected() {
        ByteWriter out = new ByteWriter(64);
        new ReplicationStep(
                        1,
                        1,
                        BucketVersion.ZERO,
                        BucketVersion.ZERO,
                        BucketLimits.DEFAULT,
                        0,
                        MemoryPressure.ALL,
                        null,
                        null,
                        FormatVersion.NEWEST + 1,
                        false)
                .write(out);

        assertThatThrownBy(() -> ReplicationStep.read(new ByteReader(out.toByteArray())))
                .isInstanceOf(UnknownFormatException.class);
    }
}
