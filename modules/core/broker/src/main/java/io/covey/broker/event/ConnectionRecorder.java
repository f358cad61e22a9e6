package io.covey.broker.event;

import io.covey.broker.registry.SessionHandle;
import io.covey.broker.spi.BrokerEvents;
import io.covey.broker.spi.ClientName;
import io.covey.broker.spi.LastSeenSettings;
import io.covey.bucket.model.SelfTestClient;
import io.covey.bucket.model.event.ClientEvent;
import io.covey.bucket.model.seen.ConnectionEnd;
import io.covey.bucket.model.seen.ConnectionOrigin;
import io.covey.bucket.model.seen.ConnectionStart;
import io.covey.protocol.Identity;
import io.covey.protocol.ReasonCode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Describes connections for the record that buckets keep of each client's last one. The descriptions travel with the
 * commands that open and close the session, so they cause no write of their own. Confined to the shard's event loop.
 */
public final class ConnectionRecorder {
    private static final int USER_CHARS_MAX = 256;

    /** A connection that can be recorded. */
    public interface Subject extends SessionHandle {

        /** Returns the cluster time of the CONNECT. */
        long connectedAtMillis();

        /** Returns whether the client id names a device, unlike one that the broker has assigned or uses itself. */
        boolean hasLastingId();
    }

    private final EventInterest eventInterest;
    private final BrokerEvents events;
    private final boolean enabled;
    private final ConnectionStart.Retention retention;

    public ConnectionRecorder(
            EventInterest eventInterest, BrokerEvents events, int partitions, LastSeenSettings settings) {
        this.eventInterest = eventInterest;
        this.events = events;
        this.enabled = settings.enabled();
        this.retention = new ConnectionStart.Retention(settings.retentionMillis(), settings.bytesMax() / partitions);
    }

    /** Returns whether connections are recorded. Thread-safe. */
    public boolean isRecording() {
        return enabled;
    }

    /** Returns what the bucket records when it opens the session, or null for nothing. */
    public @Nullable ConnectionStart start(Subject connection) {
        if (!enabled || SelfTestClient.matches(connection.clientId())) {
            return null;
        }
        ClientName name = connection.name();
        Identity identity = name.identity();
        String user = events.redactUserName(identity.user());
        ConnectionOrigin origin = new ConnectionOrigin(
                eventInterest.nodeName(),
                name.listener(),
                Objects.requireNonNull(name.version()).level(),
                name.remoteAddress(),
                user.length() <= USER_CHARS_MAX
                        ? user
                        : user.substring(0, user.offsetByCodePoints(USER_CHARS_MAX, -3)) + "...",
                identity.method(),
                ConnectionOrigin.Certificate.of(identity.attributes()),
                connection.connectedAtMillis());
        return new ConnectionStart(origin, connection.hasLastingId(), retention);
    }

    /** Returns what the bucket records when the connection closes, or null for nothing. */
    public @Nullable ConnectionEnd end(Subject connection, ReasonCode reason, long lastPacketMillis, long nowMillis) {
        return enabled && !SelfTestClient.matches(connection.clientId())
                ? new ConnectionEnd(ClientEvent.Disconnected.reasonOf(reason), lastPacketMillis, nowMillis)
                : null;
    }
}
