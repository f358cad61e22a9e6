package io.covey.connection.delivery;

import io.covey.bucket.command.Result;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.DropReport.Cause;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.connection.settings.ConnectionParameters;
import io.covey.connection.spi.ConnectionEffects;
import io.covey.connection.spi.Permissions;
import io.covey.connection.transport.ClientOutput;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.Subscription;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides whether a message may be sent to one client, and reports those that expiry, the ACL or their size rule out. */
final class DeliveryChecks {
    private final ConnectionEffects effects;
    private final ConnectionParameters parameters;
    private final ClientOutput output;
    private List<String> resumedFilters = List.of();
    Permissions permissions;

    /** Whether the last call of {@link #mustWithhold} has found its message allowed. */
    boolean authorized;

    DeliveryChecks(
            ConnectionEffects effects, ConnectionParameters parameters, ClientOutput output, Permissions permissions) {
        this.effects = effects;
        this.parameters = parameters;
        this.output = output;
        this.permissions = permissions;
    }

    /** Returns whether a message of a persistent session's queue must wait until the ACL allows it. */
    boolean mustWithhold(Delivery delivery, boolean dup, @Nullable LentDeliveries lent, long nowMillis) {
        if (permissions == Permissions.ALL) {
            return false;
        }
        authorized = !isDenied(delivery, lent);
        if (authorized) {
            return false;
        }
        return isStorable(delivery)
                ? dup || !delivery.message().isExpired(nowMillis)
                : isOfGroup(delivery); // [MQTT-4.8.2-4]
    }

    /** Returns whether the bucket stores this message if it is denied. */
    boolean isStorable(Delivery delivery) {
        // $SYS/# also matches client events, which most of its subscribers may never read.
        return permissions.denialPolicy().withholds()
                && delivery.qos() != QoS.AT_MOST_ONCE
                && !Namespace.local(delivery.message().topic()).startsWith("$SYS/");
    }

    private boolean isDenied(Delivery delivery, @Nullable LentDeliveries lent) {
        return !permissions.mayReceive(delivery.message().topic())
                && (lent == null || !lent.wasAuthorized(delivery.message()));
    }

    /**
     * Returns why a message is not sent, as the reason of its outcome, or null.
     *
     * @param dup whether an earlier connection has sent it, so that it no longer expires [MQTT-4.3.3-7]
     * @param allowed whether {@link #mustWithhold} has just allowed it. A rule change since then must not drop it
     */
    @Nullable
    String skipReason(Delivery delivery, boolean dup, boolean allowed, @Nullable LentDeliveries lent, long nowMillis) {
        Message message = delivery.message();
        if (!dup && message.isExpired(nowMillis)) { // [MQTT-3.3.2-5]
            return drop(Cause.MESSAGE_EXPIRED, DropReport.lifetimeSeconds(message), message);
        }
        if (message.retain() && !dup && effects.isDuplicateRetained(message)) {
            return DeliveryOutcome.RETAINED_COPY;
        }
        if (!allowed && dropIfDenied(delivery, lent)) {
            return Cause.NOT_AUTHORIZED.reason();
        }
        if (!output.fits(delivery, 0)) { // [MQTT-3.1.2-24] [MQTT-3.1.2-25]
            return drop(Cause.TOO_LARGE, parameters.maximumPacketBytes(), delivery.message());
        }
        return null;
    }

    /**
     * Reports a message as dropped if the ACL denies it, and returns whether it does. Call it also before a message waits
     * in the connection, so that a later grant does not deliver it.
     */
    boolean dropIfDenied(Delivery delivery, @Nullable LentDeliveries lent) {
        boolean denied = permissions != Permissions.ALL && isDenied(delivery, lent);
        if (denied) {
            drop(Cause.NOT_AUTHORIZED, 0, delivery.message());
        }
        return denied;
    }

    /** Returns whether a message may go to this member of a group. Reports nothing, since another may take it. */
    boolean acceptsShared(Message message) {
        return (parameters.maximumPacketBytes() == ConnectionParameters.NO_PACKET_LIMIT
                        || output.visible(message).packetBytesMax() <= parameters.maximumPacketBytes())
                && permissions.mayReceive(message.topic());
    }

    /** Notes the filters of a resumed session that may have messages of groups, even of one that the client has left. */
    void resumed(Result.SessionOpened opened) {
        boolean hasGroups = !opened.shares().isEmpty();
        for (Subscription subscription : opened.subscriptions()) {
            hasGroups |= TopicFilters.isShared(subscription.filter());
        }
        if (hasGroups) {
            resumedFilters = Stream.concat(
                            opened.subscriptions().stream().map(Subscription::filter),
                            opened.shares().stream().map(Result.ShareProgress::filter))
                    .toList();
        }
    }

    /** Returns whether this is a QoS 2 message that a group has transferred for an earlier connection. */
    private boolean isOfGroup(Delivery delivery) {
        String topic = delivery.message().topic();
        return !resumedFilters.isEmpty()
                && delivery.qos() == QoS.EXACTLY_ONCE
                && resumedFilters.stream()
                        .filter(filter -> TopicFilters.matches(TopicFilters.plainFilter(filter), topic))
                        .map(TopicFilters::isShared)
                        .reduce(Boolean::logicalAnd)
                        .orElse(false);
    }

    /** Reports a drop, and returns the reason of its outcome. */
    private String drop(Cause cause, long limit, Message message) {
        effects.reportDropped(cause, limit, message);
        return cause.reason();
    }
}
