package io.covey.bucket.spill;

import io.covey.bucket.TestBucket;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QueueOverflow;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The oracle of {@link BroadcastModelTest}: a session whose queue is a plain list. */
final class PlainQueue {
    final String clientId;
    final Map<String, Subscription> subscriptions = new TreeMap<>();
    final List<Item> items = new ArrayList<>();
    long epoch;
    boolean connected;

    /** How many of the first items the connection has. */
    int dispatched;

    /** How many of the first items an earlier connection has sent. They no longer expire. */
    int sent;

    long overflowed;
    long expired;

    record Item(String text, QoS qos, boolean retain, List<Integer> ids, long expiresAtMillis, long bytes) {
        static Item of(Message message, QoS qos, boolean retain, List<Integer> ids) {
            return new Item(
                    TestBucket.text(message),
                    qos,
                    retain,
                    ids,
                    message.expiresAtMillis(),
                    QueueEntry.queueBytes(message, ids.size()));
        }

        static Item of(QueueEntry entry) {
            return of(
                    entry.message(),
                    entry.qos(),
                    entry.delivery().retain(),
                    Arrays.stream(entry.delivery().subscriptionIds()).boxed().toList());
        }
    }

    PlainQueue(String clientId) {
        this.clientId = clientId;
    }

    /** Returns what the session gets of a message [MQTT-3.3.4-2] [MQTT-3.3.4-5] [MQTT-3.8.3-3]. */
    List<Item> copiesOf(Message message, String publisher) {
        List<Subscription> matching = subscriptions.values().stream()
                .filter(each -> TopicFilters.matches(each.filter(), message.topic()))
                .filter(each -> !each.noLocal() || !publisher.equals(clientId))
                .toList();
        return Stream.concat(
                        Stream.of(matching.stream()
                                .filter(each -> !each.separateCopy())
                                .toList()),
                        matching.stream().filter(Subscription::separateCopy).map(List::of))
                .filter(merged -> merged.stream().anyMatch(each -> each.queues(message.qos())))
                .map(merged -> Item.of(
                        message,
                        message.qos()
                                .min(Collections.max(
                                        merged.stream().map(Subscription::qos).toList())),
                        message.retain() && merged.stream().anyMatch(Subscription::retainAsPublished),
                        merged.stream()
                                .map(Subscription::subscriptionId)
                                .filter(id -> id > 0)
                                .sorted()
                                .toList()))
                .toList();
    }

    boolean fits(List<Item> more, BucketLimits limits) {
        return items.size() + more.size() <= limits.queueMessagesMax()
                && bytes(items) + bytes(more) <= limits.queueBytesMax();
    }

    void add(Item item, BucketLimits limits) {
        items.add(item);
        while (!fits(List.of(), limits)) {
            items.remove(limits.queueOverflow() == QueueOverflow.DROP_OLDEST ? dispatched : items.size() - 1);
            overflowed++;
        }
    }

    void expire(long nowMillis) {
        int before = items.size();
        items.subList(Math.max(dispatched, sent), before).removeIf(item -> item.expiresAtMillis <= nowMillis);
        expired += before - items.size();
    }

    static long bytes(List<Item> of) {
        return of.stream().mapToLong(Item::bytes).sum();
    }
}
