package io.covey.bucket.event;

import io.covey.bucket.command.EventCodec;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.memory.OutcomeRecorder;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.Partitions;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.event.ClientEvent;
import io.covey.bucket.outbox.Outbox;
import io.covey.bucket.queue.FragmentSection;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.protocol.topic.EventKind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The client events that a bucket has recorded and not yet passed to its outbox. The outbox holds one page of events at
 * a time, so they are published in order even if several nodes take turns [ordered events].
 */
public final class EventLog {
    private static final long PAGE_BYTES_MAX = 192 << 10;

    /** A publisher can cause drops at any rate, so their events must not crowd out the other kinds. */
    private static final long DROP_BYTES_MAX = 4 << 20;

    private static final int DROP_SHARE = 16;
    /** Waiting events below this size slow no tracked message down, however old they are. */
    private static final long BACKLOG_BYTES_MIN = 96 << 10;
    /** Tracked messages are rejected while the events take more than this fraction of the bucket's limit. */
    private static final int RECEIPT_SHARE = 4;
    /** On a node without memory, the events may take this fraction of the bucket's size. */
    private static final int EXHAUSTED_SHARE = 4;

    private final MemoryAccount memoryAccount;
    private final Outbox outbox;
    private final DroppedBroadcasts broadcasts;
    private final ArrayDeque<ClientEvent> pending = new ArrayDeque<>(0);
    private long bytes;

    /** The part of {@link #bytes} that refusing connections limits. */
    private long connectionBytes;

    public EventLog(MemoryAccount memoryAccount, Outbox outbox) {
        this.memoryAccount = memoryAccount;
        this.outbox = outbox;
        this.broadcasts = new DroppedBroadcasts(memoryAccount);
    }

    /** Appends an event, or drops and counts it if the log is full. */
    void add(ClientEvent event, boolean isDrop) {
        long bucketBytesMax = memoryAccount.limits().bucketBytesMax();
        long bytesMax = isDrop ? Math.min(DROP_BYTES_MAX, bucketBytesMax / DROP_SHARE) : bucketBytesMax;
        boolean fits = isDrop || !memoryAccount.hasFormat(ReplayedFormat.ACCEPTED_MESSAGES)
                ? bytes < bytesMax
                : hasSpaceFor(event);
        if (fits) {
            restore(event);
        } else {
            outbox.countDropped();
            memoryAccount
                    .drops()
                    .record(DropReport.ofEvent(
                            DropReport.Cause.EVENTS_FULL, event.detail().kind()));
        }
    }

    /** Keeps a separate limit for subscription events, so that one client's loop cannot refuse the connections of others. */
    private boolean hasSpaceFor(ClientEvent event) {
        if (bytes >= BACKLOG_BYTES_MIN
                && bytes > memoryAccount.bytes() / EXHAUSTED_SHARE
                && memoryAccount.checkSessionQuota(1) == QuotaReason.NODE) {
            return false; // nothing else limits the events of resumed sessions before the heap is full
        }
        long bytesMax = memoryAccount.limits().bucketBytesMax();
        return isOfConnection(event) ? bytes / 2 < bytesMax : bytes - connectionBytes < bytesMax / 2;
    }

    private static boolean isOfConnection(ClientEvent event) {
        EventKind kind = event.detail().kind();
        return kind == EventKind.CONNECTED || kind == EventKind.DISCONNECTED || kind == EventKind.EXPIRED;
    }

    /** Returns whether the remaining space is needed for the events of the existing sessions. */
    boolean isNearlyFull() {
        return connectionBytes >= memoryAccount.limits().bucketBytesMax() / 2
                || (connectionBytes >= BACKLOG_BYTES_MIN && memoryAccount.checkSessionQuota(1) != null);
    }

    /** Appends an event regardless of the limits. */
    void restore(ClientEvent event) {
        pending.add(event);
        connectionBytes += isOfConnection(event) ? event.bytes() : 0;
        bytes += event.bytes();
        memoryAccount.add(event.bytes());
    }

    /**
     * Appends the recorded outcomes of tracked messages. None is dropped: their queues apply back-pressure.
     *
     * @param withReceiver adds the details of the receiver's connection
     */
    void collectOutcomes(UnaryOperator<ClientEvent> withReceiver) {
        boolean namesReceivers = memoryAccount.hasFormat(ReplayedFormat.RECEIPT_PARTIES);
        List<ClientEvent> outcomes = memoryAccount.outcomes().takeOutcomes();
        for (int i = 0; i < outcomes.size(); i++) {
            restore(namesReceivers ? withReceiver.apply(outcomes.get(i)) : outcomes.get(i));
        }
        List<OutcomeRecorder.Broadcasts> dropped = memoryAccount.outcomes().takeBroadcasts();
        for (int i = 0; i < dropped.size(); i++) {
            broadcasts.add(dropped.get(i));
        }
    }

    /** Shows the queues how far the events are behind. */
    public void measureBacklog(long nowMillis) {
        memoryAccount
                .outcomes()
                .update(
                        nowMillis,
                        bytes < BACKLOG_BYTES_MIN
                                ? Message.NEVER
                                : pending.element().timeMillis(),
                        bytes + broadcasts.bytes() > memoryAccount.limits().bucketBytesMax() / RECEIPT_SHARE);
    }

    /** Moves the oldest events to the outbox, unless it still has the previous page. */
    public void release(long nowMillis) {
        if ((pending.isEmpty() && broadcasts.isEmpty()) || !outbox.admitsEvents()) {
            return;
        }
        while (bytes < BACKLOG_BYTES_MIN && !broadcasts.isEmpty()) {
            broadcasts.expandNext(nowMillis, this::restore);
        }
        List<ClientEvent> page = new ArrayList<>();
        long pageBytes = 0;
        while (!pending.isEmpty()
                && page.size() < OutboxEffect.PublishEvents.EVENTS_MAX
                && pageBytes < PAGE_BYTES_MAX) {
            ClientEvent event = pending.remove();
            page.add(event);
            connectionBytes -= isOfConnection(event) ? event.bytes() : 0;
            pageBytes += event.bytes();
        }
        bytes -= pageBytes;
        memoryAccount.add(-pageBytes);
        outbox.add(new OutboxEffect.PublishEvents(nowMillis, List.copyOf(page)));
    }

    /** Returns the events, oldest first. */
    Collection<ClientEvent> pending() {
        return pending;
    }

    public void writeSnapshot(ByteWriter out) {
        ListCodec.write(List.copyOf(pending()), EventCodec::write, out);
    }

    public void readSnapshot(ByteReader in) {
        ListCodec.read(in, EventCodec::read).forEach(this::restore);
    }

    /** Groups the events, including the page in the outbox, by their partitions, for {@link #readSnapshot}. */
    public FragmentSection<?> split(int count) {
        collectOutcomes(UnaryOperator.identity()); // taking the bucket apart may have dropped messages
        FragmentSection<ClientEvent> section = new FragmentSection<>((event, to) -> EventCodec.write(to.out(), event));
        Consumer<ClientEvent> add = event -> section.add(Partitions.ofClient(event.clientId(), count), event);
        for (OutboxEffect effect : outbox.entries().values()) {
            if (effect instanceof OutboxEffect.PublishEvents page) {
                page.events().forEach(add);
            }
        }
        pending().forEach(add);
        return section;
    }

    public boolean hasDroppedBroadcasts() {
        return !broadcasts.isEmpty();
    }

    public void writeDroppedBroadcasts(ByteWriter out) {
        broadcasts.write(out);
    }

    public void readDroppedBroadcasts(ByteReader in) {
        broadcasts.read(in);
    }

    /** Groups the dropped broadcasts by new partitions, for {@link #readDroppedBroadcasts}. */
    public FragmentSection<?> splitDroppedBroadcasts(int count) {
        return broadcasts.split(count);
    }
}
