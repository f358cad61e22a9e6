package io.covey.broker;

import io.covey.bucket.MaintenanceCommand;
import io.covey.bucket.Result;
import io.covey.bucket.SessionSelection;
import java.util.ArrayList;
import java.util.List;

/**
 * Lists or deletes sessions in every bucket of the cluster at an operator's request. Confined to the event loop of the
 * node's first shard.
 */
final class SessionSearch {
    /** After this timeout, the results so far are returned. */
    static final int MILLIS_MAX = 3_000;

    private final Shard shard;

    SessionSearch(Shard shard) {
        this.shard = shard;
    }

    /** A request and its partial result. */
    private final class Question {
        private final MaintenanceCommand command;
        private final MaintenanceCommand.Order order;
        private final int max;
        private final SessionsCallback answer;
        private final List<Result.SessionLine> sessions = new ArrayList<>();
        private int selected;
        private int missing = shard.lanes.count();
        private boolean answered;

        Question(MaintenanceCommand command, MaintenanceCommand.Order order, int max, SessionsCallback answer) {
            this.command = command;
            this.order = order;
            this.max = max;
            this.answer = answer;
        }

        void ask() {
            if (!shard.takesClients()) {
                answer.unavailable("this node is not serving clients");
                return;
            }
            shard.loop.schedule(1_000L * MILLIS_MAX, this::tell);
            for (int partition = 0; partition < shard.lanes.count(); partition++) {
                ask(partition);
            }
        }

        private void ask(int partition) {
            shard.lanes.ask(partition, command, result -> take(partition, result));
        }

        private void take(int partition, Result result) {
            if (result instanceof Result.SessionsEnded ended) {
                selected += ended.sessions();
                if (ended.more()) {
                    ask(partition);
                    return;
                }
            } else {
                Result.Sessions found = (Result.Sessions) result;
                selected += found.selected();
                sessions.addAll(found.first());
            }
            if (--missing == 0) {
                tell();
            }
        }

        private void tell() {
            if (!answered) {
                answered = true;
                answer.found(selected, order.first(max, sessions), missing);
            }
        }
    }

    /** Lists at most {@code max} sessions, the first ones in this order. */
    void list(SessionSelection selection, MaintenanceCommand.Order order, int max, SessionsCallback answer) {
        new Question(new MaintenanceCommand.ListSessions(selection, order, max), order, max, answer).ask();
    }

    /** Deletes offline sessions. After {@link #MILLIS_MAX} it reports its progress and continues in the background. */
    void end(SessionSelection selection, SessionsCallback answer) {
        new Question(new MaintenanceCommand.EndSessions(selection), MaintenanceCommand.Order.ABSENT, 0, answer).ask();
    }
}
