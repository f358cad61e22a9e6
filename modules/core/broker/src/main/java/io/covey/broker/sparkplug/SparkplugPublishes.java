package io.covey.broker.sparkplug;

import io.covey.broker.memory.ShardMemory;
import io.covey.broker.publish.Admission;
import io.covey.broker.publish.InternalPublisher;
import io.covey.broker.publish.Publication;
import io.covey.broker.publish.PublishFeatures;
import io.covey.broker.publish.SinkInput;
import io.covey.broker.publish.StageHook;
import io.covey.broker.registry.SessionHandle;
import io.covey.broker.retained.RetainedMessages;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.waiting.PublishWait;
import io.covey.protocol.Message;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.SparkplugMetrics;
import io.covey.protocol.topic.SparkplugTopics;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Attaches Sparkplug awareness to the publish path. Confined to the shard's event loop. */
public final class SparkplugPublishes implements PublishFeatures.Sparkplug {
    private final SparkplugBirths births;
    private final SparkplugCertificates certificates;

    /** @param selectedBySink tests whether a rule reads a topic */
    public SparkplugPublishes(
            InternalPublisher.Context context,
            ShardClock clock,
            ShardMemory memory,
            RetainedMessages retained,
            Predicate<String> selectedBySink) {
        this.births = new SparkplugBirths(clock, memory, retained, selectedBySink);
        memory.evictFrom(births);
        this.certificates = new SparkplugCertificates(context);
    }

    @Override
    public boolean attach(Publication publication, @Nullable SessionHandle connection, Admission admission) {
        Message message = publication.message;
        if (publication.source == MessageSource.WILL) {
            return false; // a will is no birth, whatever its topic
        }
        // An empty payload is no birth, and would delete the certificate.
        if (message.payload().length > 0 && SparkplugTopics.isBirth(Namespace.local(message.topic()))) {
            publication.attach(new Birth(publication, connection, admission));
            return false;
        }
        if (connection == null || !births.isNeeded(message.topic(), admission.validates(message))) {
            return false;
        }
        publication.attach(new AliasLookup(publication, connection));
        return true;
    }

    /** Publishes the certificate of a birth, and caches what the birth declares. */
    private final class Birth implements StageHook {
        private final Publication publication;
        private final @Nullable SessionHandle connection;
        private final Admission admission;
        private boolean certified;

        Birth(Publication publication, @Nullable SessionHandle connection, Admission admission) {
            this.publication = publication;
            this.connection = connection;
            this.admission = admission;
        }

        @Override
        public boolean dispatch() {
            if (!certified) {
                certified = true; // a retry of the birth must not replace the certificate of a later one
                certificates.publish(publication, admission);
            }
            if (connection != null) {
                births.record(connection, publication.message);
            }
            return true;
        }
    }

    /** Finds the declarations for a message, once the connection's earlier births are dispatched. */
    private final class AliasLookup implements StageHook, SinkInput.Declarations {
        private final Publication publication;
        private final SessionHandle connection;
        private @Nullable SparkplugMetrics metrics;

        AliasLookup(Publication publication, SessionHandle connection) {
            this.publication = publication;
            this.connection = connection;
        }

        @Override
        public @Nullable PublishWait beforeRetaining() {
            metrics = metrics == null ? births.cached(connection, publication.message) : metrics;
            if (metrics != null || publication.violation() != null) {
                return null;
            }
            Runnable resume = publication.suspend();
            births.read(connection, publication.message, stored -> {
                metrics = stored;
                resume.run();
            });
            return PublishWait.SPARKPLUG_BIRTH;
        }

        @Override
        public SparkplugMetrics sparkplugMetrics() {
            return metrics == null ? SparkplugMetrics.NONE : metrics;
        }
    }
}
