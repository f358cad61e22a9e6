package io.covey.broker.migration;

import io.covey.bucket.model.migration.ImportItem;
import java.util.List;
import java.util.UUID;

/**
 * Consecutive items of an import.
 *
 * @param importId the same for all runs with the same items
 */
public record ImportBatch(UUID importId, List<Numbered> items, boolean dryRun) {
    /** An item and its position in the import. */
    public record Numbered(long number, ImportItem item) {}

    /** What became of an item. */
    public enum Status {
        /** It is replicated, and all nodes have its routes; in a dry run, nothing is known to prevent that. */
        IMPORTED,
        /** An earlier run has stored it. */
        EARLIER,
        /** The cluster has a session of the client id or a retained message on the topic, which is unchanged. */
        EXISTS,
        /** It cannot be stored under this node's settings, or no longer after an earlier run. */
        INVALID,
        /** A quota or a timeout has stopped it. No later batch may be sent until a retry has succeeded. */
        RETRY
    }

    /** @param reason empty unless the status needs an explanation */
    public record Outcome(Status status, String reason) {}
}
