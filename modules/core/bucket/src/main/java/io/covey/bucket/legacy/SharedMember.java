package io.covey.bucket.legacy;

import io.covey.bucket.command.SharedCommand;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import org.jspecify.annotations.Nullable;

/** A session that belongs to a Shared Subscription group. Tracks its unacknowledged messages for flow control. */
public final class SharedMember {
    private static final int MEMBER_BYTES = 192;

    final String clientId;
    long incarnation;
    long epoch;
    /** The shard of the member's connection, or null while the member is offline. */
    @Nullable
    ShardAddress shard;

    boolean durable;
    QoS qos;
    int window;
    /** The number of messages that the group has assigned to this member. */
    long assigned;
    /** The number of assigned messages that the member has reported as completed. */
    long completed;
    /**
     * Whether the bucket of the member's session was full. A stalled member gets no messages until it completes one, or
     * until the next Tick.
     */
    boolean stalled;

    /** The client's Maximum Packet Size, or {@link SharedCommand.Join#ANY_SIZE}. */
    int packetBytesMax;

    /** Whether an ordered group has stopped waiting for this member. It stays so until it has caught up or rejoins. */
    boolean overdue;

    SharedMember(SharedCommand.Join join) {
        this(join.clientId(), join.incarnation(), join.qos());
        completed = Math.max(0, join.completed());
        assigned = completed;
        update(join);
    }

    SharedMember(String clientId, long incarnation, QoS qos) {
        this.clientId = clientId;
        this.incarnation = incarnation;
        this.qos = qos;
    }

    /** Updates the member when the same session joins again. */
    void update(SharedCommand.Join join) {
        // Messages offered to an earlier connection do not count against the new connection's window.
        boolean newConnection = !join.isQueued() && join.epoch() > epoch;
        epoch = join.epoch();
        shard = join.shard();
        durable = join.durable();
        qos = join.qos();
        window = join.window();
        packetBytesMax = join.packetBytesMax();
        stalled = false;
        overdue = false;
        if (newConnection) {
            completed = assigned;
        } else {
            raiseCompleted(join.completed());
        }
    }

    /** Records that the member has completed at least this many messages. */
    void raiseCompleted(long count) {
        completed = Math.max(completed, count);
        assigned = Math.max(assigned, completed);
        overdue &= assigned > completed;
    }

    /** Takes back messages that the member's session does not count as completed. */
    void unassign(int count) {
        assigned = Math.max(completed, assigned - count);
        overdue &= assigned > completed;
    }

    /** Returns how many more messages fit into the window. */
    long space() {
        return window - outstanding();
    }

    /** Returns whether a message is within the client's Maximum Packet Size [MQTT-3.1.2-25]. */
    boolean accepts(Message message) {
        return packetBytesMax == SharedCommand.Join.ANY_SIZE || message.packetBytesMax() <= packetBytesMax;
    }

    /** Returns how many assigned messages the member has not completed. */
    public long outstanding() {
        return assigned - completed;
    }

    public String clientId() {
        return clientId;
    }

    public QoS qos() {
        return qos;
    }

    public boolean isDurable() {
        return durable;
    }

    public boolean isConnected() {
        return shard != null;
    }

    boolean isQueued() {
        return durable && qos != QoS.AT_MOST_ONCE;
    }

    /** Returns whether the group may give this member a message now. */
    boolean isReady() {
        return shard != null && !stalled && space() > 0;
    }

    long bytes() {
        return MEMBER_BYTES + 2L * clientId.length();
    }
}
