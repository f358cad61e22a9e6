package io.covey.testkit.client;

import io.covey.broker.Node;
import io.covey.broker.recall.RecallPort;
import io.covey.broker.recall.RecallProgress;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.recall.RecallScope;
import io.covey.bucket.model.recall.RecallSelector;
import io.covey.testkit.client.SimulatedBroadcasts.Notice;
import io.covey.testkit.time.EventQueue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An operator who recalls acknowledged messages of {@link SimulatedBroadcasts} by their ids, through all faults. After a
 * complete recall, a message may reach only as many devices as the result says were sent it already. The devices check
 * that they get all other messages in order.
 */
final class SimulatedRecalls {
    private static final int RECENT_NOTICES = 12;

    private final EventQueue events;
    private final List<Notice> notices;
    private @Nullable Node serving;
    private boolean stopped;

    SimulatedRecalls(EventQueue events, List<Notice> notices) {
        this.events = events;
        this.notices = notices;
    }

    static String idOf(Notice notice) {
        return "notice-" + notice.number;
    }

    void use(Node node) {
        serving = node;
    }

    void stop() {
        stopped = true;
    }

    void recallLater() {
        events.after(events.between(0, 3_000_000), () -> {
            Node node = serving;
            if (stopped) {
                return;
            }
            if (node != null && !notices.isEmpty()) {
                recall(node, notices.get((int)
                        events.between(Math.max(0, notices.size() - RECENT_NOTICES), notices.size() - 1)));
            }
            recallLater();
        });
    }

    private void recall(Node node, Notice notice) {
        if (notice.acknowledged && !notice.recalled) {
            notice.recalled = true;
            RecallSelector selector = new RecallSelector(idOf(notice), "", "", Long.MAX_VALUE);
            RecallScope scope = notice.number % 2 == 0 ? RecallScope.UNSENT : RecallScope.WITH_SENT;
            boolean hasRules = node.state().members().formatVersion() >= FormatVersion.RECALL_RULES;
            step(
                    node,
                    new RecallPort.Request(selector, SessionSelection.ALL, false, hasRules ? scope : RecallScope.SWEPT),
                    RecallProgress.start(notice.number),
                    notice,
                    0);
        }
    }

    /** A recall is abandoned if its node fails. */
    private void step(Node node, RecallPort.Request request, RecallProgress from, Notice notice, long sentBefore) {
        node.recalls().run(request, from, (int) events.between(0, 20), outcome -> {
            long sent = sentBefore + outcome.counts().sent() + outcome.counts().skipped();
            if (!outcome.complete() && !outcome.rejected()) {
                step(node, request, outcome.progress(), notice, sent);
            } else if (outcome.complete() && outcome.progress().failed().isEmpty() && notice.transmissions == 1) {
                notice.arrivalsLeft = sent; // the copy from another transmission could still be in flight
            }
        });
    }
}
