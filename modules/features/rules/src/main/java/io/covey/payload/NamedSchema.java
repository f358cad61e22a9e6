package io.covey.payload;

import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import java.util.List;

/**
 * An entry of the configuration's section {@code schemas}.
 *
 * @param topicFilters the topics whose payloads the dashboard decodes with it
 */
public record NamedSchema(String name, PayloadFormat format, List<String> topicFilters) {
    /** Returns whether a filter matches the topic, as its tenant or as a backend knows it. */
    public boolean matches(String topic) {
        return topicFilters.stream()
                .anyMatch(filter ->
                        TopicFilters.matches(filter, topic) || TopicFilters.matches(filter, Namespace.local(topic)));
    }
}
