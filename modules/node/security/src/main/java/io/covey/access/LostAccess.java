package io.covey.access;

import io.covey.connection.spi.Permissions;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.Subscription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds what a client uses, and would be denied under other permissions. */
public final class LostAccess {
    private LostAccess() {}

    /** Returns the first subscription that would lose all or some of its topics, or null. Filters are scoped ones. */
    public static @Nullable String ofSubscriptions(
            List<Subscription> subscriptions, Permissions before, Permissions after) {
        for (Subscription each : subscriptions) {
            if (loses(each, before, after)) {
                return Namespace.local(each.filter());
            }
        }
        return null;
    }

    private static boolean loses(Subscription subscription, Permissions before, Permissions after) {
        String filter = subscription.filter();
        if (TopicFilters.isShared(filter) && before.mayConsume(filter) && !after.mayConsume(filter)) {
            return true;
        }
        String topics = Namespace.local(TopicFilters.plainFilter(filter));
        // The check of a Shared Subscription fails if any topic is denied, and that of another one if all are.
        return List.of(true, false).stream()
                .anyMatch(whole -> before.maySubscribe(topics, subscription.qos(), whole)
                        && !after.maySubscribe(topics, subscription.qos(), whole));
    }

    /**
     * Returns the topic of the client's last publish if that would be denied, or null.
     *
     * @param active the connection's permissions, which have recorded the publish
     */
    public static @Nullable String ofLastPublish(Permissions active, Permissions before, Permissions after) {
        return active instanceof RulePermissions recorded && recorded.lastPublishDeniedBy(before) == null
                ? recorded.lastPublishDeniedBy(after)
                : null;
    }
}
