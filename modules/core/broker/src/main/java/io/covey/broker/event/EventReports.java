package io.covey.broker.event;

import io.covey.broker.delivery.LocalDelivery;
import io.covey.broker.lane.Lanes;
import io.covey.broker.registry.ConnectionRegistry;
import io.covey.broker.runtime.DropReporter;
import io.covey.broker.runtime.ShardStatus;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.event.ClientDetails;
import io.covey.bucket.model.event.ClientEvent;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.control.EventLoop;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.topic.EventKind;
import io.covey.protocol.topic.EventTopics;
import io.covey.routing.Subscription;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends a client's bucket what it needs for client events and cannot see itself. The bucket orders all events of a
 * client id [ordered events]. Confined to the shard's event loop.
 */
public final class EventReports {
    /** Publishers must not be slowed down by the reports of their drops, so further ones are dropped and counted. */
    static final int DROPS_IN_FLIGHT_MAX = 4_096;

    /** The largest payload that the event of a dropped message includes. */
    static final int PAYLOAD_BYTES_MAX = 16 << 10;

    private static final long DROP_BYTES_IN_FLIGHT_MAX = 4 << 20;
    private static final int IDENTIFIED_PER_STEP = 500;
    private static final int IDENTIFY_STEP_MICROS = 10_000;
    private static final byte[] NO_PAYLOAD = {};

    private record DropKey(EventSource connection, String reason) {}

    private final EventLoop loop;
    private final ShardStatus status;
    private final DropReporter reporter;
    private final EventInterest eventInterest;
    private final Lanes lanes;
    private final ConnectionRegistry<? extends EventSource> registry;
    private final LocalDelivery local;

    /** The drops of this turn, summed up so that an overflowing queue causes few events. */
    private final Map<DropKey, ClientEvent.Dropped> drops = new LinkedHashMap<>();

    private Iterator<? extends EventSource> unidentified = Collections.emptyIterator();
    private boolean identifying;
    private boolean recording;
    private int dropsInFlight;
    private long dropBytesInFlight;

    public EventReports(
            EventLoop loop,
            ShardStatus status,
            DropReporter reporter,
            EventInterest eventInterest,
            Lanes lanes,
            ConnectionRegistry<? extends EventSource> registry,
            LocalDelivery local) {
        this.loop = loop;
        this.status = status;
        this.reporter = reporter;
        this.eventInterest = eventInterest;
        this.lanes = lanes;
        this.registry = registry;
        this.local = local;
    }

    /** Sets the events that this node's sinks select. Thread-safe. */
    public void selectForSinks(int interest) {
        eventInterest.selectForSinks(interest);
        loop.submit(this::identifyAll);
    }

    /** Returns the node's name for client events, or null while no event is selected. */
    public @Nullable String recordingNode() {
        return eventInterest.selected() == 0 ? null : eventInterest.nodeName();
    }

    private boolean wants(EventKind kind) {
        return eventInterest.includes(kind);
    }

    /**
     * Sends the details of all open connections if events have just been selected, so that the events are complete even
     * if this node fails.
     */
    public void identifyAll() {
        boolean before = recording;
        recording = eventInterest.selected() != 0;
        if (recording && !before) {
            unidentified = registry.all().iterator();
            if (!identifying) {
                identifySome();
            }
        }
    }

    private void identifySome() {
        for (int i = 0; i < IDENTIFIED_PER_STEP && unidentified.hasNext() && !lanes.isAboveHighWatermark(); i++) {
            EventSource connection = unidentified.next();
            if (connection.isOpen()) {
                identify(connection);
            }
        }
        identifying = unidentified.hasNext() && !status.isOver();
        if (identifying) {
            loop.schedule(IDENTIFY_STEP_MICROS, this::identifySome);
        } else {
            unidentified = Collections.emptyIterator();
        }
    }

    /**
     * Reports a connect if events were selected while the session was being opened. The bucket may have recorded the end
     * of the previous connection, and the client would otherwise seem offline.
     */
    public void opened(EventSource connection, boolean sessionPresent) {
        if (identify(connection) && wants(EventKind.CONNECTED)) {
            report(connection, new ClientEvent.Connected(sessionPresent), () -> {});
        }
    }

    /** Sends the details of a connection whose session is open. Returns false if they are not needed or were sent. */
    public boolean identify(EventSource connection) {
        ClientDetails details = connection.takeDetails();
        if (details != null) {
            EventCommand command = new EventCommand.IdentifyClient(connection.clientId(), connection.epoch(), details);
            connection.lane().submit(command, false, result -> {});
        }
        return details != null;
    }

    /** Returns the reason for the event of a disconnect that is about to be reported, or null for no event. */
    public @Nullable String disconnecting(EventSource connection, ReasonCode reason) {
        if (!wants(EventKind.DISCONNECTED)) {
            return null;
        }
        identify(connection);
        return ClientEvent.Disconnected.reasonOf(reason);
    }

    /** Reports a subscription of a transient session. */
    public void subscribed(EventSource connection, Subscription subscription) {
        if (wants(EventKind.SUBSCRIBED)) {
            report(connection, new ClientEvent.Subscribed(subscription.filter(), subscription.qos()), () -> {});
        }
    }

    /** Reports that a transient session's subscription is about to be removed, if it exists. */
    public void unsubscribing(EventSource connection, @Nullable Subscription present) {
        if (present != null && wants(EventKind.UNSUBSCRIBED)) {
            report(connection, new ClientEvent.Unsubscribed(present.filter(), present.qos()), () -> {});
        }
    }

    /** Reports a client's publish that matched no subscription and no sink. */
    public void unrouted(EventSource publisher, Message message) {
        if (wants(EventKind.DROPPED)) {
            byte[] payload = message.payload();
            Message kept = new Message(
                    message.topic(),
                    payload.length <= PAYLOAD_BYTES_MAX ? payload : NO_PAYLOAD,
                    message.qos(),
                    message.retain(),
                    Properties.EMPTY,
                    message.publishedAtMillis(),
                    Message.NEVER);
            reportDrop(publisher, new ClientEvent.Unrouted(kept, payload.length));
        }
    }

    /** Reports messages that a connection has dropped, unless an event caused that, which could repeat forever. */
    public void dropped(EventSource receiver, DropReport drop) {
        if (!wants(EventKind.DROPPED)
                || drop.count() == 0
                || EventTopics.isEvent(drop.topic())
                || DeduplicationId.issuerOf(local.deliveringOrigin()).mayStemFromEvent()) {
            return;
        }
        if (drops.isEmpty()) {
            loop.atEndOfTurn(this::flushDrops);
        }
        String reason = drop.cause().reason();
        drops.merge(
                new DropKey(receiver, reason),
                new ClientEvent.Dropped(reason, drop.topic(), drop.count()),
                (first, next) -> new ClientEvent.Dropped(reason, first.topic(), first.count() + next.count()));
    }

    /** Reports the outcome of a message that has bypassed the buckets. This is best effort, like its delivery. */
    public void outcome(EventSource receiver, DeliveryOutcome outcome) {
        if (receiver.lane().isFull() || lanes.isFull()) {
            reportLost(outcome.kind());
            return;
        }

        receiver.lane().submit(new EventCommand.ReportOutcome(receiver.clientId(), outcome, null), true, result -> {
            if (result instanceof Result.QuotaExceeded) {
                reportLost(outcome.kind());
            }
        });
    }

    private void reportLost(EventKind kind) {
        reporter.report(DropReport.ofEvent(DropReport.Cause.EVENTS_FULL, kind));
    }

    private void flushDrops() {
        drops.forEach((key, dropped) -> reportDrop(key.connection, dropped));
        drops.clear();
    }

    private void reportDrop(EventSource connection, ClientEvent.Detail detail) {
        if (dropsInFlight >= DROPS_IN_FLIGHT_MAX || dropBytesInFlight >= DROP_BYTES_IN_FLIGHT_MAX) {
            reportLost(EventKind.DROPPED);
            return;
        }
        dropsInFlight++;
        dropBytesInFlight += detail.bytes();
        report(connection, detail, () -> {
            dropsInFlight--;
            dropBytesInFlight -= detail.bytes();
        });
    }

    private void report(EventSource connection, ClientEvent.Detail detail, Runnable confirmed) {
        identify(connection);
        EventCommand command = new EventCommand.ReportEvent(connection.clientId(), connection.epoch(), detail);
        connection.lane().submit(command, true, result -> confirmed.run());
    }
}
