package io.covey.management.trace;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.management.trace.TraceStep.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which steps a trace has, where the nodes of publisher and receiver know different halves of a message's way. */
class StepRecorderTest {
    private static final List<Long> NO_NEWS = List.of();
    private static final int MESSAGE = 7;

    private static TraceStep step(Kind kind, String clientId, String topic, long message, boolean publishing) {
        return new TraceStep(1, kind, clientId, "10.1.2.3:5", topic, 1, message, publishing, "", "", "");
    }

    private static List<String> clients(TracePoll.Steps taken) {
        return taken.steps().stream()
                .map(step -> step.step() + " " + step.clientId())
                .toList();
    }

    private static TraceRecorder following(String client, String topic, String address) {
        return new TraceRecorder(new TraceFilter(client, topic, address, null));
    }

    @Test
    void wholeWayOfWhatAClientPublishes() {
        TraceRecorder publishersNode = following("p", null, null);
        TraceRecorder receiversNode = following("p", null, null);
        receiversNode.add(step(Kind.SENT, "r", "a", MESSAGE, false)); // before anybody there knows who has published it
        assertThat(clients(receiversNode.take(NO_NEWS, NO_NEWS))).isEmpty();
        publishersNode.add(step(Kind.RECEIVED, "p", "a", MESSAGE, true));
        TracePoll.Steps news = publishersNode.take(NO_NEWS, NO_NEWS);

        TracePoll.Steps found = receiversNode.take(news.published(), NO_NEWS);

        assertThat(clients(news)).containsExactly("received p");
        assertThat(clients(found)).containsExactly("sent r");
        assertThat(clients(receiversNode.take(news.published(), news.received())))
                .as("each step once")
                .isEmpty();
    }

    @Test
    void ofWhatAClientReceivesThePublisherButNoOtherReceiver() {
        TraceRecorder node = following("r", null, null);

        node.add(step(Kind.RECEIVED, "p", "a", MESSAGE, true));
        node.add(step(Kind.SENT, "other", "a", MESSAGE, false));
        node.add(step(Kind.SENT, "r", "a", MESSAGE, false));

        assertThat(clients(node.take(NO_NEWS, NO_NEWS))).containsExactlyInAnyOrder("sent r", "received p");
    }

    @Test
    void topicsAndAddresses() {
        TraceRecorder topic = following(null, "a/+", null);
        topic.add(step(Kind.SENT, "r", "a/b", MESSAGE, false));
        topic.add(step(Kind.SENT, "r", "b", MESSAGE, false));
        topic.add(step(Kind.SUBSCRIBED, "r", "a/#", 0, true));
        topic.add(step(Kind.SUBSCRIBED, "r", "$share/g/a/b", 0, true));
        topic.add(step(Kind.CONNECTED, "r", "", 0, true));
        TraceRecorder address = following(null, null, "10.1.");
        address.add(step(Kind.CONNECTED, "r", "", 0, true));
        TraceRecorder elsewhere = following(null, null, "10.2.");
        elsewhere.add(step(Kind.CONNECTED, "r", "", 0, true));

        assertThat(clients(topic.take(NO_NEWS, NO_NEWS))).containsExactly("sent r", "subscribed r", "subscribed r");
        assertThat(clients(address.take(NO_NEWS, NO_NEWS))).containsExactly("connected r");
        assertThat(clients(elsewhere.take(NO_NEWS, NO_NEWS))).isEmpty();
    }

    @Test
    void stepsBeyondTheRateAreCounted() {
        TraceRecorder all = following(null, null, null);
        for (int i = 0; i < TraceRecorder.PER_SECOND_MAX + 5; i++) {
            all.add(step(Kind.SENT, "r", "a", i, false));
        }

        TracePoll.Steps taken = all.take(NO_NEWS, NO_NEWS);

        assertThat(taken.steps()).hasSize(TraceRecorder.PER_SECOND_MAX);
        assertThat(taken.lost()).isEqualTo(5);
    }
}
