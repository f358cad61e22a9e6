package io.covey.broker.receipt;

import io.covey.broker.lane.Lanes;
import io.covey.broker.publish.Publication;
import io.covey.broker.publish.PublishFeatures;
import io.covey.broker.publish.RouteCache;
import io.covey.broker.publish.StageHook;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.spi.MessageSource;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.model.event.TrackedMessage;
import io.covey.bucket.numbering.Derivation;
import io.covey.connection.publish.DelayedTopic;
import io.covey.connection.settings.SessionSettings;
import io.covey.control.EventLoop;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Attaches delivery receipts to the publish path. Confined to the shard's event loop. */
public final class TrackedPublishes implements PublishFeatures.Receipts {
    private static final int DELAY_MILLIS_MAX = 1_000;
    /** How long a reader may be full before tracked messages are rejected. Until then, they are only slowed down. */
    private static final int FULL_MILLIS_MAX = 30_000;

    private final EventLoop loop;
    private final ShardStatus status;
    private final Lanes lanes;
    private final Consumer<Runnable> whenReceived;
    private final MessageStamps stamps;
    private final FullReaders readers;

    /**
     * @param whenReceived runs a callback once the other shards have all publications so far
     * @param fullSink returns the name of a full sink that selects a topic, or null
     */
    public TrackedPublishes(
            EventLoop loop,
            ShardStatus status,
            Lanes lanes,
            RouteCache routes,
            Consumer<Runnable> whenReceived,
            Function<String, @Nullable String> fullSink) {
        this.readers = new FullReaders(loop, status, lanes, routes, fullSink);
        this.loop = loop;
        this.status = status;
        this.lanes = lanes;
        this.whenReceived = whenReceived;
        this.stamps = new MessageStamps(loop);
    }

    @Override
    public Publication stamp(Publication publication, SessionSettings.Extensions settings) {
        boolean isOff = settings.senderFilters().isEmpty()
                && settings.receiptFilters().isEmpty()
                && publication.source != MessageSource.REST;
        return isOff ? publication : stamps.apply(publication, settings);
    }

    /** Returns whether the QoS 1 and 2 messages of a REST publish to this topic get delivery receipts. */
    public static boolean tracks(String topic, SessionSettings settings) {
        DelayedTopic delayed = DelayedTopic.isDelayed(topic, settings) ? DelayedTopic.parse(topic) : null;
        return MessageStamps.matches(
                settings.extensions().receiptFilters(), delayed == null ? topic : delayed.target());
    }

    @Override
    public void attach(Publication publication) {
        publication.attach(new Tracking(publication));
    }

    @Override
    public void deduplicate(Publication publication) {
        String id = Message.idOf(publication.message.properties());
        if (id != null && publication.message.qos() != QoS.AT_MOST_ONCE) {
            IdempotentPublish.begin(loop, status, lanes, whenReceived, publication, id);
        } else {
            publication.joinRequest(publication.publisher);
        }
    }

    /** Returns whether a tracked message is rejected, because a reader of its receipts stays full. */
    public boolean rejects(Publication publication) {
        return fullMillis(publication) >= FULL_MILLIS_MAX;
    }

    /** Nobody could retry a will, and a request that waits reads its receipt itself. */
    private long fullMillis(Publication publication) {
        return publication.owner.isRejectable() && !publication.owner.awaitsOutcomes()
                ? readers.fullMillis(publication.message.topic())
                : 0;
    }

    /** Returns the full reader that slows down this tenant's tracked messages, or null. */
    public @Nullable String fullReader(String tenant) {
        return readers.readerOf(tenant);
    }

    /** Counts the receivers of each attempt of a tracked message. */
    private final class Tracking implements StageHook {
        private final Publication publication;
        private boolean counting;
        private boolean reportedRejection;
        private int matchedBefore;
        private int lagMillis;

        private Tracking(Publication publication) {
            this.publication = publication;
        }

        /** Starts to count. Sinks do not count, because they give a message no outcome. */
        @Override
        public void afterSinks() {
            counting = true;
            matchedBefore = publication.matched();
            // A publisher for all tenants must not be slowed down for one [tenant isolation].
            lagMillis = publication.isDeferrable() ? 0 : (int) Math.min(DELAY_MILLIS_MAX, fullMillis(publication));
        }

        @Override
        public void appended(Result.Appended appended) {
            lagMillis = Math.max(lagMillis, appended.receiptLagMillis());
        }

        /** Records the outcome of a message without receivers, or slows the publisher down while receipts are behind. */
        @Override
        public boolean postponesCompletion() {
            QuotaReason rejection = publication.rejection();
            if (rejection != null) {
                counting = false;
                return reportIfDropped(rejection);
            }
            boolean unmatched = publication.matched() == matchedBefore;
            boolean postpones = counting && (unmatched || lagMillis > 0);
            counting = false;
            if (!postpones) {
                return false;
            }
            publication.addStep();
            if (unmatched) {
                report(
                        publication.isRetained() ? DeliveryOutcome.RETAINED : DeliveryOutcome.NO_SUBSCRIBERS,
                        publication.origin());
            } else {
                loop.schedule(1_000L * Math.min(lagMillis, DELAY_MILLIS_MAX), () -> {
                    if (status.mayServe()) {
                        publication.confirmed(null);
                    }
                });
            }
            return true;
        }

        /** Records that some receivers will never get a will or a delayed message. Returns whether that is pending. */
        private boolean reportIfDropped(QuotaReason rejection) {
            DeduplicationId origin = publication.origin();
            if (reportedRejection
                    || origin == null
                    || publication.isDeferrable()
                    || !publication.owner.dropsRejected(publication, rejection)) {
                return false;
            }
            reportedRejection = true;
            publication.addStep();
            report(DropReport.Cause.of(rejection).reason(), origin.derive(Derivation.LOSS));
            return true;
        }

        private void report(String reason, @Nullable DeduplicationId origin) { // [one outcome]
            int partition = lanes.partitionOfTopic(publication.message.topic());
            DeliveryOutcome outcome = new DeliveryOutcome(TrackedMessage.of(publication.message), "", reason);
            publication.owner.sentTo(publication, partition);
            lanes.lane(partition)
                    .submit(
                            new EventCommand.ReportOutcome("", outcome, origin),
                            true,
                            result -> publication.confirmed(
                                    result instanceof Result.QuotaExceeded full ? full.quotaReason() : null));
        }
    }
}
