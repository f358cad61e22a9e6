package io.covey.bucket.broadcast;

import io.covey.bucket.queue.QueuedMessage;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/** A position in a {@link BroadcastLog}. All sessions whose messages start or end there share it. */
final class Bookmark {
    final long position;

    /** The size of all earlier messages of the log, so that the size of a range is a difference. */
    final long bytes;

    // These describe the message at the position. They are lower bounds until it has been in memory.
    long order;
    long publishedAtMillis;
    long queueBytes;

    int starts;
    int ends;

    /** The latest disconnect of a session that has started here. It only ranks evictions, so it is not replicated. */
    long offlineSinceMillis;

    Bookmark(long position, long bytes) {
        this.position = position;
        this.bytes = bytes;
    }

    /** Returns how many more sessions wait for the message at this position than for the previous one. */
    int addedReaders() {
        return starts - ends;
    }

    /** Records the disconnect time of a session that starts here, and returns this bookmark. */
    Bookmark awaitedSince(long millis) {
        offlineSinceMillis = Math.max(offlineSinceMillis, millis);
        return this;
    }

    boolean isUsed() {
        return starts + ends > 0;
    }

    void describe(QueuedMessage entry) {
        order = entry.order();
        publishedAtMillis = entry.held().message().publishedAtMillis();
        queueBytes = entry.queueBytes();
    }

    /** Returns an unused bookmark this many messages and bytes later. */
    Bookmark plus(long messages, long addedBytes) {
        Bookmark later = new Bookmark(position + messages, bytes + addedBytes);
        later.order = order + messages;
        later.publishedAtMillis = publishedAtMillis;
        later.queueBytes = messages == 0 ? queueBytes : 0;
        return later;
    }

    Bookmark copy() {
        return plus(0, 0);
    }

    void write(ByteWriter out) {
        out.varLong(position)
                .varLong(bytes)
                .varLong(order)
                .varLong(publishedAtMillis)
                .varLong(queueBytes);
    }

    static Bookmark read(ByteReader in) {
        Bookmark bookmark = new Bookmark(in.varLong(), in.varLong());
        bookmark.order = in.varLong();
        bookmark.publishedAtMillis = in.varLong();
        bookmark.queueBytes = in.varLong();
        return bookmark;
    }
}
