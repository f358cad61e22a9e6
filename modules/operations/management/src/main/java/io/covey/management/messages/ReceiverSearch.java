package io.covey.management.messages;

import io.covey.api.SubscriptionsApi.Subscriber;
import io.vertx.core.Future;
import java.util.List;

/** Finds the subscriptions that match a topic in the whole cluster. */
public interface ReceiverSearch {
    /** Returns up to about {@code max} subscriptions. Fails if a node or a partition does not respond. */
    Future<List<Subscriber>> find(String topic, int max);
}
