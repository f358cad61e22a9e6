package io.covey.api;

import io.covey.api.binding.Doc;
import java.util.List;
import java.util.stream.Stream;

/** The part of the cluster that a response lacks. */
@Doc("the parts of the cluster that are missing from this response; empty and 0 if it is " + "complete")
public record Missing(
        @Doc("the nodes that did not respond; for changes of settings or users, a reload and live topics, also "
                        + "the nodes that are down")
                List<String> nodes,
        @Doc("the number of partitions that did not respond") int partitions) {
    public static final Missing NONE = ofPartitions(0);

    public static Missing ofNodes(List<String> nodes) {
        return new Missing(nodes, 0);
    }

    public static Missing ofPartitions(int partitions) {
        return new Missing(List.of(), partitions);
    }

    /** Returns a copy that also names these nodes. */
    public Missing withNodes(List<String> more) {
        return new Missing(
                Stream.concat(nodes.stream(), more.stream()).distinct().sorted().toList(), partitions);
    }
}
