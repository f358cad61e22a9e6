package io.covey.broker.subscribe;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.routing.Subscription;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ReadVersionsTest {
    private final ReadVersions versions = new ReadVersions();
    private int visits;

    private boolean suppresses(long publishedAtMillis) {
        Message will = new Message(
                "t", new byte[1], QoS.AT_LEAST_ONCE, true, Properties.EMPTY, publishedAtMillis, Message.NEVER);
        return versions.allFollow(will, 1, 5, () -> {
            visits++;
            return List.of(new Subscription("#", QoS.AT_LEAST_ONCE, false, false, 0, 0, false, false));
        });
    }

    @Test
    void aNewerWillVisitsNoSubscription() {
        versions.add(new ReadVersion("#", 1, 5, 100));

        assertThat(suppresses(101)).isFalse();
        assertThat(visits).isZero();
    }

    @Test
    void aFilterKeepsItsPartitionsUntilItIsRemoved() {
        versions.add(new ReadVersion("#", 1, 5, 100));
        versions.add(new ReadVersion("#", 2, 5, 100));
        versions.add(new ReadVersion("other", 1, 5, 100));

        assertThat(versions.remove("other")).isEqualTo(1);
        assertThat(suppresses(100)).isTrue();
        assertThat(versions.remove("#")).isEqualTo(2);
        assertThat(suppresses(100)).isFalse();
    }
}
