package io.covey.it.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.covey.it.BesideOthers;
import io.covey.it.ConnectBytes;
import io.covey.it.ExternalTools;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.ScriptDevice;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** MQTT.js in a real browser publishes a burst, which Firefox sends as one WebSocket frame [MQTT-6.0.0-2]. */
@Tag("integrations")
@BesideOthers
@Timeout(180)
class BrowserBurstTest {
    private static final int MESSAGES = 100;
    private static final int PAYLOAD_BYTES = 32_000;

    private static final String PAGE = """
            <script src="/mqtt.js"></script>
            <script>
              const client = mqtt.connect('ws://127.0.0.1:%d/mqtt?token=' + 't'.repeat(5000), {reconnectPeriod: 0});
              client.on('connect', () => {
                for (let i = 0; i < %d; i++) {
                  client.publish('burst', String(i).padEnd(%d));
                }
              });
            </script>
            """;

    /** Nothing listens at this proxy, so the browser's own requests stay on this machine. Loopback bypasses it. */
    private static final String FIREFOX_SETTINGS = """
            user_pref("network.proxy.type", 1);
            user_pref("network.proxy.socks", "127.0.0.1");
            user_pref("network.proxy.socks_port", %d);
            user_pref("network.proxy.socks_remote_dns", true);
            user_pref("network.proxy.failover_direct", false);
            user_pref("network.captive-portal-service.enabled", false);
            user_pref("network.connectivity-service.enabled", false);
            """;

    @ParameterizedTest
    @ValueSource(strings = {"firefox-esr", "chromium"})
    void aBurstArrivesInOrder(String browser) throws Exception {
        ExternalTools.require(browser);
        int[] ports = LoopbackPorts.free(5);
        byte[] library = Files.readAllBytes(ExternalTools.mqttJs().resolve("node_modules/mqtt/dist/mqtt.min.js"));
        byte[] page = PAGE.formatted(ports[2], MESSAGES, PAYLOAD_BYTES).getBytes(UTF_8);
        HttpServer site = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), ports[3]), 0);
        site.createContext("/", exchange -> {
            boolean isLibrary = exchange.getRequestURI().getPath().endsWith(".js");
            exchange.getResponseHeaders().set("Content-Type", isLibrary ? "text/javascript" : "text/html");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(isLibrary ? library : page);
            exchange.close();
        });
        site.start();
        String origin = "http://127.0.0.1:" + ports[3];
        NodeProcess node = NodeProcess.start(
                "browser",
                ports[0],
                ports[1],
                List.of(
                        "listeners.web.type=websocket",
                        "listeners.web.port=" + ports[2],
                        "listeners.web.allowed-origins=" + origin));
        List<Process> started = new ArrayList<>();
        try {
            node.awaitReady();
            try (Wire backend =
                    new Wire(new InetSocketAddress(InetAddress.getLoopbackAddress(), ports[0]), Mqtt.V5, "", true)) {
                backend.send(new ConnectBytes(Mqtt.V5, "backend").keepAlive(0).bytes())
                        .next(Packet.CONNACK);
                backend.subscribe("burst", 0);

                started.add(open(browser, origin, ports[4]));

                Waiting.until(
                        "the page has connected",
                        () -> node.get("/api/v1/clients?listener=web").contains("mqttjs"));
                for (int i = 0; i < MESSAGES; i++) {
                    backend.receive("burst", String.format("%-" + PAYLOAD_BYTES + "d", i));
                }
            }
        } finally {
            started.forEach(process -> process.descendants().forEach(ProcessHandle::destroyForcibly));
            started.forEach(Process::destroyForcibly);
            site.stop(0);
            node.kill();
        }
    }

    private static Process open(String browser, String url, int unusedPort) throws IOException {
        Path profile = Files.createTempDirectory(NodeProcess.work(), browser);
        List<String> command = new ArrayList<>(List.of(browser, "--headless"));
        if (browser.equals("chromium")) {
            command.addAll(ScriptDevice.browserOptions());
            command.addAll(
                    List.of("--user-data-dir=" + profile, "--remote-debugging-port=0")); // else it exits after loading
        } else {
            Files.writeString(profile.resolve("user.js"), FIREFOX_SETTINGS.formatted(unusedPort));
            command.addAll(List.of("--no-remote", "--profile", profile.toString()));
        }
        command.add(url);
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(profile.resolve("output.log").toFile())
                .start();
    }
}
