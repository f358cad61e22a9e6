package io.covey.broker.retained;

import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Access to the cluster's retained messages for internal components such as bridges. Confined to one shard's event
 * loop. Callbacks are never called once the node has lost its lease.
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
     * Stores a retained message, or deletes it if the payload is empty. Subscribers do not receive it.
     *
     * @param done receives false if a limit has rejected the message
     */
    void store(Message message, Consumer<Boolean> done);
}
