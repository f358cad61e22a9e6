package io.covey.broker.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestBuckets;
import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.query.QueryCallback;
import io.covey.broker.query.QueryPage;
import io.covey.broker.rpc.ScatterGatherResult;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What an operator asks about topics. */
class TopicSearchTest {
    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.start(1, 1);

    /** A page of retained messages, when it has come. */
    private static final class Page implements QueryCallback<Message> {
        private @Nullable List<String> topics;
        private @Nullable String next;
        private int missing;

        @Override
        public void found(QueryPage<Message> result) {
            assertThat(topics).isNull();
            topics = result.first().stream().map(Message::topic).toList();
            next = result.next();
            missing = result.partitionsMissing();
        }

        @Override
        public void unavailable(String reason) {
            throw new AssertionError(reason);
        }

        private List<String> topics() {
            return Objects.requireNonNull(topics, "no answer");
        }
    }

    private Page page(String filter, String contains, @Nullable String after, int max) {
        Page page = new Page();
        node.node.listRetained(
                filter, message -> message.topic().contains(contains), after == null ? "" : after, max, page);
        cluster.time.pass(TopicSearch.MILLIS_MAX + 100);
        return page;
    }

    private void retain(List<String> topics) {
        TestClient publisher = node.client().connect("publisher", true, 0);
        topics.forEach(topic -> publisher.publish(topic, "x", QoS.AT_LEAST_ONCE, true));
        cluster.time.pass(500);
    }

    @Test
    void pagesOfRetainedMessagesAreInOrderAndComplete() {
        List<String> topics = IntStream.range(0, 700)
                .mapToObj(i -> "sensor/" + (1000 + i) + (i % 3 == 0 ? "/hot" : "/cold"))
                .toList();
        retain(topics);

        List<String> all = new ArrayList<>();
        List<String> hot = new ArrayList<>();
        String next = null;
        do {
            Page page = page("sensor/#", "", next, 97);
            all.addAll(page.topics());
            next = page.next;
        } while (next != null);
        do {
            Page page = page("#", "/hot", next, 10);
            hot.addAll(page.topics());
            next = page.next;
        } while (next != null);

        assertThat(all).isEqualTo(topics);
        assertThat(hot)
                .isEqualTo(
                        topics.stream().filter(topic -> topic.endsWith("/hot")).toList());
        assertThat(page("sensor/1003/hot", "", null, 9).topics()).containsExactly("sensor/1003/hot");
        assertThat(page("other/#", "", null, 9).topics()).isEmpty();
    }

    @Test
    void partitionsThatDoNotAnswerAreCountedAndTheOthersListed() {
        retain(IntStream.range(0, 70).mapToObj(i -> "t/" + (100 + i)).toList());
        cluster.buckets.script = submission ->
                submission.has(MaintenanceCommand.FindRetained.class) && submission.partition() == 2
                        ? TestBuckets.Fault.ANSWER_HELD
                        : TestBuckets.Fault.NONE;

        Page page = page("#", "", null, 100);

        assertThat(page.missing).isOne();
        assertThat(page.topics()).hasSizeBetween(40, 69).isSorted();
        assertThat(page.next).isNull();
    }

    @Test
    void receiversAreFoundWithTheirFilters() {
        node.client().connect("durable", true, 60).subscribe("a/+", QoS.AT_LEAST_ONCE);
        TestClient away = node.client().connect("away", true, 60);
        away.subscribe("a/#", QoS.EXACTLY_ONCE);
        away.subscribe("other", QoS.EXACTLY_ONCE);
        node.client().connect("member", true, 60).subscribe("$share/group/a/b", QoS.AT_LEAST_ONCE);
        TestClient brief = node.client().connect("brief", true, 0);
        brief.subscribe("a/b", QoS.AT_MOST_ONCE);
        brief.subscribe("$share/others/+/b", QoS.AT_MOST_ONCE);
        cluster.time.pass(100);
        away.disconnect();
        cluster.time.pass(100);

        List<Result.MatchingSubscription> found = new ArrayList<>();
        node.node.findReceivers("a/b", 10, new QueryCallback<>() {
            @Override
            public void found(QueryPage<Result.MatchingSubscription> result) {
                assertThat(result.total()).isEqualTo(3);
                assertThat(result.partitionsMissing()).isZero();
                found.addAll(result.first());
            }

            @Override
            public void unavailable(String reason) {
                throw new AssertionError(reason);
            }
        });
        node.node.findTransientReceivers("a/b", 10, found::addAll);
        cluster.time.pass(100);

        assertThat(found)
                .containsExactlyInAnyOrder(
                        new Result.MatchingSubscription("durable", true, "a/+", 1),
                        new Result.MatchingSubscription("away", false, "a/#", 2),
                        new Result.MatchingSubscription("member", true, "$share/group/a/b", 1),
                        new Result.MatchingSubscription("brief", true, "a/b", 0),
                        new Result.MatchingSubscription("brief", true, "$share/others/+/b", 0));
    }

    @Test
    void aQuestionGoesToAllNodesAndTellsWhoIsSilent() {
        TestCluster.TestNode second = cluster.start(2, 1);
        cluster.time.pass(100);
        second.node.setRpcHandler((question, answer) -> answer.accept(new byte[] {(byte) (question[0] + 1)}));
        List<ScatterGatherResult> results = new ArrayList<>();

        node.node.ask(null, new byte[] {7}, 1_000, results::add);
        cluster.time.pass(500);
        assertThat(results).isEmpty();
        cluster.time.pass(600);

        assertThat(results).hasSize(1);
        assertThat(results.get(0).silent()).containsExactly(1L);
        assertThat(results.get(0).answers().get(2L)).containsExactly(8);
    }
}
