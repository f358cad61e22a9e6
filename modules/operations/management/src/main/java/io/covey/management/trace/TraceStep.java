package io.covey.management.trace;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One trace event of a message or connection on one node.
 *
 * @param atMicros the cluster time
 * @param clientId the affected client, or the empty string
 * @param address the client's address and port, or the empty string if unknown
 * @param topic the Topic Name, the Topic Filter of a subscription, or the empty string
 * @param qos the QoS level, or {@link #NO_QOS}
 * @param message the key that correlates a message's steps across nodes; 0 for a connection event
 * @param publishing whether the step is on the publisher's side rather than a subscriber's
 * @param reason a stable, machine-readable reason; may be empty
 * @param words the English description, in which {@code {}} is replaced by {@code detail}
 * @param sink the affected sink, or the empty string
 */
record TraceStep(
        long atMicros,
        Kind kind,
        String clientId,
        String address,
        String topic,
        int qos,
        long message,
        boolean publishing,
        String reason,
        String words,
        String detail,
        String sink) {
    static final int NO_QOS = -1;

    /** The estimated JSON size of a step, excluding its variable strings. */
    private static final int JSON_BYTES = 300;

    /** The type of a step. The lower-case names are part of the REST API. */
    enum Kind {
        CONNECTED,
        DISCONNECTED,
        SUBSCRIBED,
        UNSUBSCRIBED,
        RECEIVED,
        REFUSED,
        STORED,
        MATCHED,
        FAILED,
        QUEUED,
        SENT,
        ACKNOWLEDGED,
        DROPPED;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Creates a step that concerns no sink. */
    TraceStep(
            long atMicros,
            Kind kind,
            String clientId,
            String address,
            String topic,
            int qos,
            long message,
            boolean publishing,
            String reason,
            String words,
            String detail) {
        this(atMicros, kind, clientId, address, topic, qos, message, publishing, reason, words, detail, "");
    }

    /** Estimates the size of the step in bytes, for the buffer limit. */
    int size() {
        return JSON_BYTES + clientId.length() + topic.length() + 2 * (detail.length() + sink.length());
    }

    /** Returns the step for the node that streams the trace. */
    TracePoll.Step export() {
        return new TracePoll.Step(
                atMicros,
                kind.word(),
                clientId,
                nullIfEmpty(topic),
                qos == NO_QOS ? null : qos,
                message == 0 ? null : message,
                nullIfEmpty(reason),
                nullIfEmpty(sink),
                nullIfEmpty(address),
                words.replace("{}", detail));
    }

    private static @Nullable String nullIfEmpty(String text) {
        return text.isEmpty() ? null : text;
    }
}
