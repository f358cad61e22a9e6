package io.covey.broker.query;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class PagedQueryTest {
    private final Map<Integer, Consumer<PagedQuery.Slice<String>>> reads = new HashMap<>();
    private final PagedQuery.Reader<String> reader = (partition, after, found) -> reads.put(partition, found);
    private final List<QueryPage<String>> pages = new ArrayList<>();

    private PagedQuery<String> start(PagedQuery<String> query, int... partitions) {
        query.start(partitions, pages::add);
        return query;
    }

    private void respond(int partition, boolean more, String... items) {
        reads.remove(partition).accept(PagedQuery.Slice.upTo(items[items.length - 1], List.of(items), more));
    }

    @Test
    void aQueryWithoutPartitionsCompletesImmediately() {
        start(new CountingQuery<>(reader, all -> all));

        assertThat(pages).containsExactly(new QueryPage<>(List.of(), 0, null, List.of()));
    }

    @Test
    void aReadStopsAtItsTimeout() {
        PagedQuery<String> query = start(new CountingQuery<>(reader, all -> all), 0);

        query.report();
        respond(0, true, "a");

        assertThat(reads).isEmpty();
    }

    @Test
    void aListingNamesABucketThatIsStillSorting() {
        PagedQuery<String> query =
                start(new MergedListing<>(reader, Comparator.naturalOrder(), name -> name, "", 10), 0, 1);

        respond(0, false, "a");
        reads.remove(1).accept(PagedQuery.Slice.upTo("", List.of(), true));
        query.report();

        assertThat(pages).containsExactly(new QueryPage<>(List.of("a"), 1, null, List.of(1)));
    }

    @Test
    void aChangeReportsItsProgressOnTimeoutAndContinues() {
        PagedQuery<String> query = start(CountingQuery.ofChanges(reader), 0, 1);
        respond(0, false, "a");
        respond(1, true, "b");
        query.report();
        respond(1, true, "c");
        respond(1, false, "d");

        assertThat(reads).isEmpty();
        assertThat(pages).containsExactly(new QueryPage<>(List.of("a", "b"), 2, null, List.of(1)));
    }

    @Test
    void aListingThatTimesOutEndsBeforeTheUnreadItemsOfARespondingBucket() {
        PagedQuery<String> query =
                start(new MergedListing<>(reader, Comparator.naturalOrder(), name -> name, "", 10), 0, 1, 2);
        respond(0, false, "a", "d");
        respond(1, true, "b");
        query.report();
        respond(2, true, "c");

        assertThat(reads).isEmpty();
        assertThat(pages).containsExactly(new QueryPage<>(List.of("a", "b"), 2, "b", List.of(2)));
    }
}
