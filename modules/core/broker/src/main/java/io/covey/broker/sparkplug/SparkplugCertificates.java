package io.covey.broker.sparkplug;

import io.covey.broker.publish.Admission;
import io.covey.broker.publish.InternalPublisher;
import io.covey.broker.publish.Publication;
import io.covey.broker.publish.RejectionPolicy;
import io.covey.broker.publish.SinkInput;
import io.covey.broker.runtime.BackPressureSource;
import io.covey.broker.spi.MessageSource;
import io.covey.protocol.Message;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.SparkplugTopics;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Publishes each Sparkplug NBIRTH and DBIRTH again as a retained certificate [tck-id-conformance-mqtt-aware-store].
 * Bounded by the births in flight. Confined to the shard's event loop.
 */
final class SparkplugCertificates {
    private final InternalPublisher.Context context;
    private final Map<String, PublisherQueue> queues = new HashMap<>();

    SparkplugCertificates(InternalPublisher.Context context) {
        this.context = context;
    }

    /** Publishes the certificate of a birth that is being dispatched. The birth finishes only when it is replicated. */
    void publish(Publication birth, Admission admission) {
        Message original = birth.message;
        Message certificate = new Message(
                Namespace.containing(original.topic())
                        .topic(SparkplugTopics.CERTIFICATES + Namespace.local(original.topic())),
                original.payload(),
                original.qos(),
                true, // [tck-id-conformance-mqtt-aware-nbirth-mqtt-retain]
                original.properties(),
                original.publishedAtMillis(),
                original.expiresAtMillis());
        queues.computeIfAbsent(birth.publisher, PublisherQueue::new).publish(birth, certificate, admission);
    }

    /** The certificates of one publisher. No client could retry them. */
    private final class PublisherQueue extends InternalPublisher {
        private final String publisher;

        /** The births whose certificates are queued, oldest first. */
        private final ArrayDeque<Publication> births = new ArrayDeque<>(1);

        /** The publishers of the certificates that are not complete, by token. */
        private final Map<Long, SinkInput> senders = new HashMap<>();

        private long nextToken;

        PublisherQueue(String publisher) {
            super(SparkplugCertificates.this.context, RejectionPolicy.DROP);
            this.publisher = publisher;
        }

        void publish(Publication birth, Message certificate, Admission admission) {
            long token = nextToken++;
            senders.put(token, birth.owner.sinkInput(birth));
            Publication publication =
                    admission.admit(MessageSource.CERTIFICATE, this, certificate, publisher, token, null);
            if (publication.isAccepted()) {
                birth.addStep();
                births.add(birth);
                add(publication);
            } else {
                senders.remove(token);
            }
            resume();
        }

        @Override
        public void dispatched(Publication certificate, @Nullable BackPressureSource congested) {
            births.remove().confirmed(null); // its subscribers have it, so it must not be rejected now
        }

        @Override
        public SinkInput sinkInput(Publication certificate) {
            return Objects.requireNonNull(senders.get(certificate.token)).with(certificate.message);
        }

        @Override
        protected void completed(Publication certificate) {
            senders.remove(certificate.token);
        }

        @Override
        protected void idle() {
            queues.remove(publisher, this);
        }
    }
}
