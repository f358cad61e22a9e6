package io.covey.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.model.Will;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Interrupts QoS 2 publishes, deliveries, wills and Shared Subscription transfers between any two commands, and restores
 * the buckets to more, fewer or as many partitions. Clients keep their state and resume as MQTT requires. Each must get
 * every message once and in order. {@code -Dcovey.restore.seeds=N} runs more seeds.
 */
@Tag("sampled")
@Tag("slow")
class RedistributionModelTest {
    private static final int RESTORES = 4;
    private static final int STEPS_MAX = 400;
    private static final int[] COUNTS = {1, 2, 3, 4, 5, 6, 7, 12};
    private static final String FILTER = "t/#";
    private static final List<String> GROUPS = List.of("$share/a/t/#", "$share/b/t/#");
    private static final int WINDOW = 3;
    private static final int GROUP_WINDOW = 10_000;

    /** Whether the subscribers are mostly offline, and share broadcast logs. */
    private boolean broadcasts;

    private final List<Receiver> subscribers = receivers("subscriber", 8);
    private final List<Receiver> members = receivers("member", 4);
    private final List<Receiver> sinks = receivers(SessionKind.SINK_QUEUE.clientId("sink/"), 3);
    private final List<Publisher> publishers =
            IntStream.range(0, 3).mapToObj(i -> new Publisher("publisher" + i)).toList();
    /** The remaining commands of the outbox entry that each partition is executing. */
    private final Map<Integer, ArrayDeque<Runnable>> outboxWork = new HashMap<>();

    private final List<String> wills = new ArrayList<>();
    private final Map<String, String> retained = new TreeMap<>();
    private final Set<String> storedAsRetained = new HashSet<>();
    private Random random = new Random(0);
    private PartitionedBuckets cluster = new PartitionedBuckets(1, 1);

    static Stream<Arguments> seeds() {
        return LongStream.range(0, Long.getLong("covey.restore.seeds", Boolean.getBoolean("covey.sample") ? 8 : 40))
                .boxed()
                .flatMap(seed ->
                        Stream.of(Arguments.of(seed, FormatVersion.OLDEST), Arguments.of(seed, FormatVersion.NEWEST)));
    }

    private List<Receiver> receivers(String prefix, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new Receiver(prefix + i, i))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyMessageArrivesOnceAndInOrder(long seed, int format) {
        play(seed, format);
    }

    @ParameterizedTest
    @MethodSource("broadcastSeeds")
    void everyBroadcastToOfflineSessionsArrivesOnceAndInOrder(long seed) {
        broadcasts = true;
        play(seed, FormatVersion.NEWEST);
    }

    static LongStream broadcastSeeds() {
        return LongStream.range(
                0, Integer.getInteger("covey.restore.seeds", Boolean.getBoolean("covey.sample") ? 4 : 20));
    }

    private void play(long seed, int format) {
        random = new Random(seed * 0x9E37_79B9_7F4A_7C15L);
        cluster = new PartitionedBuckets(COUNTS[random.nextInt(COUNTS.length)], 1);
        cluster.buckets.forEach(bucket -> bucket.format = format);
        if (broadcasts) {
            cluster.buckets.forEach(bucket -> bucket.active = bucket.limits.withAudienceMin(1));
        }
        subscribers.forEach(subscriber -> subscriber.subscribe(FILTER));
        members.forEach(member -> member.subscribe(member.group()));
        for (int i = 0; i < RESTORES; i++) {
            // Some restores follow each other so closely that the same work is still in flight.
            for (int steps = random.nextInt(random.nextInt(3) == 0 ? 5 : STEPS_MAX); steps > 0; steps--) {
                step();
            }
            restore(COUNTS[random.nextInt(COUNTS.length)]);
        }
        settle();
        check();
    }

    private void step() {
        if (broadcasts && random.nextInt(8) == 0) {
            any(subscribers).disconnect();
        }
        int choice = random.nextInt(100);
        if (choice < 60) {
            any(publishers).step(true);
        } else if (choice < 78) {
            executeOutbox(random.nextInt(cluster.count()));
        } else if (choice < 94) {
            any(any(List.of(subscribers, members, sinks))).step();
        } else if (choice < 96) {
            any(members).disconnect();
        } else if (choice < 98) {
            leaveAWill();
        } else {
            any(cluster.buckets).spillAll(1 + random.nextInt(300));
        }
    }

    private <T> T any(List<T> some) {
        return some.get(random.nextInt(some.size()));
    }

    private void restore(int count) {
        cluster = cluster.restore(count);
        outboxWork.clear();
        publishers.forEach(Publisher::connectionLost);
        List.of(subscribers, members, sinks).forEach(some -> some.forEach(receiver -> receiver.epoch = 0));
    }

    private void settle() {
        for (boolean busy = true; busy; ) {
            busy = false;
            for (Publisher publisher : publishers) {
                busy |= publisher.step(false);
            }
            for (int partition = 0; partition < cluster.count(); partition++) {
                busy |= executeOutbox(partition);
            }
            for (List<Receiver> some : List.of(subscribers, members, sinks)) {
                for (Receiver receiver : some) {
                    busy |= receiver.step();
                }
            }
        }
    }

    private void check() {
        List<String> all = new ArrayList<>(wills);
        publishers.forEach(publisher -> all.addAll(publisher.sent));
        for (Receiver receiver : subscribers) {
            receiver.assertReceivedInOrder(all);
        }
        for (Receiver receiver : sinks) {
            receiver.assertReceivedInOrder(all);
        }
        for (String group : GROUPS) {
            assertThat(members.stream()
                            .filter(member -> member.group().equals(group))
                            .flatMap(member -> member.received.stream()))
                    .as(group)
                    .containsExactlyInAnyOrderElementsOf(all);
        }
        Map<String, String> stored = new TreeMap<>();
        for (String topic : retained.keySet()) {
            Result.RetainedPage page = cluster.ofTopic(topic).runQuietly(new Command.ReadRetained(topic, ""));
            page.messages().forEach(message -> stored.put(topic, TestBucket.text(message)));
        }
        assertThat(stored).isEqualTo(retained);
        assertThat(cluster.buckets)
                .allSatisfy(
                        bucket -> assertThat(bucket.owner.statistics().queues().messages())
                                .isZero());
    }

    private Message message(String text) {
        byte[] payload = text.getBytes(StandardCharsets.UTF_8);
        return new Message(
                "t/" + random.nextInt(2),
                payload,
                QoS.EXACTLY_ONCE,
                random.nextBoolean(),
                Properties.EMPTY,
                TestBucket.START_MILLIS,
                Message.NEVER);
    }

    /** The will is in the outbox immediately, or else when the next restore removes the client's node. */
    private void leaveAWill() {
        String id = "will" + wills.size();
        wills.add(id);
        TestBucket bucket = cluster.ofClient(id);
        long epoch = bucket.open(id, true, 0, 1, new Will(message(id), 0, -1)).epoch();
        if (random.nextBoolean()) {
            bucket.close(id, epoch, true, -1);
        }
    }

    /** Returns the commands that publish a message, as a shard sends them: the partitions are in no fixed order. */
    private List<Runnable> fanOut(Message message, String publisher, DeduplicationId origin) {
        List<Runnable> commands = new ArrayList<>();
        for (TestBucket bucket : cluster.buckets) {
            List<String> groups = GROUPS.stream()
                    .filter(group -> cluster.ofShared(group) == bucket)
                    .toList();
            commands.add(() -> bucket.runQuietly(new Command.Append(message, publisher, origin, groups)));
            List<Command.AppendToSinks.Row> rows = sinks.stream()
                    .filter(sink -> cluster.ofClient(sink.id) == bucket)
                    .map(sink -> new Command.AppendToSinks.Row(sink.id, message))
                    .toList();
            if (!rows.isEmpty()) {
                commands.add(() -> bucket.runQuietly(new Command.AppendToSinks(rows, origin)));
            }
        }
        Collections.shuffle(commands, random);
        if (message.retain()) {
            commands.add(0, () -> {
                cluster.ofTopic(message.topic()).runQuietly(new Command.StoreRetained(message, origin));
                if (storedAsRetained.add(TestBucket.text(message))) {
                    retained.put(message.topic(), TestBucket.text(message));
                }
            });
        }
        return commands;
    }

    /** Sends one command for the partition's oldest outbox entry. Returns false if there is none. */
    private boolean executeOutbox(int partition) {
        TestBucket bucket = cluster.buckets.get(partition);
        ArrayDeque<Runnable> work = outboxWork.computeIfAbsent(partition, first -> new ArrayDeque<>());
        if (work.isEmpty()) {
            bucket.loadAll();
            Result.TickResult tick = bucket.runQuietly(new Command.Tick());
            if (tick.outbox().isEmpty()) {
                return false;
            }
            OutboxEntry entry = tick.outbox().get(0);
            work.addAll(commandsOf(entry, DeduplicationId.ofOutbox(partition, entry), bucket, work));
            work.add(() -> bucket.runQuietly(new Command.FinishOutbox(new long[] {entry.number()})));
        }
        work.remove().run();
        return true;
    }

    private List<Runnable> commandsOf(
            OutboxEntry entry, DeduplicationId origin, TestBucket bucket, ArrayDeque<Runnable> work) {
        if (entry.effect() instanceof OutboxEffect.PublishWill will) {
            return fanOut(will.message(), will.clientId(), origin);
        } else if (entry.effect() instanceof OutboxEffect.ReturnToGroup back) {
            return List.of(() -> cluster.ofShared(back.filter())
                    .runQuietly(new SharedCommand.ReturnToGroup(
                            back.filter(), back.clientId(), back.incarnation(), back.messages(), back.left(), origin)));
        }
        OutboxEffect.TransferToSession over = (OutboxEffect.TransferToSession) entry.effect();
        return List.of(() -> {
            Result.TransferResult result = cluster.ofClient(over.clientId())
                    .runQuietly(new SharedCommand.TransferToSession(
                            over.filter(), over.clientId(), over.incarnation(), over.message(), origin));
            assertThat(result.gone()).as("the member's session is found").isFalse();
            if (!result.taken()) {
                work.addFirst(() -> bucket.runQuietly(
                        new SharedCommand.DeclineTransfer(entry.number(), false, result.offlineEpoch())));
            }
        });
    }

    /** A QoS 2 publisher with a persistent session, which resends every PUBLISH that it has not released. */
    private final class Publisher {
        final String id;
        final List<String> sent = new ArrayList<>();
        final Map<Integer, Message> unreleased = new LinkedHashMap<>();
        final ArrayDeque<Integer> toSend = new ArrayDeque<>();
        final ArrayDeque<Runnable> work = new ArrayDeque<>();
        long epoch;
        long incarnation;

        Publisher(String id) {
            this.id = id;
        }

        void connectionLost() {
            epoch = 0;
            work.clear();
            toSend.clear();
            toSend.addAll(unreleased.keySet());
        }

        /** Sends one command. Returns false if there is nothing to do. */
        boolean step(boolean mayPublish) {
            TestBucket bucket = cluster.ofClient(id);
            if (epoch == 0) {
                Result.SessionOpened opened = bucket.connect(id);
                epoch = opened.epoch();
                incarnation = opened.incarnation();
            } else if (!work.isEmpty()) {
                work.remove().run();
            } else if (!toSend.isEmpty()) {
                int packetId = toSend.remove();
                Result.Qos2Received got = bucket.runQuietly(new Command.ReceiveQos2(id, epoch, packetId));
                DeduplicationId origin = DeduplicationId.ofClient(id, incarnation, got.number(), got.floor());
                work.addAll(fanOut(Objects.requireNonNull(unreleased.get(packetId)), id, origin));
            } else if (mayPublish && unreleased.size() <= random.nextInt(4)) {
                sent.add(id + "-" + sent.size());
                unreleased.put(sent.size(), message(sent.get(sent.size() - 1)));
                toSend.add(sent.size());
            } else if (!unreleased.isEmpty()) {
                release(bucket);
            } else {
                return false;
            }
            return true;
        }

        private void release(TestBucket bucket) {
            int packetId = unreleased.keySet().iterator().next();
            unreleased.remove(packetId);
            Result.Qos2Released released = bucket.runQuietly(new Command.ReleaseQos2(id, epoch, packetId));
            String source = DeduplicationId.ofClient(id, incarnation, 1, 1).source();
            any(cluster.buckets).runQuietly(new Command.AdvanceWatermark(source, incarnation, released.floor()));
        }
    }

    /** A subscriber or a sink's worker. It recognizes a redelivery by the sequence, as a Packet Identifier or position. */
    private final class Receiver {
        final String id;
        final int index;
        final List<String> received = new ArrayList<>();
        final Map<Long, String> bySequence = new HashMap<>();

        @Nullable
        TestMember member;

        long epoch;

        Receiver(String id, int index) {
            this.id = id;
            this.index = index;
        }

        String group() {
            return GROUPS.get(index % GROUPS.size());
        }

        void subscribe(String filter) {
            connect();
            cluster.ofClient(id).subscribe(id, epoch, filter, QoS.EXACTLY_ONCE);
        }

        private void connect() {
            boolean sink = SessionKind.of(id) == SessionKind.SINK_QUEUE;
            Result.SessionOpened opened = cluster.ofClient(id)
                    .run(new Command.OpenSession(
                            id,
                            cluster.shard,
                            false,
                            TestBucket.NEVER_EXPIRES,
                            WINDOW,
                            null,
                            Command.OpenSession.IMMEDIATE,
                            sink ? QueueLimits.SINK : QueueLimits.BUCKET_DEFAULTS,
                            null));
            epoch = opened.epoch();
            if (members.contains(this)) {
                TestBucket home = cluster.ofShared(group());
                SharedCommand.Join join = new SharedCommand.Join(
                        group(),
                        id,
                        opened.incarnation(),
                        epoch,
                        cluster.shard,
                        true,
                        QoS.EXACTLY_ONCE,
                        GROUP_WINDOW,
                        0);
                home.run(join);
                member = new TestMember(home, join, GROUP_WINDOW);
            }
        }

        /** Returns the messages that were not sent to the group. */
        void disconnect() {
            if (epoch != 0) {
                if (member != null) {
                    member.close();
                }
                cluster.ofClient(id)
                        .close(
                                id,
                                epoch,
                                false,
                                bySequence.keySet().stream().max(Long::compare).orElse(0L));
                epoch = 0;
            }
        }

        /** Receives what is dispatched, and advances the oldest delivery by one packet. Returns false if idle. */
        boolean step() {
            if (epoch == 0) {
                connect();
                return true;
            }
            if (member != null) {
                cluster.ofShared(group()).loadAll();
                if (!member.fetch().isEmpty()) {
                    member.transfer();
                    return true;
                }
            }
            TestBucket bucket = cluster.ofClient(id);
            bucket.loadAll();
            Result.Dispatched fetched = bucket.runQuietly(new Command.Fetch(id, epoch, 0));
            for (QueueEntry entry : fetched.entries().stream().limit(WINDOW).toList()) {
                String text = TestBucket.text(entry.message());
                if (bySequence.putIfAbsent(entry.sequence(), text) == null) {
                    received.add(text);
                }
                assertThat(bySequence).containsEntry(entry.sequence(), text);
            }
            if (fetched.entries().isEmpty()) {
                return false;
            }
            QueueEntry first = fetched.entries().get(0);
            long[] one = {first.sequence()};
            boolean complete = first.qos() != QoS.EXACTLY_ONCE || first.state() == QueueEntry.State.RECEIVED;
            bucket.runQuietly(
                    new Command.Acknowledge(id, epoch, complete ? one : new long[0], complete ? new long[0] : one));
            return true;
        }

        void assertReceivedInOrder(List<String> all) {
            assertThat(received).as(id).containsExactlyInAnyOrderElementsOf(all);
            for (Publisher publisher : publishers) {
                assertThat(received.stream()
                                .filter(text -> text.startsWith(publisher.id))
                                .toList())
                        .as(id)
                        .isEqualTo(publisher.sent);
            }
        }
    }
}
