package io.covey.cluster;

import static io.covey.bucket.model.FormatVersion.NEWEST;
import static io.covey.bucket.model.FormatVersion.OLDEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hazelcast.cluster.Address;
import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.impl.MemberImpl;
import com.hazelcast.config.MemberAttributeConfig;
import com.hazelcast.map.IMap;
import io.covey.control.FormatStatus;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("slow")
class ClusterFormatTest {
    private static final Address ADDRESS = new Address(InetAddress.getLoopbackAddress(), 5701);
    private static final Map<String, String> PREVIOUS = release(OLDEST, OLDEST);

    private final ClusterFormat format = new ClusterFormat(ClusterStorage.none(), NEWEST);

    private static Map<String, String> release(int supported, int limit) {
        return Map.of(
                MemberNames.ATTRIBUTE,
                "old",
                "covey.format.supported",
                Integer.toString(supported),
                "covey.format.limit",
                Integer.toString(limit));
    }

    private Member member(String name, boolean local, boolean starting) {
        MemberAttributeConfig config = new MemberAttributeConfig().setAttribute(MemberNames.ATTRIBUTE, name);
        format.publish(config);
        return new MemberImpl.Builder(ADDRESS)
                .attributes(config.getAttributes())
                .localMember(local)
                .liteMember(starting)
                .build();
    }

    @Test
    void onlyTheOldestMemberOfACompleteClusterRaisesTheVersion() {
        Member self = member("a", true, false);
        Member other = member("b", false, false);

        format.poll(List.of(self, other), 0);
        format.poll(List.of(self, other, other), 3);
        format.poll(List.of(self, other, member("c", false, true)), 3);
        format.poll(List.of(other, self), 2);
        assertThat(format.version()).isEqualTo(OLDEST);

        format.poll(List.of(self, other), 2);
        assertThat(format.status()).isEqualTo(new FormatStatus(NEWEST, NEWEST, NEWEST, ""));
    }

    @Test
    void thePreviousReleaseJoinsOnlyBeforeTheRaise() {
        format.admit(ADDRESS, PREVIOUS);
        format.poll(List.of(member("a", true, false)), 1);
        assertThat(format.status().waitsFor()).startsWith("node old runs a release");

        format.adopt(NEWEST);
        assertThatThrownBy(() -> format.admit(ADDRESS, PREVIOUS)).hasMessageContaining("upgrade that node");
        Member old = new MemberImpl.Builder(ADDRESS).attributes(PREVIOUS).build();
        assertThatThrownBy(() -> format.check(List.of(old))).hasMessageContaining("upgrade that node");
    }

    @Test
    void anEarlierReleaseOrHoldIsRejectedWithItsUpgradeStep() {
        Map.of(
                        Map.<String, String>of(),
                        "stop all nodes",
                        release(OLDEST - 1, OLDEST - 1),
                        "stop all nodes",
                        release(OLDEST, OLDEST - 1),
                        "run covey reload")
                .forEach((attributes, step) -> {
                    assertThatThrownBy(() -> format.admit(ADDRESS, attributes)).hasMessageContaining(step);
                    Member old = new MemberImpl.Builder(ADDRESS)
                            .attributes(attributes)
                            .build();
                    assertThatThrownBy(() -> format.check(List.of(old))).hasMessageContaining(step);
                });
    }

    @Test
    void aClusterThatHasNotRaisedItsVersionYetIsRejected() {
        try (TestCluster cluster = TestCluster.of(1, 0)) {
            IMap<String, Object> registry =
                    Replicas.hazelcast(cluster.members.get(0)).getMap("registry");
            registry.set("format-version", OLDEST);
            ClusterFormat.checkVersion(registry);

            registry.set("format-version", OLDEST - 1);
            assertThatThrownBy(() -> ClusterFormat.checkVersion(registry))
                    .isInstanceOf(ForeignDirectoryException.class)
                    .hasMessageContaining("run covey reload");
        }
    }

    @Test
    void theVersionRisesWhenTheHoldIsRemovedAndALateHoldIsRejected() {
        List<ClusterSettings> settings = TestMember.settings(3, 2, 1);
        List<TestMember> members = new ArrayList<>(
                TestMember.startAll(List.of(settings.get(0), settings.get(1).withFormatLimit(OLDEST))));
        try {
            TestMember first = members.get(0);
            members.get(1).crash();
            first.await(() -> first.node.format().waitsFor().endsWith("may return"));
            assertThat(first.node.format().version()).isEqualTo(OLDEST);

            members.set(1, new TestMember(settings.get(1)));
            first.await(() -> members.stream().allMatch(each -> each.view.formatVersion() == NEWEST));
            first.confirm(0);
            assertThat(Objects.requireNonNull(first.node.copy(0)).format()).isEqualTo(NEWEST);

            assertThatThrownBy(() -> members.add(new TestMember(settings.get(2).withFormatLimit(OLDEST))))
                    .hasMessageContaining("has cluster.format-version=" + OLDEST + ". The version cannot be lowered");
        } finally {
            members.forEach(TestMember::close);
        }
    }
}
