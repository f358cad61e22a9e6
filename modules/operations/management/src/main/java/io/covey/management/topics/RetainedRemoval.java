package io.covey.management.topics;

import io.covey.api.RetainedApi.RetainedDeleted;
import io.covey.api.RetainedApi.RetainedDeletion;
import io.covey.api.confirm.Effect;
import io.covey.management.confirm.Counts;
import io.covey.management.confirm.Page;
import io.covey.management.confirm.Removal;
import io.covey.management.confirm.Selection;
import io.covey.management.http.ApiException;
import io.covey.management.http.Reply;
import io.covey.management.messages.OperatorPublisher;
import io.covey.management.query.RunningBroker;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** One request to delete retained messages. Confined to the management event loop. */
public final class RetainedRemoval implements Selection<Message> {

    private static final int LISTED = 100;

    /** The maximum number of deletions of a request without a preview. The response indicates whether more remain. */
    private static final int UNCONFIRMED_MAX = 10_000;

    private static final byte[] NOTHING = {};

    private final RunningBroker broker;
    private final Reply<RetainedDeleted> reply;
    private final Removal removal;
    private final String filter;
    private final String contains;
    private final long olderMillis;
    private final List<String> first = new ArrayList<>();
    private long selected;

    RetainedRemoval(RunningBroker broker, RetainedDeletion request, Reply<RetainedDeleted> reply) {
        this.broker = broker;
        this.reply = reply;
        this.filter = TopicRoutes.filter(request.filter());
        this.contains = TopicRoutes.lowerCase(request.contains());
        this.olderMillis = TimeUnit.SECONDS.toMillis(request.olderSeconds());
        this.removal = new Removal(
                reply,
                request.confirmation(),
                List.of("retained", filter, contains, olderMillis),
                "deletes the retained messages of " + filter,
                broker.clusterMillis(),
                Effect.RETAINED);
    }

    void run() {
        removal.run(this, "")
                .map(effect -> new RetainedDeleted(
                        selected,
                        removal.isDryRun() ? 0 : effect.count(Effect.RETAINED),
                        first,
                        removal.rest() != null,
                        removal.isDryRun(),
                        removal.scan().missing(),
                        effect))
                .onComplete(reply::send, removal::fail);
    }

    @Override
    public Future<Page<Message>> read(String after) {
        long untilMillis = removal.asOfMillis() - olderMillis;
        Predicate<Message> wanted = message -> message.publishedAtMillis() <= untilMillis
                && TopicRoutes.lowerCase(message.topic()).contains(contains);
        return readTopics(broker, filter, wanted, after);
    }

    /** Reads one page of retained messages, without their payloads and properties. */
    public static Future<Page<Message>> readTopics(
            RunningBroker broker, String filter, Predicate<Message> wanted, String after) {
        return Page.read(answer -> broker.requireServing()
                .listRetained(filter, wanted, RetainedRemoval::topicOnly, after, Page.ITEMS_MAX, answer));
    }

    private static Message topicOnly(Message message) {
        return new Message(
                message.topic(),
                NOTHING,
                message.qos(),
                true,
                Properties.EMPTY,
                message.publishedAtMillis(),
                Message.NEVER);
    }

    @Override
    public void count(Message message, Counts counts) {
        counts.add(Effect.RETAINED, 1);
        select(message);
    }

    private void select(Message message) {
        if (++selected <= LISTED) {
            first.add(message.topic());
        }
    }

    @Override
    public Future<?> remove(List<Message> messages, Counts removed) {
        if (messages.isEmpty()) {
            return Future.succeededFuture();
        }
        messages.forEach(this::select);
        Context own = reply.context().vertx().getOrCreateContext();
        Promise<Void> done = Promise.promise();
        OperatorPublisher.deleteRetained(
                broker.requireServing(),
                broker.operatorLoop(),
                messages,
                outcome -> own.runOnContext(back -> {
                    if (outcome.results().isEmpty()) {
                        done.fail(new ApiException(RunningBroker.UNAVAILABLE, outcome.failure()));
                        return;
                    }
                    removed.add(
                            Effect.RETAINED,
                            outcome.results().values().stream()
                                    .filter(result -> !result.reason().isError() && !result.isRedundant())
                                    .count());
                    done.complete();
                }));
        return done.future();
    }

    @Override
    public boolean mayGrow() {
        return false;
    }

    @Override
    public boolean pauses() {
        return removal.isConfirmed() ? removal.isSliceOver() : selected >= UNCONFIRMED_MAX;
    }
}
