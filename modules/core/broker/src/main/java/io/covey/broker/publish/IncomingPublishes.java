package io.covey.broker.publish;

import io.covey.broker.delivery.LocalDelivery;
import io.covey.broker.link.Channels;
import io.covey.broker.link.ShardMessage;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.shared.LegacyGroups;
import io.covey.broker.shared.SharedFanOut;
import java.util.function.Consumer;

/** Delivers the publishes that other shards send through channels. Confined to the shard's event loop. */
public final class IncomingPublishes {

    private final ShardClock clock;
    private final Channels channels;
    private final LocalDelivery local;
    private final SharedFanOut shared;
    private final LegacyGroups legacy;
    private final Consumer<ShardMessage.Publishes.PublishItem> deliver = this::deliver;

    public IncomingPublishes(
            ShardClock clock, Channels channels, LocalDelivery local, SharedFanOut shared, LegacyGroups legacy) {
        this.clock = clock;
        this.channels = channels;
        this.local = local;
        this.shared = shared;
        this.legacy = legacy;
    }

    public void arrived(ShardMessage.Publishes publishes) {
        clock.nowMillis();
        channels.arrived(publishes, deliver);
    }

    private void deliver(ShardMessage.Publishes.PublishItem item) {
        clock.heardOf(item.message().publishedAtMillis());
        ShardMessage.Publishes.SharedTarget share = item.share();
        if (share == null) {
            local.deliver(item.message(), item.publisher(), item.origin(), clock.lastMillis());
        } else if (share.loan() == null) {
            shared.arrived(item, share);
        } else {
            legacy.lent(share.filter(), share.loan(), item.message());
        }
    }
}
