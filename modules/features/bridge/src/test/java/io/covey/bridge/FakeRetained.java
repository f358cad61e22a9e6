package io.covey.bridge;

import io.covey.broker.retained.RetainedMessages;
import io.covey.protocol.Message;
import io.covey.protocol.topic.TopicFilters;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The retained messages of the bridge's own cluster. */
final class FakeRetained implements RetainedMessages {
    final Map<String, Message> byTopic = new TreeMap<>();

    @Override
    public void read(String filter, Consumer<Message> each, Runnable done) {
        List.copyOf(byTopic.values()).stream()
                .filter(message -> TopicFilters.matches(filter, message.topic()))
                .forEach(each);
        done.run();
    }

    @Override
    public void store(Message message, Consumer<Boolean> done) {
        if (message.payload().length == 0) {
            byTopic.remove(message.topic());
        } else {
            byTopic.put(message.topic(), message);
        }
        done.accept(true);
    }
}
