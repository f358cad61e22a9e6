package io.covey.broker.sparkplug;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.memory.MemoryKind;
import io.covey.broker.memory.NodeAccount;
import io.covey.broker.memory.StoredMemory;
import io.covey.broker.publish.MessageValidator;
import io.covey.broker.publish.SinkInput;
import io.covey.broker.publish.Violation;
import io.covey.broker.spi.NodeSettings;
import io.covey.broker.spi.Tracer;
import io.covey.connection.settings.DelayedSettings;
import io.covey.connection.settings.SessionSettings;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.topic.SparkplugMetrics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SparkplugBirthsTest implements MessageValidator {
    private final TestCluster cluster = new TestCluster()
            .with(NodeSettings.SINGLE.with(SessionSettings.DEFAULT.with(
                    new SessionSettings.Extensions(false, true, DelayedSettings.DEFAULT))));
    private final List<String> names = new ArrayList<>();

    @Override
    public boolean matches(String topic) {
        return !topic.contains("BIRTH");
    }

    @Override
    public @Nullable Violation validate(SinkInput input, @Nullable Tracer tracer) {
        SparkplugMetrics.Metric metric = input.sparkplugMetrics().find(null, 1L);
        SparkplugMetrics.Metric member =
                metric == null ? null : metric.members().find(null, 1L);
        names.add(metric == null ? "unknown" : metric.name() + (member == null ? "" : "/" + member.name()));
        return null;
    }

    private TestCluster.TestNode start(long incarnation) {
        TestCluster.TestNode node = cluster.start(incarnation, 1);
        node.node.validateWith(() -> this);
        return node;
    }

    /** Returns a payload that gives alias 1 to a name. */
    private static String birth(String name) {
        return "\022" + (char) (name.length() + 4) + "\012" + (char) name.length() + name + "\020\001";
    }

    @Test
    void eachMessageGetsTheLatestBirthWhereverItsPublisherConnects() {
        List<TestCluster.TestNode> nodes = List.of(start(1), start(2));
        Random random = new Random(1);
        List<String> expected = new ArrayList<>();
        Map<Integer, String> born = new HashMap<>();
        for (int visit = 0; visit < 60; visit++) {
            TestClient edge = nodes.get(random.nextInt(2)).client().connect("edge", true, 0);
            for (int i = 0; i < 8; i++) {
                int device = random.nextInt(3);
                String type = List.of("DBIRTH", "DDATA", "DDATA", "DCMD").get(random.nextInt(4));
                if (type.equals("DBIRTH")) {
                    born.put(device, visit + "-" + i);
                } else {
                    expected.add(born.getOrDefault(device, "unknown"));
                }
                edge.publish("spBv1.0/g/" + type + "/n/" + device, birth(visit + "-" + i), QoS.AT_MOST_ONCE);
            }
            edge.disconnect();
            cluster.time.pass(100);
        }
        assertThat(names).isEqualTo(expected);
    }

    @Test
    void theCacheCountsInTheMemoryAccountAndIsEvictedBeforeAnyClient() {
        long limit = 4 << 20;
        long[] retainedBytes = {0};
        NodeAccount account = new NodeAccount(limit, limit, new StoredMemory() {
            @Override
            public long bytes(MemoryKind kind) {
                return kind == MemoryKind.RETAINED ? retainedBytes[0] : 0;
            }
        });
        TestCluster.TestNode node = start(1);
        node.node.accountTo(account);
        TestClient edge = node.client().connect("edge", true, 0);
        edge.publish("spBv1.0/g/NBIRTH/n", birth("first"), QoS.AT_LEAST_ONCE);
        for (int device = 0; device < 7; device++) {
            edge.publish("spBv1.0/g/DBIRTH/n/" + device, birth("x").repeat(10_000), QoS.AT_LEAST_ONCE);
            cluster.time.pass(100);
            assertThat(account.bytes(MemoryKind.BUFFERS)).isBetween(1_000_000L, limit);
        }

        retainedBytes[0] = limit;
        cluster.time.pass(2_000);
        assertThat(account.bytes(MemoryKind.BUFFERS)).isZero();

        edge.publish("spBv1.0/g/NDATA/n", "", QoS.AT_MOST_ONCE);
        cluster.time.pass(100);
        assertThat(names).containsExactly("first");
    }

    @Test
    void theMembersOfATemplateAreResolved() {
        TestClient edge = start(1).client().connect("edge", true, 0);
        // The metric t with a Template that has the member m.
        byte[] birth = HexFormat.of().parseHex("120f0a01741001" + "92010712050a016d1001");
        edge.packet(new Publish(false, QoS.AT_MOST_ONCE, false, "spBv1.0/g/NBIRTH/n", 0, Properties.EMPTY, birth));
        cluster.time.pass(1_000);
        edge.publish("spBv1.0/g/NDATA/n", "", QoS.AT_MOST_ONCE);
        cluster.time.pass(100);

        assertThat(names).containsExactly("t/m");
    }

    @Test
    void anEvictedBirthIsReadAgain() {
        TestClient edge = start(1).client().connect("edge", true, 0);
        edge.publish("spBv1.0/g/NBIRTH/n", birth("first"), QoS.AT_LEAST_ONCE);
        for (int device = 0; device < SparkplugBirths.BYTES_MAX / 1_000_000 + 1; device++) {
            edge.publish("spBv1.0/g/DBIRTH/n/" + device, birth("x").repeat(10_000), QoS.AT_LEAST_ONCE);
        }
        edge.publish("spBv1.0/g/NDATA/n", "", QoS.AT_MOST_ONCE);
        cluster.time.pass(100);
        assertThat(names).containsExactly("first");
    }
}
