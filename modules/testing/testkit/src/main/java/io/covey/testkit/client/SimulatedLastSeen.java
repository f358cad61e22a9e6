package io.covey.testkit.client;

import io.covey.broker.Node;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.model.seen.ConnectionEnd;
import io.covey.bucket.model.seen.ConnectionFilter;
import io.covey.bucket.model.seen.LastConnection;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ControlPacket;
import io.covey.testkit.check.History.InvariantViolated;
import io.covey.testkit.scenario.Tampering;
import io.covey.testkit.time.EventQueue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Devices that connect a few times and then leave for good, at any moment of the faults. The bucket of each must have the
 * last connection, with a plausible reason, and with times that are accurate to a minute.
 */
public final class SimulatedLastSeen implements SimulatedFeature {
    private static final int DEVICES = 12;
    private static final long POLL_MICROS = 1_000_000;
    private static final long ERROR_MILLIS_MAX = 60_000;

    private final EventQueue events;
    private final List<Device> devices = new ArrayList<>();
    private @Nullable Node serving;

    private static final class Device extends SimulatedClient {
        private final boolean persistent = events.chance(0.5);
        private long visitsLeft = events.between(1, 6);
        private long acceptedAtMillis;
        private long leftAtMillis;
        private boolean sentDisconnect;
        private boolean verified;

        Device(Environment world, String id) {
            super(world, id, false);
        }

        @Override
        protected SessionOptions sessionOptions() {
            return persistent ? SessionOptions.PERSISTENT : SessionOptions.TRANSIENT;
        }

        @Override
        protected void connected(boolean sessionPresent) {
            visitsLeft--;
            long sentMicros = connectSentMicros();
            acceptedAtMillis = nodes.clusterMillisAt(peer());
            events.after(events.between(0, 4_000_000), () -> {
                if (isConnected() && sentMicros == connectSentMicros()) {
                    if (events.chance(0.5)) {
                        sentDisconnect = true;
                        disconnect(ReasonCode.SUCCESS);
                    } else {
                        drop();
                    }
                }
            });
        }

        @Override
        protected void ended(boolean wasConnected) {
            if (wasConnected && visitsLeft <= 0 && !isGone()) {
                leftAtMillis = acceptedAtMillis + (events.nowMicros() - connectSentMicros()) / 1_000;
                disconnectPermanently();
            }
        }

        @Override
        protected void packet(ControlPacket packet) {}

        @Override
        public boolean isIdle() {
            return verified;
        }

        void check(Result.SessionList found) {
            LastConnection last =
                    found.first().isEmpty() ? null : found.first().getFirst().last();
            ConnectionEnd end = last == null ? null : last.end();
            if (last == null && persistent) {
                throw new InvariantViolated("[last seen] " + id + " has no record");
            }
            // A power loss may take the record of a transient session, whose CONNECT needs no sync.
            verified = last == null || end != null;
            if (last != null
                    && end != null
                    && persistent
                    && acceptedAtMillis != Long.MAX_VALUE
                    && (Math.abs(last.origin().connectedAtMillis() - acceptedAtMillis) > ERROR_MILLIS_MAX
                            || Math.abs(end.disconnectedAtMillis() - leftAtMillis) > ERROR_MILLIS_MAX
                            || last.origin().protocolLevel() != version.level()
                            || end.reason().isEmpty()
                            || (end.reason().equals("normal") && !sentDisconnect))) {
                throw new InvariantViolated("[last seen] " + id + " connected at " + acceptedAtMillis + " and left at "
                        + leftAtMillis + ", but has " + last);
            }
        }
    }

    public SimulatedLastSeen(SimulatedClient.Environment world) {
        this.events = world.events();
        for (int i = 0; i < DEVICES; i++) {
            devices.add(new Device(world, "roamer" + i));
        }
    }

    /** Returns whether a run has these devices. */
    public static boolean isPartOf(long seed, Tampering tampering) {
        return tampering == Tampering.NONE && Math.floorMod(seed, 20) == 2;
    }

    @Override
    public void start() {
        devices.forEach(Device::connect);
    }

    @Override
    public void stopActivity() {
        poll();
    }

    @Override
    public Incarnation attach(Node node) {
        return new Incarnation() {
            @Override
            public void serving() {
                serving = node;
            }
        };
    }

    private void poll() {
        Node node = serving;
        events.after(POLL_MICROS, this::poll);
        for (Device device : devices) {
            if (node != null && node.recordsConnections() && device.isGone() && !device.verified) {
                SessionFilter named = new SessionFilter(
                                "*", List.of(device.id), SessionFilter.ConnectionState.ANY, false, false, 0)
                        .with(ConnectionFilter.ALL);
                node.command(device.id, new MaintenanceCommand.FindSessions(named, "", 1), result -> {
                    if (result instanceof Result.SessionList found) {
                        device.check(found);
                    }
                });
            }
        }
    }

    @Override
    public String unsettled() {
        return devices.stream()
                .filter(device -> !device.isIdle())
                .findFirst()
                .map(device -> "[last seen] the record of " + device.id + " has no disconnect")
                .orElse("");
    }
}
