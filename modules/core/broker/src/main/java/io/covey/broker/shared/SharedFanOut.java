package io.covey.broker.shared;

import io.covey.broker.delivery.PublishDeduplicator;
import io.covey.broker.delivery.Receiver;
import io.covey.broker.link.Channels;
import io.covey.broker.link.ShardMessage;
import io.covey.broker.runtime.BackPressureSource;
import io.covey.broker.runtime.DropReporter;
import io.covey.broker.runtime.TopicCache;
import io.covey.broker.spi.SharedPolicies;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.SharedStrategy;
import io.covey.bucket.numbering.Derivation;
import io.covey.connection.delivery.OutboundDeliveries;
import io.covey.control.EventLoop;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.routing.LocalSubscriptions;
import io.covey.routing.ShardAddress;
import io.covey.routing.SharedRoute;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends QoS 0 messages directly to members of Shared Subscriptions [MQTT 5.0, 4.8.2]. The publisher's shard picks a
 * shard round-robin, weighted by its number of members, and that shard picks a member. A message that finds no suitable
 * member is forwarded to another shard. An ordered group picks the shard and the member by the message's key instead.
 * Confined to the shard's event loop.
 */
public final class SharedFanOut {
    /**
     * How often a message is forwarded before it is dropped and counted. Members may come and go faster than messages
     * travel.
     */
    static final int PASSES_MAX = 8;

    /** How many shards a message visits in search of a member that accepts its size. */
    private static final int SIZE_SEARCH_SHARDS_MAX = 64;

    /** How many members of one shard are offered a message. */
    private static final int ATTEMPTS_MAX = 16;

    /** How many groups' round-robin positions are cached. An evicted group starts over. */
    private static final int TURNS_MAX = 65_536;

    private final ShardAddress self;
    private final EventLoop loop;
    private final DropReporter drops;
    private final Channels channels;
    private final LocalSubscriptions<Receiver> subscriptions;
    private final SharedPolicies policies;
    private final Routes routes;
    private final PublishDeduplicator recent = new PublishDeduplicator();
    private final TopicCache<RoundRobinCursor> turns = new TopicCache<>(TURNS_MAX);

    private Map<String, GroupDeclaration> declared = Map.of();

    /** What a message requires of a member. */
    private enum Requirement {
        IDLE_AND_LARGE_ENOUGH,
        LARGE_ENOUGH,
        NONE
    }

    /** Provides the current routes. */
    public interface Routes {
        /** Returns the Shared Subscriptions that match a topic. */
        List<SharedRoute> shared(String topic);
    }

    private static final class RoundRobinCursor {
        private int next;
    }

    /** A message in flight to a member of one group. */
    private record Forwarded(String filter, String publisher, Message message, int passes) {
        Forwarded after(int morePasses) {
            return new Forwarded(filter, publisher, message, morePasses);
        }
    }

    public SharedFanOut(
            ShardAddress self,
            EventLoop loop,
            DropReporter drops,
            Channels channels,
            LocalSubscriptions<Receiver> subscriptions,
            SharedPolicies policies,
            Routes routes) {
        this.policies = policies;
        this.self = self;
        this.loop = loop;
        this.drops = drops;
        this.channels = channels;
        this.subscriptions = subscriptions;
        this.routes = routes;
    }

    /** Picks the shard whose member gets a message. The group must have a member. */
    public ShardAddress choose(SharedRoute route, String publisher, Message message, @Nullable DeduplicationId origin) {
        int slot = slot(route.filter(), publisher, message);
        return slot >= 0
                ? shardOfSlot(route, slot)
                : chosen(route, origin == null ? turn(route.filter()) : (int) origin.number(), null);
    }

    /** Returns whether this node's configuration declares the group. */
    public boolean isDeclared(String filter) {
        return declared.containsKey(filter);
    }

    /** Sets the declared groups by filter, whose strategies replace the configured ones. */
    public void setDeclared(Map<String, GroupDeclaration> byFilter) {
        declared = byFilter;
    }

    public boolean isLocal(ShardAddress shard) {
        return shard.equals(self);
    }

    /**
     * Sends a message to one member of a group on the chosen shard.
     *
     * @return the channel for which the publisher has to pause, or null
     */
    public @Nullable BackPressureSource start(
            ShardAddress chosen, String filter, String publisher, Message message, @Nullable DeduplicationId origin) {
        if (isLocal(chosen)) {
            deliver(filter, 0, publisher, message, origin);
            return null;
        }
        return send(chosen, new Forwarded(filter, publisher, message, 0), origin);
    }

    private @Nullable BackPressureSource send(ShardAddress shard, Forwarded passed, @Nullable DeduplicationId origin) {
        return channels.offer(
                shard,
                new ShardMessage.Publishes.PublishItem(
                        passed.publisher,
                        passed.message,
                        origin,
                        new ShardMessage.Publishes.SharedTarget(passed.filter, passed.passes)));
    }

    /** Returns the key slot of a message in an ordered group, and otherwise -1. */
    private int slot(String filter, String publisher, Message message) {
        GroupDeclaration declaration = declared.get(filter);
        SharedStrategy strategy = declaration == null
                ? policies.strategy(filter)
                : declaration.policy().strategy();
        return strategy.isOrdered() ? strategy.slot(publisher, message.topic()) : -1;
    }

    /** Picks a shard by rendezvous hashing, with one candidate per member. */
    private static ShardAddress shardOfSlot(SharedRoute route, int slot) {
        int best = 0;
        long bestWeight = Long.MIN_VALUE;
        for (int i = 0; i < route.shards().size(); i++) {
            ShardAddress shard = route.shards().get(i);
            for (int member = 0; member < route.members()[i]; member++) {
                long weight = SharedStrategy.weight(shard.node() + ((long) shard.shard() << 32) + member, slot);
                if (weight > bestWeight) {
                    best = i;
                    bestWeight = weight;
                }
            }
        }
        return route.shards().get(best);
    }

    private int turn(String filter) {
        RoundRobinCursor turn = turns.get(filter);
        if (turn == null) {
            turn = new RoundRobinCursor();
            // Shards start at different members.
            turn.next = (int) (self.node() * 31 + self.shard());
            turns.put(filter, turn);
        }
        return turn.next++;
    }

    /** Returns the shard of the next member in round-robin order, skipping the excluded shard. */
    private static ShardAddress chosen(SharedRoute route, int turn, @Nullable ShardAddress leftOut) {
        List<ShardAddress> shards = route.shards();
        int first = 0;
        int member = Math.floorMod(turn, route.memberCount());
        while (member >= route.members()[first]) {
            member -= route.members()[first];
            first++;
        }
        ShardAddress preferred = shards.get(first);
        return preferred.equals(leftOut) ? shards.get((first + 1) % shards.size()) : preferred;
    }

    /** Delivers a publish from another shard to a member on this one. */
    public void arrived(ShardMessage.Publishes.PublishItem item, ShardMessage.Publishes.SharedTarget share) {
        deliver(share.filter(), share.passes(), item.publisher(), item.message(), item.origin());
    }

    /** @param origin the deduplication number, checked on the message's first shard [exactly once], or null */
    private void deliver(
            String filter, int passes, String publisher, Message message, @Nullable DeduplicationId origin) {
        if (origin != null && passes == 0 && recent.isDuplicate(ofGroup(origin, filter))) {
            return;
        }
        Forwarded passed = new Forwarded(filter, publisher, message, passes);
        int slot = slot(filter, publisher, message);
        if (!(slot >= 0 && deliveredByKey(passed, slot)) && !delivered(passed, Requirement.LARGE_ENOUGH)) {
            forward(passed);
        }
    }

    private boolean deliveredByKey(Forwarded passed, int slot) {
        LocalSubscriptions.SharedMember<Receiver> member = subscriptions.heaviestShared(
                passed.filter,
                each -> meets(each, Requirement.LARGE_ENOUGH, passed)
                        ? SharedStrategy.weight(each.clientId().hashCode(), slot)
                        : Long.MIN_VALUE);
        return member != null && meets(member.session(), Requirement.LARGE_ENOUGH, passed) && buffered(passed, member);
    }

    private static DeduplicationId ofGroup(DeduplicationId origin, String filter) {
        return origin.withSource(Derivation.forGroup(origin.source(), filter));
    }

    private boolean delivered(Forwarded passed, Requirement required) {
        LocalSubscriptions.SharedMember<Receiver> member =
                subscriptions.nextShared(passed.filter, each -> meets(each, Requirement.IDLE_AND_LARGE_ENOUGH, passed));
        if (member != null && delivered(passed, member)) {
            return true;
        }
        for (int i = 0; i < ATTEMPTS_MAX; i++) {
            member = subscriptions.nextShared(passed.filter, each -> meets(each, required, passed));
            if (member == null) {
                return false;
            }
            if (delivered(passed, member)) {
                return true;
            }
        }
        return false;
    }

    private boolean meets(Receiver member, Requirement required, Forwarded passed) {
        Message message = passed.message;
        OutboundDeliveries client = member.deliveries();
        return client != null
                && client.permissions().mayConsume(passed.filter)
                && switch (required) {
                    case IDLE_AND_LARGE_ENOUGH -> client.canSendNow() && client.acceptsShared(message);
                    case LARGE_ENOUGH -> client.acceptsShared(message);
                    case NONE -> true;
                };
    }

    private boolean delivered(Forwarded passed, LocalSubscriptions.SharedMember<Receiver> member) {
        OutboundDeliveries client = member.session().deliveries();
        if (client == null) {
            return false;
        }
        boolean writable = client.isWritable(); // this message may fill the socket
        if (writable) {
            client.deliver(delivery(passed.message, member), loop.clusterMillis()); // [MQTT-4.3.1-1]
        }
        return writable;
    }

    /** Delivers a QoS 0 message even if the member is not writable, within that connection's limits. */
    private boolean buffered(Forwarded passed, LocalSubscriptions.SharedMember<Receiver> member) {
        OutboundDeliveries client = member.session().deliveries();
        if (client != null) {
            client.deliver(delivery(passed.message, member), loop.clusterMillis());
        }
        return client != null;
    }

    private static Delivery delivery(Message message, LocalSubscriptions.SharedMember<Receiver> member) {
        boolean retain = message.retain() && member.subscription().retainAsPublished();
        return new Delivery(message, QoS.AT_MOST_ONCE, retain, member.subscriptionIds());
    }

    /**
     * Passes a message to another member, if there is one. The first passes look for a member that accepts the size,
     * and the last for any with capacity.
     */
    private void forward(Forwarded passed) {
        SharedRoute route = route(passed);
        if (route == null) {
            reportLoss(passed, DropReport.Cause.GROUP_ENDED);
            return;
        }
        int sizeEnd = 1 + Math.min(SIZE_SEARCH_SHARDS_MAX, route.shards().size());
        int passes = passed.passes + 1;
        if (passes < sizeEnd && placed(passed.after(passes), route)) {
            return;
        }
        passes = Math.max(passes, sizeEnd);
        forwardToAny(passed.after(passes), route, passes < sizeEnd + PASSES_MAX);
    }

    /** Delivers a message on this shard, or else sends it to the group's next shard. Returns false if neither works. */
    private boolean placed(Forwarded passed, SharedRoute route) {
        if (delivered(passed, Requirement.LARGE_ENOUGH)) {
            return true;
        }
        List<ShardAddress> shards = route.shards();
        ShardAddress next = shards.isEmpty() ? self : shards.get((shards.indexOf(self) + 1) % shards.size());
        if (next.equals(self) || channels.full(next) != null) {
            return false;
        }
        send(next, passed, null);
        return true;
    }

    private void forwardToAny(Forwarded next, SharedRoute route, boolean mayPass) {
        if (mayPass) {
            if (delivered(next, Requirement.NONE)) {
                return;
            }
            boolean others = route.shards().size() > (route.shards().contains(self) ? 1 : 0);
            if (others) {
                send(chosen(route, turn(next.filter), self), next, null);
                return;
            }
            if (subscriptions.nextShared(next.filter, connection -> true) == null) {
                reportLoss(next, DropReport.Cause.GROUP_ENDED);
                return; // the last member has left, but the routes are not updated yet
            }
        }
        if (!awaitsReader(next)) {
            reportLoss(next, DropReport.Cause.GROUP_FULL);
        }
    }

    private void reportLoss(Forwarded passed, DropReport.Cause cause) {
        drops.reportUndelivered(cause, passed.filter, passed.publisher, passed.message);
    }

    /**
     * Buffers a QoS 0 message for one of this shard's members when none is writable, within that connection's limits.
     */
    private boolean awaitsReader(Forwarded passed) {
        LocalSubscriptions.SharedMember<Receiver> member =
                subscriptions.nextShared(passed.filter, each -> meets(each, Requirement.NONE, passed));
        return member != null && buffered(passed, member);
    }

    private @Nullable SharedRoute route(Forwarded passed) {
        for (SharedRoute route : routes.shared(passed.message.topic())) {
            if (route.filter().equals(passed.filter)) {
                return route;
            }
        }
        return null;
    }
}
