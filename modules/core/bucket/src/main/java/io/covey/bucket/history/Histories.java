package io.covey.bucket.history;

import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.queue.SpillIndex;
import io.covey.protocol.Message;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The histories of the group queues in one bucket. */
public final class Histories {
    private final MemoryAccount memory;
    private final SpillIndex spillIndex;

    /** Sorted, so that a replica from a snapshot has the same order [deterministic replicas]. */
    private final Map<QueueName, GroupHistory> byName =
            new TreeMap<>(Comparator.comparing(QueueName::name).thenComparingInt(QueueName::part));

    public Histories(MemoryAccount memory, SpillIndex spillIndex) {
        this.memory = memory;
        this.spillIndex = spillIndex;
    }

    /** Creates the empty history of a group's queue. */
    public GroupHistory open(QueueName queue, GroupDeclaration.History settings, GroupHistory.Reader reader) {
        GroupHistory history = new GroupHistory(queue.history(), settings, reader, memory, spillIndex);
        byName.put(history.stored().name(), history);
        return history;
    }

    public void delete(GroupHistory history) {
        byName.remove(history.stored().name());
        history.delete();
    }

    /** Returns the history with this {@link QueueName#history} name, or null. */
    public @Nullable GroupHistory find(QueueName name) {
        return byName.get(name);
    }

    public List<HistoryQueue> queues() {
        return byName.values().stream().map(GroupHistory::stored).toList();
    }

    /** Trims the histories in memory until the bucket has shrunk by this much, if they can achieve that. */
    public void free(long bytes) {
        long target = memory.bytes() - bytes;
        for (GroupHistory history : byName.values()) {
            int dropped = 1;
            while (memory.bytes() > target && dropped > 0) { // a message that is still queued frees little
                dropped = history.stored().trim(memory.bytes() - target);
            }
        }
    }

    /** Returns the number of messages that the deletion of a tenant removes from the histories. */
    public long count(String tenant) {
        long own = 0;
        Map<String, Long> shared = new TreeMap<>(); // the ledger has one entry for all parts of a group
        for (HistoryQueue queue : queues()) {
            if (queue.tenant().equals(tenant)) {
                own += queue.messages();
            } else {
                shared.put(queue.name().name(), queue.messagesOf(tenant));
            }
        }
        return own + shared.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Deletes a tenant's messages from the histories of groups that serve all tenants, and returns their number. */
    public long purge(String tenant) {
        return byName.values().stream()
                .mapToLong(history -> history.stored().purge(tenant))
                .sum();
    }

    /** Returns when the next Tick has work. */
    public long tickDueMillis() {
        long due = Message.NEVER;
        for (GroupHistory history : byName.values()) {
            due = Math.min(due, history.tickDueMillis());
        }
        return due;
    }
}
