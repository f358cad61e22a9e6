package io.covey.server;

import static io.covey.protocol.ProtocolVersion.V3_1_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.protocol.ByteWriter;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.codec.PacketEncoder;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.Publish;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Invalid and denied messages neither reveal the attributes of their users, nor outlive them. */
@NullMarked
@Timeout(120)
class UserLettersTest {
    private static final String PASSWORD = "long-enough";
    private static final String PASSWORD_HASH =
            "$6$MTIzNDU2Nzg5MDEy$fpGUhmqlQQqwBhdB0r7nakplssCF5qTWW8j0KZWScOCrtW+zkbuNy9jrpvVBTwq4qEbPoMwLqrF72seKtnJimw==";
    private static final String INVALID = "dead-letters/invalid.messages";
    private static ManagedNode node;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        node = new ManagedNode(
                data,
                "auth.allow-anonymous=false",
                "access.rules=allow checked/#",
                "validations.v.topics=checked/#",
                "validations.v.condition=payload = 'valid'");
    }

    @AfterAll
    static void stop() throws IOException {
        node.close();
    }

    private static void add(String user) throws Exception {
        JsonObject attributes = JsonObject.of("client_secret", "hush", "db", "postgres://u:hush@db/x");
        node.api("PUT", "users/" + user, JsonObject.of("password", PASSWORD, "attributes", attributes));
    }

    /** Publishes with a persistent session, and waits for the PUBACK. */
    private static void publish(ManagedNode to, String user, String topic, String payload) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), to.port())) {
            socket.setSoTimeout(30_000);
            ByteWriter out = new ByteWriter(128);
            PacketEncoder.encode(
                    new Connect(V3_1_1, false, false, 0, Properties.EMPTY, user, null, user, PASSWORD.getBytes(UTF_8)),
                    V3_1_1,
                    out);
            PacketEncoder.encode(
                    new Publish(false, QoS.AT_LEAST_ONCE, false, topic, 1, Properties.EMPTY, payload.getBytes(UTF_8)),
                    V3_1_1,
                    out);
            socket.getOutputStream().write(out.toByteArray());
            assertThat(HexFormat.of().formatHex(socket.getInputStream().readNBytes(8)))
                    .endsWith("40020001");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "anna, forbidden, $sink/~denied/anna/dead-letters",
        "bert, checked/a, $sink/$invalid/messages/dead-letters"
    })
    void theStoredFormOfALetterIsNeitherShownNorMoved(String user, String topic, String queue) throws Exception {
        node.api("DELETE", INVALID, "");
        add(user);
        publish(node, user, topic, "text");
        String path = "clients/" + URLEncoder.encode(queue, UTF_8);

        for (String page : List.of("", "&after=0")) {
            JsonObject listed = node.api("GET", path + "/queue?payloadBytes=1000" + page, "");
            assertThat(listed.encode()).contains("\"payload\":\"text\"");
        }
        ManagedNode.Response moved =
                node.send("POST", "/api/v1/" + path + "/actions", JsonObject.of("action", "move", "to", user));
        assertThat(moved.body()).contains("cannot be moved");
        assertThat(node.api("GET", "clients/" + user + "/queue", "").encode()).doesNotContain(topic);
    }

    @Test
    @Tag("slow")
    void aReplayPublishesNothingOfADeletedUserAfterANamesakeWasCreated() throws Exception {
        node.api("DELETE", INVALID, "");
        for (String user : List.of("leaver", "stayer")) {
            add(user);
            publish(node, user, "checked/" + user, "old");
        }

        node.api("DELETE", "users/leaver", "");
        add("leaver");
        publish(node, "leaver", "checked/leaver", "namesake");

        JsonObject left = node.api("GET", INVALID, "");
        assertThat(left.getLong("total")).isEqualTo(2);
        assertThat(left.encode()).contains("checked/stayer", "namesake");
        node.api("PATCH", "configuration", JsonObject.of("validations.v.condition", "payload <> 'text'"));
        JsonObject replay = node.api("POST", INVALID + "/replay", "");
        assertThat(replay.getLong("replayed")).isEqualTo(2);
        assertThat(replay.getLong("failed")).isZero();
    }

    @Test
    void aReplayRejectsTheLettersThatADeletionHasNotPurgedYet(@TempDir Path data, @TempDir Path files)
            throws Exception {
        Path passwords = Files.writeString(files.resolve("passwords"), "leaver:" + PASSWORD_HASH + "\n");
        try (ManagedNode old = new ManagedNode(
                data,
                "cluster.format-version=15",
                "auth.password-file=" + passwords,
                "validations.v.topics=checked/#",
                "validations.v.condition=payload = 'valid'")) {
            publish(old, "leaver", "checked/a", "old");
            old.api("DELETE", "users/leaver", "");
            old.api("PATCH", "configuration", JsonObject.of("validations.v.condition", "payload = 'old'"));

            assertThat(old.api("POST", INVALID + "/replay", "").getLong("failed"))
                    .isOne();
            assertThat(old.api("GET", INVALID, "").encode()).contains("its user has been deleted");
        }
    }
}
