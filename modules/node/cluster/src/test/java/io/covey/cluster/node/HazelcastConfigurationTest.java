package io.covey.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hazelcast.config.Config;
import com.hazelcast.config.EndpointConfig;
import com.hazelcast.config.InMemoryFormat;
import com.hazelcast.config.MapConfig;
import com.hazelcast.config.ServerSocketEndpointConfig;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.spi.properties.ClusterProperty;
import com.hazelcast.spi.properties.HazelcastProperties;
import com.hazelcast.spi.properties.HazelcastProperty;
import io.covey.bucket.model.BucketLimits;
import io.covey.cluster.ClusterMaps;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.ClusterStorage;
import io.covey.cluster.HighestVersionMergePolicy;
import io.covey.cluster.MemberAttributes;
import io.covey.cluster.replication.PartitionHost;
import io.covey.local.BucketMemoryTracker;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What of Hazelcast's settings decides whether something acknowledged is lost, or a member that lives is expelled. */
class HazelcastConfigurationTest {
    private static final ClusterSettings SETTINGS = new ClusterSettings(
            "covey",
            new ClusterSettings.Address("127.0.0.1", 5701, 5702),
            new ClusterSettings.Members(List.of("127.0.0.1:5701"), 3, 0),
            new ClusterSettings.Buckets(31, 2, false, BucketLimits.DEFAULT),
            ClusterSettings.Timing.DEFAULT);

    private final Config config = configOf(SETTINGS);
    private final HazelcastProperties properties = new HazelcastProperties(config);

    private static Config configOf(ClusterSettings settings) {
        return HazelcastConfiguration.of(
                settings,
                1,
                1,
                "node",
                new PartitionHost(
                        settings,
                        1,
                        new BucketMemoryTracker(
                                settings.buckets().partitionCount(), Long.MAX_VALUE, (count, reason) -> {}),
                        (reason, cause) -> {},
                        ClusterStorage.none()));
    }

    private long millis(HazelcastProperty property) {
        return properties.getMillis(property);
    }

    private EndpointConfig onlyEndpoint() {
        assertThat(config.getAdvancedNetworkConfig().getEndpointConfigs()).hasSize(1);
        return config.getAdvancedNetworkConfig().getEndpointConfigs().get(EndpointQualifier.MEMBER);
    }

    @Test
    void aHostThatHasNoAddressIsNamedWithItsKey() {
        ClusterSettings lost = new ClusterSettings(
                "covey",
                new ClusterSettings.Address("no-such-host.invalid", 5701, 5702),
                new ClusterSettings.Members(List.of("127.0.0.1:5701"), 3, 0),
                new ClusterSettings.Buckets(31, 2, false, BucketLimits.DEFAULT),
                ClusterSettings.Timing.DEFAULT);
        assertThatThrownBy(() -> HazelcastConfiguration.address(lost))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageStartingWith("cluster.host: 'no-such-host.invalid' cannot be resolved; expected");
    }

    @Test
    void aMemberAnnouncesItsAddressInsteadOfItsHostName() {
        Config named = configOf(new ClusterSettings(
                "covey",
                new ClusterSettings.Address("localhost", 5701, 5702),
                SETTINGS.members(),
                SETTINGS.buckets(),
                SETTINGS.timing()));

        assertThat(named.getMemberAttributeConfig().getAttribute(MemberAttributes.EVENT_BUS))
                .isEqualTo("127.0.0.1:5702");
        assertThat(named.getAdvancedNetworkConfig().getEndpointConfigs().get(EndpointQualifier.MEMBER))
                .isInstanceOfSatisfying(
                        ServerSocketEndpointConfig.class,
                        socket -> assertThat(socket.getPublicAddress()).isEqualTo("127.0.0.1:5701"));
    }

    @Test
    void aBatchWhoseBackupDoesNotAnswerIsNoSuccess() {
        assertThat(properties.getBoolean(ClusterProperty.FAIL_ON_INDETERMINATE_OPERATION_STATE))
                .isTrue();
        assertThat(millis(ClusterProperty.OPERATION_BACKUP_TIMEOUT_MILLIS)).isEqualTo(1_000);
        assertThat(config.getMapConfig(ClusterMaps.BUCKETS).getBackupCount())
                .isEqualTo(SETTINGS.buckets().backupCount());
        assertThat(config.getMapConfig(ClusterMaps.BUCKETS).getAsyncBackupCount())
                .isZero();
    }

    @Test
    void aPauseOfSecondsExpelsNobodyAndLeasesEndLongBefore() {
        assertThat(millis(ClusterProperty.HEARTBEAT_INTERVAL_SECONDS)).isEqualTo(1_000);
        assertThat(millis(ClusterProperty.MAX_NO_HEARTBEAT_SECONDS))
                .isBetween(10_000L, 15_000L)
                .isGreaterThan(2L * SETTINGS.timing().leaseMillis());
        assertThat(List.of(
                        ClusterProperty.IO_THREAD_COUNT,
                        ClusterProperty.IO_INPUT_THREAD_COUNT,
                        ClusterProperty.IO_OUTPUT_THREAD_COUNT))
                .as("with fewer threads than Hazelcast has by itself heartbeats wait for their turn")
                .allSatisfy(threads ->
                        assertThat(config.getProperty(threads.getName())).isNull());
    }

    @Test
    void aMemberThatCannotBeReachedIsGoneAfterThreeFaultsAndWithinALease() {
        int faults = 1 + properties.getInteger(ClusterProperty.CONNECTION_MONITOR_MAX_FAULTS);
        long connectMillis = TimeUnit.SECONDS.toMillis(onlyEndpoint().getSocketConnectTimeoutSeconds());
        long pauseMillis = millis(ClusterProperty.CONNECTION_MONITOR_INTERVAL);

        assertThat(faults).isEqualTo(3);
        assertThat(faults * (connectMillis + pauseMillis))
                .isLessThan(SETTINGS.timing().leaseMillis());
        assertThat(pauseMillis)
                .as("what is sent meanwhile tries to connect, too, and does not count")
                .isEqualTo(1);
    }

    @Test
    void partsOfASplitFindEachOtherSoonAndTheNewerCopyStays() {
        assertThat(millis(ClusterProperty.MERGE_FIRST_RUN_DELAY_SECONDS)).isEqualTo(5_000);
        assertThat(millis(ClusterProperty.MERGE_NEXT_RUN_DELAY_SECONDS)).isEqualTo(5_000);
        assertThat(config.getMapConfig(ClusterMaps.BUCKETS)
                        .getMergePolicyConfig()
                        .getPolicy())
                .isEqualTo(HighestVersionMergePolicy.class.getName());
    }

    @Test
    void nobodyFromOutsideReachesTheMapsAndNobodyIsCalled() {
        assertThat(onlyEndpoint()).isInstanceOfSatisfying(ServerSocketEndpointConfig.class, socket -> {
            assertThat(socket.getPort()).isEqualTo(SETTINGS.address().port());
            assertThat(socket.isPortAutoIncrement()).isFalse();
        });
        assertThat(config.getAdvancedNetworkConfig()
                        .getJoin()
                        .getMulticastConfig()
                        .isEnabled())
                .isFalse();
        assertThat(config.getAdvancedNetworkConfig()
                        .getJoin()
                        .getAutoDetectionConfig()
                        .isEnabled())
                .isFalse();
        assertThat(properties.getBoolean(ClusterProperty.PHONE_HOME_ENABLED)).isFalse();
    }

    @Test
    void aBucketIsKeptAsAnObjectAndNothingIsCountedOrReadBesideBatches() {
        MapConfig buckets = config.getMapConfig(ClusterMaps.BUCKETS);

        assertThat(buckets.getInMemoryFormat()).isEqualTo(InMemoryFormat.OBJECT);
        assertThat(buckets.isReadBackupData()).isFalse();
        assertThat(buckets.isStatisticsEnabled()).isFalse();
        assertThat(buckets.getIndexConfigs()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 1", "4, 2, 1", "2, 4, 2", "4, 16, 2", "16, 64, 8"})
    void partitionThreadsFollowTheEventLoops(int loops, int cores, int threads) {
        assertThat(HazelcastConfiguration.partitionThreads(loops, cores)).isEqualTo(threads);
    }
}
