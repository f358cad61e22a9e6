package io.covey.bucket.model;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * Names a queue in a bucket.
 *
 * @param name the client id of a session, or the filter of a Shared Subscription
 * @param group whether the queue belongs to a Shared Subscription
 * @param part which queue of the group this is: {@link #HOME}, or 1 to {@link GroupLayout#PARTS}. Without a group, it marks
 *     the names of broadcast logs and of withheld messages
 * @param setAside whether this is the queue for those messages of the part that no member can receive
 */
public record QueueName(String name, boolean group, int part, boolean setAside) {
    /** The part of a group that is in the same bucket as its members. */
    public static final int HOME = 0;

    private static final int SET_ASIDE = 128;
    private static final int BROADCAST_LOG = 1;
    private static final int BROADCAST_READER = 2;
    private static final int WITHHELD = 3;

    /** Follows the filter in the name of a history. No filter contains U+0000 [MQTT-1.5.4-2]. */
    private static final String HISTORY = "\0history";

    /** Names the queue of a session, or the home queue of a group. */
    public QueueName(String name, boolean group) {
        this(name, group, HOME, false);
    }

    public static QueueName ofGroup(String filter, int part) {
        return new QueueName(filter, true, part, false);
    }

    /** Names the history of this queue of a group. Limits and reports that go by a group's filter do not apply to it. */
    public QueueName history() {
        return ofGroup(name + HISTORY, part);
    }

    public boolean isHistory() {
        return group && name.endsWith(HISTORY);
    }

    /** Names the broadcast logs of a filter. */
    public static QueueName ofBroadcastLog(String filter) {
        return new QueueName(filter, false, BROADCAST_LOG, false);
    }

    /** Names the messages that broadcast logs hold for a session. */
    public static QueueName ofBroadcastReader(String clientId) {
        return new QueueName(clientId, false, BROADCAST_READER, false);
    }

    /** Names a session's queue for the operator. A store of withheld messages is a part of its client's queue. */
    public static QueueName attributed(String sessionId) {
        return new QueueName(
                SessionKind.receiverOf(sessionId), false, SessionKind.isWithheld(sessionId) ? WITHHELD : HOME, false);
    }

    /** Returns the id of the session that stores this queue; the inverse of {@link #attributed}. */
    public String sessionId() {
        return isWithheld() ? SessionKind.withheldFrom(name) : name;
    }

    /** Returns whether this {@link #attributed} name stands for a client's withheld messages. */
    public boolean isWithheld() {
        return !group && part == WITHHELD;
    }

    public boolean isBroadcastLog() {
        return !group && part == BROADCAST_LOG;
    }

    public boolean isBroadcastReader() {
        return !group && part == BROADCAST_READER;
    }

    /** Returns the queue's partition. The parts of a group follow its home partition. */
    public int partition(int count) {
        String filter = isHistory() ? name.substring(0, name.length() - HISTORY.length()) : name;
        return group ? (Partitions.ofShared(filter, count) + part) % count : Partitions.ofClient(name, count);
    }

    /** Returns the name without control characters, which could forge log lines. */
    public String printable() {
        return name.replaceAll("\\p{Cntrl}", "?");
    }

    public void write(ByteWriter out) {
        out.string(name).u8((group ? 1 : 0) | part << 1 | (setAside ? SET_ASIDE : 0));
    }

    public static QueueName read(ByteReader in) {
        String name = in.string();
        int flags = in.u8();
        return new QueueName(name, (flags & 1) != 0, (flags & ~SET_ASIDE) >> 1, (flags & SET_ASIDE) != 0);
    }
}
