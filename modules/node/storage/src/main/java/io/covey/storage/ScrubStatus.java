package io.covey.storage;

import java.util.List;

/**
 * The results of the background scrub.
 *
 * @param completedMillis the wall-clock time at which the last complete pass ended, or 0 if there was none
 * @param overdue whether no pass has completed for two intervals
 * @param errors how often the scrub has found damage or an unreadable file since the process started
 * @param damagedPartitions the partitions with damaged files that are not repaired yet, in ascending order
 */
public record ScrubStatus(long completedMillis, boolean overdue, long errors, List<Integer> damagedPartitions) {}
