package io.covey.testkit.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.protocol.QoS;
import io.covey.testkit.check.History;
import io.covey.testkit.check.History.InvariantViolated;
import io.covey.testkit.check.History.PublishKey;
import io.covey.testkit.check.SubscriptionChecker;
import io.covey.testkit.scenario.Scenario;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The end of a run separates a late delivery from a loss, also for a publish that is acknowledged in the last moment. */
class SettlingTest {
    private static final PublishKey KEY = new PublishKey("device", "state", 1);
    /** Shortly before the end of the first quiet period. */
    private static final long LATE_ACK_MICROS = 1_400_000;

    private final EventQueue events = new EventQueue(new SplittableRandom(1));
    private final History history = new History(events, Scenario.of(1));
    private final SubscriptionChecker subscriber = history.listen("subscriber", "state", QoS.EXACTLY_ONCE, true);

    @BeforeEach
    void publish() {
        subscriber.subscribed();
        history.sent(KEY, QoS.EXACTLY_ONCE, false, false);
    }

    @ParameterizedTest
    @ValueSource(longs = {200_000, 3_000_000}) // a lost hint delays a delivery by seconds
    void waitsForAMessageThatIsAcknowledgedInTheQuietPeriod(long deliveryMicros) {
        acknowledgeAfter(LATE_ACK_MICROS);
        events.after(LATE_ACK_MICROS + deliveryMicros, () -> subscriber.received(KEY));

        assertThat(settle()).isTrue();

        assertThat(history.acknowledgedCount()).isEqualTo(1);
        assertThat(history.missing()).isEmpty();
    }

    @Test
    void timesOutWhenThatMessageNeverArrives() {
        acknowledgeAfter(LATE_ACK_MICROS);

        assertThat(settle()).isFalse();

        assertThat(history.missing()).hasSize(1);
    }

    @Test
    void catchesADuplicateAfterTheLateDelivery() {
        acknowledgeAfter(LATE_ACK_MICROS);
        events.after(3_000_000, () -> subscriber.received(KEY));
        events.after(3_000_000 + QuiescenceWait.QUIET_MICROS - 1, () -> subscriber.received(KEY));

        assertThatThrownBy(this::settle).isInstanceOf(InvariantViolated.class).hasMessageContaining("[exactly once]");
    }

    private void acknowledgeAfter(long micros) {
        events.after(micros, () -> history.acknowledged(KEY));
    }

    private boolean settle() {
        return QuiescenceWait.await(events, () -> history.missing().isEmpty());
    }
}
