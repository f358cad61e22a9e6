package io.covey.bucket.command;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.List;
import java.util.Locale;

/**
 * The criteria of a session search. A session must meet all of them.
 *
 * @param clientIds a client id pattern in which {@code *} matches any characters
 * @param only the client ids to restrict the search to, or empty for all
 * @param queued whether the session must have waiting messages
 * @param dropped whether the queue must have dropped messages because of a limit
 * @param offlineMillisMin the minimum offline time, used with {@link ConnectionState#AWAY}
 */
public record SessionFilter(
        String clientIds,
        List<String> only,
        ConnectionState presence,
        boolean queued,
        boolean dropped,
        long offlineMillisMin) {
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

    /** Returns a copy of this filter that is restricted to the given client ids. */
    public SessionFilter restrictedTo(List<String> ids) {
        return new SessionFilter(clientIds, ids, presence, queued, dropped, offlineMillisMin);
    }

    public void write(ByteWriter out) {
        out.string(clientIds);
        ListCodec.write(only, ByteWriter::string, out);
        out.u8(presence.ordinal()).bool(queued).bool(dropped).varLong(offlineMillisMin);
    }

    public static SessionFilter read(ByteReader in) {
        return new SessionFilter(
                in.string(),
                ListCodec.read(in, ByteReader::string),
                ConnectionState.ALL[in.u8()],
                in.bool(),
                in.bool(),
                in.varLong());
    }
}
