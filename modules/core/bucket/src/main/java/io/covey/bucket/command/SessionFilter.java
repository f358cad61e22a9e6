package io.covey.bucket.command;

import io.covey.bucket.model.seen.ConnectionFilter;
import io.covey.bucket.model.seen.LastConnection;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The criteria of a session search. A session must meet all of them.
 *
 * @param clientIds a client id pattern in which {@code *} matches any characters
 * @param only the client ids to restrict the search to, or empty for all
 * @param queued whether the session must have waiting messages
 * @param dropped whether the queue must have dropped messages because of a limit
 * @param offlineMillisMin the minimum offline time, used with {@link ConnectionState#AWAY}
 * @param connection the criteria for the last connection, or null for none
 */
public record SessionFilter(
        String clientIds,
        List<String> only,
        ConnectionState presence,
        boolean queued,
        boolean dropped,
        long offlineMillisMin,
        @Nullable ConnectionFilter connection) {
    private static final int WITH_CONNECTION = 128;

    /** Selects sessions by connection state. The ordinals are serialized, so do not reorder the constants. */
    public enum ConnectionState {
        ANY,
        CONNECTED,
        AWAY;

        private static final ConnectionState[] ALL = values();

        /** Returns the constant's name in lower case. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public SessionFilter {
        only = List.copyOf(only);
    }

    /** Creates a filter that ignores the last connection. */
    public SessionFilter(
            String clientIds,
            List<String> only,
            ConnectionState presence,
            boolean queued,
            boolean dropped,
            long offlineMillisMin) {
        this(clientIds, only, presence, queued, dropped, offlineMillisMin, null);
    }

    /** Returns a copy of this filter with criteria for the last connection. */
    public SessionFilter with(ConnectionFilter criteria) {
        return new SessionFilter(clientIds, only, presence, queued, dropped, offlineMillisMin, criteria);
    }

    /** Returns whether a client meets the criteria for its last connection; see {@link ConnectionFilter#matches}. */
    public boolean matchesConnection(@Nullable LastConnection last, long offlineSinceMillis, long nowMillis) {
        return connection == null
                || connection.matches(
                        last,
                        offlineSinceMillis,
                        nowMillis,
                        new SessionSelection(connection.user(), true, 0)::matchesClientId);
    }

    /** Returns whether clients whose sessions have ended can match. */
    public boolean includesEnded() {
        return connection != null
                && connection.withoutSession()
                && presence != ConnectionState.CONNECTED
                && !queued
                && !dropped;
    }

    /** Returns a copy of this filter that is restricted to the given client ids. */
    public SessionFilter restrictedTo(List<String> ids) {
        return new SessionFilter(clientIds, ids, presence, queued, dropped, offlineMillisMin, connection);
    }

    public void write(ByteWriter out) {
        out.string(clientIds);
        ListCodec.write(only, ByteWriter::string, out);
        out.u8(presence.ordinal() | (connection == null ? 0 : WITH_CONNECTION))
                .bool(queued)
                .bool(dropped)
                .varLong(offlineMillisMin);
        if (connection != null) {
            connection.write(out);
        }
    }

    public static SessionFilter read(ByteReader in) {
        String clientIds = in.string();
        List<String> only = ListCodec.read(in, ByteReader::string);
        int presence = in.u8();
        return new SessionFilter(
                clientIds,
                only,
                ConnectionState.ALL[presence & ~WITH_CONNECTION],
                in.bool(),
                in.bool(),
                in.varLong(),
                (presence & WITH_CONNECTION) == 0 ? null : ConnectionFilter.read(in));
    }
}
