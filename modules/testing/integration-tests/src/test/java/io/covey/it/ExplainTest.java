package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An operator asks one node why a client at the other one cannot connect or gets nothing. */
@Timeout(180)
@BesideOthers
class ExplainTest {
    private static final int WINDOW = 2;
    private static final int QUEUE = 10;
    private static final String LARGE = "x".repeat(500_000);

    /** Publishes of this size until no buffer takes more. */
    private static final int LARGE_MAX = 200;

    private static final int NO_LOCAL = 4;

    @TempDir
    static Path directory;

    private static ClusterProcesses nodes;
    private Probe probe;

    @BeforeAll
    static void start() throws Exception {
        Path rules = Files.writeString(directory.resolve("acl"), "topic readwrite #\ntopic deny secret/#\n");
        Path passwords = NamedClient.passwords(directory.resolve("passwords"), "ann");
        nodes = ClusterProcesses.start(
                2,
                List.of(
                        "access.file=" + rules,
                        "auth.password-file=" + passwords,
                        "auth.allow-anonymous=true",
                        "mqtt.max-inflight=" + WINDOW,
                        "mqtt.queue.messages=" + QUEUE,
                        "mqtt.queue.overflow=drop-newest",
                        "mqtt.queue.unread-bytes=" + 2 * LARGE.length()));
    }

    @AfterAll
    static void end() {
        if (nodes != null) {
            nodes.close();
        }
    }

    @BeforeEach
    void connect() {
        probe = nodes.probe(0, Mqtt.V311);
    }

    @AfterEach
    void disconnect() throws Exception {
        probe.close();
    }

    private static JsonObject explain(String query) {
        return new JsonObject(nodes.node(1).get("/api/v1/explain?" + query));
    }

    /** Waits for a verdict, since the end of a connection is noticed a little later. Returns its text. */
    private String verdict(String code, String role, String topic) throws InterruptedException {
        String query = "client=" + probe.id(role) + "&topic=" + URLEncoder.encode(topic, StandardCharsets.UTF_8);
        Waiting.untilDone(
                code,
                () -> assertThat(explain(query).getJsonObject("verdict").getString("code"))
                        .isEqualTo(code));
        return explain(query).getJsonObject("verdict").getString("text");
    }

    @Test
    void whyAClientIsNotThere() throws Exception {
        String topic = probe.topic("a");
        ConnectBytes wrong = probe.connect("ann").userName(Bytes.utf8("ann")).password(Bytes.utf8("wrong"));
        assertThat(probe.send(wrong).next(Packet.CONNACK).code()).isNotZero();
        assertThat(verdict("refused", "ann", topic)).contains("wrong user name or password");

        probe.client("brief").disconnect();
        verdict("session_gone", "brief", topic);
        assertThat(verdict("never_seen_alike", "breif", topic)).contains(probe.id("brief"));
        verdict("never_seen", "somebodyelse", topic);
    }

    @Test
    void whyASubscriptionDoesNotMatch() throws Exception {
        Wire client = probe.client("reader");
        verdict("not_subscribed", "reader", probe.topic("Line/1"));
        client.subscribe(probe.topic("Line/+"), 1);
        verdict("filter_case", "reader", probe.topic("line/1"));
        verdict("filter_slash", "reader", "/" + probe.topic("Line/1"));
        verdict("filter_one_level", "reader", probe.topic("Line/1/heat"));
        verdict("filter_other", "reader", "elsewhere");
        verdict("subscribe_forbidden", "reader", "secret/1");
        client.subscribe("#", 1);
        assertThat(verdict("receive_forbidden", "reader", "secret/1")).contains("topic deny secret/#");
    }

    @Test
    void whichSubscriptionWasRefused() throws Exception {
        Wire client = probe.client("reader");
        assertThat(client.subscribeFor("$share/group", 1)).isEqualTo(0x80);
        assertThat(verdict("subscription_refused", "reader", probe.topic("a"))).contains("'$share/group'");
        assertThat(client.subscribeFor("secret/#", 1)).isEqualTo(0x80);
        assertThat(verdict("subscription_refused", "reader", probe.topic("a"))).contains("'secret/#'");
        client.subscribe(probe.topic("a"), 1);
        verdict("not_published", "reader", probe.topic("a"));

        Wire leaves = probe.client("leaves");
        assertThat(leaves.subscribeFor("secret/#", 1)).isEqualTo(0x80);
        leaves.disconnect();
        verdict("subscription_refused", "leaves", probe.topic("a"));
    }

    @Test
    void whatIsPublishedArrives() throws Exception {
        Wire reader = probe.client("reader").subscribe(probe.topic("Line/1"), 1);
        verdict("not_published", "reader", probe.topic("Line/1"));
        Wire writer = probe.client("writer");
        writer.publish(probe.topic("line/1"), "elsewhere", 1);
        verdict("published_alike", "reader", probe.topic("Line/1"));
        writer.publish(probe.topic("Line/1"), "here", 1);
        reader.receive(probe.topic("Line/1"), "here");
        verdict("fine", "reader", probe.topic("Line/1"));
        assertThat(explain("client=" + probe.id("reader"))
                        .getJsonObject("verdict")
                        .getString("code"))
                .isEqualTo("fine_client");
    }

    @Test
    void aDeliveredBacklogCountsAfterItsTopicHasLeftTheRouteCache() throws Exception {
        String topic = probe.topic("notice");
        ConnectBytes device = probe.connect("device").persistent();
        probe.accepted(device).subscribe(topic, 1).disconnect();
        verdict("away", "device", topic);
        Wire writer = probe.client("writer");
        writer.publish(topic, "queued", 1);
        writer.subscribe(probe.topic("new-route"), 1).publish(probe.topic("other"), "clears the cache", 1);

        probe.accepted(device, true).receive(topic, "queued");

        assertThat(verdict("receiving", "device", topic)).endsWith("topics: 1.");
    }

    @Test
    void whyMessagesWaitOrAreLost() throws Exception {
        String topic = probe.topic("a");
        Wire slow = probe.accepted(probe.connect("slow").persistent()).subscribe(topic, 1);
        Wire writer = probe.client("writer");
        for (int i = 0; i < QUEUE + 1; i++) {
            writer.publish(topic, "number " + i, 1);
        }
        assertThat(verdict("window_full", "slow", topic))
                .contains("is full with " + WINDOW + " unacknowledged messages");
        slow.disconnect();
        assertThat(verdict("away", "slow", topic)).contains("Queued messages: " + QUEUE + ".");

        Wire back = probe.accepted(probe.connect("slow").persistent(), true);
        for (int i = 0; i < QUEUE; i++) {
            back.receive(topic, "number " + i);
        }
        assertThat(verdict("queue_full", "slow", topic)).startsWith("1 messages for");
    }

    @Test
    void whatWasSentAndNotAcknowledged() throws Exception {
        String topic = probe.topic("a");
        probe.client("lazy").subscribe(topic, 1);
        probe.client("writer").publish(topic, "one", 1);

        assertThat(verdict("unacknowledged", "lazy", topic)).contains("has not acknowledged 1 messages");
    }

    @Test
    void whatExpiredOrIsTooLarge() throws Exception {
        String topic = probe.topic("a");
        Wire writer = probe.client(Mqtt.V5, "writer");
        ConnectBytes absent = probe.connect(Mqtt.V5, "absent").persistent();
        probe.accepted(absent).subscribe(topic, 1).disconnect();
        writer.publish(topic, "brief", 1, Prop.messageExpiry(1));
        Waiting.untilDone(
                "it expires",
                () -> assertThat(explain("client=" + probe.id("absent"))
                                .getJsonArray("steps")
                                .encode())
                        .contains("\"expired\""));
        verdict("away", "absent", topic);
        probe.accepted(absent, true);
        assertThat(verdict("expired", "absent", topic)).startsWith("1 messages for");

        probe.accepted(probe.connect(Mqtt.V5, "small").maximumPacketSize(200)).subscribe(topic, 1);
        writer.publish(topic, "x".repeat(300), 1);
        assertThat(verdict("too_large", "small", topic)).startsWith("1 messages for");
    }

    @Test
    void whoReadsTooSlowly() throws Exception {
        String topic = probe.topic("a");
        Wire slow = probe.client("slow").subscribe(topic, 0);
        Wire writer = probe.client("writer");
        int published = 0;
        while (!explain("client=" + probe.id("slow")).encode().contains("slow_reader")) {
            assertThat(published++).as("publishes that somebody keeps").isLessThan(LARGE_MAX);
            writer.publish(topic, LARGE, 0);
        }
        verdict("not_reading", "slow", topic);
        slow.send(ClientBytes.PINGREQ).answer(Packet.PINGRESP); // after all that waited
        assertThat(verdict("slow_reader", "slow", topic)).contains("read too slowly");
    }

    @Test
    void whoGetsItInstead() throws Exception {
        String topic = probe.topic("a");
        String shared = "$share/group/" + topic;
        Wire one = probe.client("one").subscribe(shared, 0);
        Wire other = probe.client("other").subscribe(shared, 0);
        Wire echo = probe.client(Mqtt.V5, "echo").subscribe(topic, 1 | NO_LOCAL);
        echo.publish(topic, "mine", 1);
        echo.quiet();

        assertThat(verdict("shared", "one", topic)).contains("with 1 other clients");
        assertThat(verdict("no_local", "echo", topic)).contains("does not receive its own messages");
    }
}
