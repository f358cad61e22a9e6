package io.covey.management.recall;

import io.covey.api.SessionsApi.RetainedMatches;
import io.covey.bucket.model.recall.RecallSelector;
import io.covey.management.confirm.Page;
import io.covey.management.confirm.Scan;
import io.covey.management.query.RunningBroker;
import io.covey.management.topics.RetainedRemoval;
import io.covey.protocol.Message;
import io.covey.protocol.topic.Namespace;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Counts the retained messages that a recall selects and does not delete. Confined to the management event loop. */
final class RetainedSearch {
    /** No page starts after this time, so that many retained messages do not delay an urgent recall. */
    private static final long NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private static final int TOPICS_MAX = 10;

    private final RunningBroker broker;
    private final RecallSelector selector;
    private final String filter;
    private final List<String> topics = new ArrayList<>();
    private long count;

    RetainedSearch(RunningBroker broker, RecallSelector selector) {
        this.broker = broker;
        this.selector = selector;
        Namespace namespace = selector.tenant().isEmpty() ? Namespace.GLOBAL : Namespace.of(selector.tenant());
        this.filter = selector.filter().isEmpty() ? namespace.topic("#") : selector.filter();
    }

    /** Runs the search. A failure makes the result incomplete, because it must not hide what the recall has done. */
    Future<RetainedMatches> run(Scan scan) {
        long startNanos = System.nanoTime();
        return scan.run(this::read, "", () -> System.nanoTime() - startNanos > NANOS_MAX, this::add)
                .map(rest -> rest.isEmpty() && scan.missing().partitions() == 0)
                .otherwise(false)
                .map(complete -> new RetainedMatches(
                        count, complete, count > 0 && selector.id().isEmpty() ? List.of(filter) : topics));
    }

    private Future<Page<Message>> read(String after) {
        return RetainedRemoval.readTopics(broker, filter, selector::matches, after);
    }

    private Future<?> add(List<Message> messages) {
        count += messages.size();
        messages.stream().limit(TOPICS_MAX - topics.size()).forEach(message -> topics.add(message.topic()));
        return Future.succeededFuture();
    }
}
