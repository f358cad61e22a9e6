package io.covey.broker.subscribe;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.spi.DueMessageAuthorizer;
import io.covey.bucket.Bucket;
import io.covey.bucket.BucketStatistics;
import io.covey.bucket.command.AccessCommand;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.FormatVersion;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.Credential;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.routing.ReadScope;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A subscription queues nothing on a topic that the ACL has never allowed it. */
class ReadScopesTest {
    private static final int HOUR = 3_600;

    private final Acl acl = new Acl();
    private List<String> denied = List.of("plant/secret");
    private TestCluster cluster = new TestCluster(BucketLimits.DEFAULT.withAudienceMin(1));

    private final class Acl implements Permissions, Credential, DueMessageAuthorizer {
        @Override
        public boolean mayPublish(String topic, QoS qos, boolean retain) {
            return true;
        }

        @Override
        public boolean mayPublish(String clientId, String subject, Message message) {
            return true;
        }

        @Override
        public boolean maySubscribe(String filter, QoS qos, boolean shared) {
            return true;
        }

        @Override
        public boolean mayReceive(String topic) {
            return !denied.contains(topic);
        }

        @Override
        public long fingerprint() {
            return 1 + Integer.toUnsignedLong(denied.hashCode());
        }

        @Override
        public ReadScope readScope(String filter) {
            if (denied.contains("plant/open") && denied.contains("plant/secret")) {
                return ReadScope.of(List.of());
            }
            return denied.isEmpty() ? ReadScope.ALL : ReadScope.of(List.of(new ReadScope.Grant(filter, denied)));
        }

        @Override
        public ReadScope readScope(String clientId, String subject, String filter) {
            return readScope(filter);
        }

        @Override
        public String revocation() {
            return null;
        }

        @Override
        public String subject() {
            return "reader";
        }
    }

    private TestCluster.TestNode node() {
        if (cluster.nodes.isEmpty()) {
            cluster.with((connect, peer, answer) ->
                    answer.accept(AuthenticationStep.success(acl).identifiedBy(acl, null)));
            cluster.start(1, 2).node.authorizeDueMessages(acl);
        }
        return cluster.nodes.values().iterator().next();
    }

    private TestClient resume(String clientId) {
        TestClient client = node().client(0).connect(clientId, false, HOUR);
        cluster.time.pass(2_000);
        return client;
    }

    private TestClient subscribed(String clientId) {
        TestClient client = node().client(0).connect(clientId, false, HOUR);
        client.subscribe("plant/#", QoS.AT_LEAST_ONCE);
        cluster.time.pass(10);
        return client;
    }

    private void publish(String suffix) {
        TestClient shop = node().client(1).connect("shop", true, 0);
        List.of("secret", "open").forEach(level -> shop.publish("plant/" + level, level + suffix, QoS.AT_LEAST_ONCE));
        cluster.time.pass(1_000);
        shop.disconnect();
    }

    /** Changes the ACL, and returns the number of sessions that have gained topics. */
    private long deny(String... topics) {
        denied = List.of(topics);
        List<Long> widened = new ArrayList<>();
        node().node.widenScopes(widened::add);
        cluster.time.pass(100);
        return widened.getFirst();
    }

    private BucketStatistics.QueueTotals queues() {
        return IntStream.range(0, cluster.buckets.count())
                .mapToObj(cluster.buckets::owner)
                .map(Bucket::statistics)
                .reduce(BucketStatistics.NONE, BucketStatistics::plus)
                .queues();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGrantDeliversOnlyWhatIsPublishedAfterIt(boolean offline) {
        TestClient reader = subscribed("reader");
        if (offline) {
            reader.disconnect();
        }
        publish("1");
        assertThat(queues().withheld()).isZero();
        assertThat(node().events.lost).isEmpty();

        assertThat(deny()).isEqualTo(1);
        publish("2");

        assertThat((offline ? resume("reader") : reader).payloads()).containsExactly("open1", "secret2", "open2");
        assertThat(cluster.buckets.replicasAreEqual()).isTrue();
    }

    @Test
    void whatAChangeTakesAwayIsWithheldAlsoIfTheClientSubscribesAgain() {
        subscribed("reader");
        deny("plant/open", "plant/secret");
        publish("1");
        TestClient reader = subscribed("reader");
        publish("2");
        assertThat(queues().withheld()).isEqualTo(2);

        deny();
        cluster.time.pass(2_000);

        assertThat(reader.payloads()).containsExactly("open1", "open2");
    }

    @Test
    void aNewSubscriptionAcceptsAnIntendedChange() {
        TestClient reader = subscribed("reader");
        deny("plant/open", "plant/secret");
        reader.unsubscribe("plant/#");
        subscribed("reader");

        publish("1");

        assertThat(queues().messages()).isZero();
    }

    @Test
    void aRetainedMessageIsNotKeptForALaterGrant() {
        node().client(1).connect("shop", true, 0).publish("plant/secret", "retained", QoS.AT_LEAST_ONCE, true);
        TestClient reader = subscribed("reader");
        cluster.time.pass(1_000);

        deny();
        cluster.time.pass(2_000);

        assertThat(reader.payloads()).isEmpty();
    }

    @Test
    void aGrantReachesAnOfflineFleetAfterAChangeOfThePartitionCount() {
        IntStream.range(0, 1_000).forEach(i -> subscribed("device" + i).disconnect());
        publish("1");
        cluster = cluster.restoredTo(1);
        node().node.authorizeDueMessages(acl);

        assertThat(deny("plant/other")).isEqualTo(1_000);
        assertThat(cluster.buckets.commands(AccessCommand.ListRestricted.class)).hasSizeGreaterThan(1);
        publish("2");

        assertThat(deny("plant/other")).isZero();
        for (int i = 0; i < 1_000; i += 111) {
            assertThat(resume("device" + i).payloads()).containsExactly("open1", "secret2", "open2");
        }
    }

    @Test
    void aSubscriptionFromBeforeTheUpgradeGetsItsScopeAtTheNextConnection() {
        cluster.atFormat(FormatVersion.READ_SCOPES - 1);
        subscribed("reader").disconnect();
        cluster.atFormat(FormatVersion.READ_SCOPES);

        TestClient reader = resume("reader");
        publish("1");

        assertThat(reader.payloads()).containsExactly("open1");
        assertThat(queues().messages()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFirstMistakeAfterAnUpgradeLosesNothing(boolean offline) {
        cluster.atFormat(FormatVersion.READ_SCOPES - 1);
        TestClient reader = subscribed("reader");
        if (offline) {
            reader.disconnect();
        }
        deny();
        cluster.atFormat(FormatVersion.READ_SCOPES);
        cluster.time.pass(1_000);

        deny(offline ? new String[] {"plant/open", "plant/secret"} : new String[] {"plant/open"});
        node().node.disconnectRevoked();
        reader = offline ? resume("reader") : reader;
        publish("1");
        deny();
        cluster.time.pass(2_000);

        assertThat(reader.payloads()).containsExactlyInAnyOrder("secret1", "open1");
    }

    @Test
    void aScanOfTheConnectionsStoresAGrantOnce() {
        subscribed("reader");
        denied = List.of("plant/other");

        for (int i = 0; i < 3; i++) {
            node().node.disconnectRevoked();
            cluster.time.pass(100);
        }

        assertThat(cluster.buckets.commands(AccessCommand.WidenScopes.class)).hasSize(1);
    }
}
