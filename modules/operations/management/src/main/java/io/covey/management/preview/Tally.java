package io.covey.management.preview;

import io.covey.api.ConfigurationApi;
import io.covey.api.ConfigurationApi.AffectedClient;
import io.covey.auth.AccessPreview.Loss;
import io.covey.management.retention.StoredFindings;
import java.util.ArrayList;
import java.util.List;

/** Counts the clients and messages that a change would affect. Thread-safe. */
final class Tally {
    private final List<AffectedClient> examples = new ArrayList<>();
    private long disconnected;
    private long denied;
    private long messages;
    private long queues;
    private long unknownUsers;
    private boolean complete = true;

    /** The totals of one node's connections, or of the queues. */
    record Counts(
            long disconnected,
            long denied,
            long messages,
            long queues,
            long unknownUsers,
            List<AffectedClient> examples,
            boolean complete) {}

    /** Counts a client if it loses anything. */
    void addClient(String clientId, Loss loss) {
        if (loss.disconnection() != null) {
            add(1, 0, new AffectedClient(clientId, "disconnected", loss.disconnection()));
        } else if (loss.deniedFilter() != null) {
            add(0, 1, new AffectedClient(clientId, "subscription", loss.deniedFilter()));
        } else if (loss.deniedTopic() != null) {
            add(0, 1, new AffectedClient(clientId, "publish", loss.deniedTopic()));
        }
    }

    private synchronized void add(int disconnections, int denials, AffectedClient example) {
        disconnected += disconnections;
        denied += denials;
        if (examples.size() < ConfigurationApi.PREVIEW_EXAMPLES_MAX) {
            examples.add(example);
        }
    }

    /** Counts a queue whose client would be denied these messages, or some of them. */
    synchronized void addDeniedQueue(long queued) {
        messages += queued;
        queues++;
    }

    /** Counts the queues that exceed a lower limit. */
    synchronized void add(StoredFindings found) {
        messages += found.excessMessages();
        queues += found.queues();
        complete &= found.isComplete();
        found.longQueues().forEach(example -> add(0, 0, example));
    }

    synchronized void add(Counts other) {
        disconnected += other.disconnected;
        denied += other.denied;
        messages += other.messages;
        queues += other.queues;
        unknownUsers += other.unknownUsers;
        complete &= other.complete;
        other.examples.forEach(example -> add(0, 0, example));
    }

    /** Counts a session with messages whose rules are unknown, because its user is. */
    synchronized void addUnknownUser() {
        unknownUsers++;
    }

    synchronized void markIncomplete() {
        complete = false;
    }

    synchronized Counts counts() {
        return new Counts(disconnected, denied, messages, queues, unknownUsers, List.copyOf(examples), complete);
    }
}
