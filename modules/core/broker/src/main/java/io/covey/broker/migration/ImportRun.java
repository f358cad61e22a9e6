package io.covey.broker.migration;

import io.covey.broker.lane.Lane;
import io.covey.broker.lane.Lanes;
import io.covey.broker.migration.ImportBatch.Outcome;
import io.covey.broker.migration.ImportBatch.Status;
import io.covey.broker.runtime.ShardStatus;
import io.covey.bucket.command.MaintenanceCommand.ImportStep;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.migration.ImportItem;
import io.covey.connection.settings.SessionSettings;
import io.covey.control.EventLoop;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends one batch of an import to the buckets, and collects the outcomes. Confined to the shard's event loop. */
public final class ImportRun {
    /** The timeout, which outlasts a failover. */
    private static final long MICROS_MAX = 30_000_000;

    private static final Outcome UNCONFIRMED =
            new Outcome(Status.RETRY, "the cluster is overloaded or did not confirm it in time");

    private static final String TOO_LATE = "an earlier run has left out messages that would now be out of order or"
            + " outdated; publish them again if they are still needed";
    private static final String UNKNOWN = "earlier runs have left out too many items to record whether this is one of"
            + " them; check it, or repeat the import into an empty cluster";

    private final EventLoop loop;
    private final ShardStatus status;
    private final Lanes lanes;
    private final ImportLimits limits;
    private final ImportBatch batch;
    private final Consumer<List<Outcome>> done;
    private final List<Outcome> outcomes;

    private int pending = 1; // keeps the run open until all of it is submitted
    private boolean finished;

    /** @param done receives one outcome for each item, in order */
    public ImportRun(
            EventLoop loop,
            ShardStatus status,
            Lanes lanes,
            SessionSettings settings,
            ImportBatch batch,
            Consumer<List<Outcome>> done) {
        this.loop = loop;
        this.status = status;
        this.lanes = lanes;
        this.limits = new ImportLimits(settings, loop.clusterMillis());
        this.batch = batch;
        this.done = done;
        this.outcomes = new ArrayList<>(Collections.nCopies(batch.items().size(), UNCONFIRMED));
    }

    public void begin() {
        EventLoop.Cancellable timeout = loop.schedule(MICROS_MAX, this::finish);
        Runnable completed = () -> {
            if (--pending == 0) {
                timeout.cancel();
                finish();
            }
        };
        Map<Integer, Long> lastSent = new HashMap<>();
        // After a full lane, nothing more is sent, because a bucket must not get an item without those before it.
        for (int i = 0; i < outcomes.size() && status.takesClients() && !lanes.isFull(); i++) {
            ImportBatch.Numbered next = batch.items().get(i);
            String problem = limits.problem(next.item());
            int partition = partitionOf(next.item());
            if (lanes.lane(partition).isFull()) {
                break;
            }
            long previous = Objects.requireNonNullElse(lastSent.put(partition, next.number()), 0L);
            ImportItem item = problem == null ? limits.apply(next.item()) : new ImportItem.Skipped();
            submit(
                    i,
                    partition,
                    problem,
                    new ImportStep(batch.importId(), previous, next.number(), batch.dryRun(), item),
                    completed);
        }
        completed.run();
    }

    private int partitionOf(ImportItem item) {
        return switch (item) {
            case ImportItem.Session session -> lanes.partitionOfClient(session.clientId());
            case ImportItem.Queue queue -> lanes.partitionOfClient(queue.clientId());
            case ImportItem.Retained retained ->
                lanes.partitionOfTopic(retained.message().topic());
            case ImportItem.Publish _ -> lanes.partitionOfClient(ImportItem.Publish.PUBLISHER);
            case ImportItem.Skipped _ -> 0;
        };
    }

    private void submit(int index, int partition, @Nullable String problem, ImportStep step, Runnable completed) {
        pending++;
        List<Result> confirmed = new ArrayList<>(1);
        lanes.lane(partition)
                .submit(
                        step,
                        true,
                        new Lane.RouteWaiter(
                                confirmed::add,
                                () -> { // [routes active before SUBACK]
                                    if (!finished && status.mayServe()) { // [lease required to serve]
                                        outcomes.set(index, outcomeOf(confirmed.getFirst(), problem));
                                        completed.run();
                                    }
                                }));
    }

    private static Outcome outcomeOf(Result result, @Nullable String problem) {
        return switch (result) {
            case Result.Imported imported ->
                switch (imported.status()) {
                    case IMPORTED -> new Outcome(Status.IMPORTED, "");
                    case EARLIER -> new Outcome(Status.EARLIER, "");
                    case EXISTS -> new Outcome(Status.EXISTS, "");
                    case SKIPPED -> new Outcome(Status.INVALID, Objects.requireNonNullElse(problem, TOO_LATE));
                    case UNKNOWN -> new Outcome(Status.INVALID, Objects.requireNonNullElse(problem, UNKNOWN));
                };
            case Result.QuotaExceeded exceeded -> new Outcome(Status.RETRY, describe(exceeded.quotaReason()));
            default -> new Outcome(Status.RETRY, "an earlier item of its partition was rejected");
        };
    }

    private static String describe(QuotaReason reason) {
        return switch (reason) {
            case SESSIONS -> "its partition has reached its share of mqtt.sessions";
            case QUEUE -> "its queue exceeds mqtt.queue.messages or mqtt.queue.bytes";
            case BUCKET -> "its partition has reached mqtt.bucket.bytes";
            case RETAINED_MESSAGES, RETAINED_BYTES -> "a limit of retained messages is reached";
            case DELAYED_MESSAGES -> "a limit of delayed messages is reached";
            default -> "its node has reached mqtt.memory-limit or storage.max-size";
        };
    }

    private void finish() {
        finished = true;
        done.accept(outcomes);
    }
}
