package io.covey.bucket.legacy;

import io.covey.bucket.model.SharedStrategy;
import io.covey.bucket.queue.EntryRing;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides which waiting messages of an ordered group go to which members (ADR 0024). A message is skipped if its member
 * is busy or its key slot is locked, and then so are all later messages of that slot.
 */
final class RoundPlanner {
    /** How many waiting messages are examined. Behind that many for busy members, the other members wait too. */
    static final int LOOKAHEAD = 1_024;

    /**
     * The slot of a message whose key is unknown, because it came back from a session or was queued under another
     * strategy. It may have any key, so no message may overtake it.
     */
    static final int ANY_KEY = SharedStrategy.SLOTS;

    /** A round is closed at this size, so that one batch's result can list it. */
    private static final long ROUND_BYTES_MAX = 1 << 20;

    /** A cache of the member for each slot, valid for {@link #candidates}. */
    private final @Nullable SharedMember[] owners = new @Nullable SharedMember[ANY_KEY + 1];

    private List<SharedMember> candidates = List.of();

    /** The messages of one new round. */
    static final class Plan {
        final List<QueuedMessage> entries = new ArrayList<>();
        final BitSet slots = new BitSet();
        private long bytes;
    }

    /** Returns an entry's slot, which a group's queue stores in place of Subscription Identifiers. */
    static int slotOf(QueuedMessage entry) {
        return entry.subscriptionIds().length == 0 ? ANY_KEY : entry.subscriptionIds()[0];
    }

    /**
     * Plans a round for each member that has none.
     *
     * @param taken receives the positions of the planned entries in the queue's head
     */
    Map<SharedMember, Plan> plan(SharedGroup group, Map<String, SharedRound> rounds, BitSet taken) {
        Map<SharedMember, Plan> plans = new LinkedHashMap<>();
        updateCandidates(group.members());
        BitSet locked = new BitSet();
        rounds.values().forEach(round -> locked.or(round.slots));
        if (locked.get(ANY_KEY) || candidates.stream().allMatch(member -> rounds.containsKey(member.clientId))) {
            return plans;
        }
        EntryRing head = group.backlog().head();
        @Nullable SharedMember[] planned = null;
        for (int position = 0; position < Math.min(head.size(), LOOKAHEAD); position++) {
            QueuedMessage entry = Objects.requireNonNull(head.at(position));
            int slot = slotOf(entry);
            if (slot != ANY_KEY && (locked.get(ANY_KEY) || planned != null && planned[ANY_KEY] != null)) {
                break;
            }
            if (locked.get(slot)) {
                continue;
            }
            SharedMember member = memberFor(slot, entry.held().message(), group.strategy());
            SharedMember earlier = planned == null ? null : planned[slot];
            if (rounds.containsKey(member.clientId)
                    || earlier != null && earlier != member
                    || !hasSpace(member, plans.get(member))) {
                locked.set(slot);
                continue;
            }
            planned = planned == null ? new @Nullable SharedMember[ANY_KEY + 1] : planned;
            planned[slot] = member;
            Plan plan = plans.computeIfAbsent(member, first -> new Plan());
            plan.entries.add(entry);
            plan.slots.set(slot);
            plan.bytes += entry.queueBytes();
            taken.set(position);
        }
        return plans;
    }

    private static boolean hasSpace(SharedMember member, @Nullable Plan plan) {
        return plan == null ? member.space() > 0 : plan.entries.size() < member.space() && plan.bytes < ROUND_BYTES_MAX;
    }

    /** Selects the connected members. Overdue ones are used only if there are no others. */
    private void updateCandidates(Collection<SharedMember> members) {
        List<SharedMember> connected =
                members.stream().filter(member -> member.shard != null).toList();
        List<SharedMember> timely =
                connected.stream().filter(member -> !member.overdue).toList();
        List<SharedMember> now = timely.isEmpty() ? connected : timely;
        if (!now.equals(candidates)) {
            candidates = now;
            Arrays.fill(owners, null);
        }
    }

    private SharedMember memberFor(int slot, Message message, SharedStrategy strategy) {
        SharedMember owner = strategy == SharedStrategy.STICKY ? candidates.get(0) : owners[slot];
        if (owner == null) {
            owner = best(candidates, slot);
            owners[slot] = owner;
        }
        if (owner.accepts(message)) {
            return owner;
        }
        List<SharedMember> accepting =
                candidates.stream().filter(member -> member.accepts(message)).toList();
        return accepting.isEmpty() ? owner : best(accepting, slot);
    }

    private static SharedMember best(List<SharedMember> members, int slot) {
        SharedMember best = members.get(0);
        for (SharedMember member : members) {
            if (SharedStrategy.weight(member.clientId.hashCode(), slot)
                    > SharedStrategy.weight(best.clientId.hashCode(), slot)) {
                best = member;
            }
        }
        return best;
    }
}
