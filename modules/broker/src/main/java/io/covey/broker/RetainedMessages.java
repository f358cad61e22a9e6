package io.covey.broker;

import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's retained messages, for parts of the node that compare or keep them and are no clients. Owned by the loop of one shard. A node that does not belong to
 * the cluster any more gives no answer.
 */
public interface RetainedMessages {
    /**
     * Reads the retained messages that match a filter.
     *
     * @param done runs once, after the last message
     */
    void read(String filter, Consumer<Message> each, Runnable done);

    /** Reads the retained message of one topic; {@code done} gets null if there is none. */
    default void readOne(String topic, Consumer<@Nullable Message> done) {
        List<Message> found = new ArrayList<>(1);
        read(topic, found::add, () -> done.accept(found.isEmpty() ? null : found.get(0)));
    }

    /**
     * Stores a retained message, or deletes it where the payload is empty. Nobody is sent the message.
     *
     * @param done gets false if a limit has rejected the message
     */
    void store(Message message, Consumer<Boolean> done);
}
