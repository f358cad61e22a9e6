package io.covey.api;

import io.covey.api.binding.Doc;
import java.util.List;
import java.util.Map;

/** Who holds the memory of a node. */
public record MemoryUsage(
        @Doc("the use of the node's memory account") long bytes,
        @Doc("the size of the account, including its reserve for traffic") long bytesMax,
        @Doc("the largest first") List<MemoryOfKind> kinds,
        @Doc(
                        "the publishes rejected for lack of space in the last minute, by the reason of mqtt_publishes_refused_total")
                Map<String, Long> recentRejections,
        @Doc("the connected consumers that have acknowledged nothing for 2 minutes") long silentConsumers,
        @Doc("the client ids of up to three of them") List<String> silentClientIds) {

    /** An element of {@link MemoryUsage#kinds}. */
    public record MemoryOfKind(
            @Doc("the label of covey_memory_bytes") String kind,
            long bytes,
            @Doc("whether the node rejects more of this kind") boolean rejected,
            @Doc("how to reduce it, in English") String remedy,
            @Doc("up to three; those of stored data are estimates, made only while the kind is rejected")
                    List<LargeHolder> largest) {}

    /** An element of {@link MemoryOfKind#largest}. */
    public record LargeHolder(
            @Doc("a client id, a pattern of client ids, or a Topic Filter") String name, long bytes) {}
}
