package io.covey.broker.receipt;

import io.covey.broker.lane.Lanes;
import io.covey.broker.publish.Publication;
import io.covey.broker.publish.PublishFeatures;
import io.covey.broker.publish.StageHook;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.spi.MessageSource;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.model.event.TrackedMessage;
import io.covey.connection.settings.SessionSettings;
import io.covey.control.EventLoop;
import org.jspecify.annotations.Nullable;

/** Attaches delivery receipts to the publish path. Confined to the shard's event loop. */
public final class TrackedPublishes implements PublishFeatures.Receipts {
    private static final int DELAY_MILLIS_MAX = 1_000;

    private final EventLoop loop;
    private final ShardStatus status;
    private final Lanes lanes;
    private final MessageStamps stamps;

    public TrackedPublishes(EventLoop loop, ShardStatus status, Lanes lanes) {
        this.loop = loop;
        this.status = status;
        this.lanes = lanes;
        this.stamps = new MessageStamps(status, loop);
    }

    @Override
    public Publication stamp(Publication publication, SessionSettings.Extensions settings) {
        boolean isOff = settings.senderFilters().isEmpty()
                && settings.receiptFilters().isEmpty()
                && publication.source != MessageSource.REST;
        return isOff ? publication : stamps.apply(publication, settings);
    }

    @Override
    public void attach(Publication publication) {
        publication.attach(new Tracking(publication));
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
            lagMillis = 0;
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
                report(DeliveryOutcome.NO_SUBSCRIBERS, publication.origin());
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
                    || !status.hasFormat(FormatVersion.COMPLETE_OUTCOMES)
                    || !publication.owner.dropsRejected(publication, rejection)) {
                return false;
            }
            reportedRejection = true;
            publication.addStep();
            report(DropReport.Cause.of(rejection).reason(), origin.loss());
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
