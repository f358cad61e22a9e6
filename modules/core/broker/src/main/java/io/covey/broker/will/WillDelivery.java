package io.covey.broker.will;

import io.covey.broker.publish.Admission;
import io.covey.broker.publish.FanOut;
import io.covey.broker.publish.Publication;
import io.covey.broker.publish.SinkInput;
import io.covey.broker.runtime.ActiveTracer;
import io.covey.broker.runtime.DropReporter;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.spi.Tracer;
import io.covey.bucket.command.Command.StoreRetained.OnRejection;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.DropReport.Cause;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.Will;
import io.covey.control.EventLoop;
import io.covey.protocol.Identity;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Takes the wills in outboxes through their steps: ordering, the retained store and the fan-out. Confined to the
 * shard's event loop.
 */
public final class WillDelivery {

    private final EventLoop loop;
    private final DropReporter drops;
    private final ActiveTracer tracing;
    private final Admission admission;
    private final FanOut fanOut;
    private final WillPublisher wills;
    private final WillQueues willQueues;

    public WillDelivery(
            EventLoop loop,
            DropReporter drops,
            ActiveTracer tracing,
            Admission admission,
            FanOut fanOut,
            WillPublisher wills,
            WillQueues willQueues) {
        this.loop = loop;
        this.drops = drops;
        this.tracing = tracing;
        this.admission = admission;
        this.fanOut = fanOut;
        this.wills = wills;
        this.willQueues = willQueues;
    }

    /** Records a new outbox entry before the results of its batch are handled. */
    public void created(int partition, OutboxEntry entry) {
        wills.created(partition, entry);
    }

    /**
     * Publishes the will of an outbox entry.
     *
     * @param delivered runs when all receivers have the will
     * @param left runs instead if the will is left to the shard that now has the client
     */
    public void publish(
            int partition,
            long number,
            DeduplicationId origin,
            OutboxEffect.PublishWill will,
            Runnable delivered,
            Runnable left) {
        wills.publish(will.clientId(), partition, number, () -> willQueues
                .unauthorized()
                .add(
                        will.clientId(),
                        will.message().topic(),
                        admission.prepareWill(will),
                        () -> start(
                                admission.admitWill(new Progress(will.sender(), delivered), will, partition, origin),
                                delivered,
                                left)));
    }

    private void start(Publication will, Runnable delivered, Runnable left) {
        if (will.violation() != null) {
            loop.atEndOfTurn(() -> complete(will, delivered));
            return;
        }
        if (will.message.retain()) {
            fanOut.retain(will);
        }
        willQueues.add(will, () -> complete(will, left));
    }

    private void complete(Publication will, Runnable outcome) {
        outcome.run();
        wills.published(will.publisher, will.packetId, will.token);
    }

    /** Reports that this shard is done with a will's outbox entry. */
    public void removed(String clientId, DeduplicationId origin) {
        fanOut.willFinished(clientId, origin);
    }

    /** Drops all wills, because the incarnation is over. They stay in their outboxes. */
    public void close() {
        wills.close();
        willQueues.close();
    }

    /** Receives the results for one will. */
    private final class Progress implements Publication.Owner {
        private final Will.@Nullable Sender sender;
        private final Runnable delivered;

        Progress(Will.@Nullable Sender sender, Runnable delivered) {
            this.sender = sender;
            this.delivered = delivered;
        }

        @Override
        public SinkInput sinkInput(Publication will) {
            return sender == null
                    ? new SinkInput(will.message, will.publisher, Identity.NONE, "", List.of())
                    : new SinkInput(
                            will.message,
                            will.publisher,
                            Identity.decode(sender.identity()),
                            sender.peerAddress(),
                            List.of());
        }

        @Override
        public OnRejection onRetainedRejection(Publication publication) {
            return OnRejection.DELETE_OLD;
        }

        @Override
        public void retained(Publication publication) {
            Tracer tracer = tracing.get();
            if (tracer != null) {
                tracer.retained(publication.publisher, publication.message, publication.rejection());
            }
            willQueues.dispatch(publication.publisher);
        }

        @Override
        public void appended(Publication publication, Result.Appended appended) {
            Tracer tracer = tracing.get();
            if (tracer != null) {
                tracer.stored(publication.publisher, publication.message, appended.matched(), appended.refused());
            }
            fanOut.sendHints(publication, appended);
        }

        @Override
        public void finished(Publication publication) {
            QuotaReason refused = publication.rejection();
            if (refused != null) {
                drops.report(Cause.of(refused), MessageSource.WILL, publication.publisher, publication.message);
            }
            // The client may reconnect to another node, whose messages bypass this shard's channels.
            fanOut.whenReceived(() -> loop.atEndOfTurn(() -> complete(publication, delivered)));
        }

        @Override
        public boolean isRejectable() {
            return false; // no client could retry the will
        }

        @Override
        public void numbered(Publication publication, Result.Qos2Received number) {
            throw new IllegalStateException("a will must not request a QoS 2 number");
        }

        @Override
        public void fenced(Publication publication) {
            throw new IllegalStateException("a will has no epoch and cannot be fenced");
        }
    }
}
