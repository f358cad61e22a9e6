package io.covey.auth.grant;

import io.covey.protocol.topic.TopicFilters;
import java.util.List;

/**
 * The rights of a user or token on the management port.
 *
 * @param topics the Topic Filters to which the role publish is limited; empty for the other roles
 */
public record Grant(ManagementRole role, List<String> topics) {
    /** @throws IllegalArgumentException if the filters are invalid, or do not fit the role */
    public Grant {
        topics = List.copyOf(topics);
        if (topics.isEmpty() == (role == ManagementRole.PUBLISH)) {
            throw new IllegalArgumentException(
                    topics.isEmpty()
                            ? "the role publish needs at least one Topic Filter, such as commands/#"
                            : "only the role publish has Topic Filters");
        }
        if (!topics.stream().allMatch(filter -> TopicFilters.isValidFilter(filter) && !TopicFilters.isShared(filter))) {
            throw new IllegalArgumentException("a Topic Filter is invalid; expected one such as commands/#");
        }
    }

    /** Returns the grant of a role other than publish. */
    public static Grant of(ManagementRole role) {
        return new Grant(role, List.of());
    }

    public boolean mayPublish(String topic) {
        return role == ManagementRole.OPERATE
                || topics.stream().anyMatch(filter -> TopicFilters.matches(filter, topic));
    }
}
