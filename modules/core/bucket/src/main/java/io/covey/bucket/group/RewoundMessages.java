package io.covey.bucket.group;

import io.covey.bucket.history.GroupHistory;
import io.covey.bucket.queue.EntryRing;
import io.covey.bucket.queue.QueuedMessage;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * The messages of a rewind that wait for a member, ahead of their queue's backlog. They are few, stay in memory, and do
 * not count towards the group's limits. Loans that return during a rewind wait here too, so that they keep their order.
 */
final class RewoundMessages implements GroupHistory.Reader, GroupBacklog.Owner {
    private final GroupQueue queue;
    private final GroupBacklog backlog;

    RewoundMessages(GroupQueue queue, GroupContext context) {
        this.queue = queue;
        this.backlog = new GroupBacklog(queue.name(), context.memory(), context.spillIndex(), this);
    }

    GroupBacklog backlog() {
        return backlog;
    }

    boolean isEmpty() {
        return backlog.backlog().isEmpty();
    }

    /** Returns whether every message waits for its retry, which must not delay the queue's backlog. */
    boolean areAllBackingOff(long nowMillis) {
        EntryRing head = backlog.backlog().head();
        return IntStream.range(0, head.size())
                .allMatch(i -> queue.isBackingOff(Objects.requireNonNull(head.at(i)), nowMillis));
    }

    /** Moves the messages to the front of the queue's backlog. */
    void moveToBacklog() {
        ArrayDeque<QueuedMessage> newestFirst = new ArrayDeque<>();
        while (!isEmpty()) {
            newestFirst.push(backlog.takeFirst());
        }
        newestFirst.forEach(queue.waiting()::putFirst);
    }

    @Override
    public boolean wantsMore() {
        return backlog.bytes() < GroupHistory.READ_AHEAD_BYTES;
    }

    @Override
    public void requeue(QueuedMessage entry, long nowMillis) {
        backlog.add(Loan.rewound(entry, nowMillis));
    }

    @Override
    public int unsent() {
        return backlog.backlog().size();
    }

    /** Spares the returned loans that are in their first delivery. */
    @Override
    public void cancel() {
        backlog.backlog().removeIf(Loan::isRewound, backlog::discard);
    }

    @Override
    public void advanced() {
        queue.touch();
    }

    @Override
    public boolean isOffline() {
        return queue.isOffline();
    }

    @Override
    public int refillCount(long nextBytes) {
        return 0;
    }

    @Override
    public void loaded(long nowMillis) {
        throw new IllegalStateException("rewound messages are never on disk");
    }
}
