package io.covey.api;

import io.covey.api.binding.Doc;
import io.covey.api.binding.OmitIfNull;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The part of the cluster that a response lacks. */
@Doc("the parts of the cluster that are missing from this response; empty and 0 if it is " + "complete")
public record Missing(
        @Doc("the nodes that did not respond; for changes of settings or users, a reload and live topics, also "
                + "the nodes that are down")
        List<String> nodes,

        @Doc("the number of partitions that did not respond")
        int partitions,

        @Doc("the numbers of those partitions; absent if there are none, or if they are not known")
        @OmitIfNull
        @Nullable
        List<Integer> partitionIds) {

    public static final Missing NONE = ofNodes(List.of());

    public static Missing ofNodes(List<String> nodes) {
        return new Missing(nodes, 0, null);
    }

    public static Missing ofPartitions(List<Integer> ids) {
        return new Missing(List.of(), ids.size(), ids.isEmpty() ? null : ids);
    }

    /** Returns a copy that also names these nodes. */
    public Missing withNodes(List<String> more) {
        return new Missing(union(nodes, more), partitions, partitionIds);
    }

    /** Returns what this or another step of a query lacks. */
    public Missing plus(Missing other) {
        List<Integer> ids = union(
                Objects.requireNonNullElse(partitionIds, List.of()),
                Objects.requireNonNullElse(other.partitionIds, List.of()));
        int count = Math.max(ids.size(), Math.max(partitions, other.partitions));
        return new Missing(union(nodes, other.nodes), count, ids.isEmpty() ? null : ids);
    }

    private static <T extends Comparable<T>> List<T> union(List<T> one, List<T> other) {
        return Stream.concat(one.stream(), other.stream()).distinct().sorted().toList();
    }
}
