package io.covey.broker.receipt;

import io.covey.broker.lane.Lanes;
import io.covey.broker.publish.Publication;
import io.covey.broker.publish.PublishFeatures;
import io.covey.broker.publish.StageHook;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.spi.MessageSource;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.model.event.TrackedMessage;
import io.covey.connection.settings.SessionSettings;
import io.covey.control.EventLoop;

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
            boolean unmatched = publication.matched() == matchedBefore;
            boolean postpones = counting && publication.rejection() == null && (unmatched || lagMillis > 0);
            counting = false;
            if (!postpones) {
                return false;
            }
            publication.addStep();
            if (unmatched) {
                reportUnmatched();
            } else {
                loop.schedule(1_000L * Math.min(lagMillis, DELAY_MILLIS_MAX), () -> {
                    if (status.mayServe()) {
                        publication.confirmed(null);
                    }
                });
            }
            return true;
        }

        private void reportUnmatched() { // [one outcome]
            int partition = lanes.partitionOfTopic(publication.message.topic());
            DeliveryOutcome outcome =
                    new DeliveryOutcome(TrackedMessage.of(publication.message), "", DeliveryOutcome.NO_SUBSCRIBERS);
            publication.owner.sentTo(publication, partition);
            lanes.lane(partition)
                    .submit(
                            new EventCommand.ReportOutcome("", outcome, publication.origin()),
                            true,
                            result -> publication.confirmed(
                                    result instanceof Result.QuotaExceeded full ? full.quotaReason() : null));
        }
    }
}
