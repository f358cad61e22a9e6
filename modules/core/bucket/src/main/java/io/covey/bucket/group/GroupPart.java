package io.covey.bucket.group;

import io.covey.bucket.command.GroupUpdate;
import io.covey.bucket.deduplication.DeduplicationTable;
import io.covey.bucket.history.GroupHistory;
import io.covey.bucket.model.GroupLayout;
import io.covey.bucket.model.GroupSize;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.bucket.rewind.HistoryStatus;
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
    private HistoryStatus reportedHistory = HistoryStatus.NONE;

    /** The outbox number of the last report, or 0. */
    private long report;

    GroupPart(QueueName name, GroupLayout layout, GroupContext context) {
        this.queue = new GroupQueue(name, context);
        this.layout = layout;
        this.origins = new DeduplicationTable(context.memory());
        this.context = context;
    }

    void configure(GroupUpdate.Configure update, long nowMillis) {
        queue.setDeclaration(update.declaration());
        queue.setPolicy(update.policy());
        queue.setOpen(update.open());
        queue.setOthers(update.others());
        GroupHistory history = queue.history();
        if (history != null) {
            history.setOtherBytes(update.history().otherBytes());
            queue.rewind(update.history().rewind(), nowMillis);
        } else {
            reportedHistory = HistoryStatus.NONE;
        }
    }

    /** Reports the size to the group's home if it has changed. */
    void reportSize() {
        GroupSize size = queue.size();
        HistoryStatus history = queue.historyStatus();
        if (queue.abandoned == null
                && !(size.equals(reported) && history.equals(reportedHistory))
                && !context.isPending(report)) {
            reported = size;
            reportedHistory = history;
            report = context.send(new GroupUpdate.Size(queue.name(), layout, size, history));
        }
    }

    /** Makes the next Tick report again, after a change of the partition count. */
    void resetReport() {
        reported = GroupSize.EMPTY;
        report = 0;
        reportedHistory = HistoryStatus.NONE;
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
        if (queue.history() != null) {
            reportedHistory.write(out);
        }
    }

    static GroupPart read(QueueDecoder snapshot, GroupContext context) {
        ByteReader in = snapshot.in();
        GroupPart part = new GroupPart(QueueName.read(in), GroupLayout.read(in), context);
        part.reported = GroupSize.read(in);
        part.report = in.varLong();
        part.origins.readSnapshot(in);
        part.queue.read(snapshot);
        part.reportedHistory = part.queue.history() == null ? HistoryStatus.NONE : HistoryStatus.read(in);
        return part;
    }
}
