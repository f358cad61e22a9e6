package io.covey.bucket.group;

import io.covey.bucket.command.LeaseReport;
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
final class LeaseHolders {
    /** In the order of attachment. */
    private final Map<Key, LeaseHolder> all = new LinkedHashMap<>(2);

    // The holders with capacity, in round-robin order.
    final ArrayDeque<LeaseHolder> idle = new ArrayDeque<>(1);
    final ArrayDeque<LeaseHolder> busy = new ArrayDeque<>(1);

    /** Null after a change. */
    private @Nullable View view;

    private record Key(ShardAddress shard, long feed) {
        static Key of(LeaseHolder holder) {
            return new Key(holder.connection.shard(), holder.connection.feed());
        }
    }

    /** What is derived from all holders. It is computed once for all the changes of a batch. */
    static final class View {
        /** The open, subscribed connections. */
        final List<LeaseHolder> active;

        /** Those that own keys, in the order of their slots. Overdue ones are used only if there are no others. */
        final List<LeaseHolder> owners;

        final List<LeaseHolder> busy;
        final boolean restricted;

        /** Whether all active connections are of one client, as during a takeover. */
        final boolean oneClient;

        /** Whether every lease is known to be with the owner of its slot, so that no lock has to be checked. */
        boolean keysWithOwners;

        private View(Collection<LeaseHolder> holders, boolean byAge) {
            active = holders.stream().filter(LeaseHolder::isActive).toList();
            List<LeaseHolder> timely = active.stream()
                    .filter(each -> !each.has(LeaseReport.OVERDUE))
                    .toList();
            List<LeaseHolder> eligible = timely.isEmpty() ? active : timely;
            owners = byAge
                    ? eligible
                    : eligible.stream()
                            .sorted(Comparator.comparing(LeaseHolder::clientId))
                            .toList();
            busy = active.stream().filter(each -> each.has(LeaseReport.BUSY)).toList();
            oneClient = active.stream()
                            .map(LeaseHolder::clientId)
                            .distinct()
                            .limit(2)
                            .count()
                    <= 1;
            restricted = active.stream().anyMatch(LeaseHolder::isRestricted);
        }
    }

    Collection<LeaseHolder> all() {
        return all.values();
    }

    @Nullable
    LeaseHolder find(ShardAddress shard, long feed) {
        return all.get(new Key(shard, feed));
    }

    void add(LeaseHolder holder) {
        all.put(Key.of(holder), holder);
        changed();
    }

    /** Removes a holder that is closed. */
    void remove(LeaseHolder holder) {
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
    void relist(LeaseHolder holder) {
        ArrayDeque<LeaseHolder> wanted = !holder.hasCapacity() ? null : holder.has(LeaseReport.BUSY) ? busy : idle;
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
    void moveToEnd(LeaseHolder holder) {
        unlist(holder);
        relist(holder);
    }

    private static void unlist(LeaseHolder holder) {
        ArrayDeque<LeaseHolder> list = holder.listedIn;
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
    List<LeaseHolder> owners(boolean byAge) {
        return new View(all(), byAge).owners;
    }

    private void markSuccessors() {
        Map<String, Long> lowestEpochs = new HashMap<>();
        for (LeaseHolder each : all()) {
            if (!each.has(LeaseReport.CLOSED) || each.isTransferring()) {
                lowestEpochs.merge(each.clientId(), each.connection.epoch(), Math::min);
            }
        }
        for (LeaseHolder each : all()) {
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
            add(LeaseHolder.read(snapshot));
        }
        for (int i = ListCodec.count(in); i > 0; i--) {
            relist(Objects.requireNonNull(find(ShardAddress.read(in), in.varLong())));
        }
    }
}
