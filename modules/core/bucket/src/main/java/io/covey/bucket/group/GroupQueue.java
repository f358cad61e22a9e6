package io.covey.bucket.group;

import io.covey.bucket.history.GroupHistory;
import io.covey.bucket.loan.LoanTag;
import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.GroupSize;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.SharedPolicy;
import io.covey.bucket.model.SharedStrategy;
import io.covey.bucket.queue.EntryRing;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.rewind.HistoryStatus;
import io.covey.bucket.rewind.Rewind;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One queue of a group: its home queue or a part. It keeps a QoS 1 message until a member has acknowledged it. Messages
 * that no connected member may or can receive wait in a second backlog, so that they do not delay the others.
 */
final class GroupQueue implements GroupBacklog.Owner {
    /** How many messages may wait for busy members before the other members of this queue wait too. */
    static final int LOOKAHEAD = 1_024;

    private static final int BYTES = 640;
    private static final int WAIT_REPORT_MILLIS = 2_000;

    // The flags of a snapshot.
    private static final int OPEN = 1;
    private static final int ABANDONED = 2;
    private static final int HISTORY = 4;
    private static final int HISTORY_RECALLS = 8;

    final QueueLoans loans;

    /** Null unless the group has lost its last member while this queue had messages. */
    @Nullable
    AbandonedBacklog abandoned;

    private final GroupContext context;
    private final GroupBacklog waiting;
    private @Nullable GroupBacklog setAside;

    /** Null unless the declaration has a history. */
    private @Nullable GroupHistory history;

    /** Null if {@link #history} is. */
    private @Nullable RewoundMessages rewound;

    /** Whether a member may now accept a message that was set aside. */
    private boolean reviewing;

    /**
     * Whether members are known to take some messages and reject others. Until then, they may all have lost their read
     * right, and the order of each key must survive that.
     */
    private boolean selective;

    private SharedPolicy policy = SharedPolicy.ROUND_ROBIN;
    private @Nullable GroupDeclaration declaration;
    private boolean open = true;
    private GroupSize others = GroupSize.EMPTY;

    /** Whether this queue is in {@link GroupContext#changed}. */
    private boolean touched;

    /** Only affects notifications, so it is not replicated. */
    private long waitsReportedAtMillis;

    GroupQueue(QueueName name, GroupContext context) {
        this(name, context, null);
    }

    /** @param inherited the backlog of a group that is being converted, or null */
    GroupQueue(QueueName name, GroupContext context, @Nullable GroupBacklog inherited) {
        this.context = context;
        this.loans = new QueueLoans(this, context);
        this.waiting =
                inherited != null ? inherited : new GroupBacklog(name, context.memory(), context.spillIndex(), this);
        waiting.handTo(this);
        context.memory().add(baseBytes(name.name()));
    }

    static long baseBytes(String filter) {
        return BYTES + 2L * filter.length();
    }

    QueueName name() {
        return waiting.name();
    }

    boolean isHome() {
        return name().part() == QueueName.HOME;
    }

    SharedPolicy policy() {
        return policy;
    }

    GroupBacklog waiting() {
        return waiting;
    }

    /** Returns the backlog of messages that no member has accepted, and creates it if necessary. */
    GroupBacklog setAside() {
        if (setAside == null) {
            QueueName name = new QueueName(name().name(), true, name().part(), true);
            setAside = new GroupBacklog(name, context.memory(), context.spillIndex(), new SetAsideOwner());
        }
        return setAside;
    }

    List<GroupBacklog> backlogs() {
        return setAside == null ? List.of(waiting) : List.of(waiting, setAside);
    }

    LoanHolders.View view() {
        return loans.holders.view(isHome() && policy.strategy() == SharedStrategy.STICKY);
    }

    /** Returns whether the group promises an order: by its strategy, or because it has one member. */
    boolean keepsOrder() {
        return policy.strategy().isOrdered() || view().oneClient;
    }

    void setPolicy(SharedPolicy next) {
        if (!policy.equals(next)) {
            policy = next;
            loans.holders.changed();
            touch();
        }
    }

    @Override
    public @Nullable GroupDeclaration declaration() {
        return declaration;
    }

    GroupDeclaration.@Nullable Retries retries() {
        return declaration == null ? null : declaration.retries();
    }

    /** Returns whether a message waits for its retry. A changed delay also applies to those that are waiting. */
    boolean isBackingOff(QueuedMessage entry, long nowMillis) {
        GroupDeclaration.Retries retries = Loan.hasFailureTime(entry) ? retries() : null;
        return retries != null
                && nowMillis < Loan.failedAtMillis(entry) + retries.backOffMillis(LoanTag.failures(Loan.tagOf(entry)));
    }

    /** Sets or removes the declaration. Lower limits apply to new messages; a lower maximum age also to queued ones. */
    void setDeclaration(@Nullable GroupDeclaration next) {
        if (Objects.equals(declaration, next)) {
            return;
        }
        declaration = next;
        if (next != null) {
            setPolicy(next.policy());
        }
        for (LoanHolder holder : loans.holders.all()) {
            holder.declaration = next;
            loans.holders.relist(holder);
        }
        loans.holders.changed();
        backlogs().forEach(GroupBacklog::rescheduleExpiry);
        keepHistory(next == null ? null : next.history());
        touch();
    }

    /** Creates, changes or deletes the history. What a rewind has already read stays in the queue. */
    private void keepHistory(GroupDeclaration.@Nullable History settings) {
        if (settings != null && history != null) {
            history.configure(settings);
        } else if (settings != null) {
            rewound = new RewoundMessages(this, context);
            history = context.histories().open(name(), settings, rewound);
        } else if (history != null && rewound != null) {
            rewound.moveToBacklog();
            context.histories().delete(history);
            history = null;
            rewound = null;
        }
    }

    @Nullable
    GroupHistory history() {
        return history;
    }

    HistoryStatus historyStatus() {
        return history == null ? HistoryStatus.NONE : history.status();
    }

    void rewind(Rewind next, long nowMillis) {
        if (history != null) {
            history.start(next, nowMillis);
            touch();
        }
    }

    /** Returns whether the backlog waits for a rewind. */
    boolean isRewinding() {
        return history != null && rewound != null && (history.isRewinding() || !rewound.isEmpty());
    }

    /** Returns the backlog that is lent next. */
    GroupBacklog front() {
        return rewound != null && isRewinding() ? rewound.backlog() : waiting;
    }

    void lent(QueuedMessage entry) {
        if (history != null) {
            history.lent(entry);
        }
    }

    BucketLimits limits() {
        return waiting.limits();
    }

    void setSelective(boolean now) {
        if (now && !selective) {
            reviewSetAside();
        }
        selective = now;
    }

    /** Returns whether messages that only overdue members accept are set aside, instead of delaying later ones. */
    boolean setsAsideForOverdue() {
        return context.memory().hasFormat(ReplayedFormat.OVERDUE_LOANS);
    }

    /** Returns whether a rejected message must keep its place among those of its key. */
    boolean keepsOrderOfRejected() {
        return !selective && keepsOrder();
    }

    /** Returns whether messages were set aside that later ones should not overtake. */
    boolean awaitsAccess() {
        return setAside != null && !setAside.backlog().isEmpty() && keepsOrderOfRejected();
    }

    /** Returns whether members are connected, and none of them accepts the messages that were set aside. */
    boolean isSetAsideRejected() {
        return !reviewing && !isOffline();
    }

    /** Returns whether the waiting messages must not overtake those that were set aside, and are offered again. */
    boolean awaitsReview() {
        return reviewing && policy.strategy().isOrdered();
    }

    /** Returns false while a part waits for older messages in the home queue. */
    boolean isOpen() {
        return open;
    }

    void setOpen(boolean now) {
        open = now;
        touch();
    }

    /** Sets what the other queues use of the limits. An idle queue may have to drop messages for their newer ones. */
    void setOthers(GroupSize now) {
        others = now;
        BucketLimits limits = limits();
        if (limits.queueOverflow() == QueueOverflow.DROP_OLDEST && !now.equals(GroupSize.EMPTY)) {
            while (setAside != null
                    && setAside.backlog().first() != null
                    && !limits.queueAdmits(waiting.messages() - 1, waiting.bytes(), 0)) {
                dropFirst(setAside, limits);
            }
            waiting.dropOldestExcess(limits);
        }
    }

    private void dropFirst(GroupBacklog from, BucketLimits limits) {
        waiting.reportFull(Objects.requireNonNull(from.backlog().first()).held().message(), limits);
        from.drop(from.takeFirst());
    }

    GroupSize size() {
        GroupSize size = waiting.size(loans.count());
        size = rewound == null ? size : size.plus(rewound.backlog().size(0));
        return setAside == null ? size : size.plus(setAside.size(0));
    }

    @Override
    public long otherMessages() {
        return others.messages() + (setAside == null ? 0 : setAside.messages());
    }

    @Override
    public long otherBytes() {
        return others.bytes() + (setAside == null ? 0 : setAside.bytes());
    }

    @Override
    public boolean isOffline() {
        return abandoned == null && view().active.isEmpty();
    }

    @Override
    public int refillCount(long nextBytes) {
        return isRewinding() ? 0 : lendableCount(nextBytes);
    }

    private int lendableCount(long nextBytes) {
        return abandoned != null || (open && loans.mayLend(nextBytes)) ? LOOKAHEAD : 0;
    }

    @Override
    public void loaded(long nowMillis) {
        touch();
    }

    /** Returns whether the limits allow another message, if necessary after members have taken what they can. */
    boolean admits(Message message, long nowMillis) {
        long entryBytes = QueueEntry.queueBytes(message, 1);
        BucketLimits limits = limits();
        if (waiting.admits(entryBytes, limits)) {
            return true;
        }
        assign(LOOKAHEAD, nowMillis);
        return waiting.admits(entryBytes, limits);
    }

    /** See {@link GroupHome#rejects}. */
    boolean rejects(Message message, long nowMillis) {
        return limits().queueOverflow() == QueueOverflow.REFUSE
                && context.memory().mayRejectFor(waiting.tenant())
                && !message.isExpired(nowMillis)
                && !admits(message, nowMillis);
    }

    void append(RefCountedMessage held, String publisher, long nowMillis) {
        Message message = held.message();
        BucketLimits limits = limits();
        // Messages that nobody takes must not keep out those that a member would.
        while (!admits(message, nowMillis)
                && setAside != null
                && setAside.backlog().first() != null
                && limits.queueOverflow() != QueueOverflow.REFUSE
                && !waiting.backlog().holdsReceipts()
                && limits.queueAdmits(0, 0, QueueEntry.queueBytes(message, 1))) {
            dropFirst(setAside, limits);
        }
        QueuedMessage entry = Loan.entryOf(held, policy.strategy().queueSlot(publisher, message.topic()));
        if (waiting.append(entry, nowMillis) && history != null) {
            history.record(entry, nowMillis);
        }
        touch();
    }

    /** Drops the message of a recalled loan that has ended without an acknowledgement. */
    void dropRecalled(QueuedMessage lent) {
        QueuedMessage sent = waiting.markSent(lent);
        waiting.recordRecalled(sent);
        waiting.drop(sent);
        waiting.reportRecalled(1);
    }

    /** Returns {@link #backlogs}, and that of the rewind. */
    List<GroupBacklog> allBacklogs() {
        return rewound == null
                ? backlogs()
                : Stream.concat(backlogs().stream(), Stream.of(rewound.backlog()))
                        .toList();
    }

    /** Puts a returned message at the front of the backlog that it came from, unless it is recalled. */
    void requeue(Loan loan) {
        if (loan.recalled) {
            dropRecalled(loan.entry());
            return;
        }
        GroupBacklog ahead = rewound != null && Loan.isRewound(loan.entry()) ? rewound.backlog() : front();
        (loan.setAside ? setAside() : ahead).putFirst(waiting.markSent(loan.entry()));
        reviewing |= loan.setAside;
    }

    /** Offers the messages that were set aside to the members again. */
    void reviewSetAside() {
        reviewing = setAside != null;
        touch();
    }

    /** Schedules {@link #finishBatch}. */
    void touch() {
        if (!touched) {
            touched = true;
            context.changed().add(this);
        }
    }

    void finishBatch(int lookahead, long nowMillis) {
        if (abandoned == null) {
            assign(lookahead, nowMillis);
        } else {
            abandoned.advance(nowMillis);
        }
        touched = false;
    }

    private void assign(int lookahead, long nowMillis) {
        waiting.backlog().requestRead();
        if (history != null && rewound != null && isRewinding()) {
            assignRewound(history, rewound, nowMillis);
        }
        if (!open || !loans.holders.hasCapacity() || waiting.awaitsReceipts()) {
            return;
        }
        if (reviewing || waiting.backlog().first() != null) {
            Assignment pass = new Assignment(this, context.outbox().admitsShared(), nowMillis);
            if (reviewing) {
                setAside().backlog().requestRead();
                reviewing = pass.run(setAside(), LOOKAHEAD);
            }
            if ((!reviewing || !keepsOrder()) && !isRewinding()) {
                pass.run(waiting, lookahead);
            }
        }
        if (!policy.strategy().isOrdered()
                && (isRewinding()
                        ? front().backlog().isEmpty()
                        : delayedAtFront(nowMillis) == waiting.backlog().size())) {
            loans.requestRecalls(view().busy);
        }
    }

    private void assignRewound(GroupHistory from, RewoundMessages messages, long nowMillis) {
        from.feed(nowMillis);
        while (open && loans.holders.hasCapacity() && !messages.isEmpty() && !(reviewing && keepsOrder())) {
            new Assignment(this, context.outbox().admitsShared(), nowMillis).run(messages.backlog(), LOOKAHEAD);
            if (!from.feed(nowMillis)) {
                break;
            }
        }
        if (!from.isRewinding() && messages.areAllBackingOff(nowMillis)) {
            messages.moveToBacklog();
        }
    }

    @Override
    public boolean isHeadDelayed(long nowMillis) {
        int delayed = delayedAtFront(nowMillis);
        return delayed < LOOKAHEAD && delayed == waiting.backlog().head().size();
    }

    /** Counts the first messages that wait for their retry. */
    private int delayedAtFront(long nowMillis) {
        EntryRing head = waiting.backlog().head();
        int delayed = 0;
        while (delayed < Math.min(head.size(), LOOKAHEAD)
                && isBackingOff(Objects.requireNonNull(head.at(delayed)), nowMillis)) {
            delayed++;
        }
        return delayed;
    }

    /** Returns the slots whose later messages must wait in the parts, or null if that may be all. */
    @Nullable
    BitSet pendingSlots(int scannedMax) {
        if (reviewing
                || isRewinding()
                || waiting.backlog().spilled() != null
                || waiting.backlog().size() > scannedMax) {
            return null;
        }
        BitSet slots = keepsOrder() ? loans.lentSlots() : new BitSet();
        waiting.backlog().forEachInMemory(entry -> {
            if (policy.strategy().isOrdered() || !Loan.hasFailureTime(entry)) {
                slots.set(Loan.slotOf(entry));
            }
        });
        return slots.get(Loan.ANY_KEY) ? null : slots;
    }

    /** Drops expired messages, and retries what the delivery budget has delayed. */
    void tick(long nowMillis) {
        for (GroupBacklog backlog : backlogs()) {
            if (backlog.earliestExpiryMillis() <= nowMillis) {
                backlog.expire(nowMillis);
            }
        }
        if (history != null) {
            history.tick(nowMillis);
        }
        loans.tick(nowMillis);
        reportWaits(nowMillis);
        if (loans.count() > 0 || !waiting.backlog().isEmpty() || reviewing || isRewinding() || abandoned != null) {
            touch();
        }
    }

    /** Notifies the members that have made no progress for a while of what they wait for. */
    private void reportWaits(long nowMillis) {
        long dueMillis = nowMillis - WAIT_REPORT_MILLIS;
        if (waitsReportedAtMillis > dueMillis
                || isRewinding()
                || waiting.backlog().isEmpty()
                || waiting.backlog().oldestPublishedAtMillis() > dueMillis
                || !loans.holders.hasCapacity()
                || !context.memory().hasFormat(ReplayedFormat.NAMED_WAITS)) {
            return;
        }
        waitsReportedAtMillis = nowMillis;
        new GroupWaits(this).find(nowMillis).forEach((holder, wait) -> {
            if (holder.progressAtMillis <= dueMillis) {
                holder.notifyWait = wait;
                context.grants().remind(holder, 0);
            }
        });
    }

    /** Returns whether any message waits, or may return from a connection or a transfer. */
    boolean hasMessages() {
        return !front().backlog().isEmpty()
                || backlogs().stream().anyMatch(each -> !each.backlog().isEmpty())
                || loans.holders.all().stream()
                        .flatMap(holder -> holder.loans.stream())
                        .anyMatch(loan -> loan.state != Loan.State.TRANSFERRED);
    }

    /** Stops lending, and starts to move the messages to the dead letters. */
    void abandon() {
        keepHistory(null);
        if (abandoned == null) {
            abandoned = new AbandonedBacklog(this, context, 0);
            touch();
        }
    }

    /** Drops and reports all messages, because no member is left to receive them. */
    void clear() {
        keepHistory(null);
        abandoned = null;
        loans.clear();
        backlogs().forEach(GroupBacklog::clearWaiting);
    }

    void delete() {
        clear();
        context.memory().add(-baseBytes(name().name()));
    }

    void write(QueueEncoder snapshot) {
        ByteWriter out = snapshot.out();
        policy.write(out);
        others.write(out);
        GroupDeclaration.write(declaration, out);
        boolean withRecalls = history != null && history.hasRecalls();
        out.u8((open ? OPEN : 0)
                | (abandoned == null ? 0 : ABANDONED)
                | (history == null ? 0 : HISTORY)
                | (withRecalls ? HISTORY_RECALLS : 0));
        if (abandoned != null) {
            out.varLong(abandoned.lastLetter);
        }
        out.bool(reviewing).bool(selective).bool(setAside != null);
        backlogs().forEach(backlog -> backlog.backlog().write(snapshot));
        loans.holders.write(snapshot);
        if (history != null && rewound != null) {
            history.write(snapshot);
            rewound.backlog().backlog().write(snapshot);
        }
    }

    void read(QueueDecoder snapshot) {
        ByteReader in = snapshot.in();
        policy = SharedPolicy.read(in);
        others = GroupSize.read(in);
        declaration = snapshot.format() >= ReplayedFormat.DECLARED_GROUPS ? GroupDeclaration.read(in) : null;
        int flags = in.u8();
        open = (flags & OPEN) != 0;
        abandoned = (flags & ABANDONED) == 0 ? null : new AbandonedBacklog(this, context, in.varLong());
        reviewing = in.bool();
        selective = in.bool();
        if (in.bool()) {
            setAside();
        }
        backlogs().forEach(backlog -> backlog.readWaiting(snapshot));
        loans.read(snapshot);
        if ((flags & HISTORY) != 0) {
            keepHistory(Objects.requireNonNull(declaration).history());
            Objects.requireNonNull(history).read(snapshot, (flags & HISTORY_RECALLS) != 0);
            Objects.requireNonNull(rewound).backlog().readWaiting(snapshot);
        }
    }

    /** Messages that were set aside are spilled and evicted like those of a group without connections. */
    private final class SetAsideOwner implements GroupBacklog.Owner {
        @Override
        public @Nullable GroupDeclaration declaration() {
            return declaration;
        }

        @Override
        public boolean isOffline() {
            return abandoned == null && (!reviewing || GroupQueue.this.isOffline());
        }

        @Override
        public int refillCount(long nextBytes) {
            return lendableCount(nextBytes); // also during a rewind, which may be waiting for the review
        }

        @Override
        public void loaded(long nowMillis) {
            reviewSetAside();
        }
    }
}
