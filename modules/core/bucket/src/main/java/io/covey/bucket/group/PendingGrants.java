package io.covey.bucket.group;

import io.covey.bucket.loan.LoanGrant;
import io.covey.protocol.Message;
import io.covey.routing.ShardAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

/** Collects the {@link LoanGrant}s of one batch, one per holder. */
final class PendingGrants {
    /** A batch's result includes no further messages above this size. Their shards fetch them. */
    private static final long BYTES_MAX = 1 << 20;

    private final List<LoanHolder> holders = new ArrayList<>();
    private final ArrayDeque<Loan> newest = new ArrayDeque<>();

    /** Notifies a holder of its next sequence. */
    void remind(LoanHolder holder, int flags) {
        send(holder, holder.nextSequence);
        holder.notifyFlags |= flags;
    }

    /** Sends a holder its messages from this sequence on. */
    void send(LoanHolder holder, long fromSequence) {
        if (holder.notifyFrom == Long.MAX_VALUE) {
            holders.add(holder);
        }
        holder.notifyFrom = Math.min(holder.notifyFrom, fromSequence);
    }

    /** @param sender the shard that gets the result. Other shards fetch large messages instead of having it relay them */
    List<LoanGrant> take(ShardAddress sender) {
        if (holders.isEmpty()) {
            return List.of();
        }
        List<LoanGrant> grants = new ArrayList<>(holders.size());
        long bytes = 0;
        for (LoanHolder holder : holders) {
            ShardAddress shard = holder.connection.shard();
            collectNewest(holder);
            long first = holder.nextSequence - newest.size();
            List<Message> messages = new ArrayList<>(newest.size());
            int[] tags = new int[newest.size()];
            for (Loan loan = newest.poll(); loan != null && bytes < BYTES_MAX; loan = newest.poll()) {
                Message message = loan.entry().held().message();
                if (Message.isLarge(message.payload()) && !shard.equals(sender)) {
                    break;
                }
                tags[messages.size()] = Loan.tagOf(loan.entry());
                messages.add(message);
                bytes += loan.bytes;
            }
            newest.clear();
            grants.add(new LoanGrant(
                    shard,
                    holder.connection.feed(),
                    first,
                    holder.nextSequence,
                    holder.notifyFlags,
                    messages,
                    tags.length == messages.size() ? tags : Arrays.copyOf(tags, messages.size()),
                    messages.isEmpty() ? holder.notifyWait : null,
                    holder.declaration == null ? null : holder.declaration.retries()));
            holder.notifyWait = null;
            holder.notifyFrom = Long.MAX_VALUE;
            holder.notifyFlags = 0;
        }
        holders.clear();
        return grants;
    }

    /** Finds the loans to send, without those that the same batch has taken back. */
    private void collectNewest(LoanHolder holder) {
        Iterator<Loan> loans = holder.loans.descendingIterator();
        for (long sequence = holder.nextSequence - 1; sequence >= holder.notifyFrom && loans.hasNext(); sequence--) {
            Loan loan = loans.next();
            if (loan.sequence != sequence || loan.state != Loan.State.LENT) {
                break;
            }
            newest.addFirst(loan);
        }
    }
}
