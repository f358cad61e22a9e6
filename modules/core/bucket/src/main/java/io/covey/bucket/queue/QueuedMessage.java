package io.covey.bucket.queue;

import io.covey.bucket.chunk.SpilledEntry;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.recall.RecallRule;
import io.covey.bucket.model.recall.RecallSelector;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** One entry in the queue of a session or group. Its sequence number is implied by its position in the queue. */
public final class QueuedMessage {

    private static final int[] NO_IDS = {};
    private static final int RECEIVED = 1;
    private static final int UNLESS_OUTDATED = 2;
    private static final int PLACEHOLDER = 4;
    private static final int RETAIN = 8;
    private static final int REPORTED = 16;
    private static final int RECALLED = 32;

    /** A flag in {@link #sendState}. */
    private static final int REPORTED_STATE = 1 << Character.SIZE;

    private static final int RECALLED_STATE = REPORTED_STATE << 1;

    /** How long after its expiry a message that was sent just in time can still be acknowledged. */
    private static final long ACKNOWLEDGEMENT_GRACE_MILLIS = 5_000;

    private final RefCountedMessage held;
    private final int queueBytes;
    private final byte qos;
    private final int[] subscriptionIds;
    private final @Nullable SharedSubscriptionState share;

    /** Bits instead of booleans, and the QoS as a byte, so that an entry takes 40 bytes. */
    private byte marks;

    private char parkedPacketId;
    private long order;

    public QueuedMessage(RefCountedMessage held, QoS qos, boolean retain, int[] subscriptionIds) {
        this(held, qos, retain, subscriptionIds, null);
    }

    /**
     * Creates an entry.
     *
     * @param share the Shared Subscription that delivered the message, or null
     */
    public QueuedMessage(
            RefCountedMessage held,
            QoS qos,
            boolean retain,
            int[] subscriptionIds,
            @Nullable SharedSubscriptionState share) {
        this.share = share;
        this.held = held;
        this.queueBytes = held.sizeBytes() + QueueEntry.ownBytes(subscriptionIds.length);
        this.qos = (byte) qos.value();
        this.marks = (byte) (retain ? RETAIN : 0);
        this.subscriptionIds = subscriptionIds.length == 0 ? NO_IDS : subscriptionIds;
    }

    /** Returns the entry of a message for a subscription with these options. */
    public static QueuedMessage of(RefCountedMessage held, QoS granted, boolean retainAsPublished, int[] ids) {
        Message message = held.message();
        QoS qos = message.qos().min(granted); // [MQTT-3.8.4-8]
        boolean retain = message.retain() && retainAsPublished; // [MQTT-3.3.1-12] [MQTT-3.3.1-13]
        return new QueuedMessage(held, qos, retain, ids);
    }

    /** Returns the entry for a message that was loaded from disk. */
    public static QueuedMessage of(SpilledEntry loaded) {
        QueuedMessage entry = new QueuedMessage(
                new RefCountedMessage(loaded.message()), loaded.qos(), loaded.retain(), loaded.subscriptionIds());
        entry.setUnlessOutdated(loaded.unlessOutdated());
        entry.setSendState(loaded.sendState());
        entry.setOrder(loaded.order());
        return entry;
    }

    /**
     * Returns an entry that only uses up a sequence. The connection completes it without sending a PUBLISH.
     *
     * @param releases whether to send PUBREL, because the client may still reserve the Packet Identifier for QoS 2
     */
    static QueuedMessage placeholder(boolean releases, long nowMillis) {
        QoS qos = releases ? QoS.EXACTLY_ONCE : QoS.AT_MOST_ONCE;
        Message empty = new Message("", new byte[0], qos, false, Properties.EMPTY, nowMillis, Message.NEVER);
        QueuedMessage entry = new QueuedMessage(new RefCountedMessage(empty), qos, false, NO_IDS);
        entry.markPlaceholder();
        entry.markReceived();
        return entry;
    }

    boolean isPlaceholder() {
        return (marks & PLACEHOLDER) != 0;
    }

    void markPlaceholder() {
        mark(PLACEHOLDER, true);
    }

    /** Returns the Packet Identifier with which a waiting entry may already have been sent, or 0. */
    int parkedPacketId() {
        return parkedPacketId;
    }

    void setParkedPacketId(int packetId) {
        parkedPacketId = (char) packetId;
    }

    /** Returns the {@link #parkedPacketId} with the marks for a recorded outcome and a recall, as they are serialized. */
    int sendState() {
        return parkedPacketId | (isReported() ? REPORTED_STATE : 0) | ((marks & RECALLED) != 0 ? RECALLED_STATE : 0);
    }

    void setSendState(int state) {
        parkedPacketId = (char) state;
        mark(REPORTED, (state & REPORTED_STATE) != 0);
        mark(RECALLED, (state & RECALLED_STATE) != 0);
    }

    /** Returns whether the entry has the outcome unconfirmed, and stays only because MQTT requires its redelivery. */
    boolean isReported() {
        return (marks & REPORTED) != 0;
    }

    void markReported() {
        mark(REPORTED, true);
    }

    /** Marks an entry that a recall could not remove, so that it is dropped instead of being sent for the first time. */
    public void markRecalled() {
        mark(RECALLED, true);
    }

    /** Returns whether a waiting entry is marked as recalled, and no client can have it. */
    public boolean isRecalled() {
        return (marks & RECALLED) != 0 && parkedPacketId == 0;
    }

    /** Returns whether a rule removes this waiting entry. */
    public boolean isRemovedBy(RecallRule rule) {
        return rule.removes(verdictOf(rule));
    }

    /** Returns a rule's verdict for this waiting entry. */
    public RecallSelector.Verdict verdictOf(RecallRule rule) {
        return rule.judge(held.message(), parkedPacketId != 0, order);
    }

    /** Returns the message for another queue, where it must not get a second outcome. */
    Message messageToReturn() {
        return isReported() ? held.message().withTracking(false) : held.message();
    }

    /** Returns when a sent entry ends as unconfirmed unless it is acknowledged, or {@link Message#NEVER}. */
    long unconfirmedAtMillis() {
        Message message = held.message();
        return !message.isTracked() || message.expiresAtMillis() == Message.NEVER || received() || isReported()
                ? Message.NEVER
                : message.expiresAtMillis() + ACKNOWLEDGEMENT_GRACE_MILLIS;
    }

    /**
     * Returns the number of a broadcast, or, for an entry of a session's own backlog, that of the last broadcast that
     * precedes it. It is 0 if none does.
     */
    public long order() {
        return order;
    }

    public void setOrder(long number) {
        order = number;
    }

    /**
     * Returns the memory by which a spill values this entry. The shares of a message add up to its size, so the entries
     * that are too small to spill cannot hold a large message together [spillable backlogs].
     */
    public long memoryShare(MemoryAccount memoryAccount) {
        boolean counts = held.references() == 1 || memoryAccount.hasFormat(ReplayedFormat.PAYLOAD_SHARES);
        return (long) ownBytes() + (counts ? held.sizeBytes() / held.references() : 0);
    }

    private void mark(int bit, boolean on) {
        marks = (byte) (on ? marks | bit : marks & ~bit);
    }

    public RefCountedMessage held() {
        return held;
    }

    public QoS qos() {
        return QoS.of(qos);
    }

    public boolean retain() {
        return (marks & RETAIN) != 0;
    }

    public int[] subscriptionIds() {
        return subscriptionIds;
    }

    /** Returns whether both entries are sent with the same QoS, RETAIN flag and Subscription Identifiers. */
    public boolean hasOptionsOf(QueuedMessage other) {
        return qos == other.qos && retain() == other.retain() && Arrays.equals(subscriptionIds, other.subscriptionIds);
    }

    /** Returns the Shared Subscription that delivered the message, or null. */
    public @Nullable SharedSubscriptionState share() {
        return share;
    }

    boolean received() {
        return (marks & RECEIVED) != 0;
    }

    /** Records the PUBREC for a QoS 2 entry. Has no effect on other entries. */
    void markReceived() {
        mark(RECEIVED, qos() == QoS.EXACTLY_ONCE);
    }

    /** Returns whether the entry still has to pass the {@link OutdatedRetainedFilter}. */
    boolean unlessOutdated() {
        return (marks & UNLESS_OUTDATED) != 0;
    }

    void setUnlessOutdated(boolean unchecked) {
        mark(UNLESS_OUTDATED, unchecked);
    }

    /** Charges the entry's memory, including its message unless another entry already holds that. */
    public void retain(MemoryAccount memoryAccount) {
        held.retain(memoryAccount);
        memoryAccount.add(ownBytes());
    }

    /** Reverts {@link #retain(MemoryAccount)}. */
    public void release(MemoryAccount memoryAccount) {
        memoryAccount.add(-ownBytes());
        held.release(memoryAccount);
    }

    /** Like {@link #retain(MemoryAccount)}, and charges the message's tenant if this session or group has none. */
    public void retain(MemoryAccount memoryAccount, String consumer) {
        retain(memoryAccount);
        memoryAccount.tenants().addShared(consumer, held.message(), queueBytes, 1);
    }

    /** Reverts {@link #retain(MemoryAccount, String)}. */
    public void release(MemoryAccount memoryAccount, String consumer) {
        release(memoryAccount);
        memoryAccount.tenants().addShared(consumer, held.message(), queueBytes, -1);
    }

    public boolean isExpired(long nowMillis) {
        return held.message().isExpired(nowMillis);
    }

    /**
     * Returns the size that counts against the queue's limit. It includes the whole message, even if other queues share
     * it.
     */
    public long queueBytes() {
        return queueBytes;
    }

    /** Returns the bytes that the entry adds to the bucket without its message. */
    public int ownBytes() {
        return QueueEntry.ownBytes(subscriptionIds.length);
    }

    /** Converts this entry to the {@link QueueEntry} that is sent to the connection. */
    QueueEntry entry(long sequence, boolean dup) {
        return new QueueEntry(
                sequence,
                new Delivery(held.message(), qos(), retain(), subscriptionIds),
                received() ? QueueEntry.State.RECEIVED : QueueEntry.State.HANDED,
                dup || isPlaceholder()); // a connection skips a duplicate at QoS 0
    }
}
