package io.covey.broker.session;

import io.covey.broker.delivery.DeliveryProgress;
import io.covey.broker.delivery.QueueConsumer;
import io.covey.broker.delivery.SlowConsumers;
import io.covey.broker.event.EventSource;
import io.covey.broker.memory.ClientMemory;
import io.covey.broker.publish.PublishPipeline;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.shared.GroupMember;
import io.covey.broker.shared.SharedMemberships;
import io.covey.broker.subscribe.ConnectionSubscriptions;
import io.covey.broker.subscribe.SubscribingClient;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.GroupClaim;
import io.covey.connection.delivery.OutboundDeliveries;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.topic.Namespace;
import io.covey.routing.Subscription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The receiving side of a connection. Owns its subscriptions and group memberships, and passes their messages to the
 * protocol state machine while the connection is open. Confined to the shard's event loop.
 */
public final class ClientReceiver implements SubscribingClient, GroupMember, SlowConsumers.Client {
    final ConnectionSubscriptions subscriptions;
    final SharedMemberships memberships;
    final SessionQueue queue;
    final DeliveryProgress progress;
    private final ShardConnection session;
    private final ShardClock clock;
    private final WireOutput output;
    private final SlowConsumers slowConsumers;

    /** Null until the queue of a transient session is full. */
    private SlowConsumers.@Nullable Budget budget;

    /** When this connection resumed an existing session. */
    private long resumedMillis = Long.MIN_VALUE;

    ClientReceiver(
            ShardConnection session,
            ShardClock clock,
            WireOutput output,
            DeliveryProgress progress,
            PublishPipeline pipeline,
            ConnectionParts parts) {
        this.session = session;
        this.clock = clock;
        this.output = output;
        this.progress = progress;
        this.slowConsumers = parts.slowConsumers();
        this.memberships = parts.memberships(this);
        this.subscriptions = parts.subscriptions(this, pipeline, memberships);
        this.queue = new SessionQueue(session, clock, subscriptions, memberships, progress);
    }

    /** Restores the subscriptions of the session, just before CONNACK. */
    void opened(Result.SessionOpened opened) {
        progress.opened(clock.nowMillis());
        resumedMillis = opened.sessionPresent() ? clock.notBeforeArrivedMillis() : Long.MIN_VALUE;
        if (persistent() && !output.isClosed()) {
            subscriptions.present(opened.subscriptions());
            memberships.present(opened.subscriptions(), opened.shares());
            if (!opened.cursors().isEmpty()) {
                subscriptions.resumeRetained(opened.cursors());
            }
        }
    }

    @Override
    public EventSource session() {
        return session;
    }

    @Override
    public ClientMemory memory() {
        return session.memory();
    }

    @Override
    public String clientId() {
        return session.clientId();
    }

    @Override
    public Permissions permissions() {
        return session.opening().permissions();
    }

    @Override
    public String subject() {
        return session.credential().subject();
    }

    @Override
    public long incarnation() {
        return session.incarnation();
    }

    @Override
    public boolean persistent() {
        return session.persistent();
    }

    @Override
    public boolean canSendNow() {
        return output.isWritable();
    }

    @Override
    public boolean canSendNow(QoS qos) {
        return qos == QoS.AT_MOST_ONCE
                ? output.isWritable()
                : session.protocol().canSendNow();
    }

    @Override
    public boolean hasLeft() {
        return output.isInputClosed();
    }

    @Override
    public void subscribed(int packetId, List<ReasonCode> reasons) {
        session.protocol().subscribed(packetId, reasons, clock.lastMillis());
        session.settle();
    }

    @Override
    public void unsubscribed(int packetId, List<ReasonCode> reasons) {
        session.protocol().unsubscribed(packetId, reasons, clock.lastMillis());
        session.settle();
    }

    @Override
    public boolean mayHaveHad(Message message) {
        return message.publishedAtMillis() < resumedMillis;
    }

    @Override
    public boolean hasReadPast(Message will, long version) {
        return subscriptions.hasReadPast(will, version);
    }

    @Override
    public void deliver(Delivery delivery, long nowMillis) {
        if (session.isOpen()) {
            subscriptions.delivered(delivery.message());
            if (!subscriptions.holdsBack(delivery)) {
                session.protocol().deliver(delivery, nowMillis);
            }
        }
    }

    @Override
    public void deliverHeld(Delivery delivery) {
        if (session.isOpen()) {
            session.protocol().deliver(delivery, clock.nowMillis());
        } else if (delivery.qos() != QoS.AT_MOST_ONCE) {
            session.reportLoss(DropReport.of(clientId(), DropReport.Cause.SESSION_CLOSED, 0, delivery.message()));
        }
    }

    @Override
    public void deliverRetained(Delivery delivery) {
        if (session.isOpen()) {
            subscriptions.sentFromRead(delivery.message());
            session.protocol().deliver(delivery, clock.nowMillis());
        }
    }

    /** Returns the time for which this client may pause its publishers. */
    SlowConsumers.Budget budget() {
        if (budget == null) {
            budget = slowConsumers.budgetOf(this);
        }
        return budget;
    }

    @Override
    public List<Subscription> subscriptions() {
        return subscriptions.list();
    }

    @Override
    public void closeForFullQueue() {
        if (session.isOpen()) {
            session.closeForFullQueue();
        }
    }

    @Override
    public void enqueued(Result result) {
        queue.handed(result);
    }

    @Override
    public @Nullable OutboundDeliveries deliveries() {
        return session.isOpen() ? session.protocol().deliveries() : null;
    }

    @Override
    public QueueConsumer queue() {
        return queue;
    }

    @Override
    public int receiveMaximum() {
        return session.receiveMaximum();
    }

    @Override
    public void skipped(String filter, String topic) {
        session.events().messageSkipped(clientId(), filter, topic);
    }

    @Override
    public void rejected(String filter, Message message) {
        session.drops().report(DropReport.of(filter, DropReport.Cause.MEMBER_REJECTED, 0, message));
    }

    @Override
    public void closeForPacketId() {
        session.shutDown(ReasonCode.QUOTA_EXCEEDED);
    }

    @Override
    public void closeForAckTimeout(String filter, String topic) {
        session.events().ackTimedOut(clientId(), filter, topic);
        session.shutDown(ReasonCode.QUOTA_EXCEEDED);
    }

    @Override
    public void groupBehind() {
        progress.behind(clientId(), session.protocol().canSendNow(), clock.nowMillis());
    }

    @Override
    public GroupClaim claim(Subscription subscription) {
        return new GroupClaim(
                // A member that a rule denies must not become the owner.
                session.opening().permissions().mayConsume(subscription.filter())
                        ? session.credential().principals()
                        : List.of(),
                session.opening().permissions().mayJoinForeign(subscription.filter(), subscription.qos()));
    }

    @Override
    public void reportForeignGroup(String filter) {
        session.opening().permissions().reportForeignGroup(filter);
        session.protocolEffects().reportNotSubscribed(ReasonCode.NOT_AUTHORIZED, Namespace.local(filter));
    }

    @Override
    public void withdraw(String filter) {
        subscriptions.withdraw(List.of(filter));
    }
}
