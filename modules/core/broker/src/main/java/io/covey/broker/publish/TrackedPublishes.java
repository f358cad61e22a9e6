package io.covey.broker.publish;

import io.covey.broker.lane.Lanes;
import io.covey.broker.runtime.ShardStatus;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.model.event.TrackedMessage;
import io.covey.control.EventLoop;

/** Completes the fan-out of messages that get delivery receipts. Confined to the shard's event loop. */
public final class TrackedPublishes {
    private static final int DELAY_MILLIS_MAX = 1_000;

    private final EventLoop loop;
    private final ShardStatus status;
    private final Lanes lanes;

    public TrackedPublishes(EventLoop loop, ShardStatus status, Lanes lanes) {
        this.loop = loop;
        this.status = status;
        this.lanes = lanes;
    }

    /** Starts to count a publication's receivers. The sinks must have it already, because they give it no outcome. */
    Attempt begin(Publication publication) {
        return new Attempt(publication);
    }

    /** One fan-out of a tracked message. */
    final class Attempt {
        private final Publication publication;
        private final int matchedBefore;
        private int lagMillis;

        private Attempt(Publication publication) {
            this.publication = publication;
            this.matchedBefore = publication.matched;
        }

        void lags(int millis) {
            lagMillis = Math.max(lagMillis, millis);
        }

        /**
         * Takes the last step, after all buckets have responded: records the outcome of a message without receivers, or
         * slows the publisher down while receipts are behind. Returns whether the publication waits for that step.
         */
        boolean postponesCompletion() {
            publication.tracking = null;
            boolean unmatched = publication.matched == matchedBefore;
            if (publication.refused != null || (!unmatched && lagMillis == 0)) {
                return false;
            }
            publication.outstanding++;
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
                            new EventCommand.ReportOutcome("", outcome, publication.origin),
                            true,
                            result -> publication.confirmed(
                                    result instanceof Result.QuotaExceeded full ? full.quotaReason() : null));
        }
    }
}
