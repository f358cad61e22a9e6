package io.covey.broker.subscribe;

import io.covey.protocol.Message;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.Subscription;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** The {@link ReadVersion}s of one connection, by filter. Confined to the shard's event loop. */
@NullMarked
final class ReadVersions {
    /** Immutable until a second read, because most devices have only one. */
    private Map<String, ReadVersion> byFilter = Map.of();

    private long newestSubscribedMillis = Long.MIN_VALUE;

    void add(ReadVersion read) {
        newestSubscribedMillis = Math.max(newestSubscribedMillis, read.subscribedMillis);
        if (byFilter.isEmpty()) {
            byFilter = Map.of(read.filter, read);
        } else {
            read.next = mutable().put(read.filter, read);
        }
    }

    /** Removes the versions of a filter, and returns their number. */
    int remove(String filter) {
        int removed = 0;
        for (ReadVersion each = mutable().remove(filter); each != null; each = each.next) {
            removed++;
        }
        return removed;
    }

    private Map<String, ReadVersion> mutable() {
        byFilter = byFilter instanceof HashMap ? byFilter : new HashMap<>(byFilter);
        return byFilter;
    }

    /** See {@link ConnectionSubscriptions#hasReadPast}. Only a will that is older than a subscription visits them. */
    boolean allFollow(Message will, int partition, long version, Supplier<List<Subscription>> subscriptions) {
        if (will.publishedAtMillis() > newestSubscribedMillis) {
            return false;
        }
        List<String> matching = subscriptions.get().stream()
                .map(Subscription::filter)
                .filter(filter -> !TopicFilters.isShared(filter) && TopicFilters.matches(filter, will.topic()))
                .toList();
        return !matching.isEmpty() && matching.stream().allMatch(filter -> follows(filter, will, partition, version));
    }

    private boolean follows(String filter, Message will, int partition, long version) {
        for (ReadVersion each = byFilter.get(filter); each != null; each = each.next) {
            if (each.follows(will, partition, version)) {
                return true;
            }
        }
        return false;
    }
}
