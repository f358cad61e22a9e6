package io.covey.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.cluster.ClusterSettings;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.covey.grid.MemberEncryption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterReaderTest {
    private static final List<String> CLUSTER = List.of("cluster.enabled=true", "cluster.members=127.0.0.1:5701");

    private static ServerSettings settings(List<String> assignments) {
        return ServerSettings.of(ConfigurationLoader.load(null, Map.of(), assignments));
    }

    private static ClusterSettings cluster(ServerSettings settings) {
        return Objects.requireNonNull(settings.cluster());
    }

    @Test
    void whatTheOtherNodesHaveToKnowIsNotLeftOpen() {
        for (String key : List.of("cluster.port", "cluster.event-bus-port")) {
            assertThatThrownBy(() -> settings(List.of(CLUSTER.get(0), CLUSTER.get(1), key + "=0")))
                    .hasMessage(key + ": '0' (from --set) is not allowed in a cluster; expected 1 to 65535");
        }
        assertThatThrownBy(() -> settings(List.of(CLUSTER.get(0), CLUSTER.get(1), "cluster.name=")))
                .hasMessage("cluster.name: '' (from --set) is not allowed in a cluster; expected a name");
    }

    @Test
    void aClusterWithoutMembersIsRefused() {
        assertThatThrownBy(() -> settings(List.of("cluster.enabled=true")))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageStartingWith("cluster.members: missing");
    }

    @Test
    void aMemberThatIsNoAddressOrComesTwiceIsNamed() {
        for (String member : List.of("a:b:c", "a:99999", "a:0", "a:", ":5701", "a b", "http://a:5701", "::1")) {
            assertThatThrownBy(() -> settings(List.of("cluster.enabled=true", "cluster.members=x:1," + member)))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessage(
                            "cluster.members: '" + member
                                    + "' (from --set) is not allowed; expected host:port of each node, an IPv6 address as [address]:port");
        }
        assertThatThrownBy(() -> settings(List.of("cluster.enabled=true", "cluster.members=a:1,b:1,a:1")))
                .hasMessageStartingWith("cluster.members: 'a:1' (from --set) is not allowed twice");
        assertThat(cluster(settings(List.of("cluster.enabled=true", "cluster.members=[::1]:5701,broker_1.net:65535,c")))
                        .members()
                        .addresses())
                .containsExactly("[::1]:5701", "broker_1.net:65535", "c");
    }

    @Test
    void namesDoNotTellHowManyNodesThereAreSoTheMinimumMust() {
        assertThatThrownBy(() -> settings(List.of("cluster.enabled=true", "cluster.dns=headless")))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageStartingWith("cluster.minimum-members: missing while cluster.dns is set");

        ServerSettings settings =
                settings(List.of("cluster.enabled=true", "cluster.dns=headless", "cluster.minimum-members=2"));

        assertThat(cluster(settings).members().expected()).isEqualTo(2);
        assertThat(cluster(settings).formationQuorum()).isEqualTo(2);
        assertThat(settings.node().membership().configuredMembers()).isEqualTo(2);
    }

    @Test
    void initialMembersRaiseTheQuorumAtStartupButNotTheMinimum() {
        ServerSettings settings = settings(List.of(
                "cluster.enabled=true",
                "cluster.dns=headless",
                "cluster.minimum-members=2",
                "cluster.initial-members=4"));

        assertThat(cluster(settings).formationQuorum()).isEqualTo(3);
        assertThat(settings.node().membership().configuredMembers()).isEqualTo(4);
        assertThat(settings.node().membership().minimumMembers()).isEqualTo(2);
    }

    @Test
    void encryptionNeedsALongSecretThatIsRequired() {
        List<String> assignments = new ArrayList<>(CLUSTER);
        assertThat(cluster(settings(assignments)).encryption()).isEqualTo(MemberEncryption.Mode.DISABLED);

        assignments.add("cluster.encryption=required");
        String tooShort = "cluster.encryption: 'required' (from --set) needs a cluster.secret of 32 characters";
        assertThatThrownBy(() -> settings(assignments)).hasMessageStartingWith(tooShort);
        assignments.add("cluster.secret=" + "x".repeat(31));
        assertThatThrownBy(() -> settings(assignments)).hasMessageStartingWith(tooShort);
        assignments.add("cluster.secret=" + "x".repeat(32));
        assertThat(cluster(settings(assignments)).encryption()).isEqualTo(MemberEncryption.Mode.REQUIRED);

        assignments.add("cluster.secret-required=false");
        assertThatThrownBy(() -> settings(assignments)).hasMessageContaining("while cluster.secret-required is false");
        assignments.add("cluster.encryption=permissive");
        assertThat(cluster(settings(assignments)).encryption()).isEqualTo(MemberEncryption.Mode.PERMISSIVE);
    }

    @Test
    void aClusterOnANetworkAddressNeedsALongSecretAndEncrypts() {
        for (String host : List.of("192.0.2.1", "node1.example", "127.0.0.1.example", "2001:db8::1")) {
            List<String> assignments = new ArrayList<>(CLUSTER);
            assignments.add("cluster.host=" + host);
            assertThatThrownBy(() -> settings(assignments))
                    .hasMessageStartingWith("cluster.secret: missing")
                    .hasMessageContaining("cluster.secret-required=false");
            assignments.add("cluster.secret=" + "x".repeat(31));
            assertThatThrownBy(() -> settings(assignments)).hasMessageContaining("cluster.former-secret");
            assignments.add("cluster.secret=" + "x".repeat(32));
            assertThat(cluster(settings(assignments)).encryption()).isEqualTo(MemberEncryption.Mode.REQUIRED);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "cluster.secret-required=true, REQUIRED",
        "cluster.former-secret=0123456789abcdef0123456789abcdef, REQUIRED",
        "cluster.secret-required=false, PERMISSIVE",
        "cluster.former-secret=0123456789abcdef, PERMISSIVE"
    })
    void byDefaultPlaintextIsAllowedOnlyWhileASecretIsIntroduced(String setting, MemberEncryption.Mode expected) {
        List<String> assignments = new ArrayList<>(CLUSTER);
        assignments.addAll(List.of("cluster.secret=" + "x".repeat(32), setting));

        assertThat(cluster(settings(assignments)).encryption()).isEqualTo(expected);
    }

    @Test
    void onlyLoopbackOrTwoExplicitSettingsAllowAClusterWithoutASecret() {
        List<String> assignments = new ArrayList<>(CLUSTER);
        for (String host : List.of("localhost", "127.0.0.9", "::1")) {
            assignments.add("cluster.host=" + host);
            assertThat(cluster(settings(assignments)).secret()).isNull();
        }
        assignments.addAll(List.of("cluster.host=192.0.2.1", "cluster.secret-required=false"));
        assertThatThrownBy(() -> settings(assignments)).hasMessageStartingWith("cluster.secret: missing");
        assignments.add("cluster.encryption=disabled");
        assertThat(cluster(settings(assignments)).secret()).isNull();
        assignments.add("cluster.secret-required=true");
        assertThatThrownBy(() -> settings(assignments)).hasMessageStartingWith("cluster.secret: missing");
    }

    @Test
    void aZoneIsAName() {
        List<String> assignments = new ArrayList<>(CLUSTER);
        assertThat(cluster(settings(assignments)).zone()).isEmpty();
        assignments.add("cluster.zone=eu-west-1a");
        assertThat(cluster(settings(assignments)).zone()).isEqualTo("eu-west-1a");
        assignments.add("cluster.zone=a,b");
        assertThatThrownBy(() -> settings(assignments))
                .hasMessageStartingWith("cluster.zone: 'a,b' (from --set) is not allowed; expected");
    }

    @Test
    void aClusterHasASecret() {
        List<String> assignments = new ArrayList<>(CLUSTER);
        assertThat(cluster(settings(assignments)).secret()).isNull();

        assignments.add("cluster.secret=0123456789abcdef");
        assertThat(cluster(settings(assignments)).secret())
                .isEqualTo(new ClusterSettings.Secret("0123456789abcdef", true, null))
                .hasToString("Secret[isRequired=true]");
        assignments.add("cluster.secret-required=false");
        assertThat(cluster(settings(assignments)).secret())
                .isEqualTo(new ClusterSettings.Secret("0123456789abcdef", false, null));
        assignments.add("cluster.former-secret=fedcba9876543210");
        assertThat(cluster(settings(assignments)).secret())
                .isEqualTo(new ClusterSettings.Secret("0123456789abcdef", false, "fedcba9876543210"))
                .hasToString("Secret[isRequired=false]");

        assignments.add("cluster.secret=short");
        assertThatThrownBy(() -> settings(assignments))
                .hasMessageStartingWith("cluster.secret: the value (from --set) is too short")
                .hasMessageNotContaining("'short'");
        assignments.add("cluster.secret=");
        assertThatThrownBy(() -> settings(assignments))
                .hasMessageStartingWith(
                        "cluster.former-secret: the value (from --set) is not allowed without cluster.secret");
    }
}
