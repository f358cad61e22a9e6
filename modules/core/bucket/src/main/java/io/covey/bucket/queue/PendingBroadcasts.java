package io.covey.bucket.queue;

import io.covey.bucket.chunk.RunFront;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The messages of a session that wait in broadcast logs. Its {@link Backlog} merges them with its own entries. */
public interface PendingBroadcasts {
    /** The {@link #firstOrder} if no message waits. */
    long NONE = Long.MAX_VALUE;

    int size();

    /** Returns the size that counts towards the queue's limit. */
    long bytes();

    /** Returns the {@link QueuedMessage#order} of the oldest message, or a lower bound if it is on disk. */
    long firstOrder();

    /** Returns the oldest entry, which other sessions share, or null if it is on disk. There must be one. */
    @Nullable
    QueuedMessage first();

    /** Returns the id of the recall whose rule removes the entry that {@link #first} returns, which must not be null. */
    OptionalLong recallOfFirst();

    /** Returns what is known about the oldest message without reading it. There must be one. */
    RunFront front();

    /** Returns the newest entry, which other sessions share, or null if it may be on disk. */
    @Nullable
    QueuedMessage last();

    /** Removes the entry that {@link #first} returns, and returns a copy that is charged to the session's queue. */
    QueuedMessage removeFirst();

    /** Removes the entry that {@link #last} returns, like {@link #removeFirst}. The session must be in no audience. */
    QueuedMessage removeLast();

    /** Removes all messages and returns their count. Reports only the outcomes of tracked ones. */
    int clear(String reason);

    /** Visits the entries in memory that are not recalled, in no particular order. */
    void forEachInMemory(Consumer<QueuedMessage> action);

    /** Places an entry that was added to the session's own backlog after the broadcasts so far. */
    void follow(QueuedMessage entry);

    /** Returns how many messages have expired or were evicted from the logs, and are not reported yet. */
    long unreportedDrops(boolean expired);

    /** Requests a check of whether messages must be read from disk. */
    void requestRead();
}
