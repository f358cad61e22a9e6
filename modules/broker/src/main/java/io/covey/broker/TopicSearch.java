package io.covey.broker;

import io.covey.bucket.MaintenanceCommand;
import io.covey.bucket.Result;
import io.covey.bucket.TopicOrder;
import io.covey.connection.Permissions;
import io.covey.protocol.Message;
import io.covey.protocol.TopicFilters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Runs an operator's topic queries against the cluster's buckets. Confined to the event loop of the node's last shard.
 */
final class TopicSearch {
    /** After this timeout, the results so far are returned. */
    static final int MILLIS_MAX = 2_000;

    private static final String NOT_SERVING = "this node is not serving clients";

    private final Shard shard;

    TopicSearch(Shard shard) {
        this.shard = shard;
    }

    /** Finds the durable sessions that match a topic, at most {@code max} per partition. */
    void receivers(String topic, int max, ReceiversCallback answer) {
        if (!shard.takesClients()) {
            answer.unavailable(NOT_SERVING);
        } else {
            new Receivers(new MaintenanceCommand.FindSubscriptions(topic, max), answer).ask();
        }
    }

    private final class Receivers {
        private final MaintenanceCommand.FindSubscriptions command;
        private final ReceiversCallback answer;
        private final List<Result.MatchingSubscription> first = new ArrayList<>();
        private int selected;
        private int missing = shard.lanes.count();
        private boolean answered;

        Receivers(MaintenanceCommand.FindSubscriptions command, ReceiversCallback answer) {
            this.command = command;
            this.answer = answer;
        }

        void ask() {
            shard.loop.schedule(1_000L * MILLIS_MAX, this::report);
            for (int partition = 0; partition < shard.lanes.count(); partition++) {
                shard.lanes.ask(partition, command, result -> take((Result.SubscriptionList) result));
            }
        }

        private void take(Result.SubscriptionList found) {
            selected += found.selected();
            first.addAll(found.first());
            if (--missing == 0) {
                report();
            }
        }

        private void report() {
            if (!answered) {
                answered = true;
                answer.found(selected, first, missing);
            }
        }
    }

    /** Reports at most {@code max} subscriptions of this shard's transient sessions that match a topic. */
    void transientReceivers(String topic, int max, Consumer<List<Result.MatchingSubscription>> answer) {
        List<Result.MatchingSubscription> found = new ArrayList<>();
        shard.subscriptions.findTransient(topic, (connection, subscription) -> {
            if (found.size() < max) {
                found.add(new Result.MatchingSubscription(
                        connection.clientId(),
                        true,
                        subscription.filter(),
                        subscription.qos().value()));
            }
        });
        answer.accept(found);
    }

    /** Reports the subscription counts of those clients that have a transient session on this shard. */
    void countSubscriptions(List<String> clientIds, Consumer<Map<String, Integer>> answer) {
        Map<String, Integer> counts = new HashMap<>();
        for (String clientId : clientIds) {
            ShardConnection connection = shard.registry.current(clientId);
            if (connection != null && !connection.persistent()) {
                counts.put(
                        clientId, shard.subscriptions.subscriptions(connection).size());
            }
        }
        answer.accept(counts);
    }

    /** Reports this shard's diagnostics for a client and a topic. */
    void diagnose(String clientId, String topic, Consumer<TopicDiagnostics> answer) {
        ShardConnection connection = shard.registry.current(clientId);
        Permissions permissions = connection == null ? null : connection.permissions();
        answer.accept(new TopicDiagnostics(
                permissions != null,
                permissions == null ? null : permissions.whyNotSubscribe(topic),
                permissions == null ? null : permissions.whyNotReceive(topic),
                shard.fanOut.hasPublished(topic),
                Set.copyOf(shard.fanOut.publishedAlike(topic))));
    }

    /**
     * Lists retained messages in topic order.
     *
     * @param wanted selects among the messages that match the filter
     * @param after the topic after which the page begins, or the empty string
     * @param max the page size, at least 1
     */
    void retained(String filter, Predicate<Message> wanted, String after, int max, RetainedCallback answer) {
        if (!shard.takesClients()) {
            answer.unavailable(NOT_SERVING);
            return;
        }
        int first = TopicFilters.hasWildcard(filter) ? 0 : shard.lanes.partitionOfTopic(filter);
        int end = TopicFilters.hasWildcard(filter) ? shard.lanes.count() : first + 1;
        MergedListing.PartitionReader<Message> reader = (partition, from, found) -> shard.retainedReads.read(
                partition,
                filter,
                from,
                page -> found.accept(new MergedListing.Slice<>(
                        page.messages().stream().filter(wanted).toList(), page.more(), page.after())));
        new MergedListing<>(shard, TopicOrder.LEVEL_BY_LEVEL, Message::topic, reader, max, answer::found)
                .begin(IntStream.range(first, end).boxed().toList(), after);
    }
}
