package io.covey.bucket;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Lists;
import java.util.List;
import java.util.Locale;

/**
 * The criteria of a session search. A session must meet all of them.
 *
 * @param clientIds a client id pattern in which {@code *} matches any characters
 * @param only the client ids to restrict the search to, or empty for all
 * @param queued whether the session must have waiting messages
 * @param dropped whether the queue must have dropped messages because of a limit
 * @param absentMillisMin the minimum offline time, used with {@link Presence#AWAY}
 */
public record SessionFilter(
        String clientIds, List<String> only, Presence presence, boolean queued, boolean dropped, long absentMillisMin) {
    /** Selects sessions by connection state. The ordinals are serialized, so do not reorder the constants. */
    public enum Presence {
        ANY,
        CONNECTED,
        AWAY;

        private static final Presence[] ALL = values();

        /** Returns the constant's name in lower case. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public SessionFilter {
        only = List.copyOf(only);
    }

    /** Returns a copy of this filter that is restricted to the given client ids. */
    public SessionFilter among(List<String> ids) {
        return new SessionFilter(clientIds, ids, presence, queued, dropped, absentMillisMin);
    }

    boolean includes(SessionState session, long nowMillis) {
        DurableState durable = session.durable();
        boolean connected = session.owner() != null;
        return switch (presence) {
                    case ANY -> true;
                    case CONNECTED -> connected;
                    case AWAY -> !connected && nowMillis - session.disconnectedAtMillis() >= absentMillisMin;
                }
                && (!queued || durable != null && durable.queue().waiting() > 0)
                && (!dropped || durable != null && durable.queue().droppedByLimit() > 0)
                && new SessionSelection(clientIds, true, 0).names(session.clientId());
    }

    void write(ByteWriter out) {
        out.string(clientIds);
        Lists.write(only, ByteWriter::string, out);
        out.u8(presence.ordinal()).bool(queued).bool(dropped).varLong(absentMillisMin);
    }

    static SessionFilter read(ByteReader in) {
        return new SessionFilter(
                in.string(),
                Lists.read(in, ByteReader::string),
                Presence.ALL[in.u8()],
                in.bool(),
                in.bool(),
                in.varLong());
    }
}
