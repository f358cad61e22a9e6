package io.covey.testkit.client;

import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.testkit.client.SimulatedClient.SessionOptions;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A receiver of {@link SimulatedReceipts}. It makes short visits, some with Clean Start, and records its responses. */
final class TrackedDevice extends SimulatedClient {
    private final List<String> filters;
    private final QoS qos;
    private final Set<String> responses = new HashSet<>();
    private final Set<String> seen = new HashSet<>();
    private int cleanStarts;
    private boolean startsClean;
    private boolean subscribed;
    private boolean visiting;

    TrackedDevice(Environment world, String id, List<String> filters) {
        super(world, id, true);
        this.filters = filters;
        this.qos = events.chance(0.5) ? QoS.AT_LEAST_ONCE : QoS.EXACTLY_ONCE;
    }

    int cleanStarts() {
        return cleanStarts;
    }

    /** Returns false while it is uncertain. */
    boolean isSubscribedTo(String topic) {
        return subscribed && filters.contains(topic);
    }

    boolean hasSeen(String messageId) {
        return seen.contains(messageId);
    }

    boolean hasResponded(String messageId, String outcome) {
        return responses.contains(outcome + messageId);
    }

    @Override
    protected SessionOptions sessionOptions() {
        boolean clean = startsClean;
        startsClean = false;
        cleanStarts += clean ? 1 : 0;
        subscribed &= !clean;
        return new SessionOptions(clean, NEVER_EXPIRES, null);
    }

    @Override
    protected void connected(boolean sessionPresent) {
        send(new Subscribe(
                1,
                Properties.EMPTY,
                filters.stream()
                        .map(filter -> new SubscriptionRequest(filter, qos, false, false, 0))
                        .toList()));
    }

    @Override
    protected void packet(ControlPacket packet) {
        if (packet instanceof SubAck) {
            subscribed = true;
            leaveLater();
        } else if (packet instanceof PubRel release) {
            send(new PubComp(release.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
        } else if (packet instanceof Publish publish) {
            seen.add(String.valueOf(Message.idOf(publish.properties())));
            if (!isStopped() && events.chance(0.05)) { // it loses power
                disconnectFor(events.between(0, 15_000_000));
                return;
            }
            boolean rejects = events.chance(0.15);
            ReasonCode reason = rejects ? ReasonCode.UNSPECIFIED_ERROR : ReasonCode.SUCCESS;
            responses.add((rejects ? "rejected" : "acknowledged") + Message.idOf(publish.properties()));
            sendAfter(
                    10_000,
                    publish.qos() == QoS.AT_LEAST_ONCE
                            ? new PubAck(publish.packetId(), reason, Properties.EMPTY)
                            : new PubRec(publish.packetId(), reason, Properties.EMPTY));
        }
    }

    private void leaveLater() {
        if (visiting) {
            return;
        }
        visiting = true;
        events.after(events.between(0, events.chance(0.5) ? 30_000 : 2_000_000), () -> {
            visiting = false;
            if (!isStopped()) {
                startsClean = events.chance(0.15);
                disconnectFor(events.between(0, 15_000_000));
            }
        });
    }

    @Override
    public boolean isIdle() {
        return isConnected() && !visiting;
    }
}
