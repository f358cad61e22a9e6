package io.covey.broker.legacy;

import io.covey.broker.delivery.PublishDeduplicator;
import io.covey.broker.delivery.Receiver;
import io.covey.broker.lane.Lanes;
import io.covey.broker.link.Channels;
import io.covey.broker.link.ShardMessage;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.SharedCommand;
import io.covey.connection.delivery.OutboundDeliveries;
import io.covey.connection.spi.SharedDeliveryCallback;
import io.covey.control.EventLoop;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.routing.LocalSubscriptions;
import io.covey.routing.ShardAddress;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Delivers Shared Subscription messages that buckets lend to this shard's connections, and reports which were completed
 * or returned. A transient session has no queue in a bucket, so the group's bucket keeps the message until then.
 * Bounded by the members' windows. Confined to the shard's event loop.
 */
final class SharedOffers {
    private final ShardAddress self;
    private final EventLoop loop;
    private final Lanes lanes;
    private final Channels channels;
    private final Function<String, @Nullable Receiver> connections;
    private final LocalSubscriptions<Receiver> subscriptions;
    private final PublishDeduplicator seen = new PublishDeduplicator();
    private final Map<Recipient, Outcomes> unsettled = new LinkedHashMap<>();
    private boolean flushing;

    private record Recipient(String filter, String clientId, long epoch) {}

    private static final class Outcomes {
        private final List<Long> completed = new ArrayList<>();
        private final List<Long> returned = new ArrayList<>();
    }

    SharedOffers(
            ShardAddress self,
            EventLoop loop,
            Lanes lanes,
            Channels channels,
            Function<String, @Nullable Receiver> connections,
            LocalSubscriptions<Receiver> subscriptions) {
        this.self = self;
        this.loop = loop;
        this.lanes = lanes;
        this.channels = channels;
        this.connections = connections;
        this.subscriptions = subscriptions;
    }

    /** Records the outcome of one lent message. */
    private final class Offer implements SharedDeliveryCallback {
        private final Recipient recipient;
        private final long number;

        private Offer(Recipient recipient, long number) {
            this.recipient = recipient;
            this.number = number;
        }

        @Override
        public void completed() {
            settled(recipient).completed.add(number);
        }

        @Override
        public void returned() {
            settled(recipient).returned.add(number);
        }
    }

    private Outcomes settled(Recipient recipient) {
        if (!flushing) {
            flushing = true;
            loop.atEndOfTurn(this::flush);
        }
        return unsettled.computeIfAbsent(recipient, key -> new Outcomes());
    }

    /** Forwards a message that a group's bucket lends to a connection, on this or another shard. */
    void lend(int partition, OutboxEntry entry, OutboxEffect.OfferToConnection offer, Runnable received) {
        ShardMessage.Publishes.SharedOffer loan = new ShardMessage.Publishes.SharedOffer(
                partition, entry.number(), entry.lowest(), offer.clientId(), offer.epoch());
        if (offer.shard().equals(self)) {
            lent(offer.filter(), loan, offer.message());
        } else {
            channels.offer(
                    offer.shard(),
                    new ShardMessage.Publishes.PublishItem(
                            "",
                            offer.message(),
                            null,
                            new ShardMessage.Publishes.SharedTarget(offer.filter(), 0, loan)));
        }
        channels.whenReceived(offer.shard(), received);
    }

    /** Delivers a lent message to a connection of this shard, unless it is a duplicate. */
    void lent(String filter, ShardMessage.Publishes.SharedOffer lent, Message message) {
        if (seen.isDuplicate(DeduplicationId.ofOutbox(lent.partition(), lent.number(), lent.lowest()))) {
            return;
        }
        Offer loan = new Offer(new Recipient(filter, lent.clientId(), lent.epoch()), lent.number());
        Receiver connection = connections.apply(lent.clientId());
        Subscription subscription = connection == null ? null : subscriptions.subscription(connection, filter);
        if (connection == null || subscription == null || connection.session().epoch() != lent.epoch()) {
            loan.returned();
            return;
        }
        QoS qos = message.qos().min(subscription.qos()); // [MQTT-4.8.2-3]
        if (connection.persistent() && qos != QoS.AT_MOST_ONCE) {
            // The group and this shard disagree during a SUBSCRIBE with another QoS. Only the session's queue may
            // number it.
            loan.returned();
            return;
        }
        boolean retain = message.retain() && subscription.retainAsPublished();
        int[] ids = LocalSubscriptions.idsOf(subscription);
        OutboundDeliveries member = connection.deliveries();
        if (member != null) {
            QueuedGroupMessages.offer(member, loan, new Delivery(message, qos, retain, ids), loop.clusterMillis());
        } else {
            loan.returned();
        }
    }

    /** Reports the outcomes since the last call to the buckets. */
    void flush() {
        flushing = false;
        unsettled.forEach((recipient, settled) -> lanes.lane(lanes.partitionOfShared(recipient.filter))
                .submit(
                        new SharedCommand.SettleOffers(
                                recipient.filter,
                                recipient.clientId,
                                recipient.epoch,
                                sorted(settled.completed),
                                sorted(settled.returned)),
                        true,
                        result -> {}));
        unsettled.clear();
    }

    private static long[] sorted(List<Long> numbers) {
        return numbers.stream().mapToLong(Long::longValue).sorted().toArray();
    }
}
