package io.covey.broker.shared;

import io.covey.broker.lane.Lane;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.model.GroupClaim;
import io.covey.connection.delivery.LentDeliveries;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Notifies the buckets of Shared Subscriptions when one connection's client joins, leaves, reconnects or completes
 * messages. Confined to the shard's event loop.
 */
public final class SharedMemberships {

    private static final long UNKNOWN = -1;

    /** The delay of another join while the parts of an earlier group with the same filter are being deleted. */
    private static final int JOIN_RETRY_MICROS = 20_000;

    /** How often a new member checks whether a group that an earlier release has stored has an owner yet. */
    private static final int CLAIM_POLL_MICROS = 1_000_000;

    /** How often a client asks a group without an owner, while it waits for such a member. */
    private static final int OWNER_CHECKS_MAX = 5;

    /** With more active subscriptions, one pass over them serves many events, and takes a bounded share of the time. */
    private static final int IMMEDIATE_PUMP_MAX = 64;

    /** The pause between scheduled passes is a microsecond per this many subscriptions, several times a pass. */
    private static final int SUBSCRIPTIONS_PER_MICRO = 8;

    private final GroupMember connection;
    private final GroupCommands groups;
    private final GroupConsumers shard;
    /** Allocated on first use. */
    private Map<String, GroupConsumer> subscribed = Map.of();

    /** The subscriptions that have messages or reports to process, in the order of their turns. */
    private List<GroupConsumer> active = List.of();

    private boolean pumping;
    private boolean isPumpScheduled;
    /** Allocated on first use. */
    private @Nullable ConnectionLoans loans;
    /** The subscriptions that need the next tick, or null if the connection has not requested one. */
    private @Nullable List<GroupConsumer> due;

    public SharedMemberships(GroupMember connection, GroupCommands groups, GroupConsumers shard) {
        this.shard = shard;
        this.connection = connection;
        this.groups = groups;
    }

    /** Notifies a resumed session's groups that the client is online, and how many messages it has completed. */
    public void present(List<Subscription> subscriptions, List<Result.ShareProgress> shares) {
        Map<String, Long> completed = shares.isEmpty() ? Map.of() : new HashMap<>();
        for (Result.ShareProgress share : shares) {
            completed.put(share.filter(), share.completed());
        }
        for (Subscription subscription : subscriptions) {
            if (TopicFilters.isShared(subscription.filter())) {
                long count = completed.getOrDefault(subscription.filter(), UNKNOWN);
                join(subscription, count, false, withdrawIfForeign(subscription));
            }
        }
    }

    ConnectionLoans loans() {
        loans = loans == null ? new ConnectionLoans(connection, shard) : loans;
        return loans;
    }

    void awaitTick(GroupConsumer consumer) {
        requestTick().add(consumer);
    }

    private List<GroupConsumer> requestTick() {
        if (due == null) {
            due = new ArrayList<>(1);
            shard.awaitTick(this);
        }
        return due;
    }

    /** Runs the connection's one timer. */
    void tick() {
        List<GroupConsumer> consumers = Objects.requireNonNull(due);
        due = null;
        LentDeliveries client = connection.lent();
        if (client == null) {
            return;
        }
        loans().ticks++;
        pump(client);
        consumers.forEach(GroupConsumer::tick);
        loans().expire(client);
        if (!loans().isEmpty()) {
            requestTick();
        }
    }

    /** Returns whether a subscription is to a group that the client may join only if {@link #checkOwner} agrees. */
    public boolean dependsOnOwner(Subscription subscription) {
        return TopicFilters.isShared(subscription.filter())
                && !connection.claim(subscription).granted();
    }

    /**
     * Tests whether a group admits the client. A join tests that too, but the subscription would get the group's QoS 0
     * messages until the join is rejected.
     */
    public void checkOwner(Subscription subscription, Consumer<Boolean> admitted) {
        checkOwner(subscription, OWNER_CHECKS_MAX, admitted);
    }

    private void checkOwner(Subscription subscription, int checksLeft, Consumer<Boolean> admitted) {
        String filter = subscription.filter();
        groups.submit(
                filter,
                new GroupCommand.CheckClaim(
                        filter,
                        connection.clientId(),
                        connection.session().incarnation(),
                        connection.claim(subscription)),
                result -> {
                    if (!(result instanceof Result.Fenced)) {
                        admitted.accept(!reportIfForeign(filter, result));
                    } else if (checksLeft > 1 && connection.session().isOpen()) {
                        shard.loop.schedule(
                                CLAIM_POLL_MICROS, () -> checkOwner(subscription, checksLeft - 1, admitted));
                    } else {
                        connection.reportForeignGroup(filter);
                        admitted.accept(false);
                    }
                });
    }

    private boolean reportIfForeign(String filter, Result result) {
        boolean isForeign = result instanceof Result.BoundToOtherUser;
        if (isForeign) {
            connection.reportForeignGroup(filter);
        }
        return isForeign;
    }

    private Consumer<Result> withdrawIfForeign(Subscription subscription) {
        return result -> {
            if (reportIfForeign(subscription.filter(), result)) {
                connection.withdraw(subscription.filter());
            } else if (result instanceof Result.Superseded other
                    && connection.session().isOpen()) {
                replaceIfLost(subscription.filter(), other.epoch());
            }
        };
    }

    /**
     * Lets the next join replace a member with a higher epoch, if this connection still has the client's session. A real
     * successor would have taken that before it joined, so the session's partition has lost the member's epoch.
     */
    private void replaceIfLost(String filter, long epoch) {
        connection.session().lane().submit(new Command.DescribeSession(connection.clientId()), true, result -> {
            if (result instanceof Result.SessionDescribed described
                    && described.session() != null
                    && described.session().epoch() == connection.session().epoch()) {
                groups.submit(filter, new GroupCommand.ForgetEpoch(filter, connection.clientId(), epoch), done -> {});
            }
        });
    }

    /**
     * Joins a group.
     *
     * @param byOperator whether an operator or the configuration has asked for it, so that the owner does not matter
     * @param rejected gets the reason if the group's bucket is full, or the group belongs to another user
     * @param live runs afterwards, or when all later publishes reach the group [routes active before SUBACK]
     * @return what to run when a persistent session has stored the subscription. A new member sends nothing until then:
     *     the session could decline one transfer and accept the next [message ordering]
     */
    public Runnable join(Subscription subscription, boolean byOperator, Consumer<ReasonCode> rejected, Runnable live) {
        boolean isNew = !subscribed.containsKey(subscription.filter());
        GroupConsumer consumer = join(subscription, UNKNOWN, byOperator, waiter(subscription.filter(), rejected, live));
        consumer.awaitsSession |= isNew && connection.persistent();
        return () -> {
            consumer.awaitsSession = false;
            consumer.pumpAll();
        };
    }

    private Lane.RouteWaiter waiter(String filter, Consumer<ReasonCode> rejected, Runnable live) {
        boolean[] fenced = {false};
        return new Lane.RouteWaiter(
                result -> {
                    fenced[0] = result instanceof Result.Fenced;
                    if (result instanceof Result.QuotaExceeded) {
                        rejected.accept(ReasonCode.QUOTA_EXCEEDED);
                    } else if (reportIfForeign(filter, result)) {
                        rejected.accept(ReasonCode.NOT_AUTHORIZED);
                    }
                },
                () -> {
                    if (fenced[0]) {
                        shard.loop.schedule(JOIN_RETRY_MICROS, () -> joinAgain(filter, rejected, live));
                    } else {
                        live.run();
                    }
                });
    }

    private void joinAgain(String filter, Consumer<ReasonCode> rejected, Runnable live) {
        GroupConsumer consumer = subscribed.get(filter);
        if (consumer == null || !connection.session().isOpen()) {
            live.run();
        } else {
            join(consumer.subscription(), false, rejected, live);
        }
    }

    private GroupConsumer join(
            Subscription subscription, long completed, boolean byOperator, Consumer<? super Result> joined) {
        String filter = subscription.filter();
        subscribed = subscribed.isEmpty() ? new LinkedHashMap<>(2) : subscribed;
        GroupConsumer consumer =
                subscribed.computeIfAbsent(filter, key -> new GroupConsumer(this, connection, shard, subscription));
        consumer.replace(subscription);
        groups.join(connection, subscription, completed, claim(subscription, byOperator), joined);
        consumer.attach();
        return consumer;
    }

    private GroupClaim claim(Subscription subscription, boolean byOperator) {
        GroupClaim claim = connection.claim(subscription);
        return byOperator ? new GroupClaim(claim.principals(), true) : claim;
    }

    /** Returns whether the connection has a Shared Subscription. */
    public boolean hasGroups() {
        return !subscribed.isEmpty();
    }

    void rejoin(Subscription subscription) {
        groups.join(connection, subscription, UNKNOWN, claim(subscription, false), withdrawIfForeign(subscription));
    }

    /** Sends the lent messages that the client can take now. Call it whenever it may have gained capacity. */
    public void pump() {
        if (active.isEmpty()) {
            return;
        }
        if (active.size() <= IMMEDIATE_PUMP_MAX) {
            pumpNow();
        } else if (!isPumpScheduled) {
            isPumpScheduled = true;
            shard.loop.schedule(active.size() / SUBSCRIPTIONS_PER_MICRO, () -> {
                isPumpScheduled = false;
                if (shard.status.mayServe()) {
                    pumpNow();
                }
            });
        }
    }

    private void pumpNow() {
        LentDeliveries client = active.isEmpty() || pumping ? null : connection.lent();
        if (client != null) {
            pump(client);
        }
    }

    private void pump(LentDeliveries client) {
        pumping = true;
        boolean wantsPlace = false;
        int served = 0;
        for (int i = 0; i < active.size(); i++) {
            served = active.get(i).pump(client) ? i + 1 : served;
            wantsPlace |= active.get(i).wantsPlace(client);
        }
        Collections.rotate(active, -served);
        client.reserve(wantsPlace && client.quota() <= 0, shard.clock.lastMillis());
        if (!active.isEmpty()) {
            active.removeIf(GroupConsumer::retireIfIdle);
        }
        pumping = false;
    }

    /** Includes a subscription in {@link #pump} until it is idle. */
    void activate(GroupConsumer consumer) {
        LentDeliveries client = connection.lent();
        if (!(active instanceof ArrayList)) {
            active = new ArrayList<>(1);
            if (client != null) {
                client.whenDenied(message -> active.stream().anyMatch(each -> each.isTransferring(message)));
            }
        }
        active.add(consumer);
    }

    /** Leaves a group. The connection may already have closed. */
    public void leave(String filter) {
        GroupConsumer consumer = subscribed.isEmpty() ? null : subscribed.remove(filter);
        if (consumer != null) {
            consumer.leave();
        }
        if (consumer != null || !connection.session().isOpen() && TopicFilters.isShared(filter)) {
            groups.submit(
                    filter,
                    new SharedCommand.Leave(
                            filter,
                            connection.clientId(),
                            connection.session().incarnation(),
                            connection.session().epoch()),
                    result -> {});
        }
    }

    /** Handles the closed connection. A persistent session remains an offline member; a transient one leaves. */
    public void end(ReasonCode reason) {
        if (loans != null) {
            loans.close(reason);
        }
        active.forEach(GroupConsumer::close);
        subscribed.values().forEach(GroupConsumer::close);
        for (String filter : List.copyOf(subscribed.keySet())) {
            if (connection.persistent()) {
                groups.submit(
                        filter,
                        new SharedCommand.MemberOffline(
                                filter,
                                connection.clientId(),
                                connection.session().epoch()),
                        result -> {});
            } else {
                leave(filter);
            }
        }
        subscribed = Map.of();
        // The socket can linger for seconds. The messages may spill meanwhile, and then no longer count as memory.
        active = List.of();
        loans = null;
        if (due != null) {
            due.clear();
        }
    }
}
