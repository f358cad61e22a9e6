package io.covey.broker.publish;

import io.covey.broker.delivery.PublishDeduplicator;
import io.covey.broker.link.Channels;
import io.covey.broker.link.ShardMessage;
import io.covey.broker.registry.SessionHandle;
import io.covey.broker.spi.MessageSource;
import io.covey.bucket.command.DeduplicationId;
import io.covey.control.EventLoop;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The wills that this shard has dispatched and that another shard may still publish again [message ordering].
 *
 * <p>A shard drops a second attempt by the will's origin, but only if it got the first one. A shard whose first
 * subscriber came later would deliver the will after newer messages of the client. Therefore such a shard gets a marker
 * with the origin before the client's next message on the will's topic. Bounded by the outboxes. Confined to the
 * shard's event loop.
 */
public final class DispatchedWills {
    /** If the outbox took longer to remove a will, another shard has probably been given it. */
    private static final int SLOW_MILLIS = 100;

    /** In a takeover, two shards publish even a fast will. This covers the resends of the other one's channel. */
    private static final int RESEND_MILLIS = 2_000;

    /** No Topic Filter matches it, so a marker reaches no client. */
    static final Message MARKER =
            new Message("$share/will", new byte[0], QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 0, Message.NEVER);

    private final EventLoop loop;
    private final Channels channels;
    private final PublishDeduplicator recent;
    private final Map<String, List<Dispatched>> byClient = new HashMap<>();

    /** @param informed the shards that have been sent the will or a marker */
    private record Dispatched(String topic, DeduplicationId origin, long atMillis, Set<ShardAddress> informed) {}

    public DispatchedWills(EventLoop loop, Channels channels, PublishDeduplicator recent) {
        this.loop = loop;
        this.channels = channels;
        this.recent = recent;
    }

    /** Handles a publication that is being sent to these other shards. */
    void dispatching(Publication publication, List<ShardAddress> shards) {
        if (!byClient.isEmpty()) {
            precede(publication, shards);
        }
        if (publication.source == MessageSource.WILL) {
            add(publication, shards);
        }
    }

    private void add(Publication will, List<ShardAddress> shards) {
        byClient.computeIfAbsent(will.publisher, id -> new ArrayList<>(1))
                .add(new Dispatched(
                        will.message.topic(),
                        Objects.requireNonNull(will.origin, "the will has no outbox entry number"),
                        loop.monotonicMillis(),
                        new HashSet<>(shards)));
    }

    /**
     * Marks the publisher's wills of the same topic as delivered, here and at those of the shards that do not know
     * them.
     */
    private void precede(Publication later, List<ShardAddress> shards) {
        for (Dispatched will : byClient.getOrDefault(later.publisher, List.of())) {
            if (will.topic.equals(later.message.topic())) {
                recent.isDuplicate(will.origin);
                for (ShardAddress shard : shards) {
                    if (will.informed.add(shard)) {
                        channels.offerMarker(
                                shard,
                                new ShardMessage.Publishes.PublishItem(later.publisher, MARKER, will.origin, null));
                    }
                }
            }
        }
    }

    /** Forgets a will that its outbox has removed, after a second attempt that has begun has had time to arrive. */
    public void finished(String clientId, DeduplicationId origin) {
        for (Dispatched will : byClient.getOrDefault(clientId, List.of())) {
            if (will.origin.equals(origin)) {
                boolean slow = loop.monotonicMillis() - will.atMillis >= SLOW_MILLIS;
                loop.schedule(
                        1_000L * (slow ? SessionHandle.OPEN_MILLIS_MAX : RESEND_MILLIS), () -> forget(clientId, will));
                return;
            }
        }
    }

    private void forget(String clientId, Dispatched will) {
        byClient.computeIfPresent(clientId, (id, wills) -> {
            wills.remove(will);
            return wills.isEmpty() ? null : wills;
        });
    }
}
