package io.covey.broker.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.VirtualTime;
import io.covey.broker.runtime.ShardStatus;
import io.covey.control.EventLoop;
import io.covey.control.MembershipView;
import io.covey.control.NodeState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class BucketQueriesTest {

    private final VirtualTime time = new VirtualTime();

    @SuppressWarnings("NullAway") // the test's reader needs no lanes
    private BucketQueries queries() {
        EventLoop loop = time.loop();
        NodeState state = new NodeState(1, new MembershipView(0, List.of(1L), List.of()));
        state.setServing(true);
        state.setLeaseUntil(Long.MAX_VALUE);
        return new BucketQueries(loop, new ShardStatus(loop, state, reason -> {}), null);
    }

    /** Each slice takes 70 ms, and the scan has no end. */
    @ParameterizedTest
    @CsvSource({"0, 1300", "10, 1300", "25, 2200", "1000, 3400"})
    void aScanOutlastsItsTimeoutOnlyWhileItAdvances(int advancingSlices, long expectedMillis) {
        PagedQuery.Reader<String> reader = (partition, after, found) -> time.after(70_000, () -> {
            String next = after.length() < advancingSlices ? after + "x" : after;
            found.accept(PagedQuery.Slice.upTo(next, List.of(), true));
        });
        List<QueryPage<String>> pages = new ArrayList<>();

        queries().submit(new CountingQuery<>(reader, all -> all), new int[] {4}, BucketQueries.MILLIS_MAX, pages::add);

        time.pass(expectedMillis - 10);
        assertThat(pages).isEmpty();
        time.pass(20);
        assertThat(pages).containsExactly(new QueryPage<>(List.of(), 0, null, List.of(4)));
    }
}
