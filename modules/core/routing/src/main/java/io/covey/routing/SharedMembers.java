package io.covey.routing;

import io.covey.protocol.topic.TopicFilters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The Shared Subscription members connected to one shard. Each group's members are selected round-robin, in join order.
 * Confined to the shard's event loop.
 */
final class SharedMembers<M> {
    private final Map<String, Group<M>> groups = new HashMap<>();

    private static final class Group<M> {
        private final List<M> members = new ArrayList<>(2);
        private int next;
    }

    void add(String filter, M member) {
        groups.computeIfAbsent(filter, name -> new Group<>()).members.add(member);
    }

    void remove(String filter, M member) {
        Group<M> group = groups.get(filter);
        int at = group == null ? -1 : group.members.indexOf(member);
        if (group == null || at < 0) {
            return;
        }
        group.members.remove(at);
        group.next -= at < group.next ? 1 : 0;
        if (group.members.isEmpty()) {
            groups.remove(filter);
        }
    }

    /** Passes every member of each group whose filter matches the topic to the consumer. */
    void match(String topic, Consumer<? super M> each) {
        groups.forEach((filter, group) -> {
            if (TopicFilters.matches(TopicFilters.plainFilter(filter), topic)) {
                group.members.forEach(each);
            }
        });
    }

    /** Returns the members of a group. The list must not be modified. */
    List<M> of(String filter) {
        Group<M> group = groups.get(filter);
        return group == null ? List.of() : group.members;
    }

    /** Returns the next suitable member of a group, or null if none is suitable. */
    @Nullable
    M next(String filter, Predicate<? super M> suitable) {
        Group<M> group = groups.get(filter);
        if (group == null) {
            return null;
        }
        int count = group.members.size();
        for (int i = 0; i < count; i++) {
            int at = (group.next + i) % count;
            M member = group.members.get(at);
            if (suitable.test(member)) {
                group.next = (at + 1) % count;
                return member;
            }
        }
        return null;
    }
}
