package io.covey.it.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ClusterProcesses;
import io.covey.it.DashboardBrowser;
import io.covey.it.ExternalTools;
import io.covey.it.Waiting;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonObject;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Cookie;

/**
 * Signs in with a browser at a real OpenID Connect provider. A proxy with a path prefix sends each request to another
 * node, as a Kubernetes Service may.
 */
@Timeout(180)
@BesideOthers
@SuppressWarnings("try") // the resources are only listed so that all are closed
@Tag("integrations")
class SingleSignOnTest {
    private static final String SECRET = "a secret: with+signs";
    private static final String SPARE_TOKEN = "a-token-for-when-the-provider-is-down";
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @TempDir
    static Path directory;

    private static int[] ports;
    private static Path script;
    private static ClusterProcesses cluster;
    private static Process provider;
    private static Process proxy;
    private static DashboardBrowser browser;

    @BeforeAll
    static void start() throws Exception {
        ExternalTools.require("chromium", "chromedriver");
        script =
                ExternalTools.npmPackage("oidc-provider@8.8.1", "oidc-provider").resolve("provider.mjs");
        try (InputStream source = SingleSignOnTest.class.getResourceAsStream("/oidc-provider.mjs")) {
            Files.copy(source, script, StandardCopyOption.REPLACE_EXISTING);
        }
        ports = LoopbackPorts.free(2);
        // The nodes start while the provider is down.
        cluster = ClusterProcesses.start(
                2,
                List.of(
                        "management.tokens-file="
                                + Files.writeString(directory.resolve("tokens"), "read " + SPARE_TOKEN),
                        "management.oidc.issuer=" + issuer(),
                        "management.oidc.audience=covey-api",
                        "management.oidc.role-claim=realm.groups",
                        "management.oidc.operate=ops",
                        "management.oidc.read=staff",
                        "management.oidc.header=X-Forwarded-Access-Token",
                        "management.oidc.client-id=covey",
                        "management.oidc.scopes=profile,offline_access",
                        "management.oidc.client-secret=" + SECRET,
                        "management.oidc.redirect-url=" + dashboard() + "auth/callback"));
        proxy = node("proxy");
        browser = DashboardBrowser.open(ports[1], "en-US");
    }

    @BeforeEach
    void startProvider() throws Exception {
        provider = node("provider");
        Waiting.untilDone("both nodes accept the provider's tokens", () -> {
            String token = serviceToken();
            assertThat(List.of(status("GET", "me", token), status("GET", "me", token)))
                    .containsOnly(200);
        });
    }

    @AfterEach
    void stopProvider() throws Exception {
        browser.driver.get("about:blank");
        browser.driver.executeCdpCommand("Network.clearBrowserCookies", Map.of());
        provider.destroyForcibly().waitFor();
    }

    @AfterAll
    static void stop() throws Exception {
        try (ClusterProcesses nodes = cluster;
                DashboardBrowser closed = browser) {
            if (proxy != null) {
                proxy.destroyForcibly();
            }
        }
    }

    private static Process node(String mode) throws Exception {
        return new ProcessBuilder(
                        "node",
                        "--max-http-header-size=65536",
                        script.toString(),
                        mode,
                        "" + ports[0],
                        "" + ports[1],
                        directory.resolve("key.json").toString(),
                        "" + cluster.node(0).managementPort(),
                        "" + cluster.node(1).managementPort())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(mode + ".log").toFile())
                .start();
    }

    private static String issuer() {
        return "http://localhost:" + ports[0];
    }

    private static String dashboard() {
        return "http://127.0.0.1:" + ports[1] + "/covey/";
    }

    private static HttpResponse<String> send(String method, String url, String body, String... headers)
            throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(Duration.ofSeconds(20))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .headers(headers)
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private static String serviceToken() throws Exception {
        String client = "covey:" + URLEncoder.encode(SECRET, UTF_8);
        String body = send(
                        "POST",
                        issuer() + "/token",
                        "grant_type=client_credentials&resource=urn:covey",
                        "Authorization",
                        "Basic " + Base64.getEncoder().encodeToString(client.getBytes(UTF_8)),
                        "Content-Type",
                        "application/x-www-form-urlencoded")
                .body();
        assertThat(body).contains("access_token");
        return new JsonObject(body).getString("access_token");
    }

    private static int status(String method, String path, String token) throws Exception {
        return send(method, dashboard() + "api/v1/" + path, "", "Authorization", "Bearer " + token)
                .statusCode();
    }

    private static void signIn(String user) {
        browser.driver.get(dashboard());
        browser.find("input[name=login]").sendKeys(user);
        browser.find("input[name=password]").sendKeys("any");
        browser.named("Sign-in").click();
        browser.named("Continue").click();
    }

    private static String cookies() {
        return browser.driver.manage().getCookies().stream()
                .map(cookie -> cookie.getName() + "=" + cookie.getValue())
                .collect(Collectors.joining("; "));
    }

    @Test
    void anOperatorChangesSomethingUnderHerOwnNameAndSignsOut() throws Exception {
        signIn("olga");
        browser.named("Users").click();
        browser.named("Add a role").click();
        browser.type("Name", "meter");
        browser.named("Save").click();
        browser.named("Close").click();
        browser.named("Audit log").click();
        browser.awaitText("Saves the role meter.");

        assertThat(browser.find("tbody tr").getText()).contains("olga@example.org");
        assertThat(browser.driver.manage().getCookies()).hasSize(1).allMatch(Cookie::isHttpOnly);
        assertThat(send("POST", dashboard() + "api/v1/reload", "", "Cookie", cookies())
                        .statusCode())
                .as("a request that another page has caused")
                .isEqualTo(403);

        browser.named("Sign out").click();
        browser.named("Yes, sign me out").click();
        browser.awaitText("Sign-out Success");
        browser.driver.get(dashboard());
        browser.find("input[name=login]");
    }

    @Test
    void aViewerCannotChangeAnythingAndHerSessionIsRenewed() throws Exception {
        signIn("vera");
        browser.named("Users").click();
        browser.awaitText("Authentication chain");
        assertThat(browser.text()).contains("vera@example.org", "read-only").doesNotContain("Add a role");
        assertThat(send("POST", dashboard() + "api/v1/reload", "", "Cookie", cookies(), "x-covey-dashboard", "1")
                        .statusCode())
                .isEqualTo(403);

        for (String page : List.of("Clients", "Bans")) { // twice, because each refresh token works only once
            browser.driver.executeScript("window.isSamePage = true");
            browser.driver.manage().deleteCookieNamed("covey_session_0");
            browser.named(page).click();
            Waiting.untilDone(
                    "the session is renewed", () -> assertThat(cookies()).contains("covey_session_0"));
            browser.settled();
            assertThat(browser.driver.executeScript("return window.isSamePage")).isEqualTo(true);
        }
    }

    @Test
    void thereIsNoDefaultRoleAndNoLocalTrust() throws Exception {
        signIn("nina");

        browser.awaitText("nina@example.org has no role");
        assertThat(cookies()).doesNotContain("covey_session");
        assertThat(cluster.node(0).getWithoutCredentials("/api/v1/nodes").body())
                .contains("credentials are required");
        assertThat(send("GET", dashboard() + "auth/callback?code=c&state=of-another-browser", "", "Accept", "text/html")
                        .body())
                .contains("has not started the sign-in");
    }

    @Test
    void aProxyMayPassTheTokenInItsOwnHeader() throws Exception {
        assertThat(send("GET", dashboard() + "api/v1/me", "", "X-Forwarded-Access-Token", serviceToken())
                        .body())
                .contains("operate");
    }

    @Test
    void sessionsOutlastAnOutageAndANewKeyReplacesTheOld() throws Exception {
        String before = serviceToken();
        signIn("vera");
        browser.awaitText("vera@example.org");

        provider.destroyForcibly().waitFor();
        browser.driver.navigate().refresh();
        browser.awaitText("vera@example.org");
        assertThat(List.of(status("GET", "nodes", before), status("GET", "nodes", SPARE_TOKEN)))
                .containsOnly(200);
        browser.driver.manage().deleteCookieNamed("covey_session_0");
        browser.named("Clients").click();
        browser.awaitText("the identity provider is unavailable");

        browser.driver.get("about:blank");
        Files.delete(directory.resolve("key.json"));
        startProvider();
        assertThat(List.of(status("GET", "nodes", before), status("GET", "nodes", before)))
                .containsOnly(401);
        signIn("vera");
        browser.awaitText("vera@example.org");
    }
}
