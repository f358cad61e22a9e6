package io.covey.bridge.relay;

import io.covey.bridge.retained.RetainedFlagPoller;
import io.covey.bridge.retained.RetainedReadConnection;
import io.covey.bridge.retained.RetainedRepairs;
import io.covey.bridge.retained.RetainedSync;
import io.covey.bridge.retained.RetainedTraffic;
import io.covey.bridge.runtime.BridgeContext;
import io.covey.bridge.runtime.BridgeLog;
import io.covey.bridge.runtime.RemoteLink;
import io.covey.bridge.settings.ConnectVariant;
import io.covey.protocol.Message;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubRel;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.SubAck;
import io.covey.wire.remote.RemoteAddress;
import java.util.function.BiConsumer;

/**
 * Forwards messages in both directions over one accepted connection. It subscribes before it publishes, so that a
 * disconnect can be attributed to one known packet. Owned by the event loop.
 */
public final class Relay {
    /** How long outgoing messages may delay the reconnect that retries rejected incoming ones. */
    private static final long CLOSE_DELAY_MILLIS_MAX = 10_000;

    /** The outgoing queue counts as empty after this time without a message. */
    private static final long IDLE_MILLIS = 1_000;

    private final BridgeContext context;
    private final RelayState relayState;
    private final RemoteLink link;
    private final LocalSession local;
    private final boolean sessionPresent;
    private final boolean flagCleared;
    private final BiConsumer<String, Rejections.DisconnectCause> close;
    private final RetainedTraffic traffic;
    private final OutgoingRelay outgoing;
    private final IncomingRelay incoming;
    private final RemoteSubscriptions subscriptions;
    private final RetainedReadConnection second;
    private final RetainedRepairs repairs;
    private final RetainedSync sync;
    private final AckWatchdog watchdog;
    private boolean overdue;

    /** Whether the bridge relies on the subscriptions of an earlier connection. */
    private boolean resumed;

    /** Why this cluster has rejected an incoming message, or the empty string. */
    private String localRejection = "";

    private long closeByMillis;
    private long sentAtMillis;
    private long sentMessages;

    /** @param close closes the connection, with a reason for the operator */
    public Relay(
            BridgeContext context,
            RelayState relayState,
            RemoteLink link,
            LocalSession local,
            ConnectVariant variant,
            RemoteAddress address,
            boolean sessionPresent,
            BiConsumer<String, Rejections.DisconnectCause> close) {
        this.relayState = relayState;
        this.context = context;
        this.link = link;
        this.local = local;
        this.sessionPresent = sessionPresent;
        this.close = close;
        flagCleared = !variant.asksAsBridge();
        EchoFilter echoFilter = variant.asksAsBridge() ? null : new EchoFilter();
        traffic = new RetainedTraffic(context, relayState.syncState(), link, flagCleared);
        outgoing = new OutgoingRelay(context, relayState, link, local, traffic, echoFilter);
        incoming = new IncomingRelay(context, relayState, link, local, traffic, echoFilter, this::rejectedLocally);
        subscriptions = new RemoteSubscriptions(context, relayState, link, sessionPresent, this::subscribed);
        second = new RetainedReadConnection(context, relayState.readHistory(), link, address);
        repairs = new RetainedRepairs(context, relayState.syncState(), local, outgoing);
        sync = new RetainedSync(
                context, relayState.syncState(), relayState.downloads(), link, traffic, outgoing, repairs, second);
        watchdog = new AckWatchdog(link, context.ackTimeoutMillis());
    }

    /** Delays the reconnect while outgoing messages flow, because they may be what has filled this cluster. */
    private void rejectedLocally(String reason) {
        localRejection = reason;
        sentAtMillis = context.loop.monotonicMillis();
        closeByMillis = sentAtMillis + CLOSE_DELAY_MILLIS_MAX;
        if (context.names.out().isEmpty()) {
            close.accept(reason, Rejections.DisconnectCause.NOT_A_MESSAGE);
        }
    }

    private boolean isReconnectDue(long nowMillis) {
        if (outgoing.unacknowledged() > 0 || outgoing.messages() != sentMessages) {
            sentMessages = outgoing.messages();
            sentAtMillis = nowMillis;
        }
        return nowMillis >= Math.min(closeByMillis, sentAtMillis + IDLE_MILLIS);
    }

    public void start() {
        // Before the SUBACK: this cluster does not read from a session that is not writable, and the SUBACK may be
        // behind a backlog.
        local.startForwarding(outgoing, incoming);
        incoming.verifyPacketIds(sessionPresent, this::subscribe);
    }

    private void subscribe() {
        // Before MQTT 5.0, every SUBSCRIBE brings all retained messages again.
        boolean costly = !link.limits.isV5() && !flagCleared;
        if (costly && relayState.downloads().isSpent(context.loop.monotonicMillis()) && subscriptions.resume()) {
            traffic.expectNoResend();
            resumed = true;
        } else {
            subscriptions.start();
        }
    }

    private void subscribed() {
        if (relayState.suspects().isEmpty()) {
            outgoing.start();
        } else {
            link.ping(
                    outgoing::start); // ping first, so that an unrelated connection failure is not blamed on a message
        }
    }

    public void packet(ControlPacket packet) {
        boolean valid = true;
        switch (packet.type()) {
            case PUBLISH -> incoming.publish((Publish) packet);
            case PUBREL -> incoming.release((PubRel) packet);
            case PUBACK, PUBREC, PUBCOMP -> valid = outgoing.acknowledged(packet);
            case SUBACK -> valid = subscriptions.acknowledged((SubAck) packet);
            case PINGRESP -> link.pingResponse();
            case UNSUBACK -> {}
            default -> valid = false;
        }
        if (!valid) {
            close.accept("the remote broker sent an unexpected " + packet.type(), Rejections.DisconnectCause.UNKNOWN);
        }
    }

    public void writable() {
        outgoing.sendHeld();
    }

    public void tick(long nowMillis) {
        traffic.tick();
        second.tick(nowMillis);
        if (!localRejection.isEmpty() && isReconnectDue(nowMillis)) {
            close.accept(localRejection, Rejections.DisconnectCause.NOT_A_MESSAGE);
        } else if (!subscriptions.tick(nowMillis)) {
            timedOut("SUBSCRIBE");
        } else if (watchdog.check(outgoing.oldestOutstanding(), nowMillis)) {
            timedOut("a message");
        } else if (resumed && !relayState.downloads().isSpent(nowMillis)) {
            // A broker that has restarted from an outdated file may lack the subscriptions. The bridge distinguishes
            // resent retained messages from changes only at the start of a connection.
            close.accept("the bridge reconnects to renew its subscriptions", Rejections.DisconnectCause.NOT_A_MESSAGE);
        } else if (sync.isDue(outgoing.messages() + incoming.messages(), nowMillis)) {
            sync.begin(subscriptions.granted(), this::reconciled);
        }
        boolean before = overdue;
        overdue = watchdog.isOverdue(nowMillis, context.speed);
        if (overdue && !before) {
            context.log.warn(
                    "bridge gets no acknowledgement from the remote broker",
                    1,
                    () -> "unacknowledged=" + outgoing.unacknowledged() + " seconds="
                            + context.settings.limits().ackTimeoutSeconds() + "; the messages stay queued");
        }
    }

    private void timedOut(String what) {
        close.accept(
                "the remote broker did not acknowledge " + what + " within "
                        + context.settings.limits().ackTimeoutSeconds() + " s (" + context.key("ack-timeout") + ")",
                Rejections.DisconnectCause.UNKNOWN);
    }

    private void reconciled() {
        if (flagCleared && !subscriptions.granted().isEmpty()) {
            new RetainedFlagPoller(context, relayState.syncState(), link, traffic, repairs, second).start();
        } else {
            second.close();
        }
    }

    /** Returns why the connection is not forwarding all messages, or the empty string. */
    public String problem() {
        ReasonCode rejection = outgoing.rejection();
        if (overdue) {
            return "the remote broker does not acknowledge messages";
        }
        if (relayState.deadLetters().isBlocked()) {
            return "the dead letters have used up their budget; replay or purge them";
        }
        Message stalled = outgoing.stalled();
        if (stalled != null) {
            return "connections keep closing while it sends " + stalled.payload().length + " bytes to "
                    + BridgeLog.printable(stalled.topic()) + "; check the link, " + context.key("max-packet-size")
                    + " and .max-qos";
        }
        if (rejection != null) {
            return "the remote broker rejects messages with " + BridgeLog.code(rejection);
        }
        if (!subscriptions.rejected().isEmpty()) {
            return "the remote broker rejects the subscriptions " + subscriptions.rejected();
        }
        if (!localRejection.isEmpty()) {
            return localRejection;
        }
        String outgoingQos = relayState.fallback().problem();
        return outgoingQos.isEmpty() && relayState.subscriptionHistory().hasLoweredFilters()
                ? "the remote broker does not grant QoS 2, so messages are received at a lower QoS; set "
                        + context.key("max-qos") + " to its limit"
                : outgoingQos;
    }

    /** Returns whether this cluster has temporarily rejected an incoming message. */
    public boolean wasRejectedLocally() {
        return !localRejection.isEmpty();
    }

    public boolean hasProgressed() {
        return outgoing.hasProgressed() || incoming.hasProgressed();
    }

    public void leave() {
        outgoing.reportSkipped();
        second.close();
        relayState.deadLetters().cancel();
    }

    /** Notes the loss of the connection; returns whether it has identified a poison message or filter. */
    public boolean lost(Rejections.DisconnectCause blame, boolean takenOver) {
        second.mainLost(takenOver);
        relayState.deadLetters().cancel();
        boolean poison = relayState.trial().lost(blame);
        subscriptions.failed(blame);
        outgoing.failed(blame, poison);
        return poison;
    }
}
