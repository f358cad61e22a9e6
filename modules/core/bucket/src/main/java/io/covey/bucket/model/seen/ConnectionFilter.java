package io.covey.bucket.model.seen;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The criteria of a search on clients' last connections.
 *
 * @param user a pattern in which {@code *} matches any characters. A user with a backslash always matches, because only
 *     the caller can remove the escapes of a certificate's subject
 * @param address a prefix of the address
 * @param listener the empty string for all
 * @param protocolLevel 0 for all
 * @param expiresEpochSeconds the latest expiry of the client certificate, or {@link #ANY}
 * @param silentMillisMin the minimum time since an offline client was last seen, or {@link #ANY}
 * @param withoutSession whether clients whose sessions have ended match too
 */
public record ConnectionFilter(
        String user,
        String address,
        String listener,
        int protocolLevel,
        long expiresEpochSeconds,
        long silentMillisMin,
        boolean withoutSession) {
    public static final long ANY = -1;

    /** Matches every client, with or without a session. */
    public static final ConnectionFilter ALL = new ConnectionFilter("*", "", "", 0, ANY, ANY, true);

    /**
     * Returns whether a client matches.
     *
     * @param last null if no connection is recorded
     * @param offlineSinceMillis when its session was created or went offline, or -1 if the client is connected
     * @param isUser tests a name against {@link #user}
     */
    public boolean matches(
            @Nullable LastConnection last, long offlineSinceMillis, long nowMillis, Predicate<String> isUser) {
        ConnectionEnd end = last == null ? null : last.end();
        long seenAtMillis = end == null ? offlineSinceMillis : end.seenAtMillis();
        if (silentMillisMin != ANY && (seenAtMillis < 0 || nowMillis - seenAtMillis < silentMillisMin)) {
            return false;
        }
        return isAnyOrigin() || (last != null && matches(last.origin(), isUser));
    }

    private boolean isAnyOrigin() {
        return user.equals("*")
                && address.isEmpty()
                && listener.isEmpty()
                && protocolLevel == 0
                && expiresEpochSeconds == ANY;
    }

    private boolean matches(ConnectionOrigin origin, Predicate<String> isUser) {
        ConnectionOrigin.Certificate certificate = origin.certificate();
        return origin.address().startsWith(address)
                && (listener.isEmpty() || listener.equals(origin.listener()))
                && (protocolLevel == 0 || protocolLevel == origin.protocolLevel())
                && (expiresEpochSeconds == ANY
                        || (certificate != null && certificate.expiresEpochSeconds() <= expiresEpochSeconds))
                && (origin.user().contains("\\") || isUser.test(origin.user()));
    }

    public void write(ByteWriter out) {
        out.string(user).string(address).string(listener).u8(protocolLevel);
        out.i64(expiresEpochSeconds).i64(silentMillisMin).bool(withoutSession);
    }

    public static ConnectionFilter read(ByteReader in) {
        return new ConnectionFilter(in.string(), in.string(), in.string(), in.u8(), in.i64(), in.i64(), in.bool());
    }
}
