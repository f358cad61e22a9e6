package io.covey.local;

import io.covey.control.FeatureLevel;
import io.covey.control.MembershipView;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Numbers the views of a node's membership, and remembers which incarnations have left. */
public final class Incarnations {
    /** How many departed incarnations a view names: the latest ones. */
    static final int DEPARTED_MAX = 256;

    private final Deque<Long> departed = new ArrayDeque<>();

    /** Departed incarnations that may come back, see {@link #forgive}. */
    private final Set<Long> forgiven = new HashSet<>();

    /** Incarnations that may serve their clients. Views do not name them as departed. */
    private Set<Long> serving = Set.of();

    private List<Long> present = List.of();
    private long number;

    /** Sets the members, all of this release, and returns the new view. */
    public MembershipView update(List<Long> now) {
        return update(now, FeatureLevel.CURRENT);
    }

    /** Sets the members and returns the new view. Its number stays the same where nothing has changed. */
    public synchronized MembershipView update(List<Long> now, int featureLevel) {
        if (number == 0 || !present.equals(now)) {
            for (long before : present) {
                if (!now.contains(before)) {
                    departed.addLast(before);
                }
            }
            departed.removeAll(now);
            forgiven.removeAll(now);
            while (departed.size() > DEPARTED_MAX) {
                forgiven.remove(departed.removeFirst());
            }
            present = List.copyOf(now);
            number++;
        }
        List<Long> ended =
                departed.stream().filter(each -> !serving.contains(each)).toList();
        return new MembershipView(number, present, ended, featureLevel);
    }

    /** Sets the incarnations that may serve their clients, also those that have left. The next view names all others that have left as departed. */
    public synchronized void mayServe(Set<Long> now) {
        if (departed.stream().anyMatch(each -> serving.contains(each) != now.contains(each))) {
            number++;
        }
        serving = Set.copyOf(now);
    }

    /** Adds incarnations that left before any present member came. The next view names them. */
    public synchronized void addDeparted(List<Long> gone) {
        for (long incarnation : gone) {
            if (!present.contains(incarnation) && !departed.contains(incarnation)) {
                departed.addLast(incarnation);
            }
        }
        while (departed.size() > DEPARTED_MAX) {
            forgiven.remove(departed.removeFirst());
        }
        number++;
    }

    /**
     * Allows all departed incarnations to be members again. To be called when this node joins again: nodes that it saw leave may only have been cut off from it. Views
     * still name those that do not come back.
     */
    public synchronized void forgive() {
        forgiven.addAll(departed);
    }

    /** Whether an incarnation has left for good. */
    public synchronized boolean hasDeparted(long incarnation) {
        return departed.contains(incarnation) && !forgiven.contains(incarnation);
    }
}
