package io.covey.broker.shared;

import io.covey.bucket.loan.LoanReport;
import io.covey.connection.delivery.LentDeliveries;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The topics and sizes that a connection has rejected, so that one queue lends such messages to other members. */
final class Rejections {
    /** How many topics are authorized again per check. */
    private static final int CHECKED_MAX = 16;

    private final String group;
    private final ArrayDeque<String> topics = new ArrayDeque<>();
    private final Set<String> unreported = new LinkedHashSet<>();
    private boolean cleared;
    private long packetBytesMax = Long.MAX_VALUE;

    Rejections(String group) {
        this.group = group;
    }

    /** Records why the client cannot take a message, if it cannot. */
    void examine(Delivery delivery, LentDeliveries client) {
        Message message = delivery.message();
        if (!client.mayReceive(group, message.topic())) {
            if (topics.size() >= LoanReport.DENIED_TOPICS_MAX) {
                clear();
            }
            if (unreported.add(message.topic())) {
                topics.add(message.topic());
            }
        } else if (!client.fits(delivery)) {
            packetBytesMax = Math.min(packetBytesMax, message.packetBytesMax() - 1L);
        }
    }

    boolean hasTopics() {
        return !topics.isEmpty();
    }

    /**
     * Authorizes the next denied topics again, because an ACL change is not announced to connections.
     *
     * @param thorough whether to check more than one
     * @return whether one is allowed now, in which case all are forgotten
     */
    boolean clearIfAllowed(LentDeliveries client, boolean thorough) {
        for (int i = Math.min(topics.size(), thorough ? CHECKED_MAX : 1); i > 0; i--) {
            String topic = topics.remove();
            topics.add(topic);
            if (client.mayReceive(group, topic)) {
                clear();
                return true;
            }
        }
        return false;
    }

    private void clear() {
        topics.clear();
        unreported.clear();
        cleared = true;
    }

    /** Returns a recall with the changes since the last one. */
    LoanReport.Recall takeRecall(long fromSequence, long[] unsent, int messages) {
        LoanReport.Recall recall =
                new LoanReport.Recall(fromSequence, unsent, messages, cleared, List.copyOf(unreported), packetBytesMax);
        unreported.clear();
        cleared = false;
        return recall;
    }
}
