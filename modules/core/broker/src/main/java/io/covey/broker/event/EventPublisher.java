package io.covey.broker.event;

import io.covey.broker.publish.Admission;
import io.covey.broker.publish.InternalPublisher;
import io.covey.broker.publish.Publication;
import io.covey.broker.publish.RejectionPolicy;
import io.covey.broker.publish.SinkInput;
import io.covey.broker.spi.MessageSource;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.DropReport.Cause;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.SharedStrategy;
import io.covey.bucket.model.event.ClientDetails;
import io.covey.bucket.model.event.ClientEvent;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.numbering.Issuer;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.EventKind;
import io.covey.protocol.topic.EventTopics;
import io.covey.protocol.topic.Namespace;
import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * Publishes one page of a bucket's client events, in order. Another shard may publish the same page, also concurrently:
 * receivers keep the first copy of each event [ordered events]. Confined to the shard's event loop.
 */
public final class EventPublisher extends InternalPublisher {
    private static final List<String> OF_RECEIPT = List.of(SinkInput.RECEIPT);

    /** Each event is published under {@code $events/} and then under {@code $SYS/}. */
    private static final int FORMS = 2;

    private static final String UNKNOWN_NODE = "unknown";

    private final Admission admission;
    private final LongUnaryOperator wallMillis;
    private final int partition;
    private final long firstNumber;
    private final OutboxEffect.PublishEvents page;
    private final DeduplicationId receipts;
    private final Runnable done;
    private final Runnable abandoned;
    private boolean channelled;
    private boolean complete;

    /** Publishes pages. */
    public interface Pages {
        /**
         * Publishes a page, and runs one of the callbacks.
         *
         * @param done runs when all receivers have all events
         * @param abandoned runs when this node stops while a receiver is full. Another node then publishes the page
         */
        void publish(
                int partition, long entryNumber, OutboxEffect.PublishEvents page, Runnable done, Runnable abandoned);
    }

    /** Returns the publisher of a shard's pages. */
    public static Pages pages(
            Context context, Admission admission, EventInterest interest, LongUnaryOperator wallMillis) {
        return (partition, entryNumber, page, done, abandoned) -> new EventPublisher(
                        context, admission, wallMillis, partition, entryNumber, page, done, abandoned)
                .publish(interest.selected(), interest.nodeName());
    }

    private EventPublisher(
            Context context,
            Admission admission,
            LongUnaryOperator wallMillis,
            int partition,
            long entryNumber,
            OutboxEffect.PublishEvents page,
            Runnable done,
            Runnable abandoned) {
        // An event is stored beyond a limit, and then retried, so that the next page waits.
        super(context, RejectionPolicy.RETRY_ASIDE);
        this.admission = admission;
        this.wallMillis = wallMillis;
        this.partition = partition;
        this.firstNumber = entryNumber * FORMS * OutboxEffect.PublishEvents.EVENTS_MAX;
        this.page = page;
        this.receipts = DeduplicationId.ofReceipts(partition, page.timeMillis(), firstNumber);
        this.done = done;
        this.abandoned = abandoned;
    }

    private void publish(int interest, String ownNode) {
        if (!context.status().mayServe()) {
            return;
        }
        for (int index = 0; index < FORMS * page.events().size(); index++) {
            EventKind kind = eventAt(index).detail().kind();
            boolean system = index % FORMS == 1;
            if ((interest & (system ? kind.systemBit() : kind.bit())) != 0) {
                admit(index, system, ownNode);
            }
        }
        resume();
    }

    private ClientEvent eventAt(long index) {
        return page.events().get((int) (index / FORMS));
    }

    private void admit(int index, boolean system, String ownNode) {
        ClientEvent event = eventAt(index);
        EventKind kind = event.detail().kind();
        String node = event.node().isEmpty() ? UNKNOWN_NODE : event.node();
        String local = system ? EventTopics.systemTopic(kind, node, Namespace.local(event.clientId())) : kind.topic();
        String topic = Namespace.of(event.tenant()).topic(local); // [tenant isolation]

        byte[] json = EventJson.of(event, system, ownNode, wallMillis);
        Message message =
                new Message(topic, json, QoS.EXACTLY_ONCE, false, Properties.EMPTY, event.timeMillis(), Message.NEVER);
        DeduplicationId origin = event.detail() instanceof DeliveryOutcome
                ? receipts.withNumber(firstNumber + index)
                : DeduplicationId.ofEvent(partition, page.timeMillis(), firstNumber + index);

        // The publisher is not the event's client, whose No Local must not hide its own events.
        String publisher = SharedStrategy.publisherOfEvents(event.clientId());
        Publication publication = admission.admit(MessageSource.EVENT, this, message, publisher, index, origin);
        if (publication.violation() == null) {
            add(publication);
        }
    }

    @Override
    protected boolean mayRetry() {
        if (context.status().isStopping()) {
            abandoned.run();
            return false;
        }
        return true;
    }

    @Override
    protected void reportDrop(Publication publication, QuotaReason rejection) {
        EventKind kind = eventAt(publication.token).detail().kind();
        DropReport drop = DropReport.ofEvent(Cause.EVENT_REJECTED, kind);
        context.drops()
                .report(drop, DropReason.of(rejection), sinkInput(publication).clientId(), publication.message);
    }

    @Override
    protected void completed(Publication publication) {
        channelled |= publication.isChannelled();
    }

    @Override
    protected void idle() {
        if (complete) {
            return;
        }
        complete = true;
        if (channelled) { // the next page may come from another shard, and must not overtake this one
            context.whenReceived(done);
        } else {
            context.status().whenAgreed(done);
        }
    }

    /** Returns true except for a receipt, whose tracked message gets the back-pressure instead [one outcome]. */
    @Override
    public boolean skipsBlockedQueues(Publication publication) {
        return DeduplicationId.issuerOf(publication.origin()) == Issuer.EVENT;
    }

    @Override
    public void skipped(Publication publication) {
        reportDrop(publication, QuotaReason.BACKLOG);
    }

    @Override
    public boolean waitsForFullSink(Publication publication) {
        return DeduplicationId.issuerOf(publication.origin()) == Issuer.RECEIPT;
    }

    @Override
    public SinkInput sinkInput(Publication publication) {
        ClientEvent event = eventAt(publication.token);
        ClientDetails client = event.client();
        return client == null || event.detail() instanceof DeliveryOutcome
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
}
