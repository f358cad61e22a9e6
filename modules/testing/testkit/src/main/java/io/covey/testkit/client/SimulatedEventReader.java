package io.covey.testkit.client;

import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.testkit.check.EventChecker;
import io.covey.testkit.check.History;
import io.covey.testkit.check.History.PublishKey;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Subscribes to client events at QoS 2, and checks their order from its SUBACK on. Before that, some nodes may record
 * events and others not.
 */
public final class SimulatedEventReader extends SimulatedReceiver {
    private static final int RECEIVE_MAXIMUM = 50;

    private final String filter;
    private final SessionOptions sessionOptions;

    /** Null until SUBACK. */
    private @Nullable EventChecker checker;

    private long subscribedMicros = History.NEVER;

    SimulatedEventReader(Environment world, String id, String filter, SessionOptions sessionOptions) {
        super(world, id, true);
        this.filter = filter;
        this.sessionOptions = sessionOptions;
    }

    /** Returns whether a run has readers. The choice draws no random number, so it leaves the scenario unchanged. */
    public static boolean isPartOf(long seed) {
        return Math.floorMod(seed, 3) == 1;
    }

    @Override
    protected int receiveMaximum() {
        return RECEIVE_MAXIMUM;
    }

    @Override
    protected SessionOptions sessionOptions() {
        return sessionOptions;
    }

    @Override
    protected void connected(boolean sessionPresent) {
        if (!sessionPresent) {
            checker = null;
            forgetReceived();
        }
        if (checker == null) {
            SubscriptionRequest request = new SubscriptionRequest(filter, QoS.EXACTLY_ONCE, true, false, 0);
            send(new Subscribe(1, Properties.EMPTY, List.of(request)));
        }
    }

    @Override
    protected void packet(ControlPacket packet) {
        if (packet instanceof SubAck subAck && !subAck.reasons().get(0).isError()) {
            checker = new EventChecker(id, nodes.clusterMillisAt(peer()));
            subscribedMicros = events.nowMicros();
        } else {
            super.packet(packet);
        }
    }

    @Override
    protected @Nullable PublishKey keyOf(byte[] payload) {
        return null;
    }

    @Override
    protected void message(Publish publish, @Nullable PublishKey key) {
        if (checker != null) {
            checker.received(new String(publish.payload(), StandardCharsets.UTF_8));
        }
    }

    /** Returns the ids of the clients for which this reader still lacks a connect or disconnect event. */
    List<String> lacks(List<SimulatedClient> clients) {
        EventChecker seen = checker;
        if (seen == null) {
            return List.of(id);
        }
        return clients.stream()
                .filter(client -> {
                    long accepted = client.acceptedSince(subscribedMicros);
                    return seen.connects(client.id) < accepted
                            || accepted > 0 && client.isConnected() && !seen.isConnected(client.id)
                            || client.isGone() && seen.isConnected(client.id);
                })
                .map(client -> client.id)
                .toList();
    }

    @Override
    public boolean isIdle() {
        return !awaitsRelease();
    }
}
