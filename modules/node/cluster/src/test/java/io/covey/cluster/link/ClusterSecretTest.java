package io.covey.cluster.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hazelcast.core.HazelcastInstance;
import io.covey.bucket.model.BucketLimits;
import io.covey.cluster.CapturedLog;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.ClusterSettings.Secret;
import io.covey.cluster.PlainMembers;
import io.covey.cluster.TestCluster;
import io.covey.cluster.TestMember;
import io.covey.cluster.node.ClusterNode;
import io.covey.grid.ClusterSecret;
import io.covey.grid.RefusedMembers;
import io.vertx.core.eventbus.DeliveryOptions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Nodes belong to a cluster only if they know its secret. */
@Timeout(180)
@Tag("slow")
class ClusterSecretTest {
    private static final String NAME = "test";
    private static final byte[] FRAME = "frame".getBytes(StandardCharsets.UTF_8);

    private static ClusterSecret secret(String text, boolean isRequired) {
        return TransportSecurity.deriveSecret(text, NAME, isRequired);
    }

    private static int size(HazelcastInstance member) {
        return member.getCluster().getMembers().size();
    }

    /** Hazelcast ends a start at which a member answers, but lets nobody join. */
    private static void assertStaysOutside(ThrowingCallable start) {
        assertThatThrownBy(start).isInstanceOf(IllegalStateException.class).hasMessageContaining("failed to start");
    }

    private static List<String> warnings(String host, ClusterSettings.@Nullable Secret secret) {
        try (CapturedLog log = new CapturedLog()) {
            ClusterNode.warnIfUnauthenticated(new ClusterSettings(
                            NAME,
                            new ClusterSettings.Address(host, 5701, 5702),
                            new ClusterSettings.Members(List.of("127.0.0.1:5701"), 3, 0),
                            new ClusterSettings.Buckets(31, 1, false, BucketLimits.DEFAULT),
                            ClusterSettings.Timing.DEFAULT)
                    .withSecret(secret));
            return log.warnings.stream()
                    .filter(line -> line.contains("unauthenticated"))
                    .toList();
        }
    }

    @Test
    void portsBeyondLoopbackWithoutARequiredSecretLogAWarning() {
        String host = "192.0.2.1";

        assertThat(warnings(host, null)).singleElement().asString().contains(host, "set cluster.secret");
        assertThat(warnings(host, new ClusterSettings.Secret("the right secret", false, null)))
                .singleElement()
                .asString()
                .contains("remove cluster.secret-required=false");
        assertThat(warnings(host, new ClusterSettings.Secret("the right secret", true, null)))
                .isEmpty();
        assertThat(warnings("127.0.0.2", null)).isEmpty();
        assertThat(warnings("::1", null)).isEmpty();
    }

    @Test
    void whoKnowsTheSecretJoinsAndNobodyElseDoes() {
        try (PlainMembers members = new PlainMembers()) {
            HazelcastInstance first = members.start(secret("the right secret", true));
            first.getMap("map").put("key", "value");

            HazelcastInstance second = members.start(secret("the right secret", true));
            assertThat(second.getMap("map").get("key")).isEqualTo("value");

            assertStaysOutside(() -> members.startInVain(secret("another secret", true)));
            assertThat(size(first)).isEqualTo(2);
            assertThat(members.refused.countOf(RefusedMembers.Reason.OTHER_SECRET))
                    .isPositive();
        }
    }

    @Test
    @Tag("faults")
    void aMemberWithoutASecretAndPlainHazelcastAreRejected() {
        try (PlainMembers members = new PlainMembers()) {
            HazelcastInstance first = members.start(secret("the right secret", true));

            assertStaysOutside(() -> members.startInVain(null));
            assertStaysOutside(members::startUnguarded);
            assertThat(size(first)).isEqualTo(1);
        }
    }

    /** An upgrade: all nodes get a secret that is not required yet. Then they require it, one after the other. */
    @Tag("faults")
    @Test
    void aClusterChangesOverToASecretWhileItRuns() {
        try (PlainMembers members = new PlainMembers()) {
            HazelcastInstance first = members.start(null);
            first.getMap("map").put("key", "value");
            HazelcastInstance second = members.start(secret("the right secret", false));
            assertThat(second.getMap("map").get("key")).isEqualTo("value");

            first.shutdown();
            HazelcastInstance third = members.start(secret("the right secret", true));

            assertThat(third.getMap("map").get("key")).isEqualTo("value");
            assertThat(size(second)).isEqualTo(2);
        }
    }

    /** One rolling restart: each node in turn gets the new secret and still accepts the former one. Then that one goes. */
    @Test
    @Tag("faults")
    void aClusterChangesItsSecretWhileItRunsAndIsNeverOpen() {
        ClusterSecret before = secret("the first secret", true);
        ClusterSecret after = secret("the second secret", true);
        try (PlainMembers members = new PlainMembers()) {
            HazelcastInstance first = members.start(before);
            first.getMap("map").put("key", "value");
            HazelcastInstance second = members.start(after.replacing(before));
            assertThat(second.getMap("map").get("key")).isEqualTo("value");
            assertStaysOutside(() -> members.startInVain(secret("another secret", true)));
            assertStaysOutside(() -> members.startInVain(null));

            first.shutdown();
            HazelcastInstance third = members.start(after);

            assertThat(third.getMap("map").get("key")).isEqualTo("value");
            assertThat(size(second)).isEqualTo(2);
        }
    }

    /** The node that connects shows the former secret and the new one; the one that accepts may know either. */
    @Tag("faults")
    @Test
    void aNodeThatChangesOverIsAcceptedByThoseThatKnowOnlyTheNewSecret() {
        ClusterSecret after = secret("the second secret", true);
        try (PlainMembers members = new PlainMembers()) {
            HazelcastInstance first = members.start(after);
            members.start(after.replacing(secret("the first secret", true)));
            assertThat(size(first)).isEqualTo(2);
            assertStaysOutside(() -> members.startInVain(secret("the first secret", true)));
        }
    }

    @Test
    void framesOfANodeThatChangesOverAreReadByAll() {
        ClusterSecret before = secret("the first secret", true);
        ClusterSecret after = secret("the second secret", true);
        FrameAuthenticator sender = new FrameAuthenticator(after.replacing(before));

        for (ClusterSecret known : List.of(before, after, after.replacing(before))) {
            assertThat(new FrameAuthenticator(known)
                            .numberIn(sender.sealed("node", FRAME).getHeaders(), "node", ByteBuffer.wrap(FRAME)))
                    .isPositive();
        }
        assertThat(new FrameAuthenticator(secret("another secret", true))
                        .numberIn(sender.sealed("node", FRAME).getHeaders(), "node", ByteBuffer.wrap(FRAME)))
                .isEqualTo(FrameAuthenticator.BROKEN);
        assertThat(sender.numberOf(
                        sealOf(new FrameAuthenticator(before).sealed("node", FRAME)), "node", ByteBuffer.wrap(FRAME)))
                .isPositive();
    }

    @Test
    void anotherSecretIsRefusedEvenWhereNoneIsRequired() {
        try (PlainMembers members = new PlainMembers()) {
            HazelcastInstance first = members.start(secret("the right secret", false));
            assertStaysOutside(() -> members.startInVain(secret("another secret", false)));
            assertThat(size(first)).isEqualTo(1);
        }
    }

    @Test
    void nodesWithASecretFormAClusterAndHearEachOther() throws Exception {
        Secret secret = new Secret("the right secret", true, null);
        List<ClusterSettings> settings = TestMember.settings(2, 2, 1).stream()
                .map(each -> each.withSecret(secret))
                .toList();
        List<TestMember> members = TestMember.startAll(settings);
        try {
            TestCluster.session(members.get(0), 0, "client", "a");
            members.get(1).confirm(0, TestCluster.append("a/b", 1));
            TimeUnit.SECONDS.sleep(4); // frames without messages go every three seconds
            assertThat(members.get(0).node.linkDropped()).isZero();
            assertThat(members.get(1).node.linkDropped()).isZero();
        } finally {
            members.forEach(TestMember::close);
        }
    }

    @Test
    void framesAreSealedForOneNode() {
        FrameAuthenticator sender = new FrameAuthenticator(secret("the right secret", true));
        FrameAuthenticator receiver = new FrameAuthenticator(secret("the right secret", true));
        String seal = sealOf(sender.sealed("node", FRAME));

        assertThat(receiver.numberOf(seal, "node", ByteBuffer.wrap(FRAME))).isEqualTo(1);
        assertThat(receiver.numberOf(sealOf(sender.sealed("node", FRAME)), "node", ByteBuffer.wrap(FRAME)))
                .isEqualTo(2);
        assertThat(receiver.numberOf(seal, "other", ByteBuffer.wrap(FRAME))).isEqualTo(FrameAuthenticator.BROKEN);
        assertThat(receiver.numberOf(seal, "node", ByteBuffer.wrap(new byte[] {1})))
                .isEqualTo(FrameAuthenticator.BROKEN);
        assertThat(receiver.numberOf(null, "node", ByteBuffer.wrap(FRAME))).isEqualTo(FrameAuthenticator.BROKEN);
        assertThat(receiver.numberOf("***", "node", ByteBuffer.wrap(FRAME))).isEqualTo(FrameAuthenticator.BROKEN);
    }

    @Test
    void framesWithoutSealsPassWhileTheSecretIsNotRequired() {
        FrameAuthenticator receiver = new FrameAuthenticator(secret("the right secret", false));

        assertThat(receiver.numberOf(null, "node", ByteBuffer.wrap(FRAME))).isEqualTo(FrameAuthenticator.UNSEALED);
        assertThat(new FrameAuthenticator(null).numberOf("any", "node", ByteBuffer.wrap(FRAME)))
                .isEqualTo(FrameAuthenticator.UNSEALED);
        assertThat(new FrameAuthenticator(null).isEnabled()).isFalse();
    }

    private static String sealOf(DeliveryOptions options) {
        return options.getHeaders().get(FrameAuthenticator.HEADER);
    }
}
