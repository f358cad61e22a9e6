package io.covey.bucket.group;

import io.covey.bucket.command.LeaseGrant;
import io.covey.protocol.Message;
import io.covey.routing.ShardAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

/** Collects the {@link LeaseGrant}s of one batch, one per holder. */
final class PendingGrants {
    /** A batch's result includes no further messages above this size. Their shards fetch them. */
    private static final long BYTES_MAX = 1 << 20;

    private final List<LeaseHolder> holders = new ArrayList<>();
    private final ArrayDeque<MessageLease> newest = new ArrayDeque<>();

    /** Notifies a holder of its next sequence. */
    void remind(LeaseHolder holder, int flags) {
        send(holder, holder.nextSequence);
        holder.notifyFlags |= flags;
    }

    /** Sends a holder its messages from this sequence on. */
    void send(LeaseHolder holder, long fromSequence) {
        if (holder.notifyFrom == Long.MAX_VALUE) {
            holders.add(holder);
        }
        holder.notifyFrom = Math.min(holder.notifyFrom, fromSequence);
    }

    /** @param sender the shard that gets the result. Other shards fetch large messages instead of having it relay them */
    List<LeaseGrant> take(ShardAddress sender) {
        if (holders.isEmpty()) {
            return List.of();
        }
        List<LeaseGrant> grants = new ArrayList<>(holders.size());
        long bytes = 0;
        for (LeaseHolder holder : holders) {
            ShardAddress shard = holder.connection.shard();
            collectNewest(holder);
            long first = holder.nextSequence - newest.size();
            List<Message> messages = new ArrayList<>(newest.size());
            int[] slots = new int[newest.size()];
            for (MessageLease lease = newest.poll(); lease != null && bytes < BYTES_MAX; lease = newest.poll()) {
                Message message = lease.entry().held().message();
                if (Message.isLarge(message.payload()) && !shard.equals(sender)) {
                    break;
                }
                slots[messages.size()] = lease.slot;
                messages.add(message);
                bytes += lease.bytes;
            }
            newest.clear();
            grants.add(new LeaseGrant(
                    shard,
                    holder.connection.feed(),
                    first,
                    holder.nextSequence,
                    holder.notifyFlags,
                    messages,
                    slots.length == messages.size() ? slots : Arrays.copyOf(slots, messages.size())));
            holder.notifyFrom = Long.MAX_VALUE;
            holder.notifyFlags = 0;
        }
        holders.clear();
        return grants;
    }

    /** Finds the leases to send, without those that the same batch has taken back. */
    private void collectNewest(LeaseHolder holder) {
        Iterator<MessageLease> leases = holder.leases.descendingIterator();
        for (long sequence = holder.nextSequence - 1; sequence >= holder.notifyFrom && leases.hasNext(); sequence--) {
            MessageLease lease = leases.next();
            if (lease.sequence != sequence || lease.state != MessageLease.State.LEASED) {
                break;
            }
            newest.addFirst(lease);
        }
    }
}
