package io.covey.exclusion;

import org.jspecify.annotations.Nullable;

/**
 * A member that has symptoms.
 *
 * @param persistent whether they have lasted long enough for an exclusion
 * @param ambiguous whether they all concern one link, whose other end may be at fault instead
 * @param obstacle why an exclusion would be unsafe or useless, or null
 */
public record Suspect(
        DegradedNode node,
        boolean persistent,
        boolean ambiguous,
        @Nullable Obstacle obstacle) {
    /** A reason against an exclusion. */
    public enum Obstacle {
        STANDALONE("it is a standalone node"),
        DISABLED("cluster.exclude-degraded is false"),
        TOO_FEW_NODES("too few healthy nodes would remain"),
        FEW_LINKS("most of its links work"),
        OVERLOAD("the cause may be overload, which would move to the other nodes"),
        ALL_DISKS_SLOW("the disks of other nodes are slow too"),
        OWN_FILES("it has files to delete, which it can do only as a member"),
        NO_SPACE("its data would not fit on the other volumes"),
        LAST_REPLICA("the other nodes have no complete replica of some partitions");

        private final String description;

        Obstacle(String description) {
            this.description = description;
        }

        public String description() {
            return description;
        }
    }
}
