package io.covey.broker.event;

import io.covey.broker.publish.Admission;
import io.covey.broker.publish.FanOut;
import io.covey.broker.publish.Publication;
import io.covey.broker.publish.SinkInput;
import io.covey.broker.runtime.DropReporter;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.spi.MessageSource;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.SharedStrategy;
import io.covey.bucket.model.event.ClientDetails;
import io.covey.bucket.model.event.ClientEvent;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.control.EventLoop;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.EventKind;
import io.covey.protocol.topic.EventTopics;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Publishes one page of a bucket's client events, in order. Another shard may publish the same page, also concurrently:
 * receivers keep the first copy of each event [ordered events]. Confined to the shard's event loop.
 */
public final class EventPublisher implements Publication.Owner {
    private static final int BLOCKED_RETRY_MICROS = 10_000;
    private static final int REJECTED_RETRY_MICROS = 500_000;
    private static final List<String> OF_RECEIPT = List.of(SinkInput.RECEIPT);

    /** Each event is published under {@code $events/} and then under {@code $SYS/}. */
    private static final int FORMS = 2;

    private static final String UNKNOWN_NODE = "unknown";

    private final EventLoop loop;
    private final ShardClock clock;
    private final ShardStatus status;
    private final DropReporter drops;
    private final EventInterest eventInterest;
    private final Admission admission;
    private final FanOut fanOut;
    private final int partition;
    private final long firstNumber;
    private final OutboxEffect.PublishEvents page;
    private final Runnable done;
    private final Runnable abandoned;

    /** The index of the next event and form. */
    private int next;

    /** The number of unconfirmed publications, plus one until all have been started. */
    private int outstanding = 1;

    private boolean channelled;

    private final DeduplicationId receipts;
    /** The delivery receipts that a full receiver has rejected. The page is not done until it has them. */
    private final ArrayDeque<Publication> rejected = new ArrayDeque<>(0);

    /** Creates the publisher of a page. */
    public interface Factory {
        /**
         * Creates a publisher, which runs one of the callbacks.
         *
         * @param done runs when all receivers have all events
         * @param abandoned runs when this node stops while a receiver is full. Another node then publishes the page
         */
        EventPublisher create(
                int partition, long entryNumber, OutboxEffect.PublishEvents page, Runnable done, Runnable abandoned);
    }

    public EventPublisher(
            EventLoop loop,
            ShardClock clock,
            ShardStatus status,
            DropReporter drops,
            EventInterest eventInterest,
            Admission admission,
            FanOut fanOut,
            int partition,
            long entryNumber,
            OutboxEffect.PublishEvents page,
            Runnable done,
            Runnable abandoned) {
        this.loop = loop;
        this.clock = clock;
        this.status = status;
        this.drops = drops;
        this.eventInterest = eventInterest;
        this.admission = admission;
        this.fanOut = fanOut;
        this.partition = partition;
        this.firstNumber = entryNumber * FORMS * OutboxEffect.PublishEvents.EVENTS_MAX;
        this.page = page;
        this.receipts = DeduplicationId.ofReceipts(partition, page.timeMillis(), firstNumber);
        this.done = done;
        this.abandoned = abandoned;
    }

    public void dispatch() {
        if (!status.mayServe()) {
            return;
        }
        int interest = eventInterest.selected();
        for (; next < FORMS * page.events().size(); next++) {
            ClientEvent event = eventAt(next);
            EventKind kind = event.detail().kind();
            boolean system = next % FORMS == 1;
            if ((interest & (system ? kind.systemBit() : kind.bit())) != 0 && !start(event, system)) {
                loop.schedule(BLOCKED_RETRY_MICROS, this::dispatch);
                return;
            }
        }
        completeOne();
    }

    private ClientEvent eventAt(long index) {
        return page.events().get((int) (index / FORMS));
    }

    /** Starts one publication. Returns false if it has to wait for a full channel. */
    private boolean start(ClientEvent event, boolean system) {
        EventKind kind = event.detail().kind();
        String node = event.node().isEmpty() ? UNKNOWN_NODE : event.node();
        String local = system ? EventTopics.systemTopic(kind, node, Namespace.local(event.clientId())) : kind.topic();
        String topic = Namespace.of(event.tenant()).topic(local); // [tenant isolation]

        byte[] json = EventJson.of(event, system);
        Message message =
                new Message(topic, json, QoS.EXACTLY_ONCE, false, Properties.EMPTY, event.timeMillis(), Message.NEVER);
        if (fanOut.blocked(message) != null) {
            return false;
        }
        DeduplicationId origin = event.detail() instanceof DeliveryOutcome
                ? receipts.withNumber(firstNumber + next)
                : DeduplicationId.ofEvent(partition, page.timeMillis(), firstNumber + next);

        // The publisher is not the event's client, whose No Local must not hide its own events.
        String publisher = SharedStrategy.publisherOfEvents(event.clientId());
        Publication publication = admission.admit(MessageSource.EVENT, this, message, publisher, next, origin);
        if (publication.violation() == null) {
            outstanding++;
            fanOut.start(publication, clock.nowMillis());
        }
        return true;
    }

    private void completeOne() {
        if (--outstanding > 0) {
            return;
        }
        if (!rejected.isEmpty()) {
            loop.schedule(REJECTED_RETRY_MICROS, this::retry);
        } else if (channelled) { // the next page may come from another shard, and must not overtake this one
            fanOut.whenReceived(done);
        } else {
            done.run();
        }
    }

    private void retry() {
        if (!status.mayServe()) {
            return;
        }
        if (status.isStopping()) {
            abandoned.run();
            return;
        }
        outstanding = 1;
        for (int i = rejected.size(); i > 0 && fanOut.blocked(rejected.element().message) == null; i--) {
            Publication receipt = rejected.remove();
            receipt.clearRejection();
            outstanding++;
            fanOut.start(receipt, clock.nowMillis());
        }
        completeOne();
    }

    @Override
    public boolean waitsForFullSink(Publication publication) {
        return DeduplicationId.isOfReceipt(publication.origin());
    }

    @Override
    public void appended(Publication publication, Result.Appended appended) {
        fanOut.sendHints(publication, appended);
    }

    @Override
    public void finished(Publication publication) {
        QuotaReason refused = publication.rejection();
        if (refused != null && DeduplicationId.isOfReceipt(publication.origin())) { // [one outcome]
            rejected.add(publication);
        } else if (refused != null) { // a retry would let one full queue withhold the events from all other receivers
            reportLost(publication, refused);
        }
        channelled |= publication.isChannelled();
        completeOne();
    }

    @Override
    public SinkInput sinkInput(Publication publication) {
        ClientEvent event = eventAt(publication.token);
        ClientDetails client = event.client();
        return client == null
                ? new SinkInput(
                        publication.message,
                        event.clientId(),
                        Identity.NONE,
                        "",
                        event.detail() instanceof DeliveryOutcome ? OF_RECEIPT : List.of())
                : new SinkInput(
                        publication.message,
                        event.clientId(),
                        Identity.decode(client.identity()),
                        client.peerAddress(),
                        List.of());
    }

    @Override
    public boolean isRejectable() {
        return false; // no client could retry the event
    }

    @Override
    public boolean dropForSinks(Publication publication) {
        reportLost(publication, QuotaReason.STORAGE); // nothing else keeps events from filling the volume
        return true;
    }

    private void reportLost(Publication publication, QuotaReason reason) {
        EventKind kind = eventAt(publication.token).detail().kind();
        drops.report(DropReport.ofEvent(DropReport.Cause.EVENT_REJECTED, kind), DropReason.of(reason));
    }

    @Override
    public void retained(Publication publication) {
        throw new IllegalStateException("a client event must not be retained");
    }

    @Override
    public void numbered(Publication publication, Result.Qos2Received number) {
        throw new IllegalStateException("a client event must not request a QoS 2 number");
    }

    @Override
    public void fenced(Publication publication) {
        throw new IllegalStateException("a client event has no epoch and cannot be fenced");
    }
}
