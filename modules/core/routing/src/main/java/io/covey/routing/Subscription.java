package io.covey.routing;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.QoS;
import org.jspecify.annotations.Nullable;

/**
 * A subscription of a session.
 *
 * @param filter a valid Topic Filter; that of a Shared Subscription has its {@code $share/name/} prefix
 * @param qos the granted QoS
 * @param subscriptionId the Subscription Identifier, or 0 for none
 * @param separateCopy whether this subscription gets a copy of its own, instead of sharing one with the session's other
 *     matching subscriptions [MQTT-3.3.4-5]
 * @param queuesQos0 whether a persistent session also gets QoS 0 messages through its queue
 * @param scope null unless the subscription has been checked against the ACL. Storing one needs format version 16
 */
public record Subscription(
        String filter,
        QoS qos,
        boolean noLocal,
        boolean retainAsPublished,
        int retainHandling,
        int subscriptionId,
        boolean separateCopy,
        boolean queuesQos0,
        @Nullable ReadScope scope) {
    private static final int SEPARATE_COPY = 0x40;
    private static final int QUEUES_QOS_0 = 0x80;

    /** Takes the place of the QoS if there is a scope. The QoS and {@link #PARTIAL} are then below the identifier. */
    private static final int WITH_SCOPE = 3;

    private static final int PARTIAL = 4;
    private static final int ID_SHIFT = 3;

    /** Creates a subscription without a scope. */
    public Subscription(
            String filter,
            QoS qos,
            boolean noLocal,
            boolean retainAsPublished,
            int retainHandling,
            int subscriptionId,
            boolean separateCopy,
            boolean queuesQos0) {
        this(filter, qos, noLocal, retainAsPublished, retainHandling, subscriptionId, separateCopy, queuesQos0, null);
    }

    /** Creates a subscription that shares its copy of a message with the session's other matching subscriptions. */
    public Subscription(
            String filter,
            QoS qos,
            boolean noLocal,
            boolean retainAsPublished,
            int retainHandling,
            int subscriptionId) {
        this(filter, qos, noLocal, retainAsPublished, retainHandling, subscriptionId, false);
    }

    /** Creates a subscription that queues no QoS 0 messages. */
    public Subscription(
            String filter,
            QoS qos,
            boolean noLocal,
            boolean retainAsPublished,
            int retainHandling,
            int subscriptionId,
            boolean separateCopy) {
        this(filter, qos, noLocal, retainAsPublished, retainHandling, subscriptionId, separateCopy, false);
    }

    /** Returns whether a persistent session gets a message of this QoS through its queue. */
    public boolean queues(QoS published) {
        return queuesQos0 || published.min(qos) != QoS.AT_MOST_ONCE;
    }

    /** Returns the route flags of a persistent subscription: none if its messages bypass the session's queue. */
    public int queueWants() {
        return queues(QoS.EXACTLY_ONCE) ? ShardRoute.WANTS_QOS_ABOVE_0 : 0;
    }

    /** Returns whether the subscription has options that releases before bucket format 8 do not know. */
    public boolean hasBrokerOptions() {
        return separateCopy || queuesQos0;
    }

    /** Returns this subscription without {@link #separateCopy} and {@link #queuesQos0}. */
    public Subscription withoutBrokerOptions() {
        return new Subscription(filter, qos, noLocal, retainAsPublished, retainHandling, subscriptionId);
    }

    /** Returns this subscription with another scope. */
    public Subscription withScope(@Nullable ReadScope other) {
        return new Subscription(
                filter,
                qos,
                noLocal,
                retainAsPublished,
                retainHandling,
                subscriptionId,
                separateCopy,
                queuesQos0,
                other);
    }

    /** Returns whether the ACL has never allowed some of the topics that match the filter. */
    public boolean isPartial() {
        return scope != null && scope.isPartial();
    }

    /** Returns whether the ACL has never allowed this subscription a topic that matches its filter. */
    public boolean excludes(String topic) {
        return scope != null && !scope.allows(topic);
    }

    /** Returns the estimated heap size of the scope. */
    public long scopeBytes() {
        return scope == null ? 0 : scope.bytes();
    }

    public void write(ByteWriter out) {
        out.string(filter)
                .u8((scope == null ? qos.value() : WITH_SCOPE)
                        | (noLocal ? 4 : 0)
                        | (retainAsPublished ? 8 : 0)
                        | retainHandling << 4
                        | (separateCopy ? SEPARATE_COPY : 0)
                        | (queuesQos0 ? QUEUES_QOS_0 : 0));
        if (scope == null) {
            out.varInt(subscriptionId);
        } else if (scope.isPartial()) {
            scope.write(out.varInt(subscriptionId << ID_SHIFT | PARTIAL | qos.value()));
        } else {
            out.varInt(subscriptionId << ID_SHIFT | qos.value());
        }
    }

    public static Subscription read(ByteReader in) {
        String filter = in.string();
        int options = in.u8();
        int number = in.varInt();
        boolean withScope = (options & 3) == WITH_SCOPE;
        return new Subscription(
                filter,
                QoS.of((withScope ? number : options) & 3),
                (options & 4) != 0,
                (options & 8) != 0,
                options >>> 4 & 3,
                withScope ? number >>> ID_SHIFT : number,
                (options & SEPARATE_COPY) != 0,
                (options & QUEUES_QOS_0) != 0,
                !withScope ? null : (number & PARTIAL) == 0 ? ReadScope.ALL : ReadScope.read(in));
    }
}
