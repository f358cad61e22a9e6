package io.covey.broker.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestCluster;
import io.covey.broker.query.QueryCallback;
import io.covey.broker.query.QueryPage;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.command.SessionFilter.ConnectionState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What an operator asks about clients. */
class ClientSearchTest {
    private static final long WEEK_SECONDS = 604_800;

    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.start(1, 1);

    private static final class Page implements QueryCallback<Result.SessionSummary> {
        private final List<String> clientIds = new ArrayList<>();
        private @Nullable String next;
        private int answers;
        private int missing;

        @Override
        public void found(QueryPage<Result.SessionSummary> result) {
            result.first().forEach(line -> clientIds.add(line.clientId()));
            next = result.next();
            missing = result.partitionsMissing();
            answers++;
        }

        @Override
        public void unavailable(String reason) {
            throw new AssertionError(reason);
        }
    }

    private Page page(SessionFilter filter, String after, int max) {
        Page page = new Page();
        node.node.findClients(filter, after, max, TopicSearch.MILLIS_MAX, page);
        cluster.time.pass(TopicSearch.MILLIS_MAX + 100);
        assertThat(page.answers).isEqualTo(1);
        return page;
    }

    @Test
    void queriesDoNotUseTheEventLoopThatRenewsTheLease() {
        TestCluster.TestNode other = cluster.start(2, 2);
        node.client().connect("c", false, WEEK_SECONDS);
        cluster.time.pass(500);
        int before = other.controlLoopTasks;

        Page page = new Page();
        other.node.findClients(
                new SessionFilter("*", List.of(), ConnectionState.ANY, false, false, 0),
                "",
                10,
                TopicSearch.MILLIS_MAX,
                page);
        cluster.time.pass(TopicSearch.MILLIS_MAX + 100);

        assertThat(page.clientIds).containsExactly("c");
        assertThat(other.controlLoopTasks).isEqualTo(before);
    }

    @Test
    void pagesAreInOrderAndComplete() {
        List<String> clientIds =
                IntStream.range(0, 500).mapToObj(i -> "c" + (1000 + i)).toList();
        for (int i = 0; i < clientIds.size(); i++) {
            node.client().connect(clientIds.get(i * 7 % 500), false, WEEK_SECONDS);
            cluster.time.pass(1);
        }
        cluster.time.pass(500);
        SessionFilter all = new SessionFilter("*", List.of(), ConnectionState.ANY, false, false, 0);

        for (int max : new int[] {1000, 500, 499, 33}) {
            List<String> found = new ArrayList<>();
            String next = "";
            while (next != null) {
                Page page = page(all, next, max);
                assertThat(page.clientIds).hasSizeLessThanOrEqualTo(max);
                assertThat(page.missing).isZero();
                found.addAll(page.clientIds);
                next = page.next;
            }
            assertThat(found).isEqualTo(clientIds);
        }
        assertThat(page(all.restrictedTo(List.of("c1003", "c1001", "x")), "", 9).clientIds)
                .containsExactly("c1001", "c1003");
    }
}
