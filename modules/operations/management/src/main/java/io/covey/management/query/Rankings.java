package io.covey.management.query;

import io.covey.api.Missing;
import io.covey.broker.operator.GroupReport;
import io.covey.broker.operator.RankingPort;
import io.covey.broker.query.QueryCallback;
import io.covey.broker.query.QueryPage;
import io.covey.bucket.command.GroupQueuesQuery;
import io.covey.bucket.command.RankedQuery;
import io.covey.management.http.ApiException;
import io.covey.protocol.Message;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;

/** Runs {@link RankedQuery}s for the routes. Futures complete on the management event loop. */
public final class Rankings {

    private final Vertx vertx;
    private final RunningBroker broker;

    /**
     * The retained messages of some topics.
     *
     * @param messages in the order of the topics, without those that were deleted meanwhile
     */
    public record Retained(List<Message> messages, Missing missing) {}

    public Rankings(Vertx vertx, RunningBroker broker) {
        this.vertx = vertx;
        this.broker = broker;
    }

    /** Queries all buckets. Fails the request with status 503 if that is not possible now. */
    public <T> Future<QueryPage<T>> rank(RankedQuery<T> query, int max) {
        RankingPort port = broker.requireServing().ranking();
        if (!port.isServing()) {
            throw new ApiException(RunningBroker.UNAVAILABLE, "this node is not ready; use another node");
        }
        Promise<QueryPage<T>> page = Promise.promise();
        port.rank(query, max, found -> vertx.runOnContext(back -> page.complete(found)));
        return page.future();
    }

    /** Reads the queues of a group. The future fails with an {@link ApiException} if that is not possible now. */
    public Future<GroupReport> group(GroupQueuesQuery query) {
        try {
            return rank(query, GroupQueuesQuery.QUEUES_MAX).map(GroupReport::of);
        } catch (ApiException notReady) {
            return Future.failedFuture(notReady);
        }
    }

    /** Reads the retained messages of these topics. */
    public Future<Retained> retained(List<String> topics) {
        List<Future<Retained>> reads = topics.stream().map(this::retained).toList();
        return Future.all(reads)
                .map(all -> new Retained(
                        reads.stream()
                                .flatMap(read -> read.result().messages.stream())
                                .toList(),
                        reads.stream().map(read -> read.result().missing).reduce(Missing.NONE, Missing::plus)));
    }

    private Future<Retained> retained(String topic) {
        Promise<Retained> read = Promise.promise();
        broker.requireServing().listRetained(topic, message -> true, "", 1, new QueryCallback<>() {
            @Override
            public void found(QueryPage<Message> result) {
                vertx.runOnContext(
                        back -> read.complete(new Retained(result.first(), Missing.ofPartitions(result.missing()))));
            }

            @Override
            public void unavailable(String reason) {
                vertx.runOnContext(back -> read.fail(new ApiException(RunningBroker.UNAVAILABLE, reason)));
            }
        });
        return read.future();
    }
}
