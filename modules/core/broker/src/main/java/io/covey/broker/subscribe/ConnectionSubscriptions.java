package io.covey.broker.subscribe;

import io.covey.broker.publish.PublishPipeline;
import io.covey.broker.shared.SharedMemberships;
import io.covey.broker.waiting.OrderingBarrier;
import io.covey.broker.waiting.PublishWait;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.control.EventLoop;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Executes the SUBSCRIBEs and UNSUBSCRIBEs of one connection. The connection limits how many are in flight. Confined to
 * the shard's event loop.
 */
public final class ConnectionSubscriptions {
    /** With more subscriptions than this, every topic counts as matching one. */
    private static final int MATCHED_FILTERS_MAX = 1_024;

    /** A smaller SUBSCRIBE reserves no memory. */
    private static final int UNRESERVED_BYTES_MAX = 64 << 10;

    private final SubscribingClient connection;
    final EventLoop loop;
    private final ShardSubscriptions table;
    private final SubscribeFlows factory;
    private final SharedMemberships memberships;
    private final PublishPipeline pipeline;
    /** Mutable only while a SUBSCRIBE is in flight, to save memory per connection. */
    private List<SubscribeFlow> flows = List.of();

    /** The memory that each large SUBSCRIBE has reserved until its SUBACK, by Packet Identifier. */
    private Map<Integer, Long> reserved = Map.of();

    /** Null while no SUBSCRIBE is in flight. */
    private @Nullable StaleRetainedFilter newer;

    /** Null unless a SUBSCRIBE is in flight or finished recently. */
    private @Nullable RetainedDeduplicator copies;

    /** Null unless live messages wait for retained ones. */
    private @Nullable HeldLiveMessages held;

    /** Null until a read. It outlives the SUBSCRIBEs, because nothing bounds how late a will is repeated. */
    private @Nullable ReadVersions readVersions;

    /** The time of the last UNSUBSCRIBE that may have left messages waiting for this client. */
    private long unsubscribedMillis = Long.MIN_VALUE;

    public ConnectionSubscriptions(
            SubscribingClient connection,
            EventLoop loop,
            ShardSubscriptions table,
            SubscribeFlows factory,
            SharedMemberships memberships,
            PublishPipeline pipeline) {
        this.connection = connection;
        this.loop = loop;
        this.table = table;
        this.factory = factory;
        this.memberships = memberships;
        this.pipeline = pipeline;
    }

    /** Restores the subscriptions of a resumed session. */
    public void present(List<Subscription> subscriptions) {
        if (!subscriptions.isEmpty()) {
            for (Subscription subscription : subscriptions) {
                table.add(connection, subscription);
            }
            table.announceRoutes(pipeline.holdBack(PublishWait.ROUTES, OrderingBarrier.MOVED_MILLIS_MAX));
            table.scopes.widen(connection, subscriptions);
        }
    }

    /** Lets a persistent session queue the topics that a change of the client's permissions has granted. */
    public void permissionsChanged() {
        if (connection.persistent() && connection.session().isOpen()) {
            table.scopes.widen(connection, list());
        }
    }

    /** Returns whether a topic matches only subscriptions that were never allowed it, as far as this connection knows. */
    public boolean wasNeverAllowed(String topic) {
        boolean excluded = false;
        for (Subscription each : list()) {
            if (TopicFilters.matches(TopicFilters.plainFilter(each.filter()), topic)) {
                if (!each.excludes(topic)) {
                    return false;
                }
                excluded = true;
            }
        }
        return excluded;
    }

    /** Continues the retained messages that earlier connections of the session have not queued. */
    public void resumeRetained(List<Result.RetainedCursor> cursors) {
        List<Subscription> subscriptions = cursors.stream()
                .map(cursor -> table.subscription(connection, cursor.filter()))
                .filter(Objects::nonNull)
                .toList();
        SubscribeFlow flow = factory.create(this, memberships, connection, pipeline, 0, subscriptions);
        flows = new ArrayList<>(List.of(flow));
        flow.resume(cursors);
    }

    /** Returns the subscriptions that this shard has for the connection. */
    public List<Subscription> list() {
        return table.subscriptions(connection);
    }

    /** Returns whether a message on this topic may match one of the connection's subscriptions. */
    boolean mayReceive(String topic) {
        List<Subscription> all = list();
        return all.size() > MATCHED_FILTERS_MAX
                || all.stream().anyMatch(each -> TopicFilters.matches(TopicFilters.plainFilter(each.filter()), topic));
    }

    public void subscribe(int packetId, List<Subscription> requested) {
        List<Subscription> wanted = table.scopes.withScopes(connection, requested);
        long bytes = table.peakBytes(connection, wanted);
        if (bytes > UNRESERVED_BYTES_MAX && !reserve(packetId, bytes)) {
            table.reportRejected(connection, wanted.get(0));
            List<ReasonCode> reasons = Collections.nCopies(wanted.size(), ReasonCode.QUOTA_EXCEEDED);
            loop.atEndOfTurn(() -> subscribed(packetId, reasons));
            return;
        }
        pipeline.request(
                () -> begin(packetId, wanted),
                () -> isSubscribing(wanted.stream().map(Subscription::filter).toList()));
    }

    private boolean reserve(int packetId, long bytes) {
        if (!connection.memory().tryReserve(bytes)) {
            return false;
        }
        if (connection.session().isOpen()) {
            reserved = reserved.isEmpty() ? new HashMap<>() : reserved;
            reserved.merge(packetId, bytes, Long::sum);
        } else {
            connection.memory().releaseReserved(bytes); // no SUBACK will follow
        }
        return true;
    }

    /** Sends the SUBACK. */
    void subscribed(int packetId, List<ReasonCode> reasons) {
        Long bytes = reserved.isEmpty() ? null : reserved.remove(packetId);
        if (bytes != null) {
            connection.memory().releaseReserved(bytes);
        }
        if (connection.session().isOpen()) {
            connection.subscribed(packetId, reasons);
        }
    }

    private void begin(int packetId, List<Subscription> wanted) {
        for (SubscribeFlow earlier : flows) { // the search starts again
            wanted.stream()
                    .filter(each -> each.retainHandling() == 0)
                    .forEach(each -> earlier.progress.forget(each.filter()));
        }
        SubscribeFlow flow = factory.create(this, memberships, connection, pipeline, packetId, wanted);
        if (connection.session().isOpen()) {
            flows = flows.isEmpty() ? new ArrayList<>(1) : flows;
            flows.add(flow);
        }
        flow.start();
    }

    /** Removes a SUBSCRIBE that is complete, including its retained messages. */
    void done(SubscribeFlow flow) {
        flow.releaseMemory();
        letOvertake(flow);
        if (!flows.isEmpty() && flows.remove(flow) && flows.isEmpty()) {
            flows = List.of();
        }
        newer = flows.isEmpty() ? null : newer;
        if (flows.isEmpty() && copies != null) {
            copies.settled();
            copies = copies.isEmpty() ? null : copies;
        }
    }

    /** Releases the publishes and live messages that wait for the retained messages of a SUBSCRIBE. */
    void letOvertake(SubscribeFlow flow) {
        flow.letOvertake();
        flow.barrier.release();
        if (held != null && held.awaited.remove(flow) && held.awaited.isEmpty()) {
            releaseHeld();
        }
    }

    public void unsubscribe(int packetId, List<String> filters) {
        pipeline.request(() -> beginWithout(packetId, filters), () -> isSubscribing(filters));
    }

    private boolean isSubscribing(List<String> filters) {
        Set<String> wanted = new HashSet<>(filters);
        return flows.stream().anyMatch(flow -> flow.hasAny(wanted));
    }

    private void beginWithout(int packetId, List<String> filters) { // [MQTT-3.10.4-2..3]
        releaseHeld(); // they must not follow the UNSUBACK
        forgetReadVersions(filters);
        flows.forEach(flow -> filters.forEach(flow.progress::forget));
        filters.forEach(memberships::leave);
        if (connection.persistent()) {
            Command unsubscribe = new Command.Unsubscribe(
                    connection.clientId(), connection.session().epoch(), filters);
            Runnable active = pipeline.holdBack(PublishWait.SUBSCRIPTION_STORE);
            connection.session().lane().submit(unsubscribe, true, result -> {
                if (result instanceof Result.SubscriptionsChanged changed) {
                    filters.forEach(filter -> table.remove(connection, filter));
                    noteBacklog(changed.existed());
                    unsubscribed(packetId, changed.existed());
                } else {
                    connection.session().superseded();
                }
                active.run();
            });
            return;
        }
        List<Boolean> existed = new ArrayList<>(filters.size());
        filters.forEach(filter -> existed.add(table.remove(connection, filter)));
        noteBacklog(existed);
        loop.atEndOfTurn(() -> unsubscribed(packetId, existed));
    }

    private void noteBacklog(List<Boolean> existed) {
        if (existed.contains(true)
                && connection.session().isOpen()
                && (connection.persistent() || !connection.canSendNow(QoS.AT_LEAST_ONCE))) {
            unsubscribedMillis = factory.nowMillis();
        }
    }

    /** Removes subscriptions that could not be completed. */
    public void withdraw(List<String> filters) {
        forgetReadVersions(filters);
        filters.forEach(filter -> {
            memberships.leave(filter);
            table.remove(connection, filter);
        });
        table.announceRoutes(null);
        if (connection.persistent()) {
            Command unsubscribe = new Command.Unsubscribe(
                    connection.clientId(), connection.session().epoch(), filters);
            connection.session().lane().submit(unsubscribe, true, result -> {});
        }
    }

    private void unsubscribed(int packetId, List<Boolean> existed) {
        table.announceRoutes(null);
        if (connection.session().isOpen()) {
            List<ReasonCode> reasons = new ArrayList<>(existed.size());
            for (boolean was : existed) {
                reasons.add(was ? ReasonCode.SUCCESS : ReasonCode.NO_SUBSCRIPTION_EXISTED); // [MQTT-3.11.3-2]
            }
            connection.unsubscribed(packetId, reasons);
        }
    }

    /** Records that the connection is about to receive a live message, as opposed to one read for a SUBSCRIBE. */
    public void delivered(Message message) {
        if (flows.isEmpty() || !message.retain()) {
            return;
        }
        // A retained message that is probably a duplicate, and will not be sent, must not suppress an older value.
        if (copies().isDone(message)) {
            copies().arrivedAsDuplicate(message);
        } else {
            copies().arrived(message);
            sent(message);
        }
    }

    /** Keeps a live message until the retained messages of its subscription are sent. Returns false if it need not wait. */
    public boolean holdsBack(Delivery delivery) {
        for (int i = 0; i < flows.size(); i++) {
            SubscribeFlow flow = flows.get(i);
            if ((held == null || !held.awaited.contains(flow))
                    && flow.precedes(delivery.message().topic())) {
                held = held == null ? new HeldLiveMessages() : held;
                held.awaited.add(flow);
            }
        }
        // Messages of other subscriptions wait too, to keep each publisher's order.
        if (held == null) {
            return false;
        }
        connection.memory().hold(delivery.message());
        if (!held.add(delivery)) {
            releaseHeld();
        }
        return true;
    }

    /** Sends the held messages if a live message from the session's queue would overtake one on its topic. */
    public void releaseHeldBefore(Delivery queued) { // [message ordering]
        if (held != null && held.contains(queued.message().topic())) {
            releaseHeld();
        }
    }

    private void releaseHeld() {
        HeldLiveMessages released = held;
        held = null;
        if (released != null) {
            released.awaited.forEach(SubscribeFlow::letOvertake);
            released.release(delivery -> {
                connection.memory().release(delivery.message());
                connection.deliverHeld(delivery);
            });
        }
    }

    /** Like {@link #sent}, for a message from a read. Only another subscription can have read an older value. */
    public void sentFromRead(Message message) {
        if (flows.size() != 1 || !flows.get(0).hasOneFilter()) {
            sent(message);
        }
    }

    /** Records that a retained message is sent, so that older values of its topic are not sent after it. */
    private void sent(Message message) {
        newer = newer == null ? new StaleRetainedFilter() : newer;
        newer.add(message, flows);
    }

    private RetainedDeduplicator copies() {
        RetainedDeduplicator present = copies == null ? factory.deduplicator(connection) : copies;
        copies = present;
        return present;
    }

    /**
     * Returns the number of retained messages that have arrived live. Callers compare it later to detect new arrivals.
     */
    long arrivals() {
        return copies == null ? 0 : copies.arrivals();
    }

    /**
     * Returns whether to send a retained message that was read: the subscription must still exist, and the client must
     * not have received this or a newer value meanwhile.
     *
     * @param since the value of {@link #arrivals} when the SUBSCRIBE began
     * @param existed whether the subscription has replaced one with the same filter
     */
    boolean wantsRetained(Message message, Subscription subscription, long since, boolean existed) {
        if (isObsolete(message, subscription)) {
            return false;
        }
        if (existed || mayBeInBacklog(message)) { // [MQTT-3.8.4-4] the client is owed both copies
            if (copies != null) {
                copies.sendsAnyway(message);
            }
            return true;
        }
        return copies().wants(message, subscription, since);
    }

    /** Returns whether the client has received a newer value than a retained message, or has unsubscribed. */
    boolean isObsolete(Message retained, Subscription subscription) {
        return (newer != null && newer.isOutdated(retained))
                || table.subscription(connection, subscription.filter()) == null;
    }

    /** Returns whether a subscription that has since been removed may have queued this message. */
    private boolean mayBeInBacklog(Message message) {
        return message.publishedAtMillis() <= unsubscribedMillis || connection.mayHaveHad(message);
    }

    /** Records retained messages that a new subscription skips because of its Retain Handling. */
    void passOver(List<Message> messages, Subscription subscription) {
        if (connection.session().isOpen()) {
            messages.stream()
                    .filter(message -> !mayBeInBacklog(message))
                    .forEach(message -> copies().skip(message, subscription));
        }
    }

    long nowMillis() {
        return factory.nowMillis();
    }

    /** Records the version at which a new subscription has read a partition. */
    void read(ReadVersion read) {
        if (table.subscription(connection, read.filter) != null) {
            readVersions = readVersions == null ? new ReadVersions() : readVersions;
            readVersions.add(read);
            connection.memory().addSubscriptions(ReadVersion.BYTES);
        }
    }

    private void forgetReadVersions(List<String> filters) {
        if (readVersions != null) {
            for (String filter : filters) {
                connection.memory().addSubscriptions(-ReadVersion.BYTES * (long) readVersions.remove(filter));
            }
        }
    }

    /**
     * Returns whether every matching subscription is younger than a retained will, and has read it or a newer value. The
     * will would then make a reconnected device look offline [message ordering].
     */
    public boolean hasReadPast(Message will, long version) {
        return readVersions != null
                && readVersions.allFollow(will, factory.partitionOfTopic(will.topic()), version, this::list);
    }

    /** Returns whether the client has already received this retained message. */
    public boolean isDuplicateRetained(Message message) {
        return copies != null && copies.isDuplicateRetained(message);
    }

    /** Sends more retained messages, since the client has capacity again. */
    public void canSendNow() {
        if (!flows.isEmpty()) {
            List.copyOf(flows).forEach(SubscribeFlow::deliverDirectly);
        }
    }

    /** Reports the length of the session's queue, so that retained messages are added when it has capacity. */
    public void queued(int waiting) {
        if (!flows.isEmpty()) {
            List.copyOf(flows).forEach(flow -> flow.queued(waiting));
        }
    }

    /** Removes the subscriptions and releases all state after the connection has closed. */
    public void close() {
        releaseHeld();
        flows.forEach(SubscribeFlow::releaseMemory);
        reserved.values().forEach(connection.memory()::releaseReserved);
        reserved = Map.of();
        table.removeAll(connection);
        table.announceRoutes(null);
        flows.forEach(flow -> flow.barrier.release());
        flows = List.of();
        newer = null;
        readVersions = null;
        if (copies != null) {
            copies.close();
            copies = null;
        }
    }
}
