package io.covey.exclusion;

import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The degraded nodes as one node sees them.
 *
 * @param own this node's exclusion, or null
 * @param excluded the other nodes that are excluded
 * @param degraded the members with persistent symptoms
 */
public record ExclusionStatus(@Nullable Exclusion own, List<Exclusion> excluded, List<Suspect> degraded) {
    public static final ExclusionStatus HEALTHY = new ExclusionStatus(null, List.of(), List.of());

    /** Returns the members that are degraded, or excluded but not yet removed from the member list. */
    public Stream<DegradedNode> unhealthyMembers(Predicate<UUID> isMember) {
        return Stream.concat(
                degraded.stream().map(Suspect::node),
                excluded.stream().map(Exclusion::node).filter(node -> isMember.test(node.id())));
    }
}
