package io.covey.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** After a reload, a running node has exactly the settings that the reload has reported. */
@Timeout(180)
@Tag("slow")
class RunningReloadTest {
    private static final byte[] CONNECT = {0x10, 12, 0, 4, 'M', 'Q', 'T', 'T', 4, 2, 0, 0, 0, 0};

    @TempDir
    Path data;

    private static Map<String, String> values(Configuration configuration) {
        Map<String, String> values = new TreeMap<>();
        configuration.keys().forEach(key -> values.put(key, configuration.text(key)));
        return values;
    }

    private static String otherValue(Configuration.Entry entry) {
        List<Long> range = ConfigurationLoader.rangeOf(entry.key());
        if (!range.isEmpty()) {
            long now = Long.parseLong(entry.value());
            return Long.toString(now == 0 ? range.get(1) / 2 + 1 : now < range.get(1) ? now + 1 : now - 1);
        }
        return entry.choices().stream()
                .filter(choice -> !choice.equals(entry.value()))
                .findFirst()
                .orElse("other");
    }

    @Test
    void everyKeyIsAppliedOrKeepsItsValueUntilARestart() throws Exception {
        try (ManagedNode node = new ManagedNode(data)) {
            Map<String, String> started = values(node.effective());
            List<String> applied = new ArrayList<>();
            List<String> waiting = new ArrayList<>();
            for (Configuration.Entry entry : node.effective().entries()) {
                String key = entry.key();
                if (key.equals("log.file")) {
                    continue;
                } // would redirect the log of this JVM
                String assignment = key + "=" + otherValue(entry);
                List<String> later;
                node.givenToComponents.clear();
                try {
                    later = node.reload(assignment);
                } catch (ConfigurationException rejected) {
                    assertThat(values(node.effective())).as(assignment).isEqualTo(started);
                    continue;
                }
                Map<String, String> now = values(node.effective());
                assertThat(node.givenToComponents)
                        .as(assignment)
                        .isNotEmpty()
                        .allMatch(given -> values(given).equals(now));
                assertThat(later)
                        .as(assignment)
                        .allSatisfy(each -> assertThat(now.get(each)).isEqualTo(started.get(each)));
                assertThat(later.contains(key))
                        .as(assignment)
                        .isEqualTo(started.get(key).equals(now.get(key)));
                (later.contains(key) ? waiting : applied).add(key);
                assertThat(node.reload("auth.allow-anonymous=true"))
                        .as("undoing " + assignment)
                        .isEmpty();
                node.reload();
                assertThat(values(node.effective())).as("undoing " + assignment).isEqualTo(started);
            }
            assertThat(applied).hasSizeGreaterThan(50).allMatch(Configuration::isReloadable);
            assertThat(waiting).hasSizeGreaterThan(100).contains("mqtt.session.expiry.default-when-absent");
        }
    }

    @Test
    void anOverrideAppliesNoPendingEditAndTheStatusNamesWhatWaitsForARestart() throws Exception {
        try (ManagedNode node = new ManagedNode(data)) {
            node.reload("mqtt.connections=500", "mqtt.session.expiry.default-when-absent=2");
            node.edit("mqtt.connections=600", "mqtt.queue.messages=not a number");

            node.api("PATCH", "configuration", JsonObject.of("mqtt.topic-levels", "20"));

            assertThat(values(node.effective()))
                    .containsEntry("mqtt.connections", "500")
                    .containsEntry("mqtt.topic-levels", "20")
                    .doesNotContainEntry("mqtt.session.expiry.default-when-absent", "2");
            assertThat(node.api("GET", "nodes", "")
                            .getJsonArray("nodes")
                            .getJsonObject(0)
                            .getJsonArray("restartRequired"))
                    .containsExactly("mqtt.session.expiry.default-when-absent");
            assertThat(List.of(
                            JsonObject.of("settings", JsonObject.of("mqtt.queue.messages", "100")),
                            JsonObject.of("role", JsonObject.of("name", "meter", "rules", List.of("allow publish a")))))
                    .allSatisfy(change -> assertThat(
                                    node.api("POST", "preview", change).encode())
                            .contains("\"restartRequired\":[]"));
            node.edit("mqtt.session.expiry.default-when-absent=2");
            assertThat(node.api("POST", "preview", JsonObject.of("reload", "local"))
                            .encode())
                    .contains("\"restartRequired\":[\"mqtt.session.expiry.default-when-absent\"]");
        }
    }

    @Test
    void aListenerThatDidNotOpenCanBeCorrected() throws Exception {
        try (ServerSocket occupied = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.2"))) {
            int port = occupied.getLocalPort();
            try (ManagedNode node =
                    new ManagedNode(data, "listeners.old.host=127.0.0.1", "listeners.old.port=" + port)) {
                assertThatThrownBy(() -> node.reload("listeners.new.host=127.0.0.2", "listeners.new.port=" + port))
                        .hasMessageContaining("everything else was reloaded");
                assertThat(node.effective().names("listeners")).containsExactly("tcp");
                node.api("PATCH", "configuration", JsonObject.of("mqtt.topic-levels", "20"));

                assertThat(node.reload("listeners.new.host=127.0.0.1", "listeners.new.port=" + port))
                        .isEmpty();

                try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
                    assertThat(connects(client, "")).isTrue();
                }
            }
        }
    }

    private static boolean connects(Socket client, String header) throws IOException {
        client.getOutputStream().write(header.getBytes(StandardCharsets.US_ASCII));
        client.getOutputStream().write(CONNECT);
        return client.getInputStream().readNBytes(4).length == 4;
    }

    private static String[] with(List<String> assignments, String last) {
        return Stream.concat(assignments.stream(), Stream.of(last)).toArray(String[]::new);
    }

    @Test
    void proxyAddressesChangeLive() throws Exception {
        List<String> proxied = List.of("listeners.tcp.proxy-protocol=true");
        String header = "PROXY TCP4 192.0.2.1 192.0.2.2 1000 1883\r\n";
        try (ManagedNode node = new ManagedNode(data, with(proxied, "listeners.tcp.proxy-addresses=10.0.0.7"));
                Socket early = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
            early.getOutputStream().write(header.getBytes(StandardCharsets.US_ASCII));
            early.setSoTimeout(30_000); // less than the timeout for CONNECT, which closes any connection
            assertThat(early.getInputStream().read()).isEqualTo(-1);

            assertThat(node.reload(with(proxied, "listeners.tcp.proxy-addresses=127.0.0.1")))
                    .isEmpty();

            try (Socket client = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
                assertThat(connects(client, header)).isTrue();
            }
        }
    }

    @Test
    void tlsVersionsChangeForNewConnectionsOnly() throws Exception {
        List<String> tls = List.of(
                "listeners.tcp.type=tls",
                "listeners.tcp.certificate-file="
                        + Path.of(getClass().getResource("/listener.crt").toURI()),
                "listeners.tcp.key-file="
                        + Path.of(getClass().getResource("/listener.key").toURI()),
                "listeners.tcp.key-password=secret");
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        try (ManagedNode node = new ManagedNode(data, with(tls, "listeners.tcp.tls-versions=1.2"));
                SSLSocket early = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", node.port())) {
            assertThat(connects(early, "")).isTrue();
            assertThat(early.getSession().getProtocol()).isEqualTo("TLSv1.2");

            assertThat(node.reload(with(tls, "listeners.tcp.tls-versions=1.3"))).isEmpty();

            try (SSLSocket late = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", node.port())) {
                assertThat(late.getSession().getProtocol()).isEqualTo("TLSv1.3");
            }
            early.getOutputStream().write(new byte[] {(byte) 0xC0, 0});
            assertThat(early.getInputStream().readNBytes(2)).as("PINGRESP").containsExactly(0xD0, 0);
        }
    }
}
