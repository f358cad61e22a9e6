package io.covey.bucket.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.RankedQuery;
import io.covey.bucket.command.RankedQuery.Branch;
import io.covey.bucket.command.RankedQuery.SessionKey;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.model.AdminRecords;
import io.covey.bucket.model.SelfTestClient;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RankedSearchTest {
    private static final SessionFilter ALL =
            new SessionFilter("*", List.of(), SessionFilter.ConnectionState.ANY, false, false, 0);

    private final TestBucket bucket = new TestBucket();

    private Result.Ranked rank(RankedQuery<?> query, int max) {
        return bucket.runQuietly(new MaintenanceCommand.Rank(query, max));
    }

    private <T> List<T> first(RankedQuery<T> query, int max) {
        return rank(query, max).first().stream().map(query.itemType()::cast).toList();
    }

    private void retain(String topic, long atMillis, long expiresAtMillis) {
        Message message =
                new Message(topic, new byte[1], QoS.AT_LEAST_ONCE, true, Properties.EMPTY, atMillis, expiresAtMillis);
        Result.RetainedStored stored = bucket.runQuietly(new Command.StoreRetained(message, null));
        assertThat(stored.refused()).isNull();
    }

    @Test
    void sessionsAreSortedAndCounted() {
        for (String clientId : List.of("b", "c", "a", "d")) {
            long epoch = bucket.connect(clientId).epoch();
            bucket.subscribe(clientId, epoch, "to/" + clientId, QoS.AT_LEAST_ONCE);
            if (!clientId.equals("a")) {
                bucket.close(clientId, epoch);
            }
            bucket.advanceSeconds(1);
        }
        bucket.connect(SelfTestClient.id("hidden"));
        List.of("to/d", "to/d", "to/c").forEach(topic -> bucket.publish(topic, "m"));

        RankedQuery.Sessions longestQueue = new RankedQuery.Sessions(ALL, SessionKey.QUEUE_MESSAGES, true);
        assertThat(first(longestQueue, 3)).extracting("clientId").containsExactly("d", "c", "a");
        assertThat(rank(longestQueue, 3).total()).isEqualTo(4);
        assertThat(first(new RankedQuery.Sessions(ALL, SessionKey.DISCONNECTED_AT, false), 9))
                .extracting("clientId")
                .containsExactly("b", "c", "d", "a");
        assertThat(first(new RankedQuery.Sessions(ALL, SessionKey.CLIENT_ID, true), 2))
                .extracting("clientId")
                .containsExactly("d", "c");
        assertThat(first(new RankedQuery.Subscriptions("to/", "b"), 9))
                .containsExactly(new Result.MatchingSubscription("b", false, "to/b", 1));
        assertThat(rank(new RankedQuery.Subscriptions("to/", ""), 1).total()).isEqualTo(4);
    }

    @Test
    void aGroupReportsItsBacklog() {
        String filter = "$share/g/t";
        bucket.run(new SharedCommand.Join(filter, "worker", 1, 1, TestBucket.SHARD_B, true, QoS.AT_LEAST_ONCE, 10, 0));
        bucket.run(new SharedCommand.MemberOffline(filter, "worker", 1));
        Message message = bucket.message("t", "m", QoS.AT_LEAST_ONCE);
        bucket.run(new Command.Append(message, "p", null, List.of(filter)));

        assertThat(first(new RankedQuery.Groups("/g/"), 9))
                .singleElement()
                .extracting("members", "connected", "messages", "oldestAtMillis")
                .containsExactly(1, 0, 1, message.publishedAtMillis());
        assertThat(first(new RankedQuery.Groups("other"), 9)).isEmpty();
    }

    @Test
    void theOldestRetainedMessagesAreFoundAmongAll() {
        for (int i = 0; i < 2_000; i++) {
            retain("Room/" + i, 5_000 - i, Message.NEVER);
        }
        retain("expired", 1, 2);
        retain(AdminRecords.PREFIX + "user/a", 1, Message.NEVER);

        assertThat(first(new RankedQuery.OldestRetained("#", "", Long.MAX_VALUE), 2))
                .extracting("topic")
                .containsExactly("Room/1999", "Room/1998");
        assertThat(first(new RankedQuery.OldestRetained("Room/+", "room/7", 4_202), 9))
                .extracting("topic")
                .containsExactly("Room/799", "Room/798");
    }

    @Test
    void eachLevelOfTheTreeAgreesWithAModel() {
        Random random = new Random(1);
        List<String> names = List.of("", "a", "a-b", "a b", "ab", "$", "$SYS", "b", "温");
        Set<String> topics = new TreeSet<>();
        while (topics.size() < 3_000) {
            List<String> levels = new ArrayList<>();
            for (int depth = random.nextInt(5); depth >= 0; depth--) {
                levels.add(names.get(random.nextInt(names.size())));
            }
            String topic = String.join("/", levels);
            if (!topic.isEmpty() && topics.add(topic)) {
                retain(topic, 0, Message.NEVER);
            }
        }
        retain(AdminRecords.PREFIX + "user/a", 0, Message.NEVER);

        for (String prefix : List.of("", "/", "a/", "a/a-b/", "$//b/", "none/", AdminRecords.PREFIX)) {
            for (String from : List.of("", "a-b", "aa")) {
                assertThat(first(new RankedQuery.RetainedLevel(prefix, from), 6))
                        .as("%s from %s", prefix, from)
                        .isEqualTo(model(topics, prefix, from).values().stream()
                                .limit(6)
                                .toList());
            }
        }
    }

    private static Map<String, Branch> model(Set<String> topics, String prefix, String from) {
        TreeMap<String, Branch> branches = new TreeMap<>();
        for (String topic : topics) {
            if (topic.startsWith(prefix)) {
                String[] rest = topic.substring(prefix.length()).split("/", -1);
                Branch before = branches.getOrDefault(rest[0], new Branch(rest[0], false, 0));
                boolean own = rest.length == 1;
                branches.put(rest[0], new Branch(rest[0], own || before.retained(), before.below() + (own ? 0 : 1)));
            }
        }
        return branches.tailMap(from);
    }

    @Test
    @Tag("slow")
    void aSearchFindsTheSameWhetherOrNotSessionsAreDormant() {
        Random random = new Random(1);
        TestBucket dormant = new TestBucket();
        dormant.owner.keepDecoded(0);
        for (int i = 0; i < 300; i++) {
            String clientId = "c" + random.nextInt(1_000_000);
            int messages = random.nextInt(4);
            String payload = "m".repeat(1 + random.nextInt(50));
            for (TestBucket each : List.of(bucket, dormant)) {
                long epoch = each.connect(clientId).epoch();
                each.subscribe(clientId, epoch, clientId, QoS.AT_LEAST_ONCE);
                if (i % 10 > 0) {
                    each.close(clientId, epoch);
                }
                IntStream.range(0, messages).forEach(number -> each.publish(clientId, payload));
                each.advanceSeconds(i % 2);
            }
        }

        for (int round = 0; round < 500; round++) {
            SessionFilter filter = new SessionFilter(
                    List.of("*", "c1*", "*7*").get(random.nextInt(3)),
                    List.of(),
                    SessionFilter.ConnectionState.values()[random.nextInt(3)],
                    random.nextBoolean(),
                    random.nextInt(9) == 0,
                    random.nextInt(150_000));
            RankedQuery.Sessions query = new RankedQuery.Sessions(
                    filter, SessionKey.values()[random.nextInt(SessionKey.values().length)], random.nextBoolean());
            Result.Ranked found = dormant.runQuietly(new MaintenanceCommand.Rank(query, 10));

            assertThat(found).as("%s", query).isEqualTo(rank(query, 10));
        }
    }
}
