package io.covey.connection.subscribe;

import io.covey.protocol.QoS;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.protocol.topic.Namespace;

/**
 * An operator's request to add or remove one subscription of a client.
 *
 * @param request the subscription; only its filter is used for a removal
 * @param removes whether to unsubscribe
 */
public record SubscriptionChange(SubscriptionRequest request, boolean removes) {
    /** The Retain Handling value that always sends retained messages. */
    private static final int RETAINED_ALWAYS = 0;

    private static final int RETAINED_NEVER = 2;

    /** Returns a change that unsubscribes from the filter. */
    public static SubscriptionChange remove(String filter) {
        return new SubscriptionChange(
                new SubscriptionRequest(filter, QoS.AT_MOST_ONCE, false, false, RETAINED_NEVER), true);
    }

    /** Returns the change with the filter that the client would send. An operator may give either form. */
    public SubscriptionChange localTo(String clientId) {
        String tenant = Namespace.tenantOf(clientId);
        boolean isScoped = !tenant.isEmpty() && tenant.equals(Namespace.tenantOf(request.filter()));
        return isScoped ? withFilter(Namespace.local(request.filter())) : this;
    }

    /** Returns the change with the filter that the client's session stores. */
    public SubscriptionChange scopedTo(String clientId) {
        return withFilter(
                Namespace.containing(clientId).topic(localTo(clientId).request.filter()));
    }

    private SubscriptionChange withFilter(String filter) {
        return new SubscriptionChange(
                new SubscriptionRequest(
                        filter,
                        request.qos(),
                        request.noLocal(),
                        request.retainAsPublished(),
                        request.retainHandling()),
                removes);
    }

    /**
     * Returns the change to use for a retry. The first attempt may have created the subscription without sending its
     * retained messages, so the retry requests them again.
     */
    public SubscriptionChange forRetry() {
        return request.retainHandling() == RETAINED_NEVER
                ? this
                : new SubscriptionChange(
                        new SubscriptionRequest(
                                request.filter(),
                                request.qos(),
                                request.noLocal(),
                                request.retainAsPublished(),
                                RETAINED_ALWAYS),
                        removes);
    }
}
