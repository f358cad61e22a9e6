package io.covey.broker.delivery;

import io.covey.broker.link.ShardMessage;
import io.covey.broker.registry.ConnectionRegistry;
import io.covey.bucket.command.Result;
import io.covey.protocol.Message;
import io.covey.routing.ShardAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Passes the messages that buckets have dispatched to their consumers: connections and sink queue readers on this
 * shard, or other shards. Confined to the shard's event loop.
 */
public final class HintRouter {

    private final ShardAddress self;
    private final Hints hints;
    private final ConnectionRegistry<? extends QueueConsumer.Session> registry;
    /** The open queues of sinks, by client id. */
    private final Map<String, Reader> sinkReaders = new HashMap<>();

    /** A consumer of a queue that is not a connection. */
    public interface Reader {
        /** Receives a message that the bucket has dispatched to the reader with this epoch. */
        void hinted(long epoch, long sequence, Message message);

        /** Fetches the messages that the bucket has dispatched and this reader lacks. */
        void fetch();

        /** Closes this reader, because another one owns the queue. */
        void fence();
    }

    public HintRouter(ShardAddress self, Hints hints, ConnectionRegistry<? extends QueueConsumer.Session> registry) {
        this.self = self;
        this.hints = hints;
        this.registry = registry;
    }

    /** Forwards a message that a bucket has queued to the connections with window capacity for it. */
    public void appended(Message message, List<Result.Recipient> recipients) {
        for (int i = 0; i < recipients.size(); i++) {
            hint(message, recipients.get(i));
        }
    }

    /** Forwards a message that a bucket has dispatched to its recipient, on this or another shard. */
    public void hint(Message message, Result.Recipient recipient) {
        if (recipient.shard().equals(self)) {
            hinted(message, recipient);
        } else {
            hints.send(message, recipient);
        }
    }

    /** Sends the hints for other shards now, instead of at the end of the loop iteration. */
    public void flush() {
        hints.flush();
    }

    /** Handles the hints from another shard. */
    public void hinted(ShardMessage.Hints arrived) {
        List<ShardMessage.Hints.Hint> all = arrived.hints();
        for (int i = 0; i < all.size(); i++) {
            ShardMessage.Hints.Hint hint = all.get(i);
            for (int j = 0; j < hint.recipients().size(); j++) {
                hinted(hint.message(), hint.recipients().get(j));
            }
        }
    }

    private void hinted(Message message, Result.Recipient recipient) {
        QueueConsumer.Session connection = registry.current(recipient.clientId());
        if (connection != null && connection.epoch() == recipient.epoch()) {
            connection.consumer().hinted(recipient.sequence(), recipient.delivery(message));
        } else if (sinkReaders.containsKey(recipient.clientId())) {
            sinkReaders.get(recipient.clientId()).hinted(recipient.epoch(), recipient.sequence(), message);
        } else {
            registry.unsettled(recipient.clientId())
                    .forEach(each -> each.consumer().hintMissed());
        }
    }

    /** Makes a consumer skip recalled messages. */
    public void recalled(ShardMessage.Recalled recalled) {
        QueueConsumer.Session connection = registry.current(recalled.clientId());
        if (connection != null && connection.epoch() == recalled.epoch()) {
            connection.consumer().skip(recalled.sequences());
        }
    }

    /** Makes a consumer fetch the messages that were loaded from disk for it. */
    public void queueLoaded(ShardMessage.QueueLoaded loaded) {
        QueueConsumer.Session connection = registry.current(loaded.clientId());
        if (connection != null && connection.epoch() == loaded.epoch() && connection.isOpen()) {
            connection.consumer().fetchLoaded();
        } else if (sinkReaders.containsKey(loaded.clientId())) {
            sinkReaders.get(loaded.clientId()).fetch();
        } else {
            registry.unsettled(loaded.clientId())
                    .forEach(each -> each.consumer().hintMissed());
        }
    }

    /** Makes a reader the consumer of a queue, and fences the previous one. */
    public void register(String queue, Reader reader) {
        Reader previous = sinkReaders.put(queue, reader);
        if (previous != null) {
            previous.fence();
        }
    }

    /** Removes a reader, unless a newer one has replaced it. */
    public void unregister(String queue, Reader reader) {
        sinkReaders.remove(queue, reader);
    }
}
