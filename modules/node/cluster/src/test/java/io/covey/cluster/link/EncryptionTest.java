package io.covey.cluster.link;

import static io.covey.grid.MemberEncryption.Mode.DISABLED;
import static io.covey.grid.MemberEncryption.Mode.PERMISSIVE;
import static io.covey.grid.MemberEncryption.Mode.REQUIRED;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.broker.link.ShardMessage;
import io.covey.bucket.Bucket;
import io.covey.cluster.CapturedLog;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.Replicas;
import io.covey.cluster.TestCluster;
import io.covey.cluster.TestMember;
import io.covey.grid.MemberEncryption.Mode;
import io.covey.grid.RefusedMembers.Reason;
import io.covey.tls.ClusterCredentials;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests {@code cluster.encryption} on both cluster ports. {@code EncryptedClusterTest} captures the traffic. */
@Timeout(180)
@Tag("slow")
class EncryptionTest {
    private static final String SECRET = "the right secret, long enough for encryption";
    private static final String OTHER_SECRET = "another secret, long enough for encryption";

    private final List<TestMember> members = new ArrayList<>();

    @AfterEach
    void stopMembers() {
        members.forEach(TestMember::close);
    }

    private static ClusterSettings with(ClusterSettings settings, Mode mode, String secret, @Nullable String former) {
        return settings.withSecret(new ClusterSettings.Secret(secret, true, former))
                .withEncryption(mode);
    }

    private static ClusterSettings with(ClusterSettings settings, Mode mode) {
        return with(settings, mode, SECRET, null);
    }

    private TestMember start(ClusterSettings settings) {
        TestMember member = new TestMember(settings);
        members.add(member);
        member.awaitFormed();
        return member;
    }

    /** Checks that every node reaches every other one, through the node link and through Hazelcast. */
    private void assertConnected() {
        for (TestMember from : members) {
            for (TestMember to : members) {
                to.received.clear();
                ShardMessage message = new ShardMessage.TakeoverResponse("from " + from.incarnation, 1, 0);
                to.await(() -> {
                    from.node.link().send(to.shard(), message); // dropped until the connection is established
                    return to.received.stream().anyMatch(each -> each.message().equals(message));
                });
            }
            for (int partition = 0; partition < TestMember.PARTITIONS; partition++) {
                from.confirm(partition, TestCluster.append("t", partition));
            }
        }
    }

    @Test
    void largePayloadsReplicateAndMigrateThroughTls() {
        List<ClusterSettings> settings = TestMember.settings(3, 2, 1).stream()
                .map(each -> with(each, REQUIRED))
                .toList();
        members.addAll(TestMember.startAll(settings.subList(0, 2)));
        TestMember sender = members.get(0);
        List<Long> digests = new ArrayList<>();
        for (int partition = 0; partition < TestMember.PARTITIONS; partition++) {
            TestCluster.session(sender, partition, "client", "t");
            // From less than one TLS record to many socket buffers.
            sender.confirm(
                    partition,
                    TestCluster.append("t/1", Integer.toString(partition).repeat(1_001 << 2 * partition)));
            digests.add(Replicas.of(members, partition, 0, Bucket::digest));
        }

        TestMember joined = start(settings.get(2));
        joined.await(() -> joined.owned.length > 0);
        TestMember.atRest(members);

        for (int partition = 0; partition < TestMember.PARTITIONS; partition++) {
            assertThat(Replicas.of(members, partition, 0, Bucket::digest)).isEqualTo(digests.get(partition));
            assertThat(Replicas.of(members, partition, 1, Bucket::digest)).isEqualTo(digests.get(partition));
        }
        assertConnected();
        for (Reason reason : Reason.values()) {
            assertThat(sender.node.refusedMembers().countOf(reason))
                    .as("%s", reason)
                    .isZero();
        }
    }

    @Test
    void onlyANodeThatCanEncryptOffersTlsToTheProbeAndNoneCountsIt() throws IOException {
        for (Mode mode : List.of(DISABLED, PERMISSIVE)) {
            ClusterSettings settings = with(TestMember.settings(1, 1, 0).get(0), mode);
            TestMember member = start(settings);
            for (int i = 0; i < 100; i++) {
                try (Socket probe = connect(settings.address().port(), "HZC?", new byte[0])) {
                    assertThat(probe.getInputStream().readNBytes(3))
                            .asString(US_ASCII)
                            .isEqualTo(mode == DISABLED ? "HZC" : "TLS");
                }
            }
            assertThat(Reason.values())
                    .allMatch(reason -> member.node.refusedMembers().countOf(reason) == 0);
        }
    }

    /** The permissive node accepts the connection of one node that requires TLS, and connects to another. */
    @Tag("faults")
    @Test
    void permissiveNodesWorkWithNodesThatRequireEncryption() {
        List<ClusterSettings> settings = TestMember.settings(3, 1, 0);
        start(with(settings.get(0), REQUIRED));
        start(with(settings.get(1), PERMISSIVE));
        start(with(settings.get(2), REQUIRED));

        assertConnected();
    }

    @Tag("faults")
    @Test
    void permissiveNodesWorkWithNodesWithoutEncryption() {
        List<ClusterSettings> settings = TestMember.settings(3, 1, 0);
        start(with(settings.get(0), DISABLED));
        start(with(settings.get(1), PERMISSIVE));
        start(with(settings.get(2), DISABLED));

        assertConnected();
    }

    @ParameterizedTest
    @EnumSource(names = {"DISABLED", "PERMISSIVE", "REQUIRED"})
    @Tag("faults")
    void theSecretRotatesWithoutARestart(Mode mode) {
        List<ClusterSettings> settings = TestMember.settings(3, 1, 0);
        start(with(settings.get(0), mode));
        start(with(settings.get(1), mode));

        for (int step = 0; step < 4; step++) {
            members.get(step % 2)
                    .node
                    .reconfigure(with(settings.get(step % 2), mode, OTHER_SECRET, step < 2 ? SECRET : null));
            assertConnected();
        }

        start(with(settings.get(2), mode, OTHER_SECRET, null));
        assertConnected();
    }

    @Test
    @Tag("faults")
    void theSecretRotatesInARunningCluster() {
        List<ClusterSettings> settings = TestMember.settings(3, 1, 0);
        TestMember old = start(with(settings.get(0), REQUIRED));
        start(with(settings.get(1), REQUIRED, OTHER_SECRET, SECRET));
        assertConnected();

        members.remove(old);
        old.node.stop(10_000);
        old.close();
        start(with(settings.get(2), REQUIRED, OTHER_SECRET, null));
        assertConnected();
    }

    @Test
    void aNodeWithAnotherSecretDoesNotJoinAndBothSidesLogIt() throws InterruptedException {
        List<ClusterSettings> settings = TestMember.settings(2, 1, 0);
        assertRejected(
                with(settings.get(0), REQUIRED),
                with(settings.get(1), REQUIRED, OTHER_SECRET, null),
                Reason.OTHER_SECRET,
                "was rejected: its cluster.secret or cluster.name does not match this node's",
                "rejected this node: cluster.secret or cluster.name does not match");
    }

    @Test
    @Tag("faults")
    void aNodeWithTheOppositeSettingDoesNotJoinAndBothSidesLogIt() throws InterruptedException {
        for (List<Mode> modes : List.of(List.of(REQUIRED, DISABLED), List.of(DISABLED, REQUIRED))) {
            List<ClusterSettings> settings = TestMember.settings(2, 1, 0);
            assertRejected(
                    with(settings.get(0), modes.get(0)),
                    with(settings.get(1), modes.get(1)),
                    Reason.OTHER_ENCRYPTION,
                    "requires encryption, but cluster.encryption is disabled on this node",
                    "does not support encryption, but cluster.encryption is required on this node");
        }
    }

    private void assertRejected(ClusterSettings running, ClusterSettings joining, Reason reason, String... lines)
            throws InterruptedException {
        TestMember first = start(running);
        FutureTask<TestMember> join = new FutureTask<>(() -> new TestMember(joining));
        Thread thread = new Thread(join, "joining");
        try (CapturedLog log = new CapturedLog()) {
            thread.start();
            for (String line : lines) {
                first.await(() -> log.warnings.stream().anyMatch(warning -> warning.contains(line)));
            }
            first.await(() -> first.node.refusedMembers().countOf(reason) > 0);
            assertThat(first.view.nodes()).containsExactly(first.incarnation);
            assertThat(join).isNotDone();
        } finally {
            while (thread.isAlive()) {
                thread.interrupt(); // Hazelcast would keep trying for five minutes
                thread.join(100);
            }
        }
        assertThatThrownBy(join::get).hasCauseInstanceOf(IllegalStateException.class);
    }

    @Tag("faults")
    @Test
    void peersThatHangOrSendNonsenseAreDisconnectedAndProbesAreNotReported() throws Exception {
        List<ClusterSettings> settings = TestMember.settings(2, 1, 0);
        TestMember first = start(with(settings.get(0), REQUIRED));
        int port = settings.get(0).address().port();
        byte[] noise = new byte[1_000];
        new Random(1).nextBytes(noise);
        byte[] partialRecord = {0x16, 0x03, 0x03, 0x01, 0x00, 0x01};
        connect(port, "", new byte[0]).close(); // like the failure detector's probe
        List<Socket> peers = List.of(
                connect(port, "", new byte[0]),
                connect(port, "TL", new byte[0]),
                connect(port, "TLS", new byte[0]),
                connect(port, "TLS", partialRecord),
                connect(port, "TLS", noise),
                connect(port, "HZC", noise),
                connect(port, "GET", noise));

        assertRejected(contextWithoutCertificate(settings.get(0)), port);
        start(with(settings.get(1), REQUIRED));
        assertConnected();

        for (Socket peer : peers) {
            assertClosed(peer);
        }
        // The first two peers are like probes: they never sent a complete header.
        assertThat(first.node.refusedMembers().countOf(Reason.HANDSHAKE_FAILED)).isEqualTo(6);
        first.await(() -> Replicas.engine(first).getNode().getServer().getConnections().stream()
                .allMatch(connection -> connection.getRemoteUuid() != null));
    }

    /** The input and output threads race to find the failure. The alert must be sent whichever of them wins. */
    @Test
    @Tag("faults")
    void everyPeerWithoutACertificateReceivesTheAlert() throws Exception {
        ClusterSettings settings = with(TestMember.settings(1, 1, 0).get(0), REQUIRED);
        TestMember member = start(settings);
        SSLContext context = contextWithoutCertificate(settings);

        for (int i = 0; i < 300; i++) {
            assertRejected(context, settings.address().port());
        }

        assertThat(member.node.refusedMembers().countOf(Reason.HANDSHAKE_FAILED))
                .isEqualTo(300);
    }

    private static Socket connect(int port, String header, byte[] rest) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write(header.getBytes(US_ASCII));
        socket.getOutputStream().write(rest);
        return socket;
    }

    /** Reads to the end, which the node reaches after at most its header and an alert. */
    private static void assertClosed(Socket peer) throws IOException {
        try (peer) {
            assertThat(peer.getInputStream().readAllBytes()).hasSizeLessThan(20);
        } catch (SocketException reset) {
            assertThat(reset).hasMessageContaining("reset"); // the node closed the socket with unread data
        }
    }

    /** Returns a TLS client context that trusts the node but has no certificate of its own. */
    private static SSLContext contextWithoutCertificate(ClusterSettings node) throws Exception {
        ClusterCredentials credentials = ClusterCredentials.derive(node.clusterName(), SECRET, null);
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(
                new ByteArrayInputStream(credentials.trustStore()),
                credentials.storePassword().toCharArray());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(new KeyManager[0], trust.getTrustManagers(), null);
        return context;
    }

    private static void assertRejected(SSLContext context, int port) throws IOException {
        try (Socket socket = connect(port, "TLS", new byte[0])) {
            assertThat(socket.getInputStream().readNBytes(3)).asString(US_ASCII).isEqualTo("TLS");
            SSLSocket tls = (SSLSocket) context.getSocketFactory().createSocket(socket, null, socket.getPort(), true);
            tls.startHandshake();
            assertThatThrownBy(() -> tls.getInputStream().read()).hasMessageContaining("Received fatal alert");
        }
    }
}
