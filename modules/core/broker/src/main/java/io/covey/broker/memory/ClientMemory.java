package io.covey.broker.memory;

import io.covey.bucket.model.MemoryShare;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;

/** What one connection holds of the {@link NodeAccount}, and when it last made progress. Confined to the shard's event loop. */
public final class ClientMemory {
    /** A client that holds less is neither listed nor paused. */
    static final int NOTABLE_BYTES = 16 << 10;

    /** The measured heap of an idle TCP connection, without its session and subscriptions. */
    static final int CONNECTION_BYTES = 4_608;

    /** A Will or kept topics of this size are part of an ordinary connection. */
    private static final int ORDINARY_BYTES = 1 << 10;

    /**
     * About a thousand filters. A SUBSCRIBE up to this size is rejected only in a flood, because clients rarely retry.
     */
    private static final int ORDINARY_SUBSCRIBE_BYTES = 1 << 20;

    /** The bookkeeping of a pending publish. */
    private static final int PUBLICATION_BYTES = 192;
    /** A bucket decodes a retained message up to about this size for each reader, so no other client shares it. */
    private static final int UNSHARED_BYTES_MAX = 512;

    /** After this time without progress, a client is disconnected before much larger ones that consume. */
    private static final int HESITANT_MILLIS = 500;

    /** A client that holds less than this fraction of the node's limit pauses no publisher when memory is short. */
    private static final int LARGE_QUEUE_DIVISOR = 256;

    private static final int HESITANT_WEIGHT = 1_024;
    private static final int STALLED_MILLIS = 4_000;
    private static final int SILENT_MILLIS = 120_000;

    private final ShardMemory shard;
    private final Client client;
    private long bufferBytes;
    private long incomingBytes;
    private long subscriptionBytes;
    private int topicBytes;
    private int connectionBytes;

    /** The QoS 1 and 2 messages that were sent since the last acknowledgement. */
    private long unacknowledgedBytes;

    private long progressMillis;
    private boolean open;
    private boolean watched;
    private boolean paused;

    /** The connection, as the account sees it. */
    public interface Client {
        String clientId();

        /** Returns whether a sent message is unacknowledged. */
        boolean owesAcknowledgement();

        /** Returns whether the unacknowledged messages are in a bucket, and could spill after a disconnect. */
        boolean pinsMessages();

        /** Pauses or resumes reading, independently of other back-pressure. */
        void pauseForMemory(boolean paused);

        void closeForMemory();
    }

    public ClientMemory(ShardMemory shard, Client client) {
        this.shard = shard;
        this.client = client;
    }

    /** Returns the node's {@code mqtt.memory-limit}. */
    public long nodeLimit() {
        return shard.account().limit();
    }

    /** Returns whether the node has memory for a CONNECT. One that may resume a session needs it only for a large Will. */
    public boolean admitsConnect(boolean mayResume, long willBytes) {
        NodeAccount account = shard.account();
        return (mayResume || account.admits(MemoryKind.CONNECTIONS, false))
                && (willBytes <= ORDINARY_BYTES || account.admits(MemoryKind.SESSIONS, mayResume));
    }

    /** Returns whether a transient session may have subscriptions of this total size. */
    public boolean admitsSubscriptions(long bytes) {
        return shard.account().admits(MemoryKind.SUBSCRIPTIONS, bytes <= MemoryShare.SESSION_SUBSCRIPTION_BYTES);
    }

    /**
     * Reserves memory for the new subscriptions of one SUBSCRIBE, or returns false. Other checks see only what has been
     * added, so a large packet could otherwise exceed the limit by its whole size.
     */
    public boolean tryReserve(long bytes) {
        NodeAccount account = shard.account();
        boolean admitted = bytes <= ORDINARY_SUBSCRIBE_BYTES
                ? account.reservedBytes() <= account.limit() / 2
                : account.admitsGrowth(bytes);
        shard.addReserved(admitted ? bytes : 0);
        return admitted;
    }

    /** Releases a reservation, since the subscriptions count by themselves now. */
    public void releaseReserved(long bytes) {
        shard.addReserved(-bytes);
    }

    /** Returns whether the operator prefers dropping data to rejecting publishers. */
    public boolean prefersDropping() {
        return shard.account().stored().evicts();
    }

    /** Charges the connection, with the given heap of its TLS and WebSocket layers. */
    public void opened(int transportBytes) {
        open = true;
        connectionBytes = CONNECTION_BYTES + transportBytes;
        shard.addConnectionBytes(connectionBytes);
    }

    /** Releases the connection's state. Its buffers and publishes release their messages themselves. */
    public void closed() {
        if (open) {
            addSubscriptions(-subscriptionBytes);
            addTopics(-topicBytes);
            shard.addConnectionBytes(-connectionBytes);
            open = false;
        }
    }

    /** Adjusts the size of the subscriptions that the shard has for this connection. */
    public void addSubscriptions(long added) {
        if (open) {
            subscriptionBytes += added;
            shard.addSubscriptions(added);
            watchIf(subscriptionBytes >= NOTABLE_BYTES);
        }
    }

    /** Adjusts the size of the topics that the connection keeps: those with an alias, and those of resent updates. */
    public void addTopics(int added) {
        if (open) {
            int before = chargedTopicBytes();
            topicBytes += added;
            shard.addBuffered(chargedTopicBytes() - before);
            watchIf(chargedTopicBytes() > before);
        }
    }

    int chargedTopicBytes() {
        return Math.max(0, topicBytes - ORDINARY_BYTES);
    }

    /** Like {@link #hold}, but returns false if the message must be dropped instead. */
    public boolean tryHold(Message message) {
        boolean admitted = shard.admits(message, bufferBytes == 0);
        if (admitted) {
            hold(message);
        }
        return admitted;
    }

    /** Returns whether the client's buffers are large, and the node has little memory left for buffers. */
    public boolean fillsFreeMemory() {
        NodeAccount account = shard.account();
        return bufferBytes >= account.limit() / LARGE_QUEUE_DIVISOR && account.areBuffersNearlyFull();
    }

    /** Returns whether the client's buffers take as much of its tenant's quota as one client may. */
    public boolean fillsTenantShare() {
        return bufferBytes >= shard.tenantShareBytes(client.clientId());
    }

    /** Returns whether the client has acknowledged nothing for some seconds. Meaningful only while messages wait for it. */
    public boolean isStalled() {
        return shard.nowMillis() - progressMillis >= STALLED_MILLIS;
    }

    /** Charges a message that waits for the client, until {@link #release}. */
    public void hold(Message message) {
        shard.hold(message);
        buffer(message);
    }

    private void buffer(Message message) {
        if (bufferBytes == 0 && unacknowledgedBytes == 0) {
            progressMillis = shard.nowMillis();
        }
        bufferBytes += message.sizeBytes();
        watchIf(true);
    }

    public void release(Message message) {
        bufferBytes -= message.sizeBytes();
        shard.release(message);
    }

    /** Like {@link #hold}, for a retained message from a read. A small one needs no reference count. */
    public void holdRetained(Message message) {
        if (needsOwnRecord(message)) {
            hold(message);
        } else {
            shard.addBuffered(BufferedMessages.unsharedBytes(message));
            buffer(message);
        }
    }

    private static boolean needsOwnRecord(Message message) {
        return message.sizeBytes() > UNSHARED_BYTES_MAX || Namespace.isScoped(message.topic());
    }

    public void releaseRetained(Message message) {
        if (needsOwnRecord(message)) {
            release(message);
        } else {
            shard.addBuffered(-BufferedMessages.unsharedBytes(message));
            bufferBytes -= message.sizeBytes();
        }
    }

    /** Charges or releases a pending publish. While the shard has too many, a client with several must finish them first. */
    public void countIncoming(Message message, boolean pending) {
        long bytes = (long) message.sizeBytes() + PUBLICATION_BYTES;
        long added = pending ? bytes : -bytes;
        incomingBytes += added;
        shard.addIncoming(added);
        if (incomingBytes >= NOTABLE_BYTES) {
            watchIf(true);
            if (!paused && shard.isIncomingFull()) {
                pause(true);
            }
        } else if (paused) {
            pause(false);
        }
    }

    private void pause(boolean now) {
        paused = now;
        client.pauseForMemory(now);
    }

    /** Records that a PUBLISH was sent. */
    public void sent(Delivery delivery) {
        if (unacknowledgedBytes == 0) {
            progressMillis = shard.nowMillis();
        }
        if (delivery.qos() != QoS.AT_MOST_ONCE) {
            unacknowledgedBytes += 1L + delivery.message().payload().length;
            watchIf(true);
        }
    }

    /** Adds a sent message to the traffic of the client's tenant. */
    public void countForTenant(Message message) {
        shard.countSent(client.clientId(), message);
    }

    /** Records a PUBACK or PUBREC. */
    public void acknowledged(long nowMillis) {
        unacknowledgedBytes = 0;
        progressMillis = nowMillis;
    }

    private void watchIf(boolean condition) {
        if (condition && !watched) {
            watched = true;
            shard.watch(this);
        }
    }

    boolean unwatchIfIdle() {
        watched = open
                && (bufferBytes + chargedTopicBytes() > 0
                        || Math.max(subscriptionBytes, incomingBytes) >= NOTABLE_BYTES
                        || client.owesAcknowledgement());
        return !watched;
    }

    /**
     * Returns the priority with which the client is disconnected for its buffers.
     *
     * @param fullOfTopics whether kept topics take most of the buffers. They never drain, so they then count as stalled
     */
    long weight(long nowMillis, boolean fullOfTopics) {
        boolean hesitant = nowMillis - progressMillis >= HESITANT_MILLIS;
        return bufferBytes * (hesitant ? HESITANT_WEIGHT : 1)
                + (long) chargedTopicBytes() * (fullOfTopics ? HESITANT_WEIGHT : 1);
    }

    /** Returns a lower bound for the queued messages that a stalled client keeps from spilling. */
    long pinnedBytes(long nowMillis) {
        return open && nowMillis - progressMillis >= STALLED_MILLIS && client.pinsMessages() ? unacknowledgedBytes : 0;
    }

    boolean isSilent(long nowMillis) {
        return nowMillis - progressMillis >= SILENT_MILLIS && client.owesAcknowledgement();
    }

    long bytes(MemoryKind kind, long nowMillis) {
        return switch (kind) {
            case BUFFERS -> bufferBytes + chargedTopicBytes();
            case SUBSCRIPTIONS -> subscriptionBytes;
            case INCOMING -> incomingBytes;
            case QUEUES -> pinnedBytes(nowMillis);
            case SESSIONS, RETAINED, DELAYED, CONNECTIONS -> 0;
        };
    }

    String clientId() {
        return client.clientId();
    }

    void disconnect() {
        if (open) {

            client.closeForMemory();
        }
    }
}
