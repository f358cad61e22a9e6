package io.covey.bridge.settings;

import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Maps topic names between the two sides of a bridge. The first matching rule applies. */
public final class TopicMapper {
    private static final int TOPIC_BYTES_MAX = 65_535;

    private final List<TopicRule> out;
    private final List<TopicRule> in;
    private final RuleIndex outByLocal;
    private final RuleIndex outByRemote;
    private final RuleIndex inByLocal;
    private final RuleIndex inByRemote;

    /**
     * A topic's local and remote name.
     *
     * @param inRule the incoming rule that matches it; null if it is only sent
     */
    public record Mapping(
            String topic,
            String remoteTopic,
            TopicRule.Direction direction,
            @Nullable TopicRule inRule) {}

    public TopicMapper(List<TopicRule> rules) {
        out = rules.stream().filter(TopicRule::isOut).toList();
        in = rules.stream().filter(TopicRule::isIn).toList();
        outByLocal = new RuleIndex(out, TopicRule::localFilter);
        outByRemote = new RuleIndex(out, TopicRule::remoteFilter);
        inByLocal = new RuleIndex(in, TopicRule::localFilter);
        inByRemote = new RuleIndex(in, TopicRule::remoteFilter);
    }

    /** Returns the rules for outgoing messages. */
    public List<TopicRule> out() {
        return out;
    }

    /** Returns the rules for incoming messages. */
    public List<TopicRule> in() {
        return in;
    }

    /** Returns the remote name of a local topic, or null if no outgoing rule matches. */
    public @Nullable String toRemote(String topic) {
        return outByLocal.first(topic, rule -> rule.toRemote(topic));
    }

    /** Returns the local name of a remote topic, or null if no incoming rule matches. */
    public @Nullable String toLocal(String topic) {
        return inByRemote.first(topic, rule -> rule.toLocal(topic));
    }

    /** Returns the Topic Filters to which the bridge subscribes in this cluster. */
    public List<String> localFilters() {
        return out.stream().map(TopicRule::localFilter).toList();
    }

    /** Returns the rule that receives a topic of the remote broker, or null. */
    public @Nullable TopicRule inRule(String remoteTopic) {
        return inByRemote.first(remoteTopic, rule -> rule.toLocal(remoteTopic) == null ? null : rule);
    }

    /** Returns null if no rule copies a topic of this cluster, or if it is sent under one name and received under another. */
    public @Nullable Mapping mapping(String topic) {
        String sent = toRemote(topic);
        String received = inByLocal.first(topic, rule -> {
            String name = rule.toRemote(topic);
            return name != null && topic.equals(toLocal(name)) ? name : null;
        });
        if (!isValid(topic) || (sent != null && !isValid(sent)) || (received != null && !isValid(received))) {
            return null;
        }
        if (received == null) {
            return sent == null ? null : new Mapping(topic, sent, TopicRule.Direction.OUT, null);
        }
        TopicRule.Direction direction = sent == null ? TopicRule.Direction.IN : TopicRule.Direction.BOTH;
        return sent == null || sent.equals(received) ? new Mapping(topic, received, direction, inRule(received)) : null;
    }

    /** Returns whether a topic is still valid after a change of its prefix, which can leave it empty or too long. */
    public static boolean isValid(String topic) {
        return !topic.isEmpty()
                && (topic.length() <= TOPIC_BYTES_MAX / 3
                        || topic.getBytes(StandardCharsets.UTF_8).length <= TOPIC_BYTES_MAX);
    }

    /**
     * Maps the Response Topic in a message's properties to the other side, so that the response is routed back through
     * the bridge. A topic that matches no rule is unchanged.
     */
    public Properties renamed(Properties properties, boolean toRemote) {
        String response = properties.isEmpty() ? null : properties.string(Property.RESPONSE_TOPIC);
        if (response == null) {
            return properties;
        }
        // The response travels in the opposite direction, so that direction's rules apply.
        String renamed = toRemote
                ? inByLocal.first(response, rule -> rule.toRemote(response))
                : outByRemote.first(response, rule -> rule.toLocal(response));
        return renamed == null || !isValid(renamed)
                ? properties
                : replaced(properties, entry -> {
                    boolean isResponse = entry.property() == Property.RESPONSE_TOPIC;
                    return isResponse ? new Properties.Entry(Property.RESPONSE_TOPIC, renamed) : entry;
                });
    }

    private static Properties replaced(Properties properties, UnaryOperator<Properties.Entry> replacement) {
        List<Properties.Entry> entries = new ArrayList<>(properties.entries());
        entries.replaceAll(replacement);
        return Properties.of(entries);
    }
}
