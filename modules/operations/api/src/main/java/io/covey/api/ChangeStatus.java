package io.covey.api;

import io.covey.api.binding.Doc;
import io.covey.api.binding.OmitIfNull;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Where a cluster-wide change has taken effect. */
public record ChangeStatus(
        @Doc("true if the cluster has stored the change, so that missing nodes apply it when they "
                + "return; absent if only the running nodes have it")
        @OmitIfNull
        @Nullable
        Boolean stored,

        Missing missing,

        @Doc("the nodes that rejected the change, with their errors")
        List<NodeError> failed,

        @Doc("where the change has no effect, and what access clients may gain")
        List<String> warnings) {
    /** A node that has rejected a change. */
    public record NodeError(String node, String error) {}

    /** Returns the status of a request that has changed nothing. */
    public static ChangeStatus ofDryRun(List<String> warnings) {
        return new ChangeStatus(null, Missing.ofPartitions(List.of()), List.of(), warnings);
    }

    /** Returns whether the cluster has stored the change. */
    public boolean survivesRestart() {
        return Boolean.TRUE.equals(stored);
    }
}
