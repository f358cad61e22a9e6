package io.covey.it.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.covey.it.BesideOthers;
import io.covey.it.DashboardBrowser;
import io.covey.it.ExternalTools;
import io.covey.it.NodeProcess;
import io.covey.it.SharedNode;
import io.covey.it.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Loads the dashboard through a proxy that fails the requests for one file. */
@NullMarked
@Timeout(120)
@BesideOthers
@ExtendWith(SharedNode.class)
@Tag("integrations")
class DashboardLoadingTest {
    private static final String MESSAGE = "The dashboard failed to load";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final AtomicInteger pageLoads = new AtomicInteger();

    /** The file that fails in each page load. */
    private final List<String> failures =
            List.of("main.js", "main.js", "main.js", "main.js", "parts.css", "english.js");

    @Test
    void reloadsAfterAFailedFileAndShowsAMessageAfterThreeReloads(NodeProcess node) throws Exception {
        ExternalTools.require("chromium", "chromedriver");
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.createContext("/", exchange -> forward(exchange, node.managementPort()));
        proxy.start();
        try (DashboardBrowser browser = DashboardBrowser.open(proxy.getAddress().getPort(), "en-US")) {
            browser.go("clients");
            Waiting.until("the page has reloaded three times", () -> pageLoads.get() >= 4);
            Waiting.untilDone(
                    "the message is shown", () -> assertThat(browser.text()).contains(MESSAGE));
            assertThat(pageLoads).hasValue(4);

            browser.driver.navigate().refresh();
            Waiting.until("the page has reloaded twice more", () -> pageLoads.get() >= 7);
            browser.settled();
            assertThat(browser.find("h1").getText()).isEqualTo("Clients");
            assertThat(browser.text()).doesNotContain(MESSAGE);
            assertThat(pageLoads).hasValue(7);
        } finally {
            proxy.stop(0);
        }
    }

    private void forward(HttpExchange exchange, int port) throws IOException {
        String path = exchange.getRequestURI().toString();
        String name = path.substring(path.lastIndexOf('/') + 1);
        int load = name.isEmpty() ? pageLoads.incrementAndGet() : pageLoads.get();
        try (exchange) {
            if (load <= failures.size() && name.equals(failures.get(load - 1))) {
                exchange.sendResponseHeaders(502, -1);
                return;
            }
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                    .build();
            HttpResponse<byte[]> response = http.sendAsync(request, HttpResponse.BodyHandlers.ofByteArray())
                    .join();
            response.headers().map().forEach(exchange.getResponseHeaders()::put);
            if (failures.contains(name)) {
                exchange.getResponseHeaders().set("cache-control", "no-store");
            }
            exchange.sendResponseHeaders(response.statusCode(), response.body().length);
            exchange.getResponseBody().write(response.body());
        }
    }
}
