package io.covey.testkit.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.SharedStrategy;
import io.covey.protocol.QoS;
import io.covey.testkit.check.History.PublishKey;
import io.covey.testkit.scenario.Scenario;
import io.covey.testkit.time.EventQueue;
import io.covey.testkit.time.SimulatedProcess;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SharedGroupCheckerTest {
    private static final String FILTER = "$share/g/#";

    private final EventQueue events = new EventQueue(new SplittableRandom(1));
    private final History history =
            new History(events, new Scenario(3, 1, 1_000, QueueOverflow.DROP_NEWEST, Set.of(), null));
    private final SimulatedProcess node = new SimulatedProcess(0, 1);
    private final Set<SimulatedSocket> closed = new HashSet<>();
    private final SharedGroupChecker group = history.group(FILTER, SharedStrategy.HASH_CLIENT_ID, closed::contains);
    private final Map<String, SubscriptionChecker> sessions = new HashMap<>();

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void acceptsRedeliveryInOrderAfterAConnectionHasClosed(String next) {
        SimulatedSocket first = connect("a");
        PublishKey one = publish(1, false);
        PublishKey two = publish(2, false);
        deliver(first, one);
        send(first, two);
        closed.add(first);
        assertThat(group.missing()).hasSize(1);

        deliver(connect(next), one, two, publish(3, false));

        assertThat(group.missing()).isEmpty();
    }

    @Test
    void rejectsRedeliveryWhileTheFirstConnectionIsOpen() {
        PublishKey one = publish(1, false);
        deliver(connect("a"), one);

        assertThatThrownBy(() -> deliver(connect("b"), one)).hasMessageContaining("[one member per message]");
    }

    @Test
    void rejectsRedeliveryAfterALaterMessage() {
        SimulatedSocket first = connect("a");
        PublishKey one = publish(1, false);
        deliver(first, one);
        closed.add(first);

        assertThatThrownBy(() -> deliver(connect("b"), publish(2, false), one))
                .hasMessageContaining("[message ordering]");
    }

    @Test
    void acceptsALateRetryOfAMessageThatPrecededTheGroup() {
        PublishKey one = publish(1, false);
        SimulatedSocket member = connect("a");
        deliver(member, publish(2, false));
        publish(1, false);

        deliver(member, one);

        assertThat(group.delivered()).isEqualTo(2);
    }

    @Test
    void rejectsALateRetryIfTheGroupOwedTheFirstCopy() {
        SimulatedSocket member = connect("a");
        PublishKey one = publish(1, false);
        deliver(member, publish(2, false));
        publish(1, false);

        assertThatThrownBy(() -> deliver(member, one)).hasMessageContaining("[message ordering]");
    }

    @Test
    void rejectsALateExpiringMessageThatWasNotRetried() {
        SimulatedSocket member = connect("a");
        PublishKey one = publish(1, true);

        assertThatThrownBy(() -> deliver(member, publish(2, false), one)).hasMessageContaining("[message ordering]");
    }

    @Test
    void keepsOwingWhatAMemberMayNotRead() {
        SimulatedSocket member = connect("a");
        history.setMayRead("a", false);
        PublishKey one = publish(1, false);

        assertThat(group.missing()).hasSize(1);
        assertThatThrownBy(() -> send(member, one)).hasMessageContaining("[authorization]");
    }

    private SimulatedSocket connect(String id) {
        history.share(id, group, true);
        sessions.computeIfAbsent(id, first -> history.listen(id, FILTER, QoS.AT_LEAST_ONCE, true))
                .subscribed();
        return new SimulatedSocket(events, node, id, null, null, events::nowMillis);
    }

    private PublishKey publish(int number, boolean expires) {
        PublishKey key = new PublishKey("device", "state", number);
        history.sent(key, QoS.AT_LEAST_ONCE, expires, false);
        history.acknowledged(key);
        events.step(events.nowMicros() + 1_000);
        return key;
    }

    private void send(SimulatedSocket to, PublishKey key) {
        group.sent(to, key, QoS.AT_LEAST_ONCE, false);
    }

    private void deliver(SimulatedSocket to, PublishKey... keys) {
        for (PublishKey key : keys) {
            send(to, key);
            sessions.get(to.clientId()).received(key);
        }
    }
}
