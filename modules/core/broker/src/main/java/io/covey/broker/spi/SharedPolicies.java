package io.covey.broker.spi;

import io.covey.bucket.model.GroupLayout;
import io.covey.bucket.model.SharedPolicy;
import io.covey.bucket.model.SharedStrategy;
import io.covey.protocol.topic.Namespace;
import java.util.Map;

/**
 * The configured strategies of Shared Subscription groups.
 *
 * @param byName the strategies by ShareName
 * @param stallMillis see {@link SharedPolicy#stallMillis}
 * @param spreadAfter the backlog, or the messages in 0.5 s, at which a group is spread over the partitions; 0 for never
 * @param inFlightMax the most messages of one group that a client has unacknowledged. Other members cannot process them
 *     meanwhile
 */
public record SharedPolicies(
        SharedStrategy otherwise,
        Map<String, SharedStrategy> byName,
        int stallMillis,
        int spreadAfter,
        int inFlightMax) {
    private static final int DEFAULT_IN_FLIGHT_MAX = 256;

    public static final SharedPolicies ROUND_ROBIN = new SharedPolicies(SharedStrategy.ROUND_ROBIN, Map.of(), 30_000);

    public SharedPolicies {
        byName = Map.copyOf(byName);
    }

    /** Creates policies with the default limit for messages in flight. */
    public SharedPolicies(
            SharedStrategy otherwise, Map<String, SharedStrategy> byName, int stallMillis, int spreadAfter) {
        this(otherwise, byName, stallMillis, spreadAfter, DEFAULT_IN_FLIGHT_MAX);
    }

    /** Creates policies with the default threshold for spreading. */
    public SharedPolicies(SharedStrategy otherwise, Map<String, SharedStrategy> byName, int stallMillis) {
        this(otherwise, byName, stallMillis, GroupLayout.SPREAD_AFTER);
    }

    /** Returns the strategy for {@code $share/name/filter}. */
    public SharedStrategy strategy(String filter) {
        return byName.isEmpty() ? otherwise : byName.getOrDefault(Namespace.shareName(filter), otherwise);
    }

    public SharedPolicy policy(String filter) {
        SharedStrategy strategy = strategy(filter);
        return strategy.isOrdered() ? new SharedPolicy(strategy, stallMillis) : SharedPolicy.ROUND_ROBIN;
    }
}
