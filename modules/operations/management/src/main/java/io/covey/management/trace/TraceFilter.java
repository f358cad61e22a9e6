package io.covey.management.trace;

import io.covey.api.binding.OmitIfNull;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import org.jspecify.annotations.Nullable;

/**
 * Selects what a trace records. All non-null conditions must match; without conditions, everything matches.
 *
 * @param client a client id
 * @param topic a Topic Filter without the {@code $share} prefix
 * @param address a prefix of the remote address
 * @param tenant the tenant of the client or the topic
 */
record TraceFilter(
        @Nullable String client,
        @Nullable String topic,
        @Nullable String address,
        @OmitIfNull @Nullable String tenant) {

    /** Returns whether the trace selects clients, and thereby the messages that they publish and receive. */
    boolean isOfClients() {
        return client != null || address != null;
    }

    /**
     * Returns whether the step matches the topic condition. A step without a topic matches only if the trace also
     * selects clients.
     */
    boolean takesTopic(TraceStep step) {
        if (tenant != null
                && !tenant.equals(Namespace.tenantOf(step.clientId()))
                && !tenant.equals(Namespace.tenantOf(TopicFilters.plainFilter(step.topic())))) {
            return false;
        }
        if (topic == null) {
            return true;
        }
        if (step.topic().isEmpty()) {
            return isOfClients();
        }
        boolean subscription = step.kind() == TraceStep.Kind.SUBSCRIBED || step.kind() == TraceStep.Kind.UNSUBSCRIBED;
        String named = subscription ? TopicFilters.plainFilter(step.topic()) : step.topic();
        return TopicFilters.matches(topic, named) || subscription && TopicFilters.matches(named, topic);
    }

    /** Returns whether the step matches the client id and address conditions. */
    boolean takesClient(TraceStep step) {
        return (client == null || client.equals(step.clientId()))
                && (address == null || step.address().startsWith(address));
    }
}
