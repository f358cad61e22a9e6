package io.covey.local;

import io.covey.bucket.model.FormatVersion;
import io.covey.control.MembershipView;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Builds the numbered membership views of a node, and tracks which incarnations have left the cluster. */
public final class MembershipTracker {
    /** The maximum number of recently departed incarnations listed in a view. */
    static final int DEPARTED_MAX = 256;

    private final Deque<Long> departed = new ArrayDeque<>();

    /** Departed incarnations that are allowed to rejoin; see {@link #allowRejoin}. */
    private final Set<Long> mayRejoin = new HashSet<>();

    /** Incarnations that may still be serving clients, which views do not list as departed. */
    private Set<Long> serving = Set.of();

    private List<Long> present = List.of();
    private long number;
    private int format;

    /** Sets the members of a cluster with the newest format version, and returns the new view. */
    public MembershipView update(List<Long> now) {
        return update(now, FormatVersion.NEWEST);
    }

    /** Sets the members and returns the new view. Its number changes with the members and the format version. */
    public synchronized MembershipView update(List<Long> now, int formatVersion) {
        if (number == 0 || !present.equals(now) || format != formatVersion) {
            format = formatVersion;
            for (long before : present) {
                if (!now.contains(before)) {
                    departed.addLast(before);
                }
            }
            departed.removeAll(now);
            mayRejoin.removeAll(now);
            while (departed.size() > DEPARTED_MAX) {
                mayRejoin.remove(departed.removeFirst());
            }
            present = List.copyOf(now);
            number++;
        }
        List<Long> ended =
                departed.stream().filter(each -> !serving.contains(each)).toList();
        return new MembershipView(number, present, ended, formatVersion);
    }

    /**
     * Sets the incarnations that may still be serving clients, including those that have left. The next view lists all
     * other former members as departed.
     */
    public synchronized void mayServe(Set<Long> now) {
        if (departed.stream().anyMatch(each -> serving.contains(each) != now.contains(each))) {
            number++;
        }
        serving = Set.copyOf(now);
    }

    /** Adds incarnations that left before any current member joined. The next view lists them as departed. */
    public synchronized void addDeparted(List<Long> gone) {
        for (long incarnation : gone) {
            if (!present.contains(incarnation) && !departed.contains(incarnation)) {
                departed.addLast(incarnation);
            }
        }
        while (departed.size() > DEPARTED_MAX) {
            mayRejoin.remove(departed.removeFirst());
        }
        number++;
    }

    /**
     * Allows all departed incarnations to become members again. Call it when this node rejoins, since the nodes that it
     * saw leave may only have been unreachable from it. Views keep listing those that do not return.
     */
    public synchronized void allowRejoin() {
        mayRejoin.addAll(departed);
    }

    /** Returns whether an incarnation has permanently left the cluster. */
    public synchronized boolean hasDeparted(long incarnation) {
        return departed.contains(incarnation) && !mayRejoin.contains(incarnation);
    }
}
