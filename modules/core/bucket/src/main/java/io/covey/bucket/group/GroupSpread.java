package io.covey.bucket.group;

import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.GroupUpdate;
import io.covey.bucket.command.GroupUpdate.EndedSession;
import io.covey.bucket.deduplication.DeduplicationTable;
import io.covey.bucket.history.GroupHistory;
import io.covey.bucket.loan.LoanGrant;
import io.covey.bucket.loan.LoanReport;
import io.covey.bucket.model.GroupLayout;
import io.covey.bucket.model.GroupSize;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.rewind.HistoryShare;
import io.covey.bucket.rewind.HistoryStatus;
import io.covey.bucket.share.LimitShares;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Spreads a group over its parts, and keeps them configured (ADR 0008). The parts are created first. Then the home queue
 * is sealed, and redirects all appends. A part is opened when the home queue has no older messages of its keys.
 */
final class GroupSpread {
    /** The lookahead of a sealed home queue. It covers what arrives while the parts are being created. */
    static final int SEALED_LOOKAHEAD = 16_384;

    /** The default stall timeout. A round-robin policy has none. */
    private static final int ACCESS_WAIT_MILLIS = 30_000;

    /** The interval between the Ticks of a bucket that has groups. */
    private static final int TICK_MILLIS = 500;

    private static final int BYTES = 8_192;

    /** Bounds {@link #ended} to about 2,000 sessions. The keys of further ones stay locked until the stall timeout. */
    private static final int ENDED_BYTES_MAX = 256 << 10;

    // The flags of a snapshot.
    private static final int SEALED = 1;
    private static final int HAS_ENDED = 2;
    private static final int HAS_HISTORY = 4;

    final GroupLayout layout;
    private final GroupQueue home;
    private final GroupContext context;
    private final List<PartState> parts = new ArrayList<>();

    /** The unfinished publishes that the home queue had when it was sealed; null until then [exactly once]. */
    private @Nullable DeduplicationTable sealedOrigins;

    /** How many Ticks the parts have waited for messages of the home queue that the connected members reject. */
    private int accessTicks;

    /** The ended sessions whose keys the parts may still have locked. */
    private final List<EndedSession> ended = new ArrayList<>();

    private long endedBytes;

    /** What the home knows of one part. */
    private static final class PartState {
        private boolean open;
        private GroupSize size = GroupSize.EMPTY;
        private GroupSize others = GroupSize.EMPTY;
        private HistoryStatus history = HistoryStatus.NONE;
        private long otherHistoryBytes;

        // The last configuration, and the outbox number of the last update.
        private @Nullable GroupUpdate sent;
        private long number;
    }

    GroupSpread(GroupLayout layout, GroupQueue home, GroupContext context) {
        this.layout = layout;
        this.home = home;
        this.context = context;
        for (int i = 0; i < GroupLayout.PARTS; i++) {
            parts.add(new PartState());
        }
        context.memory().add(BYTES);
    }

    boolean isSealed() {
        return sealedOrigins != null;
    }

    @Nullable
    DeduplicationTable sealedOrigins() {
        return sealedOrigins;
    }

    /** Returns whether an earlier attempt of a publish went into the home queue. */
    boolean wasQueuedAtHome(@Nullable DeduplicationId origin) {
        return origin != null
                && sealedOrigins != null
                && (sealedOrigins.isDuplicate(origin)
                        || sealedOrigins.former().groupHas(origin, home.name().name()));
    }

    /** Takes the next steps, and sends each part what has changed. */
    void advance(DeduplicationTable bucketOrigins) {
        if (!isSealed() && parts.stream().allMatch(part -> part.sent != null && !context.isPending(part.number))) {
            sealedOrigins = bucketOrigins.copyUnfinished();
            announce();
        }
        if (isSealed() && parts.stream().anyMatch(part -> !part.open)) {
            openParts();
        }
        for (int i = 0; i < parts.size(); i++) {
            PartState part = parts.get(i);
            GroupUpdate update = new GroupUpdate.Configure(
                    nameOf(i), layout, home.policy(), part.open, part.others, home.declaration(), shareOf(part));
            if (!update.equals(part.sent) && !context.isPending(part.number)) {
                part.sent = update;
                part.number = context.send(update);
            }
        }
    }

    private HistoryShare shareOf(PartState part) {
        GroupHistory history = home.history();
        return history == null ? HistoryShare.NONE : new HistoryShare(part.otherHistoryBytes, history.lastRewind());
    }

    /** Makes the parts wait for a rewind of the home queue, whose history has the older messages of each key. */
    void closeParts() {
        parts.forEach(part -> part.open = false);
    }

    HistoryStatus historyStatus() {
        HistoryStatus sum = home.historyStatus();
        for (PartState part : parts) {
            sum = sum.plus(part.history);
        }
        return sum;
    }

    private QueueName nameOf(int index) {
        return QueueName.ofGroup(home.name().name(), index + 1);
    }

    private void openParts() {
        BitSet slots = home.pendingSlots(SEALED_LOOKAHEAD);
        if (slots != null && (accessTicks >= accessTicksMax() || !home.awaitsAccess())) {
            BitSet blocked = new BitSet();
            slots.stream().forEach(slot -> blocked.set(GroupLayout.partOfSlot(slot) - 1));
            for (int i = 0; i < parts.size(); i++) {
                parts.get(i).open |= !blocked.get(i);
            }
        }
    }

    private int accessTicksMax() {
        return (home.policy().strategy().isOrdered() ? home.policy().stallMillis() : ACCESS_WAIT_MILLIS) / TICK_MILLIS;
    }

    private void announce() {
        home.loans.holders.all().forEach(this::announce);
    }

    /** Makes a connection attach to the parts, unless it has. */
    void announce(LoanHolder holder) {
        if (isSealed() && holder.isActive() && !holder.has(LoanReport.SPREAD)) {
            context.grants().remind(holder, LoanGrant.SPREAD);
        }
    }

    /** Records a session that has returned its messages to the home queue. */
    void sessionLeft(EndedSession session) {
        if (isSealed() && home.policy().strategy().isOrdered() && endedBytes < ENDED_BYTES_MAX) {
            addEnded(session);
        }
    }

    private void addEnded(EndedSession session) {
        ended.add(session);
        endedBytes += session.bytes();
        context.memory().add(session.bytes());
    }

    /** Unlocks the keys of ended sessions, once no message of the parts can overtake those that they returned. */
    private void unlockEnded() { // [MQTT-4.6.0-6]
        // A part ignores an update that a later one has overtaken, so only one may be pending.
        if (ended.isEmpty()
                || parts.stream().anyMatch(part -> context.isPending(part.number))
                || home.pendingSlots(SEALED_LOOKAHEAD) == null) {
            return;
        }
        List<EndedSession> sessions = List.copyOf(ended);
        for (int i = 0; i < parts.size(); i++) {
            parts.get(i).number = context.send(new GroupUpdate.Unlock(nameOf(i), sessions));
        }
        ended.clear();
        context.memory().add(-endedBytes);
        endedBytes = 0;
    }

    void reported(GroupUpdate.Size report) {
        if (report.layout().equals(layout)) {
            parts.get(report.part().part() - 1).size = report.size();
            parts.get(report.part().part() - 1).history = report.history();
        }
    }

    /** Returns the contents of the home queue and all parts. */
    GroupSize size() {
        return parts.stream().map(part -> part.size).reduce(home.size(), GroupSize::plus);
    }

    /** Returns the contents of the home queue, followed by those of each part. */
    List<GroupSize> sizes() {
        return Stream.concat(Stream.of(home.size()), parts.stream().map(part -> part.size))
                .toList();
    }

    /** Divides the group's limits among its queues. */
    void tick(long nowMillis) {
        if (!home.awaitsAccess()) {
            accessTicks = 0;
        } else if (home.isSetAsideRejected()) { // otherwise, opening the parts would only reorder [MQTT-4.6.0-6]
            accessTicks = Math.min(accessTicksMax(), accessTicks + 1);
        }
        LimitShares shares = new LimitShares(sizes(), home.limits(), nowMillis);
        parts.forEach(part -> part.others = shares.othersOf(part.size));
        home.setOthers(shares.othersOf(home.size()));
        divideHistory(nowMillis);
        unlockEnded();
        announce();
        home.touch();
    }

    private void divideHistory(long nowMillis) {
        GroupHistory history = home.history();
        if (history == null) {
            parts.forEach(part -> {
                part.history = HistoryStatus.NONE;
                part.otherHistoryBytes = 0;
            });
            return;
        }
        GroupSize own = history.status().size();
        LimitShares shares = new LimitShares(
                Stream.concat(Stream.of(own), parts.stream().map(part -> part.history.size()))
                        .toList(),
                home.limits().withQueues(Integer.MAX_VALUE, history.bytesMax(), QueueOverflow.DROP_OLDEST),
                nowMillis);
        parts.forEach(part ->
                part.otherHistoryBytes = shares.othersOf(part.history.size()).bytes());
        history.setOtherBytes(shares.othersOf(own).bytes());
    }

    /** Sends all updates again, after a change of the partition count. */
    void resetUpdates() {
        for (PartState part : parts) {
            part.sent = null;
            part.number = 0;
            part.history = HistoryStatus.NONE;
            part.size = GroupSize.EMPTY;
        }
    }

    /** Deletes the parts. */
    void delete(boolean keepsMessages) {
        for (int i = 0; i < parts.size(); i++) {
            context.send(new GroupUpdate.Delete(nameOf(i), keepsMessages));
        }
        if (sealedOrigins != null) {
            sealedOrigins.clear();
        }
        home.setOthers(GroupSize.EMPTY);
        context.memory().add(-BYTES - endedBytes);
    }

    void write(ByteWriter out) {
        layout.write(out);
        out.varInt(accessTicks);
        for (PartState part : parts) {
            part.size.write(out);
            part.others.write(out);
            out.bool(part.open).varLong(part.number).bool(part.sent != null);
            if (part.sent != null) {
                part.sent.write(out);
            }
        }
        boolean hasHistory =
                parts.stream().anyMatch(part -> !part.history.equals(HistoryStatus.NONE) || part.otherHistoryBytes > 0);
        out.u8((isSealed() ? SEALED : 0) | (ended.isEmpty() ? 0 : HAS_ENDED) | (hasHistory ? HAS_HISTORY : 0));
        if (hasHistory) {
            parts.forEach(part -> part.history.write(out.varLong(part.otherHistoryBytes)));
        }
        if (!ended.isEmpty()) {
            ListCodec.write(ended, EndedSession::write, out);
        }
        if (sealedOrigins != null) {
            sealedOrigins.writeSnapshot(out);
        }
    }

    static GroupSpread read(ByteReader in, GroupQueue home, GroupContext context) {
        GroupSpread spread = new GroupSpread(GroupLayout.read(in), home, context);
        spread.accessTicks = in.varInt();
        for (PartState part : spread.parts) {
            part.size = GroupSize.read(in);
            part.others = GroupSize.read(in);
            part.open = in.bool();
            part.number = in.varLong();
            part.sent = in.bool() ? GroupUpdate.read(in) : null;
        }
        int flags = in.u8();
        if ((flags & HAS_HISTORY) != 0) {
            for (PartState part : spread.parts) {
                part.otherHistoryBytes = in.varLong();
                part.history = HistoryStatus.read(in);
            }
        }
        if ((flags & HAS_ENDED) != 0) {
            ListCodec.read(in, EndedSession::read).forEach(spread::addEnded);
        }
        if ((flags & SEALED) != 0) {
            spread.sealedOrigins = new DeduplicationTable(context.memory());
            spread.sealedOrigins.readSnapshot(in);
        }
        return spread;
    }
}
