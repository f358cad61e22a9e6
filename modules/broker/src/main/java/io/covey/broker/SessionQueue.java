package io.covey.broker;

import io.covey.bucket.Command;
import io.covey.bucket.QueueEntry;
import io.covey.bucket.Result;
import io.covey.connection.Connection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A connection's way to the queue that its session has in a bucket: acknowledges messages there and takes those that the bucket hands out. Owned by the
 * shard's loop.
 */
final class SessionQueue {
    private final ShardConnection client;
    private final Shard shard;
    private final Connection connection;
    private final DeliveryProgress progress;
    /** Null before the first, and so for every transient session. */
    private @Nullable AckBatcher acknowledgements;

    /** @param client a connection whose session is open */
    SessionQueue(ShardConnection client, Shard shard, Connection connection, DeliveryProgress progress) {
        this.client = client;
        this.shard = shard;
        this.connection = connection;
        this.progress = progress;
    }

    AckBatcher acknowledgements() {
        AckBatcher present = acknowledgements;
        if (present == null) {
            present = new AckBatcher(client.lane(), client.clientId(), client.epoch(), this::acknowledged);
            acknowledgements = present;
        }
        return present;
    }

    /** Sends what the client has acknowledged, because the next command of the caller must not overtake that. */
    void flushAcknowledgements() {
        if (acknowledgements != null) {
            acknowledgements.flush();
        }
    }

    private void acknowledged(long[] received, Result result) {
        if (!(result instanceof Result.Fenced)) {
            for (int i = 0; i < received.length && client.isOpen(); i++) {
                connection.receivedRecorded(received[i], shard.lastMillis()); // PUBREL leaves
            }
        }
        handed(result);
    }

    /** Takes the messages that a command has brought from the queue. */
    void handed(Result result) {
        if (!client.isOpen()) {
            return;
        }
        if (result instanceof Result.Handed handed) {
            client.memberships().progressed(handed.shares());
            acknowledgements().moreWaits(handed.waiting() > 0);
            client.subscriptions().queued(handed.waiting());
            if (!handed.entries().isEmpty()) {
                handed(handed.entries());
            }
        } else {
            client.superseded();
        }
    }

    private void handed(List<QueueEntry> entries) {
        connection.handed(entries, shard.nowMillis());
        client.settle();
    }

    /** The bucket holds messages for the session that have not arrived: fetches them [store first]. */
    void behind() {
        progress.behind(connection.takesMore(), shard.nowMillis());
        fetch(connection.nextSequence());
    }

    /** Fetches messages from this sequence on that the bucket has handed out and that have not arrived. */
    void fetch(long fromSequence) {
        shard.events.hintsLost();
        Command fetch = new Command.Fetch(client.clientId(), client.epoch(), fromSequence);
        client.lane().submit(fetch, true, result -> {
            if (result instanceof Result.Handed handed && client.isOpen()) {
                fetched(handed.entries());
            }
            handed(result);
        });
    }

    private void fetched(List<QueueEntry> entries) {
        if (entries.isEmpty()) {
            handed(entries); // an answer, too
            return;
        }
        shard.events.hintsReconciled(entries.size());
        long firstPublishedAtMillis = entries.get(0).message().publishedAtMillis();
        progress.fetched(connection.takesMore(), firstPublishedAtMillis, shard.nowMillis());
    }
}
