package io.covey.testkit.client;

import io.covey.protocol.QoS;
import io.covey.testkit.check.History.InvariantViolated;
import io.covey.testkit.check.History.PublishKey;
import io.covey.testkit.time.EventQueue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Checks that every member of a group can still receive, by publishing probes at QoS 1 and 2 until each has received
 * some of both. No member reconnects or subscribes again, because that could hide a stall. An ordered group sends all
 * probes to one member, so there each member unsubscribes when it has passed.
 */
final class GroupProbe {
    /** The start of the client id of every publisher of probes. */
    static final String ID_PREFIX = "probe";

    private static final List<QoS> REQUIRED =
            List.of(QoS.AT_LEAST_ONCE, QoS.AT_LEAST_ONCE, QoS.EXACTLY_ONCE, QoS.EXACTLY_ONCE);
    private static final long INTERVAL_MICROS = 25_000;

    private final EventQueue events;
    private final SimulatedPublisher publisher;
    private final boolean ordered;
    private final Supplier<String> description;
    private final Map<PublishKey, QoS> probes = new HashMap<>();
    /** The probes that each member still needs. */
    private final Map<String, List<QoS>> lacking = new TreeMap<>();

    private long lastProgressMicros;

    GroupProbe(
            SimulatedClient.Environment world,
            String publisherId,
            String topic,
            boolean ordered,
            Supplier<String> description) {
        this.events = world.events();
        this.publisher = new SimulatedPublisher(
                world,
                publisherId,
                new SimulatedPublisher.PublishPattern(
                        QoS.AT_LEAST_ONCE, new String[] {topic}, 1, false, 0, INTERVAL_MICROS));
        this.ordered = ordered;
        this.description = description;
    }

    void start(List<SimulatedSubscriber> members) {
        for (SimulatedSubscriber member : members) {
            lacking.put(member.id, new ArrayList<>(REQUIRED));
            member.observe(key -> received(member, key));
        }
        lastProgressMicros = events.nowMicros();
        publisher.connect();
        publishNext();
    }

    private void publishNext() {
        if (lacking.isEmpty()) {
            return;
        }
        if (events.nowMicros() - lastProgressMicros > SimulatedGroup.STALL_MICROS_MAX) {
            throw new InvariantViolated("[member progress] after " + probes.size() + " probes from " + publisher.id
                    + ", these are still lacking: " + lacking + " in " + description.get());
        }
        if (publisher.isConnected() && publisher.isIdle()) {
            QoS qos = events.chance(0.5) ? QoS.AT_LEAST_ONCE : QoS.EXACTLY_ONCE;
            probes.put(publisher.publish(qos), qos);
        }
        events.after(INTERVAL_MICROS, this::publishNext);
    }

    private void received(SimulatedSubscriber member, PublishKey key) {
        if (!key.publisher().startsWith(ID_PREFIX)) {
            lastProgressMicros = events.nowMicros(); // the probes are behind older messages that the group did not owe
        }
        List<QoS> needed = lacking.get(member.id);
        if (needed == null || !needed.remove(probes.get(key))) {
            return;
        }
        lastProgressMicros = events.nowMicros();
        if (needed.isEmpty()) {
            lacking.remove(member.id);
            if (ordered && !lacking.isEmpty()) {
                member.leave();
            }
        }
    }

    boolean isFinished() {
        return lacking.isEmpty() && publisher.isIdle();
    }
}
