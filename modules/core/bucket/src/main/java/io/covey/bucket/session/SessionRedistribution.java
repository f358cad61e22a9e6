package io.covey.bucket.session;

import io.covey.bucket.broadcast.Audience;
import io.covey.bucket.broadcast.BroadcastReader;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.Result;
import io.covey.bucket.deduplication.InFlightPublishes;
import io.covey.bucket.model.PartitionCountChange;
import io.covey.bucket.model.Partitions;
import io.covey.bucket.queue.FragmentSection;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.seen.LastConnections;
import io.covey.protocol.ListCodec;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/** Moves sessions to the partitions of another partition count. */
public final class SessionRedistribution {
    private SessionRedistribution() {}

    /** Wakes and returns all sessions, whose runs, audiences and incarnations are about to be renumbered. */
    public static List<SessionState> wakeAll(SessionTable sessions) {
        return sessions.store()
                .byAge()
                .after(0)
                .mapToObj(sessions.store()::wake)
                .toList();
    }

    /** Records the QoS 2 publishes that the sessions' clients may retry. */
    public static void scan(SessionTable sessions, PartitionCountChange change, InFlightPublishes inFlight) {
        sessions.store().scan().forEach(session -> scan(session, change, inFlight));
    }

    private static void scan(SessionState session, PartitionCountChange change, InFlightPublishes inFlight) {
        DurableState durable = session.durable();
        String id = session.clientId();
        for (Result.PendingPubrel pending : durable == null
                ? List.<Result.PendingPubrel>of()
                : durable.receipts().list()) {
            if (pending.number() == Result.PendingPubrel.IMPORTED) {
                continue;
            }
            inFlight.add(
                    DeduplicationId.ofClient(id, session.incarnation(), pending.number(), 0),
                    DeduplicationId.ofClient(id, change.incarnation(id, session.incarnation()), pending.number(), 0),
                    InFlightPublishes.ANY_PARTITION);
        }
    }

    /** Returns the new partitions of the sessions for which each audience has messages. */
    public static Map<Audience, Set<Integer>> audienceTargets(SessionTable sessions, PartitionCountChange change) {
        Map<Audience, Set<Integer>> targets = new HashMap<>();
        for (SessionState session : wakeAll(sessions)) {
            DurableState durable = session.durable();
            BroadcastReader reader = durable == null ? null : BroadcastReader.of(durable.queue());
            for (Audience audience : reader == null ? List.<Audience>of() : reader.sources()) {
                targets.computeIfAbsent(audience, first -> new TreeSet<>())
                        .add(Partitions.ofClient(session.clientId(), change.after()));
            }
        }
        return targets;
    }

    /** Takes all sessions out of their audiences, and groups the logs by the new partitions that need them. */
    public static FragmentSection<?> splitAudiences(
            SessionTable sessions, PartitionCountChange change, LongSupplier newIds) {
        for (SessionState session : wakeAll(sessions)) {
            DurableState durable = session.durable();
            if (durable != null) {
                sessions.membership().leave(durable);
            }
        }
        return sessions.audiences().split(audienceTargets(sessions, change), newIds);
    }

    /** Renumbers the sessions, and groups them by their new partitions. */
    public static FragmentSection<?> split(SessionTable sessions, PartitionCountChange change) {
        FragmentSection<SessionState> section = new FragmentSection<>(SessionSnapshot::writeSession);
        for (SessionState session : wakeAll(sessions)) {
            session.renumber(change.incarnation(session.clientId(), session.incarnation()));
            section.add(Partitions.ofClient(session.clientId(), change.after()), session);
        }
        return section;
    }

    /** Reads a section from {@link #split}, and returns the sessions for {@link #merge}. */
    public static List<SessionState> read(SessionTable sessions, QueueDecoder section) {
        return ListCodec.read(section.in(), in -> sessions.store().snapshots().readSession(section));
    }

    /** Adds the sessions of all fragments to the table, in the order of their incarnations. */
    public static void merge(SessionTable sessions, List<SessionState> read) {
        read.stream()
                .sorted(Comparator.comparingLong(SessionState::incarnation))
                .forEach(sessions::add);
    }

    /** Takes the last connections out of the sessions, and groups them by their new partitions. */
    public static FragmentSection<?> splitConnections(SessionTable sessions, PartitionCountChange change) {
        return sessions.lastConnections().split(wakeAll(sessions), change.after());
    }

    /** Adds the last connections of all fragments. Call it after {@link #merge}. */
    public static void mergeConnections(SessionTable sessions, List<LastConnections.Moved> read) {
        for (LastConnections.Moved moved : read) {
            SessionState session = sessions.find(moved.clientId());
            sessions.lastConnections().merge(moved, session);
            if (session != null) {
                sessions.update(session);
            }
        }
    }
}
