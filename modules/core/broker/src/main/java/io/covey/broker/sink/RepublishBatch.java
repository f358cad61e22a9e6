package io.covey.broker.sink;

import io.covey.broker.publish.InternalPublisher;
import io.covey.broker.publish.Publication;
import io.covey.broker.publish.PublicationOwner;
import io.covey.broker.publish.RejectionPolicy;
import io.covey.broker.publish.SinkInput;
import io.covey.broker.publish.Violation;
import io.covey.broker.tenant.Remainder;
import io.covey.bucket.model.QuotaReason;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the messages of one write of a republish sink, a source or a deferred queue. It stops at a rejected message,
 * from which the caller retries. Confined to the shard's event loop.
 */
final class RepublishBatch extends InternalPublisher {
    private final List<SinkPort.Numbered> items;
    private final SinkPort.RepublishCallback callback;
    private final Consumer<Publication> accepted;
    private final List<Publication> publications = new ArrayList<>();

    /** Why the message after the last publication was not admitted, or null. */
    private @Nullable Violation violation;

    private boolean reported;

    /** Admits a message of the batch. */
    interface Admit {
        Publication admit(PublicationOwner batch, SinkPort.Numbered item, int index);
    }

    /** @param accepted receives each message that the caller will not retry */
    RepublishBatch(
            Context context,
            List<SinkPort.Numbered> items,
            SinkPort.RepublishCallback callback,
            Consumer<Publication> accepted) {
        super(context, RejectionPolicy.STOP);
        this.items = items;
        this.callback = callback;
        this.accepted = accepted;
    }

    void start(Admit admission) {
        for (SinkPort.Numbered item : items) {
            Publication publication = admission.admit(this, item, publications.size());
            violation = publication.violation();
            if (violation != null) {
                break;
            }
            publications.add(publication);
            add(publication);
            if (publication.rejection() != null) {
                break;
            }
        }
        if (publications.isEmpty()) {
            report();
        } else {
            resume();
        }
    }

    @Override
    protected void idle() {
        if (reported) {
            return;
        }
        reported = true;
        for (Publication each : publications) {
            QuotaReason rejection = each.rejection();
            if (rejection != null) {
                publications.subList((int) each.token, publications.size()).forEach(this::reportMissing);
                // [no silent gap] The caller does not retry what precedes the rejected message.
                context.whenReceived(() -> callback.rejected((int) each.token, rejection));
                return;
            }
            each.bill();
            accepted.accept(each);
            if (each.isUnmatched()) {
                callback.unmatched((int) each.token);
            }
        }
        // After a failover, the next write comes from another shard and must not overtake this one.
        context.whenReceived(this::report);
    }

    private void reportMissing(Publication publication) {
        MissingReceivers missing = publication.hook(MissingReceivers.class);
        Remainder queues = missing == null ? null : missing.remainder();
        if (queues != null) {
            callback.missing((int) publication.token, queues);
        }
    }

    private void report() {
        if (violation == null) {
            callback.published();
        } else if (violation.isRetryable()) {
            callback.unavailable(publications.size(), violation.detail());
        } else {
            callback.invalid(publications.size(), violation.detail());
        }
    }

    @Override
    public SinkInput sinkInput(Publication publication) {
        return items.get((int) publication.token).input().with(publication.message);
    }
}
