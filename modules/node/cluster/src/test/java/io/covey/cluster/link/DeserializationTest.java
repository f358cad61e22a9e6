package io.covey.cluster.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hazelcast.internal.serialization.Data;
import com.hazelcast.internal.serialization.InternalSerializationService;
import com.hazelcast.internal.serialization.SerializationService;
import com.hazelcast.internal.serialization.impl.DefaultSerializationServiceBuilder;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.DataSerializable;
import com.hazelcast.nio.serialization.HazelcastSerializationException;
import com.hazelcast.nio.serialization.TypedDataSerializable;
import com.hazelcast.nio.serialization.genericrecord.GenericRecord;
import com.hazelcast.nio.serialization.genericrecord.GenericRecordBuilder;
import com.hazelcast.spi.exception.RetryableHazelcastException;
import io.covey.broker.link.ShardMessage;
import io.covey.cluster.CapturedLog;
import io.covey.cluster.MemberAttributes;
import io.covey.cluster.ReplicaDivergedException;
import io.covey.cluster.Replicas;
import io.covey.cluster.TestCluster;
import io.covey.cluster.TestMember;
import io.covey.grid.RefusedMembers;
import io.covey.routing.ShardAddress;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.shareddata.ClusterSerializable;
import java.io.Externalizable;
import java.io.IOException;
import java.io.ObjectInput;
import java.io.ObjectOutput;
import java.io.Serializable;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Data on the cluster ports cannot make a node create an object of a class outside the allow-list. */
@Timeout(120)
@Tag("slow")
class DeserializationTest {
    private static final AtomicInteger CREATED = new AtomicInteger();

    /** Serializes as a peer without restrictions would. */
    private static final InternalSerializationService PEER = new DefaultSerializationServiceBuilder().build();

    private static TestCluster cluster;
    private static TestMember node;
    private static SerializationService serialization;

    private static class Counted {
        Counted() {
            CREATED.incrementAndGet();
        }
    }

    static final class Plain extends Counted implements Serializable {}

    static final class Nested extends Counted implements Serializable {}

    static final class Element implements Serializable {}

    static final class Bean extends Counted {}

    static final class CompactBean extends Counted {}

    public static final class External extends Counted implements Externalizable {
        public External() {}

        @Override
        public void writeExternal(ObjectOutput out) {}

        @Override
        public void readExternal(ObjectInput in) {}
    }

    static class ByName extends Counted implements DataSerializable {
        @Override
        public void writeData(ObjectDataOutput out) {}

        @Override
        public void readData(ObjectDataInput in) {}
    }

    /** Names a class that is not serializable at all, which plain Hazelcast would construct before it notices. */
    static final class NamesBean extends ByName implements TypedDataSerializable {
        @Override
        public Class<?> getClassType() {
            return Bean.class;
        }
    }

    public static final class ForVertx extends Counted implements ClusterSerializable {
        @Override
        public void writeToBuffer(Buffer buffer) {}

        @Override
        public int readFromBuffer(int position, Buffer buffer) {
            return position;
        }
    }

    @BeforeAll
    static void start() {
        cluster = TestCluster.of(2, 1);
        node = cluster.members.get(0);
        serialization = Replicas.engine(node).getSerializationService();
        assertThat(rejected()).as("by forming a cluster").isZero();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static long rejected() {
        return node.node.refusedMembers().countOf(RefusedMembers.Reason.FORBIDDEN_CLASS);
    }

    static Stream<Arguments> forbidden() {
        return Stream.of(
                Arguments.of(Plain.class, new Plain()),
                Arguments.of(Nested.class, List.of("allowed", new Nested())),
                Arguments.of(Element.class, new Element[0]),
                Arguments.of(External.class, new External()),
                Arguments.of(ByName.class, new ByName()),
                Arguments.of(Bean.class, new NamesBean()),
                Arguments.of(BitSet.class, new BitSet()),
                Arguments.of(DayOfWeek.class, DayOfWeek.MONDAY),
                Arguments.of(Thread.class, Thread.class));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("forbidden")
    void aClassOutsideTheListIsRejectedLoggedAndCounted(Class<?> type, Object value) {
        Data data = PEER.toData(value);
        int created = CREATED.get();
        long rejected = rejected();
        try (CapturedLog log = new CapturedLog()) {
            assertThatThrownBy(() -> serialization.toObject(data))
                    .isInstanceOf(HazelcastSerializationException.class)
                    .hasStackTraceContaining("not on the deserialization allow-list");

            assertThat(log.warnings).anyMatch(line -> line.contains("allow-list; class=" + type.getName() + ";"));
        }
        assertThat(CREATED).hasValue(created);
        assertThat(rejected()).isEqualTo(rejected + 1);
    }

    @Test
    void compactDataNeverBecomesAnObjectOfTheClassThatItNames() {
        int created = CREATED.get();
        try (CapturedLog log = new CapturedLog()) {
            for (String name :
                    List.of(CompactBean.class.getName(), "com.hazelcast.config.JoinConfig", "a\u001b[2J\nb")) {
                Data data =
                        serialization.toData(GenericRecordBuilder.compact(name).build());

                assertThat(serialization.<Object>toObject(data)).isInstanceOf(GenericRecord.class);
            }
            assertThat(log.warnings).anyMatch(line -> line.contains("class=a??2J?b;"));
        }
        assertThat(CREATED).hasValue(created);
    }

    @Test
    void exceptionsAndCollectionsPass() {
        Exception failure = new RetryableHazelcastException("outer", new ReplicaDivergedException("inner"));
        failure.addSuppressed(new IOException("suppressed"));
        Object values = List.of(Map.of("key", 1L), new ArrayList<>(List.of(true)));

        assertThat(serialization.<Exception>toObject(PEER.toData(failure)))
                .isInstanceOf(RetryableHazelcastException.class)
                .hasCauseInstanceOf(ReplicaDivergedException.class)
                .hasSuppressedException(new IOException("suppressed"));
        assertThat(serialization.<Object>toObject(PEER.toData(values))).isEqualTo(values);
    }

    @Test
    void theEventBusDropsEverythingButFramesAndKeepsWorking() {
        TestMember sender = cluster.members.get(1);
        EventBus bus = sender.node
                .vertx()
                .eventBus()
                .serializableChecker(name -> true)
                .clusterSerializableChecker(name -> true);
        String nodeId = Replicas.engine(node).getLocalMember().getAttribute(MemberAttributes.NODE_ID);
        List<Object> bodies = List.of("text", Buffer.buffer(), new ForVertx(), DayOfWeek.MONDAY, new Plain());
        int created = CREATED.get();
        long dropped = node.node.linkDropped();
        try (CapturedLog log = new CapturedLog()) {
            bodies.forEach(body -> bus.send(EventBusCluster.address("covey", nodeId), body));

            node.await(() -> node.node.linkDropped() >= dropped + bodies.size());
            node.await(() -> log.warnings.stream().anyMatch(line -> line.endsWith(Plain.class.getName())));
        }
        assertThat(CREATED).hasValue(created);

        sender.node
                .link()
                .send(new ShardAddress(node.incarnation, 0), new ShardMessage.TakeoverResponse("client", 1, 0));
        node.await(() -> !node.received.isEmpty());
    }
}
