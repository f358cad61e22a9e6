package io.covey.management.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.query.QueryPage;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class QueryRetriesTest {
    private static final QueryPage<String> TIMED_OUT = new QueryPage<>(List.of(), 0, null, List.of(0, 1));
    private static final QueryPage<String> PARTIAL = new QueryPage<>(List.of("a"), 1, null, List.of(1));
    private static final QueryPage<String> EMPTY = new QueryPage<>(List.of(), 0, null, List.of());

    private final QueryRetries retries = new QueryRetries();
    private final List<QueryPage<String>> results = new ArrayList<>();

    @Test
    void aTimeoutWithoutAMatchIsRetriedAtTheNextPoll() {
        Iterator<QueryPage<String>> pages = List.of(TIMED_OUT, PARTIAL).iterator();
        retries.<String>run(done -> done.accept(pages.next()), results::add);
        assertThat(results).isEmpty();

        retries.poll();
        assertThat(results).containsExactly(PARTIAL);
    }

    @Test
    void aCompletePageWithoutAMatchIsNotRetried() {
        retries.<String>run(done -> done.accept(EMPTY), results::add);

        assertThat(results).containsExactly(EMPTY);
    }

    @Test
    void theAttemptsAreLimited() {
        retries.<String>run(done -> done.accept(TIMED_OUT), results::add);
        for (int attempt = 1; attempt < QueryRetries.ATTEMPTS_MAX; attempt++) {
            assertThat(results).isEmpty();
            retries.poll();
        }

        assertThat(results).containsExactly(TIMED_OUT);
    }
}
