package io.covey.broker.shared;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The queues of a spread group that only the delivery budget keeps from lending to one member. While the member has no
 * message at all, one of them may exceed the budget, so that large jobs reach every member.
 */
final class ThrottledFeeds {
    /** Oldest first. */
    private final List<LoanFeed> feeds = new ArrayList<>(0);

    private @Nullable LoanFeed starved;

    void add(LoanFeed feed) {
        if (!feeds.contains(feed)) {
            feeds.add(feed);
        }
    }

    /** Returns whether no queue is waiting for a request, and none has one. */
    boolean isEmpty() {
        return feeds.isEmpty() && starved == null;
    }

    /** Returns whether the feed must report {@code LoanReport.STARVED}. */
    boolean isStarved(LoanFeed feed) {
        return feed == starved;
    }

    /** Requests a message from the next queue. Returns false if there is none, or a request is pending. */
    boolean requestOne() {
        if (feeds.isEmpty() || starved != null) {
            return false;
        }
        LoanFeed feed = feeds.remove(0);
        starved = feed;
        feed.report(true);
        return true;
    }

    void delivered(LoanFeed feed) {
        starved = feed == starved ? null : starved;
    }

    /** Ends a request without a response, because other members have taken that queue's messages. */
    void withdrawRequest() {
        if (starved != null) {
            starved.report(false);
            starved = null;
        }
    }
}
