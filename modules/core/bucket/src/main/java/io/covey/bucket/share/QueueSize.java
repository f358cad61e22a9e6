package io.covey.bucket.share;

import io.covey.bucket.model.QueueName;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.topic.Namespace;

/**
 * The size of a session's queue, of a group, or of a broadcast log.
 *
 * @param bytes the waiting messages. For a session, these exclude its broadcasts
 * @param freeBytes the largest entry that the queue's own limit does not reject
 */
public record QueueSize(QueueName queue, Activity activity, long bytes, long freeBytes) {
    /** The {@link #freeBytes} of a queue whose policy is to drop messages. */
    public static final long NEVER_REJECTS = Long.MAX_VALUE;

    public QueueSize(QueueName queue, Activity activity, long bytes) {
        this(queue, activity, bytes, NEVER_REJECTS);
    }

    public String tenant() {
        return Namespace.tenantOf(queue.name());
    }

    /** Returns whether other partitions may have queues of the same name, which count as one with this. */
    public boolean isDistributed() {
        return queue.group() || queue.isBroadcastLog();
    }

    /** Returns the sum of two parts of a queue. A broadcast is as idle as its oldest part. */
    public QueueSize plus(QueueSize other) {
        boolean isMoreActive = activity.compareTo(other.activity) <= 0;
        return new QueueSize(
                queue,
                isMoreActive != queue.isBroadcastLog() ? activity : other.activity,
                bytes + other.bytes,
                Math.min(freeBytes, other.freeBytes));
    }

    /** Returns this size under the name that all parts of its queue have. */
    public QueueSize ofWhole() {
        return queue.group() ? new QueueSize(new QueueName(queue.name(), true), activity, bytes, freeBytes) : this;
    }

    public static void write(ByteWriter out, QueueSize size) {
        size.queue.write(out);
        out.u8(size.activity.ordinal()).varLong(size.bytes).varLong(size.freeBytes);
    }

    public static QueueSize read(ByteReader in) {
        return new QueueSize(QueueName.read(in), Activity.values()[in.u8()], in.varLong(), in.varLong());
    }
}
