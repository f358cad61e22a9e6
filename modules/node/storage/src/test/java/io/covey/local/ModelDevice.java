package io.covey.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.protocol.Message;
import io.covey.routing.Subscription;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** The oracle of one device: the messages that were published for it, and the reasons for which it may miss one. */
final class ModelDevice {
    final String clientId;
    final int partition;
    final boolean dead;
    final List<Subscription> subscriptions;
    final List<Integer> received = new ArrayList<>();

    /** The messages since the device went offline. Each payload starts with the message's number. */
    final List<Message> offered = new ArrayList<>();

    long offlineSinceMillis;
    long epoch;

    ModelDevice(int number, FleetShape shape, SplittableRandom random) {
        clientId = "d" + number;
        partition = random.nextInt(shape.partitions());
        dead = random.nextInt(100) < shape.deadPercent();
        subscriptions = shape.subscriptionsOf(number);
    }

    static int numberOf(Message message) {
        return ByteBuffer.wrap(message.payload()).getInt();
    }

    /** Checks what the device has received, and returns the messages whose loss only an eviction explains. */
    List<Message> verify(FleetShape.Limit limit, long nowMillis) {
        List<Message> evicted = new ArrayList<>();
        int next = 0;
        for (int i = 0; i < offered.size(); i++) {
            Message message = offered.get(i);
            if (message.isExpired(nowMillis)) { // [MQTT-3.3.2-5]
                continue;
            }
            if (next < received.size() && received.get(next) == numberOf(message)) {
                next++;
            } else if (!mayOverflow(limit, i)) {
                evicted.add(message);
            }
        }
        assertThat(received).as("[message ordering] of %s", clientId).hasSize(next);
        return evicted;
    }

    private boolean mayOverflow(FleetShape.Limit limit, int index) {
        return switch (limit) {
            case DROP_NEWEST -> index >= FleetShape.QUEUE_MESSAGES;
            case DROP_OLDEST -> index < offered.size() - FleetShape.QUEUE_MESSAGES;
            case NONE, DISK -> false;
        };
    }
}
