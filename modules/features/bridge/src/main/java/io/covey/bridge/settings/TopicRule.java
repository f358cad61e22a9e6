package io.covey.bridge.settings;

import io.covey.protocol.QoS;
import io.covey.protocol.topic.TopicFilters;
import org.jspecify.annotations.Nullable;

/**
 * A rule that selects the topics which a bridge forwards, and maps their names. A topic is {@code localPrefix + rest}
 * in this cluster and {@code remotePrefix + rest} at the remote broker; the filter matches {@code rest}.
 *
 * @param filter a Topic Filter, or empty for a single topic whose two names are the prefixes
 * @param qos the maximum QoS of forwarded messages
 */
public record TopicRule(String filter, Direction direction, QoS qos, String localPrefix, String remotePrefix) {
    /** The direction in which messages are forwarded. */
    public enum Direction {
        /** To the remote broker. */
        OUT,
        /** From the remote broker. */
        IN,
        BOTH
    }

    /** Returns whether the rule forwards messages to the remote broker. */
    boolean isOut() {
        return direction != Direction.IN;
    }

    /** Returns whether the rule forwards messages from the remote broker. */
    boolean isIn() {
        return direction != Direction.OUT;
    }

    /** Returns the Topic Filter in this cluster. */
    public String localFilter() {
        return localPrefix + filter;
    }

    /** Returns the Topic Filter at the remote broker. */
    public String remoteFilter() {
        return remotePrefix + filter;
    }

    /** Returns the remote name of a local topic, or null if this rule does not match. */
    @Nullable
    String toRemote(String topic) {
        return renamed(topic, localPrefix, localFilter(), remotePrefix);
    }

    /** Returns the local name of a remote topic, or null if this rule does not match. */
    @Nullable
    String toLocal(String topic) {
        return renamed(topic, remotePrefix, remoteFilter(), localPrefix);
    }

    private static @Nullable String renamed(String topic, String from, String filter, String to) {
        if (!topic.startsWith(from) || !TopicFilters.matches(filter, topic)) {
            return null;
        }
        return from.equals(to) ? topic : to + topic.substring(from.length());
    }
}
