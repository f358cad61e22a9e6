package io.covey.testkit.client;

import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.protocol.packet.UnsubAck;
import io.covey.protocol.packet.Unsubscribe;
import io.covey.protocol.topic.TopicFilters;
import io.covey.testkit.check.History;
import io.covey.testkit.check.History.InvariantViolated;
import io.covey.testkit.check.History.PublishKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Repeatedly reads retained messages. The client sends SUBSCRIBE, PINGREQ and finally UNSUBSCRIBE; all retained
 * messages must arrive between SUBACK and PINGRESP. Its session is transient, so no queued messages arrive between
 * SUBACK and the retained ones.
 */
final class SimulatedRetainedReader extends SimulatedReceiver {
    private final String filter;
    private final QoS qos;
    private final Map<String, Set<PublishKey>> seen = new HashMap<>();
    /** The newest value by topic; absent after a deletion. */
    private final Map<String, PublishKey> values = new HashMap<>();

    /** Topics for which a retained message was received. */
    private final Set<String> stored = new HashSet<>();

    private long subscribedMicros;
    private int packetId;
    private boolean reading;
    /** The time after which reads see the final values; {@link History#NEVER} while writers are active. */
    private long lastSinceMicros = History.NEVER;

    private boolean hasReadLast;

    SimulatedRetainedReader(Environment world, String id, String filter, QoS qos) {
        super(world, id, true);
        this.filter = filter;
        this.qos = qos;
    }

    /** Returns the maximum, so that retained messages never wait for acknowledgements. */
    @Override
    protected int receiveMaximum() {
        return 65_535;
    }

    @Override
    protected SessionOptions sessionOptions() {
        return SessionOptions.TRANSIENT;
    }

    @Override
    protected void connected(boolean sessionPresent) {
        forgetReceived();
        subscribe();
    }

    private void subscribe() {
        if (!isConnected() || reading) {
            return;
        }
        reading = true;
        seen.clear();
        values.clear();
        stored.clear();
        packetId = packetId % 100 + 1;
        subscribedMicros = events.nowMicros();
        SubscriptionRequest request = new SubscriptionRequest(filter, qos, false, false, 0);
        send(new Subscribe(packetId, Properties.EMPTY, List.of(request)));
    }

    @Override
    protected void ended(boolean wasConnected) {
        reading = false;
    }

    @Override
    protected void packet(ControlPacket packet) {
        if (packet instanceof SubAck) {
            ping();
        } else if (packet instanceof UnsubAck) {
            reading = false;
            events.after(events.between(50_000, 1_500_000), this::subscribe);
        } else {
            super.packet(packet);
        }
    }

    @Override
    protected void message(Publish publish, @Nullable PublishKey key) {
        if (key == null) {
            values.remove(publish.topic());
            return;
        }
        if (publish.retain()) {
            stored.add(publish.topic());
        }
        boolean isNew =
                seen.computeIfAbsent(publish.topic(), t -> new HashSet<>()).add(key);
        if (!isNew && !publish.dup() && history.find(key).transmissions == 1 && !isBehindOlder(key)) {
            throw new InvariantViolated("retained: " + id + " received a second copy of " + key);
        }
        values.put(publish.topic(), key);
    }

    /**
     * Returns whether this value was followed by an older one or another publisher's. In that case it is legitimately
     * sent again.
     */
    private boolean isBehindOlder(PublishKey key) {
        PublishKey last = values.get(key.topic());
        return last == null || !last.publisher().equals(key.publisher()) || last.number() < key.number();
    }

    @Override
    protected void pong() {
        if (!reading) {
            return;
        }
        for (String topic : history.retained().topics()) {
            if (TopicFilters.matches(filter, topic)) {
                Set<PublishKey> live = seen.getOrDefault(topic, Set.of());
                history.retained().read(id, topic, subscribedMicros, live, !stored.contains(topic));
            }
        }
        if (subscribedMicros > lastSinceMicros) {
            readLast();
        }
        send(new Unsubscribe(packetId, Properties.EMPTY, List.of(filter)));
    }

    /** Records that all writers have finished, so that later reads must see the final values. */
    void expectLast() {
        lastSinceMicros = Math.min(lastSinceMicros, events.nowMicros());
    }

    private void readLast() {
        hasReadLast = true;
        for (String topic : history.retained().topics()) {
            if (TopicFilters.matches(filter, topic)) {
                history.retained().lastRead(id, topic, values.get(topic));
            }
        }
    }

    @Override
    public boolean isIdle() {
        return hasReadLast;
    }
}
