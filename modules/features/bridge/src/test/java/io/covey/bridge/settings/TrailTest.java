package io.covey.bridge.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bridge.runtime.LoopDetector;
import io.covey.bucket.model.QueueLimits;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.UserProperty;
import io.covey.wire.remote.RemoteAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class TrailTest {
    private static final BridgeSettings BRIDGE = new BridgeSettings(
            "attic",
            new BridgeSettings.Remote(List.of(new RemoteAddress("far", 1883, null)), false, null, 1, 60),
            new BridgeSettings.Session("covey-attic", "", () -> null, 60, false, 3600, 10, 10),
            List.of(),
            new BridgeSettings.Retained(true, true, true),
            QueueLimits.BUCKET_DEFAULTS,
            new BridgeSettings.Limits(0, QoS.EXACTLY_ONCE, 0, 0, 30),
            StateNotifications.NONE);

    private static final byte[] PAYLOAD = {1};
    private static final Properties OF_PUBLISHER =
            Properties.builder().addUserProperty("unit", "metre").build();

    private final LoopDetector trail = new LoopDetector(BRIDGE, List.of(BRIDGE));

    private static boolean hasLeft(Properties properties) {
        return LoopDetector.hasLeftThrough(List.of(BRIDGE))
                .test(new Message("t", PAYLOAD, QoS.AT_MOST_ONCE, false, properties, 0, Message.NEVER));
    }

    @Test
    void othersMayBringWhatHasNotLeftByABridge() {
        assertThat(hasLeft(OF_PUBLISHER)).isFalse();
        assertThat(hasLeft(trail.markIncoming(OF_PUBLISHER, "t", PAYLOAD))).isFalse();
        assertThat(hasLeft(trail.markOutgoing(OF_PUBLISHER, "t", PAYLOAD))).isTrue();
    }

    /** The only copy of a lost retained message may be one that has come from the side that lost it. */
    @Test
    void aRetainedMessageThatIsRestoredHasNoPast() {
        Properties left = trail.markOutgoing(OF_PUBLISHER, "t", PAYLOAD);
        assertThat(hasLeft(trail.markRestored(left, "t", PAYLOAD))).isFalse();

        Properties arrived = trail.markIncoming(OF_PUBLISHER, "t", PAYLOAD);
        assertThat(trail.markOutgoing(LoopDetector.withoutTrail(arrived), "t", PAYLOAD))
                .isEqualTo(left);
        assertThat(left.userProperties()).extracting(UserProperty::name).containsExactly("unit", "bridged-by");
    }
}
