package io.covey.bucket.group;

import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.loan.LoanReport;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.routing.ShardAddress;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The connections that are attached to one queue of a group, and the order in which they get messages. */
final class LoanHolders {
    /** In the order of attachment. */
    private final Map<Key, LoanHolder> all = new LinkedHashMap<>(2);

    // The holders with capacity, in round-robin order.
    final ArrayDeque<LoanHolder> idle = new ArrayDeque<>(1);
    final ArrayDeque<LoanHolder> busy = new ArrayDeque<>(1);

    /** Null after a change. */
    private @Nullable View view;

    private record Key(ShardAddress shard, long feed) {
        static Key of(LoanHolder holder) {
            return new Key(holder.connection.shard(), holder.connection.feed());
        }
    }

    /** What is derived from all holders. It is computed once for all the changes of a batch. */
    static final class View {
        /** The open, subscribed connections. */
        final List<LoanHolder> active;

        /** Those that own keys, in the order of their slots. Overdue ones are used only if there are no others. */
        final List<LoanHolder> owners;

        final List<LoanHolder> busy;
        final boolean restricted;

        /** Whether all active connections are of one client, as during a takeover. */
        final boolean oneClient;

        /** Whether every loan is known to be with the owner of its slot, so that no lock has to be checked. */
        boolean keysWithOwners;

        private View(Collection<LoanHolder> holders, boolean byAge) {
            active = holders.stream().filter(LoanHolder::isActive).toList();
            List<LoanHolder> timely = active.stream()
                    .filter(each -> !each.has(LoanReport.OVERDUE))
                    .toList();
            List<LoanHolder> eligible = timely.isEmpty() ? active : timely;
            owners = byAge
                    ? eligible
                    : eligible.stream()
                            .sorted(Comparator.comparing(LoanHolder::clientId))
                            .toList();
            busy = active.stream().filter(each -> each.has(LoanReport.BUSY)).toList();
            oneClient = active.stream()
                            .map(LoanHolder::clientId)
                            .distinct()
                            .limit(2)
                            .count()
                    <= 1;
            restricted = active.stream().anyMatch(LoanHolder::isRestricted);
        }
    }

    Collection<LoanHolder> all() {
        return all.values();
    }

    @Nullable
    LoanHolder find(ShardAddress shard, long feed) {
        return all.get(new Key(shard, feed));
    }

    /** Returns whether a later connection of the same session is open. */
    boolean hasSuccessorOf(GroupCommand.Attachment connection) {
        for (LoanHolder each : all()) {
            if (each.connection.epoch() > connection.epoch()
                    && each.connection.incarnation() == connection.incarnation()
                    && each.clientId().equals(connection.clientId())
                    && !each.has(LoanReport.CLOSED)) {
                return true;
            }
        }
        return false;
    }

    void add(LoanHolder holder) {
        all.put(Key.of(holder), holder);
        changed();
    }

    /** Removes a holder that is closed. */
    void remove(LoanHolder holder) {
        all.remove(Key.of(holder));
        changed();
    }

    /** Discards the view, after a change of the flags or restrictions of a holder, or of the strategy. */
    void changed() {
        view = null;
    }

    boolean hasCapacity() {
        return !idle.isEmpty() || !busy.isEmpty();
    }

    /** Moves a holder into the list for its capacity and flags, unless it is there. */
    void relist(LoanHolder holder) {
        ArrayDeque<LoanHolder> wanted = !holder.hasCapacity() ? null : holder.has(LoanReport.BUSY) ? busy : idle;
        if (wanted != holder.listedIn) {
            unlist(holder);
            holder.listedIn = wanted;
            if (wanted != null) {
                wanted.add(holder);
            }
        }
    }

    /** Moves the round robin to an arbitrary position. */
    void skipTurns(long turns) {
        for (int i = idle.isEmpty() ? 0 : Math.floorMod(turns, idle.size()); i > 0; i--) {
            idle.add(idle.remove());
        }
    }

    /** Ends a holder's turn. */
    void moveToEnd(LoanHolder holder) {
        unlist(holder);
        relist(holder);
    }

    private static void unlist(LoanHolder holder) {
        ArrayDeque<LoanHolder> list = holder.listedIn;
        if (list != null && list.peekLast() == holder) {
            list.removeLast();
        } else if (list != null) {
            list.remove(holder);
        }
        holder.listedIn = null;
    }

    /** @param byAge whether the owners are in the order of attachment, instead of one on which all parts agree */
    View view(boolean byAge) {
        if (view == null) {
            markSuccessors();
            view = new View(all(), byAge);
        }
        return view;
    }

    /** Returns {@link View#owners} without caching a view. */
    List<LoanHolder> owners(boolean byAge) {
        return new View(all(), byAge).owners;
    }

    private void markSuccessors() {
        Map<String, Long> lowestEpochs = new HashMap<>();
        for (LoanHolder each : all()) {
            if (!each.has(LoanReport.CLOSED) || each.isTransferring()) {
                lowestEpochs.merge(each.clientId(), each.connection.epoch(), Math::min);
            }
        }
        for (LoanHolder each : all()) {
            each.awaitsPredecessor =
                    lowestEpochs.getOrDefault(each.clientId(), Long.MAX_VALUE) < each.connection.epoch();
        }
    }

    void write(QueueEncoder snapshot) {
        ByteWriter out = snapshot.out().varInt(all.size());
        all().forEach(holder -> holder.write(snapshot));
        out.varInt(idle.size() + busy.size());
        Stream.concat(idle.stream(), busy.stream()).forEach(holder -> {
            holder.connection.shard().write(out);
            out.varLong(holder.connection.feed());
        });
    }

    void read(QueueDecoder snapshot) {
        ByteReader in = snapshot.in();
        for (int i = ListCodec.count(in); i > 0; i--) {
            add(LoanHolder.read(snapshot));
        }
        for (int i = ListCodec.count(in); i > 0; i--) {
            relist(Objects.requireNonNull(find(ShardAddress.read(in), in.varLong())));
        }
    }
}
