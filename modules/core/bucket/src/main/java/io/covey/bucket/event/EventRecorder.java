package io.covey.bucket.event;

import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.model.event.ClientDetails;
import io.covey.bucket.model.event.ClientEvent;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.protocol.topic.EventKind;
import io.covey.protocol.topic.EventTopics;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Records the client events of the batch being applied, if the batch asks for them with {@link
 * EventCommand.RecordEvents}. An event is part of the same batch as the change that it reports, so it is recorded
 * exactly once, on every replica [ordered events]. Keeps no state between batches.
 */
public final class EventRecorder {
    private record DropKey(String receiver, String reason) {}

    private final EventLog log;
    private final Function<String, @Nullable EventSubject> sessions;

    /**
     * The drops since the previous event, summed up so that an overflowing queue causes one event per batch. Sorted,
     * because replicas may visit queues in different orders.
     */
    private final Map<DropKey, ClientEvent.Dropped> drops =
            new TreeMap<>(Comparator.comparing(DropKey::receiver).thenComparing(DropKey::reason));

    private final UnaryOperator<ClientEvent> withReceiver = this::withReceiver;

    private int interest;
    private String node = "";
    private long nowMillis;
    private boolean muted;

    /** @param sessions returns the session of a client id, or null */
    public EventRecorder(EventLog log, Function<String, @Nullable EventSubject> sessions) {
        this.log = log;
        this.sessions = sessions;
    }

    public Result start(EventCommand.RecordEvents record, long batchMillis) {
        interest = record.interest();
        node = record.node();
        nowMillis = batchMillis;
        return EmptyResults.DONE;
    }

    /** Stops recording, and releases the next page of events. */
    public void finishBatch(long batchMillis) {
        flushDrops();
        interest = 0;
        log.collectOutcomes(withReceiver);
        log.release(batchMillis);
        log.measureBacklog(batchMillis);
    }

    /** Adds the receiver's latest connection to an outcome, unless a group's queue in any bucket has recorded it. */
    private ClientEvent withReceiver(ClientEvent outcome) {
        boolean ofSession = !outcome.clientId().isEmpty()
                && ((DeliveryOutcome) outcome.detail()).group().isEmpty();
        EventSubject session = ofSession ? sessions.apply(outcome.clientId()) : null;
        ClientDetails client = session == null ? null : session.client();
        return client == null
                ? outcome
                : new ClientEvent(outcome.timeMillis(), outcome.clientId(), 0, client.node(), client, outcome.detail());
    }

    public boolean wants(EventKind kind) {
        return kind.isIn(interest);
    }

    /** Returns whether a new connection of this client would raise events for which the log has no space. */
    public boolean isFullFor(String clientId) {
        return (wants(EventKind.CONNECTED) || wants(EventKind.DISCONNECTED))
                && log.isNearlyFull()
                && SessionKind.of(clientId).raisesEvents();
    }

    /** Records an event of a session, if its kind is wanted. */
    public void record(EventSubject session, ClientEvent.Detail detail) {
        if (wants(detail.kind())) {
            flushDrops();
            add(session.clientId(), session, detail);
        }
    }

    public Result report(EventCommand.ReportEvent report) {
        EventSubject session = sessions.apply(report.clientId());
        boolean current = session != null && session.epoch() == report.epoch();
        EventKind kind = report.detail().kind();
        // A subscription that is reported late must not follow the event of its connection's end.
        if (kind != EventKind.DROPPED && (session == null || !current || session.owner() == null)) {
            return EmptyResults.FENCED;
        }
        if (wants(kind)) {
            flushDrops();
            add(report.clientId(), current ? session : null, report.detail());
        }
        return EmptyResults.DONE;
    }

    /** Sets whether drops are ignored, because the message that causes them may itself stem from an event. */
    public void mute(boolean now) {
        muted = now;
    }

    /** Records dropped messages. A dropped event raises no further event, which could repeat forever. */
    public void dropped(DropReport drop) {
        if (!wants(EventKind.DROPPED) || muted || drop.count() == 0 || EventTopics.isEvent(drop.topic())) {
            return;
        }
        String reason = drop.cause().reason();
        drops.merge(
                new DropKey(drop.receiver(), reason),
                new ClientEvent.Dropped(reason, drop.topic(), drop.count()),
                (first, next) -> new ClientEvent.Dropped(reason, first.topic(), first.count() + next.count()));
    }

    private void flushDrops() {
        if (!drops.isEmpty()) {
            drops.forEach((key, dropped) -> add(key.receiver, sessions.apply(key.receiver), dropped));
            drops.clear();
        }
    }

    private void add(String clientId, @Nullable EventSubject session, ClientEvent.Detail detail) {
        if (!SessionKind.of(clientId).raisesEvents()) {
            return;
        }
        ClientDetails client = session == null ? null : session.client();
        String where = client != null ? client.node() : detail.kind() == EventKind.DISCONNECTED ? "" : node;
        log.add(
                new ClientEvent(nowMillis, clientId, session == null ? 0 : session.epoch(), where, client, detail),
                detail.kind() == EventKind.DROPPED);
    }
}
