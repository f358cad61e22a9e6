package io.covey.broker.event;

import io.covey.broker.lane.Lanes;
import io.covey.broker.registry.ConnectionRegistry;
import io.covey.broker.registry.SessionHandle;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.spi.BrokerEvents;
import io.covey.broker.spi.ClientName;
import io.covey.broker.spi.LastSeenSettings;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.SelfTestClient;
import io.covey.bucket.model.event.ClientEvent;
import io.covey.bucket.model.seen.ConnectionEnd;
import io.covey.bucket.model.seen.ConnectionOrigin;
import io.covey.bucket.model.seen.ConnectionStart;
import io.covey.control.EventLoop;
import io.covey.protocol.Identity;
import io.covey.protocol.ReasonCode;
import java.util.Iterator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Describes connections for the record that buckets keep of each client's last one. The descriptions travel with the
 * commands that open and close the session, so they cause no write of their own. Confined to the shard's event loop.
 */
public final class ConnectionRecorder {
    private static final int USER_CHARS_MAX = 256;
    private static final int RECORDED_PER_STEP = 256;
    private static final long STEP_MICROS = 10_000;
    private static final long FORMAT_POLL_MICROS = 1_000_000;

    /** A connection that can be recorded. */
    public interface Subject extends SessionHandle {

        /** Returns the cluster time of the CONNECT. */
        long connectedAtMillis();

        /** Returns whether the client id names a device, unlike one that the broker has assigned or uses itself. */
        boolean hasLastingId();
    }

    private final EventLoop loop;
    private final ShardStatus status;
    private final EventInterest eventInterest;
    private final BrokerEvents events;
    private final Lanes lanes;
    private final ConnectionRegistry<? extends Subject> registry;
    private final boolean enabled;
    private final ConnectionStart.Retention retention;
    private boolean awaitsFormat;

    public ConnectionRecorder(
            EventLoop loop,
            ShardStatus status,
            EventInterest eventInterest,
            BrokerEvents events,
            Lanes lanes,
            ConnectionRegistry<? extends Subject> registry,
            LastSeenSettings settings) {
        this.loop = loop;
        this.status = status;
        this.eventInterest = eventInterest;
        this.events = events;
        this.lanes = lanes;
        this.registry = registry;
        this.enabled = settings.enabled();
        this.retention = new ConnectionStart.Retention(settings.retentionMillis(), settings.bytesMax() / lanes.count());
    }

    /** Returns whether connections are recorded now. Thread-safe. */
    public boolean isRecording() {
        return enabled && status.hasFormat(FormatVersion.LAST_CONNECTIONS);
    }

    /** Returns what the bucket records when it opens the session, or null for nothing. */
    public @Nullable ConnectionStart start(Subject connection) {
        if (!enabled || SelfTestClient.matches(connection.clientId())) {
            return null;
        }
        if (!isRecording()) {
            if (!awaitsFormat) {
                awaitsFormat = true;
                recordAllAfterUpgrade();
            }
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
        return isRecording() && !SelfTestClient.matches(connection.clientId())
                ? new ConnectionEnd(ClientEvent.Disconnected.reasonOf(reason), lastPacketMillis, nowMillis)
                : null;
    }

    /** Records the connections that a rolling upgrade has opened, which may stay open for months. */
    private void recordAllAfterUpgrade() {
        if (!status.isOver()) {
            // The second wait lets the sessions open that were requested just before the format changed.
            Runnable next = isRecording() ? () -> recordSome(registry.all().iterator()) : this::recordAllAfterUpgrade;
            loop.schedule(FORMAT_POLL_MICROS, next);
        }
    }

    private void recordSome(Iterator<? extends Subject> remaining) {
        for (int i = 0; i < RECORDED_PER_STEP && remaining.hasNext() && !lanes.isAboveHighWatermark(); i++) {
            Subject connection = remaining.next();
            ConnectionStart start = connection.isOpen() ? start(connection) : null;
            if (start != null) {
                Command record = new EventCommand.RecordConnection(connection.clientId(), connection.epoch(), start);
                connection.lane().submit(record, false, result -> {});
            }
        }
        if (remaining.hasNext() && !status.isOver()) {
            loop.schedule(STEP_MICROS, () -> recordSome(remaining));
        }
    }
}
