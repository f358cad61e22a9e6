package io.covey.broker.sink;

import io.covey.broker.delivery.HintRouter;
import io.covey.broker.lane.Lanes;
import io.covey.broker.publish.FanOut;
import io.covey.broker.publish.Publication;
import io.covey.broker.runtime.ActiveTracer;
import io.covey.broker.runtime.BackPressureSource;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.spi.SinkTracer;
import io.covey.broker.spi.Tracer;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.publish.SinkQueues;
import io.covey.control.NodeState;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.EventKind;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Appends the output of rules to the queues of sinks, with one command per partition. Confined to the shard's loop. */
public final class SinkAppends implements FanOut.Sinks {
    private static final int[] NO_IDS = {};

    private final NodeState state;
    private final ActiveTracer tracing;
    private final Lanes lanes;
    private final HintRouter hints;
    private final Predicate<Publication> hasFullReader;
    private final List<Command.AppendToSinks.Row> rows = new ArrayList<>();

    /** Null while no sink is configured. */
    private volatile @Nullable SinkRouter router;

    /** @param hasFullReader tests whether a tracked message is rejected for a full reader of its receipts */
    public SinkAppends(
            NodeState state,
            ActiveTracer tracing,
            Lanes lanes,
            HintRouter hints,
            Predicate<Publication> hasFullReader) {
        this.hasFullReader = hasFullReader;
        this.state = state;
        this.tracing = tracing;
        this.lanes = lanes;
        this.hints = hints;
    }

    /** Sets the rules for subsequent publishes, or null for none. Thread-safe. */
    void setRouter(@Nullable SinkRouter now) {
        router = now;
    }

    @Override
    public @Nullable BackPressureSource start(Publication publication) {
        SinkRouter rules = router;
        if (publication.message.isTracked() && !publication.isDeferrable() && hasFullReader.test(publication)) {
            boolean ofTenant = Namespace.isScoped(publication.message.topic());
            publication.reject(ofTenant ? QuotaReason.TENANT : QuotaReason.RECEIPTS);
            return null;
        }
        if (rules != null
                && publication.message.isTracked()
                && publication.owner.isRejectable()
                && !publication.owner.awaitsOutcomes()
                && !publication.isDeferrable()
                && rejectsReceipts(rules, publication.message.topic())) {
            publication.reject(QuotaReason.TENANT);
            return null;
        }
        if (rules == null || !rules.matches(publication.message.topic())) {
            return null;
        }
        QuotaReason full = rules.evaluate(publication.owner.sinkInput(publication), rows, tracing.get());
        BackPressureSource congested = null;
        if (!rows.isEmpty()) {
            full = full == null && publication.isOverQuota() ? QuotaReason.TENANT : full;
            // The direct path was chosen while the sink had capacity, and is final [exactly once].
            full = full == QuotaReason.TENANT && publication.isDeferrable() ? null : full;
            boolean waits = full != null
                    && publication.owner.waitsForFullSink(publication)
                    && (state.storageFull() || !takesReceipt(rules, publication, full));
            boolean exhausted = full != null && state.storageFull();
            full = state.storageFull() ? QuotaReason.STORAGE : full;
            if (full != null && (waits || publication.owner.isRejectable())) {
                publication.reject(full);
                report(publication, rows, full);
            } else {
                // An event is stored, and then retried until there is space, so that the next ones wait.
                QuotaReason pause = exhausted && publication.source == MessageSource.EVENT ? full : null;
                congested = rows.size() == 1
                        ? submit(publication, partitionOf(rows.get(0)), List.of(rows.get(0)), pause)
                        : submitByPartition(publication, pause);
            }
            rows.clear();
        }
        return congested;
    }

    /** Returns whether a full sink takes a receipt, because the messages that cause them get the back-pressure. */
    private boolean takesReceipt(SinkRouter rules, Publication receipt, QuotaReason full) {
        return full == QuotaReason.TENANT || rules.fullSink(receipt.message.topic()) != null;
    }

    /** Returns the name of a full sink that selects from this topic, or null. */
    public @Nullable String fullSink(String topic) {
        SinkRouter rules = router;
        return rules == null ? null : rules.fullSink(topic);
    }

    /**
     * Returns whether a sink is full for the receipts of this topic's tenant. Unlike {@link #hasFullReader}, it works at
     * every format version, and does not wait for a poll.
     */
    private static boolean rejectsReceipts(SinkRouter rules, String topic) {
        if (!Namespace.isScoped(topic)) {
            return false;
        }
        Namespace tenant = Namespace.containing(topic);
        return rules.isFullForTenant(tenant.topic(EventKind.ACKED.topic()))
                || rules.isFullForTenant(tenant.topic(EventKind.DELIVERY_DROPPED.topic()));
    }

    /** Returns whether any sink selects from this topic. */
    public boolean selects(String topic) {
        SinkRouter rules = router;
        return rules != null && rules.matches(topic);
    }

    private int partitionOf(Command.AppendToSinks.Row row) {
        return lanes.partitionOfClient(row.queue());
    }

    private @Nullable BackPressureSource submitByPartition(Publication publication, @Nullable QuotaReason pause) {
        Map<Integer, List<Command.AppendToSinks.Row>> byPartition = new TreeMap<>();
        for (Command.AppendToSinks.Row row : rows) {
            byPartition
                    .computeIfAbsent(partitionOf(row), partition -> new ArrayList<>())
                    .add(row);
        }
        BackPressureSource congested = null;
        for (Map.Entry<Integer, List<Command.AppendToSinks.Row>> entry : byPartition.entrySet()) {
            BackPressureSource full = submit(publication, entry.getKey(), entry.getValue(), pause);
            congested = full == null ? congested : full;
        }
        return congested;
    }

    private @Nullable BackPressureSource submit(
            Publication publication, int partition, List<Command.AppendToSinks.Row> some, @Nullable QuotaReason pause) {
        publication.addDestination();
        publication.owner.sentTo(publication, partition);
        append(partition, some, publication.origin(), rejection -> {
            report(publication, some, rejection);
            MissingReceivers missing = rejection == null ? null : publication.hook(MissingReceivers.class);
            if (missing != null) {
                missing.rejectedBySink();
            }
            publication.confirmed(rejection == null ? pause : rejection);
        });
        return lanes.lane(partition).congestion();
    }

    private void report(
            Publication publication, List<Command.AppendToSinks.Row> some, @Nullable QuotaReason rejection) {
        SinkRouter rules = rejection == null ? null : router;
        if (rules != null) {
            some.forEach(row -> rules.rejected(SinkQueues.sinkOf(row.queue())));
        }
        Tracer tracer = tracing.get();
        if (tracer == null) {
            return;
        }
        Set<String> sinks = new LinkedHashSet<>();
        some.forEach(row -> sinks.add(SinkQueues.sinkOf(row.queue())));
        String publisher = publication.owner.sinkInput(publication).clientId();
        SinkTracer.Outcome outcome = rejection == null ? SinkTracer.Outcome.QUEUED : SinkTracer.Outcome.REJECTED;
        String reason = rejection == null ? "" : rejection.name().toLowerCase(Locale.ROOT);
        sinks.forEach(sink -> tracer.sinkStep(publisher, publication.message, sink, outcome, reason));
    }

    /** Returns whether a sink may reject the publication because of its tenant. */
    public boolean isFullFor(Publication publication) {
        SinkRouter rules = router;
        String topic = publication.message.topic();
        if (publication.message.isTracked() && hasFullReader.test(publication)) {
            return true;
        }
        return rules != null
                && publication.owner.isRejectable()
                && (rules.isFullForTenant(topic)
                        || (publication.isOverQuota() && rules.matches(topic))
                        || (publication.message.isTracked() && rejectsReceipts(rules, topic)));
    }

    /** Submits a row. The callback receives the quota that rejected it, or null. */
    public void append(
            Command.AppendToSinks.Row row,
            @Nullable DeduplicationId origin,
            Consumer<@Nullable QuotaReason> confirmed) {
        append(partitionOf(row), List.of(row), origin, confirmed);
    }

    /** Appends rows to the queues of one partition. The callback receives the quota that rejected them, or null. */
    void append(
            int partition,
            List<Command.AppendToSinks.Row> some,
            @Nullable DeduplicationId origin,
            Consumer<@Nullable QuotaReason> confirmed) {
        lanes.lane(partition).submit(new Command.AppendToSinks(some, origin), true, result -> {
            Result.SinksAppended appended = (Result.SinksAppended) result;
            for (Result.SinksAppended.Dispatch dispatch : appended.dispatched()) {
                Command.AppendToSinks.Row row = some.get(dispatch.row());
                hints.hint(
                        SinkQueues.stamped(row.message(), appended.timeMillis()),
                        new Result.Recipient(
                                dispatch.shard(),
                                row.queue(),
                                dispatch.epoch(),
                                dispatch.sequence(),
                                QoS.AT_LEAST_ONCE,
                                false,
                                NO_IDS));
            }
            confirmed.accept(appended.refused());
        });
    }
}
