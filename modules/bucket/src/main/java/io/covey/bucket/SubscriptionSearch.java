package io.covey.bucket;

import io.covey.protocol.TopicFilters;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the persistent sessions that subscribe to a topic, for the management API. Transient sessions have no
 * subscriptions in the bucket.
 */
final class SubscriptionSearch {
    private final SubscriptionIndex index;
    private final SharedGroups groups;

    /** Collects matches up to a maximum, and only counts the rest. */
    private static final class Matches {
        private final int max;
        private final List<Result.MatchingSubscription> first = new ArrayList<>();
        private int all;

        Matches(int max) {
            this.max = max;
        }

        void add(String clientId, boolean connected, String filter, int qos) {
            all++;
            if (first.size() < max) {
                first.add(new Result.MatchingSubscription(clientId, connected, filter, qos));
            }
        }
    }

    SubscriptionSearch(SubscriptionIndex index, SharedGroups groups) {
        this.index = index;
        this.groups = groups;
    }

    Result find(MaintenanceCommand.FindSubscriptions search) {
        Matches found = new Matches(search.max());
        index.match(search.topic(), subscriber -> {
            SessionState session = subscriber.session().session();
            Subscription subscription = subscriber.subscription();
            found.add(
                    session.clientId(),
                    session.owner() != null,
                    subscription.filter(),
                    subscription.qos().value());
        });
        for (SharedGroup group : groups.groups()) {
            if (TopicFilters.matches(TopicFilters.plainFilter(group.filter()), search.topic())) {
                group.members().stream()
                        .filter(member -> member.durable)
                        .forEach(member ->
                                found.add(member.clientId, member.shard != null, group.filter(), member.qos.value()));
            }
        }
        return new Result.SubscriptionList(found.all, found.first);
    }
}
