package io.covey.broker.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestBuckets;
import io.covey.broker.TestClient;
import io.covey.bucket.batch.Spill;
import io.covey.bucket.command.GroupCommand;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Restores a group to more, fewer or as many partitions at random moments before, while and after it is spread.
 * {@code -Dcovey.restore.seeds=N} runs more seeds.
 */
@NullMarked
@Tag("sampled")
class GroupRestoreTest {
    private static final int[] COUNTS = {1, 3, 7, 7, 12, 40};

    private final GroupFixture groups = new GroupFixture(20);
    private final List<Device> devices =
            IntStream.range(0, 6).mapToObj(Device::new).toList();

    /** The connections of all members, oldest first, with their client ids. */
    private final Map<TestClient, String> connections = new LinkedHashMap<>();

    /** A publisher that resumes as MQTT requires. Its Packet Identifier is the number of the message. */
    private final class Device {
        final int index;
        final Set<Integer> unacknowledged = new LinkedHashSet<>();
        final Set<Integer> uncompleted = new LinkedHashSet<>();
        TestClient client;
        int published;

        Device(int index) {
            this.index = index;
            client = groups.connect("device" + index);
        }

        void publish() {
            unacknowledged.add(++published);
            send(published, false);
        }

        void send(int number, boolean dup) {
            client.publish("t/" + index, String.valueOf(number), QoS.of(1 + index % 2), false, number, dup);
        }

        void reconnect() {
            client.pubAcks().forEach(unacknowledged::remove);
            client.all(PubRec.class).forEach(packet -> uncompleted.add(packet.packetId()));
            unacknowledged.removeAll(uncompleted);
            client.all(PubComp.class).forEach(packet -> uncompleted.remove(packet.packetId()));
            client = groups.connect("device" + index);
            uncompleted.forEach(id -> client.packet(new PubRel(id, ReasonCode.SUCCESS, Properties.EMPTY)));
            unacknowledged.forEach(number -> send(number, true));
        }
    }

    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("covey.restore.seeds", Boolean.getBoolean("covey.sample") ? 10 : 40));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("slow")
    void everyMessageArrivesInOrderAndQos2Once(long seed) {
        Random random = new Random(seed * 0x9E37_79B9_7F4A_7C15L);
        String group = List.of("any", "client", "topic").get(random.nextInt(3));
        List<String> members = seed % 2 == 0 ? List.of("a") : List.of("a", "b", "c");
        members.forEach(id -> groups.member(id, group).disconnect());
        boolean denies = seed % 5 == 0;
        groups.denied.addAll(denies ? List.of("t/0", "t/1") : List.of());
        for (int round = 0; round < 3; round++) {
            members.stream().filter(id -> random.nextInt(4) > 0).forEach(id -> connections.put(groups.connect(id), id));
            work(random);
            groups.cluster = groups.cluster.restoredTo(COUNTS[random.nextInt(COUNTS.length)]);
            groups.passSeconds(random.nextInt(2));
            devices.forEach(Device::reconnect);
        }
        groups.denied.clear();
        members.forEach(id -> connections.put(groups.connect(id), id));
        groups.passSeconds(12);

        devices.forEach(device -> assertReceived(device, members.size() == 1 && !denies));
        groups.assertDrained();
    }

    private void work(Random random) {
        for (int steps = 1 + random.nextInt(random.nextBoolean() ? 8 : 30); steps > 0; steps--) {
            groups.cluster.buckets.spill = random.nextInt(8) == 0 ? new Spill(0, 200) : null;
            devices.forEach(Device::publish);
            groups.cluster.loadSpilled();
            groups.cluster.time.pass(1 + random.nextInt(2));
        }
    }

    private void assertReceived(Device device, boolean ordered) {
        Map<Integer, String> receivers = new LinkedHashMap<>();
        connections.forEach((client, id) -> {
            for (TestClient.Got got : client.all(TestClient.Got.class)) {
                String receiver = id + " with Packet Identifier " + got.packetId();
                if (got.topic().equals("t/" + device.index)) {
                    String earlier = receivers.put(Integer.valueOf(got.payload()), receiver);
                    assertThat(earlier == null
                                    || got.qos() != QoS.EXACTLY_ONCE
                                    || (got.dup() && earlier.equals(receiver)))
                            .as("%s went to %s, and to %s", got, earlier, receiver)
                            .isTrue();
                }
            }
        });
        List<Integer> numbers = new ArrayList<>(receivers.keySet());
        if (!ordered) {
            Collections.sort(numbers);
        }
        assertThat(numbers)
                .as("device %d", device.index)
                .isEqualTo(IntStream.rangeClosed(1, device.published).boxed().toList());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 12})
    void anInterruptedDeletionIsCompletedAndSparesTheNextGroup(int partitions) {
        TestClient old = groups.member("old", "any");
        old.writable(false);
        publishRounds(20);
        groups.cluster.buckets.script = batch -> batch.has(GroupCommand.Update.class) && batch.partition() % 2 == 0
                ? TestBuckets.Fault.REQUEST_LOST
                : TestBuckets.Fault.NONE;
        old.unsubscribe(GroupFixture.filter("any"));
        assertThat(groups.spreadGroups()).isOne();
        assertThat(groups.totals().queues().messages()).isPositive();

        groups.cluster = groups.cluster.restoredTo(partitions);
        TestClient next = groups.member("next", "any");
        groups.passSeconds(2);
        groups.assertDrained();
        assertThat(next.subAck()).isNotNull();
        devices.forEach(Device::reconnect);
        publishRounds(20);

        assertThat(groups.spreadGroups()).isOne();
        assertThat(next.payloads()).hasSize(20 * devices.size()).allMatch(number -> Integer.parseInt(number) > 20);
    }

    private void publishRounds(int rounds) {
        for (int i = 0; i < rounds; i++) {
            devices.forEach(Device::publish);
            groups.cluster.time.pass(2);
        }
        groups.passSeconds(1);
    }
}
