package io.covey.broker.legacy;

import io.covey.broker.delivery.Receiver;
import io.covey.broker.lane.Lanes;
import io.covey.broker.link.Channels;
import io.covey.broker.link.ShardMessage;
import io.covey.broker.registry.SessionHandle;
import io.covey.broker.runtime.BackPressureSource;
import io.covey.broker.shared.LegacyGroups;
import io.covey.broker.shared.SharedFanOut;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.connection.delivery.OutboundDeliveries;
import io.covey.connection.spi.SharedDeliveryCallback;
import io.covey.control.EventLoop;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.routing.LocalSubscriptions;
import io.covey.routing.ShardAddress;
import io.covey.routing.SharedRoute;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Delivers the QoS 1 and 2 messages of groups of format version 8. Confined to the shard's event loop. */
public final class Format8Groups implements LegacyGroups {
    private static final long DELAY_CHECK_MICROS = 250_000;

    private final ShardAddress self;
    private final EventLoop loop;
    private final Lanes lanes;
    private final Channels channels;
    private final SharedOffers offers;

    /** The members for which messages wait. A timer checks them while there are any. */
    private final Set<Receiver> backlogged = new LinkedHashSet<>();

    private boolean checking;

    /** The receipt for a message that was sent directly to a member. */
    private record Receipt(SharedFanOut.Forwarded message) implements SharedDeliveryCallback {
        @Override
        public void completed() {
            // Nothing waits for the completion.
        }

        @Override
        public void returned() {
            message.forward();
        }
    }

    /** @param connections returns the connection of a client id on this shard */
    public Format8Groups(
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
        this.offers = new SharedOffers(self, loop, lanes, channels, connections, subscriptions);
    }

    @Override
    public @Nullable BackPressureSource blocked(SharedRoute route) {
        BackPressureSource full = null;
        for (ShardAddress shard : route.shards()) {
            full = shard.equals(self) ? null : channels.full(shard);
            if (full == null) {
                return null;
            }
        }
        return full;
    }

    @Override
    public boolean deliver(SharedFanOut.Forwarded message, OutboundDeliveries member, Delivery delivery) {
        if (!member.canSendNow()) {
            return QueuedGroupMessages.of(member).add(new Receipt(message), delivery, true);
        }
        member.sendShared(new Receipt(message), delivery, loop.clusterMillis());
        return true;
    }

    @Override
    public boolean isSlow(OutboundDeliveries member) {
        return member.legacy() instanceof QueuedGroupMessages queued && queued.isSlow(loop.clusterMillis());
    }

    @Override
    public void watch(Receiver member) {
        if (hasWaiting(member) && backlogged.add(member) && !checking) {
            checking = true;
            loop.schedule(DELAY_CHECK_MICROS, this::moveDelayed);
        }
    }

    private static boolean hasWaiting(Receiver member) {
        OutboundDeliveries deliveries = member.deliveries();
        return deliveries != null && !deliveries.legacy().isEmpty();
    }

    private void moveDelayed() {
        long nowMillis = loop.clusterMillis();
        for (Receiver member : List.copyOf(backlogged)) {
            OutboundDeliveries deliveries = member.deliveries();
            if (deliveries != null) {
                QueuedGroupMessages.of(deliveries)
                        .takeDelayed(
                                each -> each instanceof Receipt direct && direct.message.mayFindFaster(), nowMillis)
                        .forEach(SharedDeliveryCallback::returned);
            }
        }
        backlogged.removeIf(member -> !hasWaiting(member));
        checking = !backlogged.isEmpty();
        if (checking) {
            loop.schedule(DELAY_CHECK_MICROS, this::moveDelayed);
        }
    }

    @Override
    public void returnToBucket(SharedRoute route, Message message) {
        Command back = new SharedCommand.ReturnToGroup(route.filter(), "", 0, List.of(message), false, null);
        lanes.lane(route.partition()).submit(back, true, result -> {});
    }

    @Override
    public void lend(int partition, OutboxEntry entry, OutboxEffect.OfferToConnection offer, Runnable received) {
        offers.lend(partition, entry, offer, received);
    }

    @Override
    public void lent(String filter, ShardMessage.Publishes.SharedOffer offer, Message message) {
        offers.lent(filter, offer, message);
    }

    @Override
    public void flush() {
        offers.flush();
    }

    @Override
    public void reportProgress(SessionHandle member, Result.ShareProgress share) {
        Command report = new SharedCommand.ReportProgress(
                share.filter(), member.clientId(), member.incarnation(), share.completed(), member.epoch());
        lanes.lane(lanes.partitionOfShared(share.filter())).submit(report, true, result -> {});
    }
}
