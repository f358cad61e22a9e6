package io.covey.broker.sink;

import io.covey.broker.publish.Admission;
import io.covey.broker.publish.FanOut;
import io.covey.broker.publish.Publication;
import io.covey.broker.publish.SinkInput;
import io.covey.broker.publish.SparkplugCertificates;
import io.covey.broker.publish.Violation;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.tenant.Remainder;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QuotaReason;
import io.covey.control.EventLoop;
import io.covey.control.NodeState;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the messages of one write of a republish sink or a source, in order. Receivers deduplicate a retried write
 * by the ids of its messages [exactly once]. Confined to the shard's event loop.
 */
public final class RepublishBatch implements Publication.Owner {
    private static final int BLOCKED_RETRY_MICROS = 10_000;

    private final EventLoop loop;
    private final ShardClock clock;
    private final ShardStatus status;
    private final NodeState state;
    private final Admission admission;
    private final FanOut fanOut;
    private final SparkplugCertificates certificates;
    private final List<SinkPort.Numbered> items;
    private final SinkPort.RepublishCallback callback;
    private final List<Publication> publications = new ArrayList<>();
    private int retaining;
    private int started;
    private int finished;

    /** The only receivers of these deferred messages, or null for all. */
    private @Nullable Remainder remainder;

    /** Why the message after the last publication was not admitted, or null. */
    private @Nullable Violation violation;

    /** Creates the batch of a write. */
    public interface Factory {
        RepublishBatch create(List<SinkPort.Numbered> items, SinkPort.RepublishCallback callback);
    }

    public RepublishBatch(
            EventLoop loop,
            ShardClock clock,
            ShardStatus status,
            NodeState state,
            Admission admission,
            FanOut fanOut,
            SparkplugCertificates certificates,
            List<SinkPort.Numbered> items,
            SinkPort.RepublishCallback callback) {
        this.loop = loop;
        this.clock = clock;
        this.status = status;
        this.state = state;
        this.admission = admission;
        this.fanOut = fanOut;
        this.certificates = certificates;
        this.items = items;
        this.callback = callback;
    }

    void start(MessageSource source, String publisher) {
        start(item -> admission.admit(source, this, item.input().message(), publisher, publications.size(), item.id()));
    }

    void startDeferred(String publisher, @Nullable Remainder only) {
        remainder = only;
        start(item -> admission.admitDeferred(
                this,
                item.input().message(),
                publisher,
                publications.size(),
                item.id(),
                only != null,
                clock.nowMillis()));
    }

    private void start(Function<SinkPort.Numbered, Publication> admit) {
        if (state.storageFull()) {
            callback.rejected(0, QuotaReason.STORAGE);
            return;
        }
        for (SinkPort.Numbered item : items) {
            Publication publication = admit.apply(item);
            violation = publication.violation();
            if (violation != null) {
                break;
            }
            publications.add(publication);
            if (publication.rejection() != null) {
                break;
            }
            if (publication.awaitsRetaining()) {
                retaining++;
                fanOut.retain(publication);
            }
        }
        if (publications.isEmpty()) {
            complete();
        } else {
            dispatch();
        }
    }

    private void complete() {
        if (violation == null) {
            callback.published();
        } else if (violation.isRetryable()) {
            callback.unavailable(publications.size(), violation.detail());
        } else {
            callback.invalid(publications.size(), violation.detail());
        }
    }

    private void dispatch() {
        while (retaining == 0 && started < publications.size() && status.mayServe()) {
            Publication next = publications.get(started);
            if (next.rejection() == null && fanOut.blocked(next.message) != null) {
                loop.schedule(BLOCKED_RETRY_MICROS, this::dispatch);
                return;
            }
            if (next.rejection() == null && fanOut.throttles(next)) {
                fanOut.whenUnthrottled(next, this::dispatch);
                return;
            }
            if (next.rejection() == null) {
                started++;
                if (remainder == null || !fanOut.startRemainder(next, remainder)) {
                    certificates.store(next);
                    fanOut.startCounted(next, clock.nowMillis());
                }
                if (next.rejection() != null && started < publications.size()) { // by a full sink
                    finished += publications.size() - started - 1;
                    started = publications.size();
                    finished(next);
                }
            } else {
                // The rest waits for the retry, so that it does not overtake this message.
                finished += publications.size() - started - 1;
                started = publications.size();
                finished(next);
            }
        }
    }

    @Override
    public void retained(Publication publication) {
        retaining--;
        dispatch();
    }

    @Override
    public void appended(Publication publication, Result.Appended appended) {
        fanOut.sendHints(publication, appended);
    }

    @Override
    public void finished(Publication publication) {
        if (++finished < publications.size()) {
            return;
        }
        for (Publication each : publications) {
            if (each.rejection() != null) {
                callback.rejected((int) each.token, Objects.requireNonNull(each.rejection()));
                return;
            }
            each.bill();
            if (!each.hasReceivers()) {
                callback.unmatched((int) each.token);
            }
        }
        // After a failover, the next write comes from another shard and must not overtake this one.
        fanOut.whenReceived(this::complete);
    }

    @Override
    public Iterator<Publication> waitingFrom(Publication first) {
        return publications.listIterator(started);
    }

    @Override
    public SinkInput sinkInput(Publication publication) {
        return items.get((int) publication.token).input().with(publication.message);
    }

    @Override
    public void numbered(Publication publication, Result.Qos2Received number) {
        throw new IllegalStateException("a republished message must not request a QoS 2 number");
    }

    @Override
    public void fenced(Publication publication) {
        throw new IllegalStateException("a republished message has no epoch and cannot be fenced");
    }
}
