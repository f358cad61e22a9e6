package io.covey.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.bucket.model.BucketLimits;
import io.covey.cluster.node.HazelcastConfiguration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClusterSettingsTest {
    private static ClusterSettings settings(
            int port, int eventBusPort, List<String> members, int expected, int minimum, int backups) {
        return new ClusterSettings(
                "covey",
                new ClusterSettings.Address("127.0.0.1", port, eventBusPort),
                new ClusterSettings.Members(members, expected, minimum),
                new ClusterSettings.Buckets(31, backups, false, BucketLimits.DEFAULT),
                ClusterSettings.Timing.DEFAULT);
    }

    @Test
    void aClusterIsFormedByMoreThanHalfOfWhatIsExpectedOrTheMinimumIfThatIsMore() {
        List<String> members = List.of("a:5701");

        assertThat(settings(5701, 5702, members, 1, 0, 0).formationQuorum()).isEqualTo(1);
        assertThat(settings(5701, 5702, members, 2, 0, 0).formationQuorum()).isEqualTo(2);
        assertThat(settings(5701, 5702, members, 3, 0, 0).formationQuorum()).isEqualTo(2);
        assertThat(settings(5701, 5702, members, 5, 0, 0).formationQuorum()).isEqualTo(3);
        assertThat(settings(5701, 5702, members, 3, 3, 0).formationQuorum()).isEqualTo(3);
    }

    @Test
    void whatCannotWorkIsRefusedByName() {
        List<String> members = List.of("a:5701");

        assertThatThrownBy(() -> settings(0, 5702, members, 1, 0, 0))
                .hasMessageContaining("port must be 1 to 65535, not 0");
        assertThatThrownBy(() -> settings(5701, 5701, members, 1, 0, 0)).hasMessageContaining("different ports");
        assertThatThrownBy(() -> settings(5701, 5702, List.of(), 1, 0, 0)).hasMessageContaining("member list is empty");
        assertThatThrownBy(() -> settings(5701, 5702, members, 0, 0, 0))
                .hasMessageContaining("member count must be at least 1");
        assertThatThrownBy(() -> settings(5701, 5702, members, 1, 0, 7)).hasMessageContaining("0 to 6");
    }

    @Test
    void aWriteNeedsAMajorityOfTheReplicas() {
        assertThat(IntStream.rangeClosed(0, 6)
                        .map(backups -> new ClusterSettings.Buckets(31, backups, false, BucketLimits.DEFAULT)
                                .backupsRequired()))
                .containsExactly(0, 1, 1, 2, 2, 3, 3);
    }

    @Test
    void tooSmallACommonPoolIsRefusedWithTheRemedy() {
        assertThatThrownBy(() -> HazelcastConfiguration.requireParallelism(1))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("-Djava.util.concurrent.ForkJoinPool.common.parallelism=4");
        HazelcastConfiguration.requireParallelism(4);
    }
}
