package io.covey.it.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ConnectBytes;
import io.covey.it.GroupWorker;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Probe;
import io.covey.it.ProbeTarget;
import io.covey.it.Prop;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.it.soak.SoakGroup;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A member of a shared group that can receive does receive, and no member destroys or holds up the group's messages. */
@NullMarked
@Timeout(120)
@BesideOthers
class SharedProgressTest {
    private static final Duration DEADLINE = Duration.ofSeconds(20);
    private static final int UNLIMITED = 65_535;
    private static final int HELD_MAX = 256;

    @TempDir
    static Path data;

    private static NodeProcess node;

    private Probe probe;
    private Wire publisher;

    /** The ways in which a member subscribes again. */
    enum Repeat {
        SAME_OPTIONS,
        QOS_0_FIRST,
        QOS_2_FIRST,
        UNSUBSCRIBE_FIRST,
        UNSUBSCRIBE_PIPELINED,
        RECONNECT,
        CLEAN_START
    }

    @BeforeAll
    static void start() throws Exception {
        int[] ports = LoopbackPorts.free(2);
        node = NodeProcess.start("shared", ports[0], ports[1], data, SoakGroup.SETTINGS);
        node.awaitReady();
        setRules("");
    }

    @AfterAll
    static void stop() throws InterruptedException {
        node.kill();
    }

    @BeforeEach
    void connect() throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), node.mqttPort());
        probe = new Probe(new ProbeTarget(address, address, false), Mqtt.V5);
        publisher = probe.client("publisher");
    }

    @AfterEach
    void disconnect() throws IOException {
        probe.close();
    }

    static Stream<Arguments> groups() {
        return Stream.of("round-robin", "sticky", "hash-topic")
                .flatMap(strategy -> Stream.of(Arguments.of(strategy, true), Arguments.of(strategy, false)));
    }

    static Stream<Arguments> repeats() {
        return Stream.of("round-robin", "hash-topic")
                .flatMap(strategy -> Stream.of(Repeat.values()).map(repeat -> Arguments.of(strategy, repeat)));
    }

    @Test
    void slowMembersReceiveNewMessagesAfterTheirBacklogHasExpired() throws Exception {
        // Many groups, because the outcome depends on where a message is when it expires.
        List<String> groups = new ArrayList<>(SoakGroup.STRATEGIES);
        IntStream.range(0, 12).forEach(i -> groups.add("group" + i));
        List<GroupWorker> workers = new ArrayList<>();
        for (String group : groups) {
            workers.add(join(filter(group), member(group, true, 1 + workers.size() % 2)));
        }
        workers.forEach(GroupWorker::stall);
        for (int i = 0; i < 100; i++) {
            // Without a pause, so that the oldest message of a backlog is always about to expire.
            long end = System.nanoTime() + Duration.ofMillis(30).toNanos();
            while (System.nanoTime() - end < 0) {
                publish("old", 4, Prop.messageExpiry(1));
            }
            for (GroupWorker worker : workers) {
                worker.acknowledge();
            }
        }
        Probe.elapse(1_500);
        for (GroupWorker worker : workers) {
            worker.resume();
        }

        List<String> sent = publish("new", 10);

        for (GroupWorker worker : workers) {
            awaitAll(sent, worker);
        }
    }

    @ParameterizedTest
    @MethodSource("repeats")
    void aMemberThatSubscribesAgainKeepsReceiving(String strategy, Repeat repeat) throws Exception {
        String filter = filter(strategy);
        // An offline member keeps the group while the other has no subscription.
        probe.accepted(member("offline", true, 1)).subscribe(filter, 1).disconnect();
        GroupWorker worker = join(filter, member("worker", true, 1));
        for (int round = 0; round < 2; round++) {
            awaitAll(publish("before" + round, 5), worker);
            worker = subscribeAgain(worker, filter, repeat);
            awaitAll(publish("idle" + round, 5), worker);
            worker.stall();
            List<String> sent = publish("held" + round, 5);
            awaitAll(sent.subList(0, 1), worker);

            worker = subscribeAgain(worker, filter, repeat);
            worker.resume();

            awaitAll(sent.subList(1, 5), worker);
        }
    }

    private GroupWorker subscribeAgain(GroupWorker worker, String filter, Repeat repeat) throws Exception {
        switch (repeat) {
            case SAME_OPTIONS -> {}
            case QOS_0_FIRST -> worker.subscribe(filter, 0);
            case QOS_2_FIRST -> worker.subscribe(filter, 2);
            case UNSUBSCRIBE_FIRST -> worker.unsubscribe(filter);
            case UNSUBSCRIBE_PIPELINED -> {
                worker.unsubscribeAndSubscribe(filter);
                return worker;
            }
            case RECONNECT, CLEAN_START -> {
                worker.close();
                return join(filter, member("worker", true, 1).setFlags(repeat == Repeat.CLEAN_START ? 0x02 : 0));
            }
        }
        worker.subscribe(filter, 1);
        return worker;
    }

    @Test
    void aMemberThatSubscribedAgainReceivesAfterARestart() throws Exception {
        String filter = filter("round-robin");
        probe.accepted(member("offline", true, 1)).subscribe(filter, 1).disconnect();
        ConnectBytes connect = member("worker", true, 1);
        GroupWorker worker = join(filter, connect);
        awaitAll(publish("before", 10), worker);
        worker.stall();
        List<String> sent = publish("held", 20);
        awaitAll(sent.subList(0, 1), worker);
        subscribeAgain(worker, filter, Repeat.UNSUBSCRIBE_PIPELINED);

        stop();
        disconnect();
        start();
        connect();

        awaitAll(sent, join(filter, connect));
    }

    @ParameterizedTest
    @MethodSource("groups")
    void theMessagesOfARevokedMemberGoToAnother(String strategy, boolean persistent) throws Exception {
        GroupWorker revoked = join(filter(strategy), member("revoked", persistent, UNLIMITED));
        GroupWorker other = join(filter(strategy), member("other", persistent, UNLIMITED));
        setRules("deny client " + probe.id("revoked") + " subscribe #;");

        List<String> sent = new ArrayList<>();
        for (int key = 0; key < 20; key++) {
            sent.addAll(publish("key" + key, 20));
        }

        awaitAll(sent, other);
        assertThat(revoked.payloads()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"round-robin", "hash-topic"})
    void messagesWaitUntilTheOnlyMemberIsAuthorizedAgain(String strategy) throws Exception {
        GroupWorker worker = join(filter(strategy), member("revoked", true, UNLIMITED));
        setRules("deny client " + probe.id("revoked") + " subscribe #;");
        List<String> sent = publish("key", 2_000);
        assertThat(worker.payloads()).isEmpty();

        setRules("");

        awaitAll(sent, worker);
        assertThat(worker.payloads()).isEqualTo(sent);
    }

    @ParameterizedTest
    @ValueSource(strings = {"round-robin", "hash-topic"})
    void aLargeMessageWaitsForAMemberThatAcceptsIt(String strategy) throws Exception {
        join(filter(strategy), member("small", true, 1).maximumPacketSize(200));

        List<String> sent = publish("x".repeat(200), 3);

        awaitAll(sent, join(filter(strategy), member("large", true, 1)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStalledMemberHoldsAtMost256Messages(boolean persistent) throws Exception {
        GroupWorker stalled = join(filter("round-robin"), member("stalled", persistent, UNLIMITED));
        GroupWorker other = join(filter("round-robin"), member("other", persistent, UNLIMITED));
        stalled.stall();

        List<String> sent = publish("key", 3_000);

        await(() -> assertThat(other.payloads().size()).isGreaterThanOrEqualTo(sent.size() - HELD_MAX));
        stalled.resume();
        awaitAll(sent, stalled, other);
    }

    @Test
    void otherKeysFlowWhileAMemberOfAHashedGroupStalls() throws Exception {
        GroupWorker stalled = join(filter("hash-topic"), member("stalled", true, 10));
        GroupWorker other = join(filter("hash-topic"), member("other", true, 10));
        List<String> keys = IntStream.range(0, 60).mapToObj(i -> "key" + i).toList();
        for (String key : keys) {
            publisher.publish(probe.topic(key), key, 1);
        }
        awaitAll(keys, stalled, other);
        List<String> otherKeys = other.payloads();
        stalled.stall();

        List<String> sent = new ArrayList<>(publish(stalled.payloads().get(0), 3_000));
        List<String> later = new ArrayList<>();
        for (String key : otherKeys) {
            later.addAll(publish(key, 1));
        }

        // A few keys may share a queue with the stalled one.
        await(() -> assertThat(other.payloads()).filteredOn(later::contains).hasSizeGreaterThan(later.size() / 2));
        stalled.resume();
        sent.addAll(later);
        awaitAll(sent, stalled, other);
    }

    /** A wait of 10 ms for each message would exceed the deadline. */
    @ParameterizedTest
    @ValueSource(strings = {"round-robin", "hash-topic"})
    void noDeliveryWaitsForATimerAtReceiveMaximum1(String strategy) throws Exception {
        GroupWorker worker = join(filter(strategy), member("worker", true, 1));
        worker.stall();
        List<String> sent = publish("key", 2_000);

        worker.resume();

        awaitAll(sent, worker);
        assertThat(worker.payloads()).isEqualTo(sent);
    }

    @Test
    void clientEventsAreHashedByTheClientThatTheyDescribe() throws Exception {
        String filter = "$share/hash-client-id/$events/#";
        List<GroupWorker> workers =
                List.of(join(filter, member("one", false, 10)), join(filter, member("two", false, 10)));

        for (int device = 0; device < 40; device++) {
            probe.client("device" + device).disconnect();
        }

        await(() -> {
            assertThat(workers)
                    .flatMap(worker -> eventsByDevice(worker).values())
                    .hasSize(40)
                    .containsOnly(List.of("client.connected", "client.disconnected"));
        });
        assertThat(workers)
                .allSatisfy(worker -> assertThat(eventsByDevice(worker)).isNotEmpty());
    }

    private Map<String, List<String>> eventsByDevice(GroupWorker worker) {
        return worker.payloads().stream()
                .map(JsonObject::new)
                .filter(event -> String.valueOf(event.getString("clientid")).startsWith(probe.id("device")))
                .collect(Collectors.groupingBy(
                        event -> event.getString("clientid"),
                        Collectors.mapping(event -> event.getString("event"), Collectors.toList())));
    }

    private String filter(String group) {
        return "$share/" + group + "/" + probe.topic("#");
    }

    private ConnectBytes member(String role, boolean persistent, int receiveMaximum) {
        ConnectBytes connect = probe.connect(role).with(Prop.receiveMaximum(receiveMaximum));
        return persistent ? connect.persistent() : connect;
    }

    private GroupWorker join(String filter, ConnectBytes connect) throws IOException {
        return new GroupWorker(probe.accepted(connect).subscribe(filter, 1));
    }

    /** Publishes numbered messages to one topic, and returns their payloads when all are acknowledged. */
    private List<String> publish(String key, int count, byte[]... properties) throws IOException {
        List<String> payloads =
                IntStream.range(0, count).mapToObj(i -> key + ":" + i).toList();
        int sent = 0;
        for (int acknowledged = 0; acknowledged < count; acknowledged++) {
            while (sent < Math.min(count, acknowledged + 32)) {
                publisher.send(
                        probe.make.publish(probe.topic(key), payloads.get(sent++), 1, publisher.nextId(), properties));
            }
            assertThat(publisher.next(Packet.PUBACK).code()).isZero();
        }
        return payloads;
    }

    private static void setRules(String denials) {
        String body = new JsonObject()
                .put("access.rules", denials + "allow subscribe $events/#;allow all")
                .encode();
        assertThat(node.patch("/api/v1/configuration", body)).containsPattern("\"stored\" *: *true");
    }

    private static void awaitAll(List<String> payloads, GroupWorker... workers) {
        await(() -> {
            Set<String> missing = new LinkedHashSet<>(payloads);
            Stream.of(workers).forEach(worker -> worker.payloads().forEach(missing::remove));
            assertThat(missing.stream().limit(3))
                    .as("%d of %d messages are missing", missing.size(), payloads.size())
                    .isEmpty();
        });
    }

    private static void await(ThrowingRunnable assertion) {
        Waiting.atMost(DEADLINE).untilAsserted(assertion);
    }
}
