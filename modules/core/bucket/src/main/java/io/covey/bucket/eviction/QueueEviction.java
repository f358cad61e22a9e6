package io.covey.bucket.eviction;

import io.covey.bucket.broadcast.BroadcastLog;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SpaceCommand;
import io.covey.bucket.group.GroupBacklog;
import io.covey.bucket.group.GroupTable;
import io.covey.bucket.history.GroupHistory;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionState;
import io.covey.bucket.session.SessionTable;
import java.util.List;

/** Evicts the messages in memory that a node's budget has selected, and counts all evictions by Topic Filter. */
public final class QueueEviction {
    /** The most that one command evicts, which keeps it to a few milliseconds. The next one continues. */
    private static final long BYTES_MAX = 16L << 20;

    private final SessionTable sessions;
    private final GroupTable groups;
    private OfflineDropCounts losses = new OfflineDropCounts();

    public QueueEviction(SessionTable sessions, GroupTable groups) {
        this.sessions = sessions;
        this.groups = groups;
    }

    /** Returns and resets the counts of evicted messages. */
    public OfflineDropCounts takeEvictionCounts() {
        OfflineDropCounts taken = losses;
        if (taken.messages() > 0) {
            losses = new OfflineDropCounts();
        }
        return taken;
    }

    /** Counts messages that were dropped from the queue of a session or group with these filters. */
    public void countEvicted(List<String> filters, long messages) {
        losses.count(filters, messages);
    }

    /** Spares a queue whose consumer has connected since it was selected. */
    public Result evict(SpaceCommand.EvictQueues evict) {
        long limit = evict.bucketBytesMax();
        DropReport.Cause cause = limit > 0 ? DropReport.Cause.EVICTED_FOR_BUCKET : DropReport.Cause.EVICTED_FOR_NODE;
        long left = BYTES_MAX;
        long evicted = 0;
        for (int i = 0; i < evict.victims().size() && left > 0; i++) {
            QueueName name = evict.victims().get(i).queue();
            long bytes = Math.min(left, evict.victims().get(i).bytes());
            left -= bytes;
            if (name.isHistory()) {
                GroupHistory history = groups.histories().find(name);
                evicted += history == null ? 0 : history.stored().trim(bytes);
            } else if (name.group()) {
                evicted += counted(List.of(name.name()), fromGroup(name, bytes, cause, limit));
            } else if (name.isBroadcastLog()) {
                evicted += counted(List.of(name.name()), fromLogs(name, bytes, cause, limit));
            } else {
                evicted += fromSession(name.sessionId(), bytes, cause, limit);
            }
        }
        return new Result.MessagesDropped((int) Math.min(Integer.MAX_VALUE, evicted));
    }

    private long counted(List<String> filters, long messages) {
        if (messages > 0) {
            countEvicted(filters, messages);
        }
        return messages;
    }

    private long fromSession(String clientId, long bytes, DropReport.Cause cause, long limit) {
        SessionState session = sessions.find(clientId);
        DurableState durable = session == null || session.owner() != null ? null : session.durable();
        return durable == null || !durable.session().kind().isEvictable()
                ? 0
                : counted(durable.filters(), durable.queue().drops().evictOwn(bytes, cause, limit));
    }

    private long fromGroup(QueueName name, long bytes, DropReport.Cause cause, long limit) {
        GroupBacklog group = groups.backlog(name);
        if (group == null || !group.isEvictable() || !group.owner().isOffline()) {
            return 0;
        }
        long until = group.bytes() - bytes;
        long evicted = 0;
        while (group.bytes() > until && group.dropOldest(cause, limit)) {
            evicted++;
        }
        return evicted;
    }

    /** Evicts from each log of the filter in proportion, because their messages are equally old. */
    private long fromLogs(QueueName name, long bytes, DropReport.Cause cause, long limit) {
        List<BroadcastLog> logs = sessions.audiences().logs().stream()
                .filter(log -> log.audience().name().equals(name))
                .toList();
        long largest = logs.stream().mapToLong(BroadcastLog::bytes).max().orElse(0);
        long evicted = 0;
        for (BroadcastLog log : logs) {
            evicted += log.evict((long) Math.ceil((double) bytes * log.bytes() / Math.max(1, largest)), cause, limit);
        }
        return evicted;
    }
}
