package io.covey.bucket.group;

import io.covey.bucket.command.GroupUpdate;
import io.covey.bucket.deduplication.DeduplicationTable;
import io.covey.bucket.model.GroupLayout;
import io.covey.bucket.model.GroupSize;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/** One of the queues over which a busy group is spread. It knows the attached connections, but not the members. */
final class GroupPart {
    final GroupQueue queue;
    final GroupLayout layout;

    /** The bucket's table may have the same publish for other queues, so a part has its own [exactly once]. */
    final DeduplicationTable origins;

    private final GroupContext context;
    private GroupSize reported = GroupSize.EMPTY;

    /** The outbox number of the last report, or 0. */
    private long report;

    GroupPart(QueueName name, GroupLayout layout, GroupContext context) {
        this.queue = new GroupQueue(name, context);
        this.layout = layout;
        this.origins = new DeduplicationTable(context.memory());
        this.context = context;
    }

    void configure(GroupUpdate.Configure update) {
        queue.setDeclaration(update.declaration());
        queue.setPolicy(update.policy());
        queue.setOpen(update.open());
        queue.setOthers(update.others());
    }

    /** Reports the size to the group's home if it has changed. */
    void reportSize() {
        GroupSize size = queue.size();
        if (queue.abandoned == null && !size.equals(reported) && !context.isPending(report)) {
            reported = size;
            report = context.send(new GroupUpdate.Size(queue.name(), layout, size));
        }
    }

    /** Makes the next Tick report again, after a change of the partition count. */
    void resetReport() {
        reported = GroupSize.EMPTY;
        report = 0;
    }

    void delete() {
        queue.delete();
        origins.clear();
    }

    void write(QueueEncoder snapshot) {
        ByteWriter out = snapshot.out();
        queue.name().write(out);
        layout.write(out);
        reported.write(out);
        origins.writeSnapshot(out.varLong(report));
        queue.write(snapshot);
    }

    static GroupPart read(QueueDecoder snapshot, GroupContext context) {
        ByteReader in = snapshot.in();
        GroupPart part = new GroupPart(QueueName.read(in), GroupLayout.read(in), context);
        part.reported = GroupSize.read(in);
        part.report = in.varLong();
        part.origins.readSnapshot(in);
        part.queue.read(snapshot);
        return part;
    }
}
