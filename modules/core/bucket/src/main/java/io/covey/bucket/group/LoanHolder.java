package io.covey.bucket.group;

import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.loan.LoanReport;
import io.covey.bucket.model.DeliveryWait;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A connection that is attached to one queue of a group. Its capacity is its window minus the loans that it holds.
 * After the connection has closed, it remains while its session has messages whose keys must stay locked.
 */
final class LoanHolder {
    private static final int BYTES = 256;
    private static final int TOPIC_BYTES = 96;

    /** Stores {@link #expectsNoReturn} above the flags of a {@link LoanReport}. */
    private static final int NO_RETURN = 1 << 13;

    /** Stores {@link #withheld}. */
    private static final int WITHHELD = 1 << 14;

    final GroupCommand.Attachment connection;

    /** Ascending by sequence. */
    final ArrayDeque<Loan> loans = new ArrayDeque<>(1);

    long lentBytes;

    /** The number of loans that {@link #lentBytes} includes. */
    int accounted;

    long nextSequence = 1;

    /** See {@code DeliveryAccount}. */
    long progressAtMillis;

    // The values of the last LoanReport.
    int window;
    int flags;
    long received = 1;

    /** How many messages the connection has completed, for operators. */
    long completed;

    /** When the connection closed or, while it is {@link #withheld}, attached. */
    long closedAtMillis;

    /** Whether this QoS 0 member waits until the others have taken the backlog that it has found. */
    boolean withheld;

    /** Whether the session has already returned its messages, or has got another incarnation in a restore. */
    boolean expectsNoReturn;

    /** The first sequence after the last rejection. */
    long rejectedBelow;

    private Set<String> denied = Set.of();
    private long packetBytesMax = Long.MAX_VALUE;

    /** The list of {@link LoanHolders} that has this holder, or null. */
    @Nullable
    ArrayDeque<LoanHolder> listedIn;

    /** Whether an earlier connection of the client may still return messages, which must go first. Derived. */
    boolean awaitsPredecessor;

    /** Whether it has loans that are waiting to return, which a new one must not overtake. Derived. */
    boolean returning;

    /** The group's declaration, or null. Derived. */
    @Nullable
    GroupDeclaration declaration;

    // These only affect notifications, so they are not replicated.
    long notifyFrom = Long.MAX_VALUE;
    int notifyFlags;
    boolean recallRequested;
    boolean throttleReported;

    @Nullable
    DeliveryWait notifyWait;

    LoanHolder(GroupCommand.Attachment connection, int window) {
        this.connection = connection;
        this.window = window;
    }

    String clientId() {
        return connection.clientId();
    }

    boolean has(int flag) {
        return (flags & flag) != 0;
    }

    /** Returns whether the connection is open, subscribed, not {@link #withheld}, and able to acknowledge declared jobs. */
    boolean isActive() {
        return !withheld
                && !has(LoanReport.LEAVING | LoanReport.CLOSED)
                && (declaration == null || !has(LoanReport.AT_MOST_ONCE));
    }

    /** Returns whether later messages with the key of this loan must wait for it. */
    boolean locks(Loan loan) {
        return !loan.overdue && !has(LoanReport.OVERDUE);
    }

    boolean hasCapacity() {
        return isActive() && !returning && loans.size() < window;
    }

    /** Returns whether the connection has rejected a message. */
    boolean isRestricted() {
        return !denied.isEmpty() || packetBytesMax != Long.MAX_VALUE;
    }

    boolean hasSizeLimit() {
        return packetBytesMax != Long.MAX_VALUE;
    }

    boolean hasDeniedTopics() {
        return !denied.isEmpty();
    }

    /** Returns false if the client is known to lack the read right, or to reject the size [MQTT-3.1.2-25]. */
    boolean accepts(Message message) {
        return !isRestricted() || (message.packetBytesMax() <= packetBytesMax && !denied.contains(message.topic()));
    }

    boolean isChangedBy(LoanReport.Recall recall) {
        return recall.clearDenied() || !recall.denied().isEmpty() || recall.packetBytesMax() != packetBytesMax;
    }

    /** Records what the connection cannot take, and returns by how much {@link #bytes} has grown. */
    long restrict(LoanReport.Recall recall) {
        long added = 0;
        rejectedBelow = nextSequence;
        packetBytesMax = recall.packetBytesMax();
        if (recall.clearDenied()) {
            added -= deniedBytes();
            denied = Set.of();
        }
        for (String topic : recall.denied()) {
            denied = denied.isEmpty() ? new LinkedHashSet<>() : denied;
            added += denied.add(topic) ? bytesOf(topic) : 0;
        }
        return added;
    }

    boolean isTransferring() {
        for (Loan loan : loans) {
            if (loan.state == Loan.State.TRANSFERRING) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the connection has yet to recall a message that follows a returned one of its key. */
    boolean awaitsRecall() {
        BitSet returned = new BitSet();
        for (Loan loan : loans) {
            if (loan.state == Loan.State.RETURNED) {
                returned.set(loan.slot);
            } else if (loan.entry != null && returned.get(loan.slot)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the loan with this sequence, or null. Clients acknowledge in order, so it is near the front. */
    @Nullable
    Loan find(long sequence) {
        for (Loan loan : loans) {
            if (loan.sequence >= sequence) {
                return loan.sequence == sequence ? loan : null;
            }
        }
        return null;
    }

    /** Returns the estimated size without the messages. */
    long bytes() {
        return BYTES + 2L * clientId().length() + deniedBytes();
    }

    private long deniedBytes() {
        return denied.stream().mapToLong(LoanHolder::bytesOf).sum();
    }

    private static long bytesOf(String topic) {
        return TOPIC_BYTES + 2L * topic.length();
    }

    void write(QueueEncoder snapshot) {
        ByteWriter out = snapshot.out();
        connection.write(out);
        out.varInt(window)
                .varInt(flags | (expectsNoReturn ? NO_RETURN : 0) | (withheld ? WITHHELD : 0))
                .varLong(nextSequence)
                .varLong(received);
        out.varLong(completed).varLong(closedAtMillis).varLong(packetBytesMax).varLong(rejectedBelow);
        ListCodec.write(List.copyOf(denied), ByteWriter::string, out);
        out.varLong(progressAtMillis);
        out.varInt(loans.size());
        loans.forEach(loan -> loan.write(snapshot));
    }

    static LoanHolder read(QueueDecoder snapshot) {
        ByteReader in = snapshot.in();
        LoanHolder holder = new LoanHolder(GroupCommand.Attachment.read(in), in.varInt());
        int flags = in.varInt();
        holder.flags = flags & ~(NO_RETURN | WITHHELD);
        holder.withheld = (flags & WITHHELD) != 0;
        holder.expectsNoReturn = (flags & NO_RETURN) != 0;
        holder.nextSequence = in.varLong();
        holder.received = in.varLong();
        holder.completed = in.varLong();
        holder.closedAtMillis = in.varLong();
        holder.packetBytesMax = in.varLong();
        holder.rejectedBelow = in.varLong();
        List<String> topics = ListCodec.read(in, ByteReader::string);
        holder.denied = topics.isEmpty() ? Set.of() : new LinkedHashSet<>(topics);
        holder.progressAtMillis = snapshot.format() >= ReplayedFormat.STALLED_CONSUMERS ? in.varLong() : 0;
        for (int i = ListCodec.count(in); i > 0; i--) {
            holder.loans.add(Loan.read(snapshot));
            holder.returning |= holder.loans.getLast().state == Loan.State.RETURNED;
        }
        return holder;
    }
}
