package io.covey.broker.publish;

import io.covey.broker.retained.RetainedWrites;
import io.covey.broker.runtime.DropReporter;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.runtime.ShardLimits;
import io.covey.broker.spi.MessageSource;
import io.covey.bucket.command.Command.StoreRetained.OnRejection;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.DropReport.Cause;
import io.covey.bucket.model.QuotaReason;
import io.covey.protocol.Message;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.SparkplugTopics;
import org.jspecify.annotations.Nullable;

/**
 * Publishes each Sparkplug NBIRTH and DBIRTH again as a retained certificate [tck-id-conformance-mqtt-aware-store].
 * Confined to the shard's event loop.
 */
public final class SparkplugCertificates {
    private final ShardClock clock;
    private final ShardLimits limits;
    private final DropReporter drops;
    private final RetainedWrites retained;
    private final Admission admission;
    private final FanOut fanOut;

    public SparkplugCertificates(
            ShardClock clock,
            ShardLimits limits,
            DropReporter drops,
            RetainedWrites retained,
            Admission admission,
            FanOut fanOut) {
        this.clock = clock;
        this.limits = limits;
        this.drops = drops;
        this.retained = retained;
        this.admission = admission;
        this.fanOut = fanOut;
    }

    /**
     * Stores the certificate of a birth, if enabled. Call it before the fan-out of the birth, which then finishes
     * only when the certificate is replicated.
     */
    public void store(Publication birth) {
        if (!limits.sessionSettings().extensions().sparkplugAware()) {
            return;
        }
        Message original = birth.message;
        // An empty payload is no birth, and would delete the certificate.
        String topic = Namespace.local(original.topic());
        if (!SparkplugTopics.isBirth(topic) || original.payload().length == 0) {
            return;
        }
        Message certificate = new Message(
                Namespace.containing(original.topic()).topic(SparkplugTopics.CERTIFICATES + topic),
                original.payload(),
                original.qos(),
                true, // [tck-id-conformance-mqtt-aware-nbirth-mqtt-retain]
                original.properties(),
                original.publishedAtMillis(),
                original.expiresAtMillis());
        Progress progress = new Progress(birth.owner.sinkInput(birth));
        Publication publication =
                admission.admit(MessageSource.CERTIFICATE, progress, certificate, birth.publisher, 0, null);
        if (publication.violation != null) {
            return;
        }
        birth.outstanding++;
        retained.store(publication.message, null, OnRejection.DELETE_OLD, result -> {
            progress.notRetained = result.refused();
            fanOut.start(publication, clock.nowMillis());
            birth.confirmed(null); // its subscribers have it, so it must not be rejected now
        });
    }

    /** Receives the results for one certificate. */
    private final class Progress implements Publication.Owner {
        private final SinkInput birth;
        private @Nullable QuotaReason notRetained;

        Progress(SinkInput birth) {
            this.birth = birth;
        }

        @Override
        public SinkInput sinkInput(Publication publication) {
            return birth.with(publication.message);
        }

        @Override
        public void appended(Publication publication, Result.Appended appended) {
            fanOut.sendHints(publication, appended);
        }

        @Override
        public void finished(Publication publication) {
            QuotaReason refused = notRetained == null ? publication.refused : notRetained;
            if (refused != null) {
                drops.report(Cause.of(refused), MessageSource.CERTIFICATE, publication.publisher, publication.message);
            }
        }

        @Override
        public boolean isRejectable() {
            return false; // no client could retry the certificate
        }

        @Override
        public void retained(Publication publication) {
            throw new IllegalStateException("a certificate is stored before its publication starts");
        }

        @Override
        public void numbered(Publication publication, Result.Qos2Received number) {
            throw new IllegalStateException("a certificate must not request a QoS 2 number");
        }

        @Override
        public void fenced(Publication publication) {
            throw new IllegalStateException("a certificate has no epoch and cannot be fenced");
        }
    }
}
