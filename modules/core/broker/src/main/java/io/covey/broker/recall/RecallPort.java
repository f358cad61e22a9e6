package io.covey.broker.recall;

import io.covey.broker.delivery.QueueLoads;
import io.covey.broker.lane.Lanes;
import io.covey.broker.query.BucketQueries;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.model.recall.RecallCounts;
import io.covey.bucket.model.recall.RecallScope;
import io.covey.bucket.model.recall.RecallSelector;
import io.covey.control.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Recalls messages for the management API. Callbacks run on an event loop. Thread-safe. */
public final class RecallPort {
    /** A partition is left out if it does not respond for this long. It is longer than a failover. */
    public static final int TIMEOUT_MILLIS = 20_000;

    /** The pause before a bucket that waits for its disk is polled again. */
    private static final int POLL_MICROS = 10_000;

    private final EventLoop loop;
    private final Lanes lanes;
    private final BucketQueries queries;
    private final QueueLoads loads;

    /** What to recall. */
    public record Request(RecallSelector messages, SessionSelection sessions, boolean dryRun, RecallScope scope) {}

    /**
     * The result of one call of {@link #run}.
     *
     * @param counts what this call has found
     * @param sentTo the clients that may have the messages which {@code counts} has as sent
     * @param rejected whether a bucket has too many unfinished recalls, so that this one cannot continue now
     */
    public record Outcome(
            RecallCounts counts, List<String> sentTo, RecallProgress progress, boolean complete, boolean rejected) {}

    public RecallPort(EventLoop loop, Lanes lanes, BucketQueries queries, QueueLoads loads) {
        this.loop = loop;
        this.lanes = lanes;
        this.queries = queries;
        this.loads = loads;
    }

    /**
     * Continues a recall for about this long, and then waits for the slices in flight. The callback
     * is lost if this node's incarnation ends.
     */
    public void run(Request request, RecallProgress from, int millis, Consumer<Outcome> done) {
        loop.submit(() -> new Run(request, from, loop.monotonicMillis() + millis, done).startRound());
    }

    /** One call of {@link #run}. Confined to the shard's event loop. */
    private final class Run {
        private final Request request;
        private final long id;
        private final long untilMillis;
        private final Consumer<Outcome> done;
        private final Set<Integer> finished;
        private final Set<Integer> failed;
        private final Set<Integer> active = new TreeSet<>();
        private final List<String> sentTo = new ArrayList<>();
        private RecallCounts counts = RecallCounts.NONE;
        private boolean delayed;
        private boolean rejected;

        Run(Request request, RecallProgress from, long untilMillis, Consumer<Outcome> done) {
            this.request = request;
            this.id = from.id();
            this.delayed = from.delayed();
            this.finished = new TreeSet<>(from.finished());
            this.failed = new TreeSet<>(from.failed());
            this.untilMillis = untilMillis;
            this.done = done;
        }

        private List<Integer> unfinished() {
            SessionSelection sessions = request.sessions;
            IntStream all = delayed || sessions.pattern()
                    ? IntStream.range(0, lanes.count())
                    : IntStream.of(lanes.partitionOfClient(sessions.clientIds()));
            return all.boxed()
                    .filter(each -> !finished.contains(each) && !failed.contains(each))
                    .toList();
        }

        void startRound() {
            List<Integer> partitions = unfinished();
            if (!partitions.isEmpty()) {
                active.addAll(partitions);
                partitions.forEach(this::step);
            } else if (delayed) {
                delayed = false;
                finished.clear();
                startRound();
            } else {
                report(true);
            }
        }

        private void step(int partition) {
            queries.throttle(release -> {
                if (lanes.lane(partition).isFull()) {
                    release.run();
                    stop(partition, failed);
                } else {
                    send(partition, release);
                }
            });
        }

        private void send(int partition, Runnable release) {
            EventLoop.Cancellable timeout = loop.schedule(1_000L * TIMEOUT_MILLIS, () -> stop(partition, failed));
            Command command = new MaintenanceCommand.Recall(
                    id, request.messages, request.sessions, delayed, request.dryRun, request.scope);
            lanes.lane(partition).submit(command, true, result -> {
                Result.Recalled recalled = (Result.Recalled) result;
                timeout.cancel();
                recalled.withdrawn().forEach(loads::withdraw);
                loads.notifyConsumers(recalled.dispatched());
                if (!failed.contains(partition)) {
                    proceed(partition, recalled);
                }
                release.run();
            });
        }

        private void proceed(int partition, Result.Recalled recalled) {
            counts = counts.plus(recalled.counts());
            sentTo.addAll(recalled.sentTo());
            switch (recalled.state()) {
                case DONE -> stop(partition, finished);
                case STALLED -> stop(partition, failed);
                case RUNNING -> continueInTime(partition);
                case READING -> loop.schedule(POLL_MICROS, () -> continueInTime(partition));
                case REJECTED -> {
                    rejected = true;
                    pause(partition);
                }
            }
        }

        private void continueInTime(int partition) {
            if (loop.monotonicMillis() < untilMillis) {
                step(partition);
            } else {
                pause(partition);
            }
        }

        private void stop(int partition, Set<Integer> as) {
            as.add(partition);
            pause(partition);
        }

        private void pause(int partition) {
            if (active.remove(partition) && active.isEmpty()) {
                if (unfinished().isEmpty()) {
                    startRound();
                } else {
                    report(false);
                }
            }
        }

        private void report(boolean complete) {
            done.accept(
                    new Outcome(counts, sentTo, new RecallProgress(id, delayed, finished, failed), complete, rejected));
        }
    }
}
