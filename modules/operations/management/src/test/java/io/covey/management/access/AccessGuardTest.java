package io.covey.management.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.auth.grant.Grant;
import io.covey.auth.grant.ManagementRole;
import io.covey.management.ManagementServer;
import io.covey.management.NamedOperators;
import io.covey.management.OpenApiRoutes;
import io.covey.management.access.ManagementAccess.LocalTrust;
import io.covey.management.access.ManagementAuthenticator.Result;
import io.covey.observability.BrokerMetrics;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpServer;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Who gets through to the management port, over real HTTP. Requests with a proxy's header stand for those of other machines. */
class AccessGuardTest {
    private static final int PATIENCE_SECONDS = 30;
    private static final String ELSEWHERE = "X-Forwarded-For: 192.0.2.7";
    private static final String LOCAL_TOKEN = "Authorization: Bearer " + NamedOperators.LOCAL_TOKEN;
    private static final String TOKEN = "0123456789abcdefghij";

    private static final String DASHBOARD = "x-covey-dashboard: 1";

    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    private final BrokerMetrics metrics = new BrokerMetrics();
    private final NamedOperators named = new NamedOperators()
            .with("anna:secret", Result.OPERATE)
            .with("ben:secret", Result.READ)
            .with("carl:secret", Result.BUSY)
            .with(TOKEN, Result.READ);

    private final NamedOperators open = new NamedOperators();

    @AfterEach
    void close() throws Exception {
        vertx.close().toCompletionStage().toCompletableFuture().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    private int listen(ManagementAuthenticator operators, boolean metricsOpen) throws Exception {
        return listen(operators, metricsOpen, LocalTrust.TRUSTED);
    }

    private int listen(ManagementAuthenticator operators, boolean metricsOpen, LocalTrust trust) throws Exception {
        AccessGuard guard = new AccessGuard(
                new ManagementAccess(operators, Set.of("box.example"), metricsOpen, trust, null, null), metrics);
        Router router = Router.router(vertx);
        router.get("/metrics").handler(guard::checkMetrics).handler(context -> context.end("metrics"));
        guard.mountSignIn(router);
        router.route().handler(guard::check);
        guard.mountSessions(router);
        router.put("/api/v1/users/first").handler(context -> {
            open.restrictedBy("there is a user");
            context.end();
        });
        router.route().failureHandler(ManagementServer::failed);
        new OpenApiRoutes("node", "cluster").mount(router);
        router.get("/stream").handler(context -> {
            AccessGuard.endWithCredentials(context, context::end);
            named.with(TOKEN, Result.WRONG);
        });
        router.route().handler(context -> context.end("done"));
        HttpServer server = vertx.createHttpServer()
                .requestHandler(router)
                .listen(0, "127.0.0.1")
                .toCompletionStage()
                .toCompletableFuture()
                .get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        return server.actualPort();
    }

    /** The whole answer to a request with these headers. Host is localhost unless they name one. */
    private static String ask(int port, String request, String... headers) throws IOException {
        String all = String.join("\r\n", headers);
        String host = all.contains("Host:") ? "" : "Host: localhost:" + port + "\r\n";
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout((int) TimeUnit.SECONDS.toMillis(PATIENCE_SECONDS));
            socket.getOutputStream()
                    .write((request + " HTTP/1.1\r\n" + host + "Connection: close\r\n" + all
                                    + (all.isEmpty() ? "" : "\r\n") + "\r\n")
                            .getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static int status(int port, String request, String... headers) throws IOException {
        return Integer.parseInt(ask(port, request, headers).substring(9, 12));
    }

    private static String basic(String credentials) {
        return "Authorization: Basic "
                + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void programsOfThisHostNeedNoCredentialsAndOthersDo() throws Exception {
        int port = listen(named, true);

        assertThat(status(port, "GET /api")).isEqualTo(200);
        assertThat(status(port, "DELETE /api")).isEqualTo(200);
        assertThat(ask(port, "GET /api", ELSEWHERE))
                .startsWith("HTTP/1.1 401")
                .contains("www-authenticate: Basic", "need a user name and password, or a token");
        assertThat(status(port, "GET /metrics", ELSEWHERE)).isEqualTo(200);
        assertThat(status(listen(named, false), "GET /metrics", ELSEWHERE)).isEqualTo(401);
        assertThat(status(listen(named, false), "GET /metrics", ELSEWHERE, basic("ben:secret")))
                .isEqualTo(200);
    }

    @Test
    void whereNobodyIsNamedOthersAreToldHow() throws Exception {
        int port = listen(new NamedOperators(), true);

        assertThat(ask(port, "GET /api", ELSEWHERE)).startsWith("HTTP/1.1 403").contains("management.users-file");
        assertThat(status(port, "GET /api", basic("who:ever"))).isEqualTo(200);
    }

    @Test
    void rolesAreKept() throws Exception {
        int port = listen(named, true);

        assertThat(status(port, "DELETE /api", ELSEWHERE, basic("anna:secret"))).isEqualTo(200);
        assertThat(status(port, "GET /api", ELSEWHERE, basic("ben:secret"))).isEqualTo(200);
        assertThat(ask(port, "DELETE /api", ELSEWHERE, basic("ben:secret")))
                .startsWith("HTTP/1.1 403")
                .contains("are read-only");
        assertThat(status(port, "GET /api", ELSEWHERE, "Authorization: Bearer " + TOKEN))
                .isEqualTo(200);
        assertThat(status(port, "POST /api", ELSEWHERE, "Authorization: bearer " + TOKEN))
                .isEqualTo(403);
        assertThat(status(port, "GET /api", basic("carl:secret"))).isEqualTo(503);
    }

    @Test
    @Tag("slow")
    void wrongCredentialsAreRefusedFromThisHostTooAndCounted() throws Exception {
        int port = listen(named, true);

        assertThat(status(port, "GET /api", basic("anna:wrong"))).isEqualTo(401);
        assertThat(status(port, "GET /api", "Authorization: Bearer wrong")).isEqualTo(401);
        assertThat(status(port, "GET /api", "Authorization: Digest x")).isEqualTo(401);
        assertThat(status(port, "GET /api", "Authorization: Basic ***")).isEqualTo(401);

        assertThat(metrics.scrape()).contains("covey_management_refused_total{reason=\"wrong_credentials\"} 4.0");
    }

    @Test
    void whoGuessesWaitsAndNobodyElse() throws Exception {
        int port = listen(named, true);
        for (int i = 0; i < LoginRateLimiter.FREE; i++) {
            assertThat(status(port, "GET /api", basic("anna:guess" + i))).isEqualTo(401);
        }

        assertThat(ask(port, "GET /api", basic("anna:secret")))
                .startsWith("HTTP/1.1 429")
                .contains("retry-after: ");
        assertThat(status(port, "GET /api", basic("ben:secret"))).isEqualTo(200);
    }

    @Test
    void aPageFromElsewhereIsRefusedWithAndWithoutCredentials() throws Exception {
        int port = listen(named, true);
        String own = "Origin: http://localhost:" + port;

        for (String from : new String[] {
            "Origin: http://evil.example", "Origin: null", "Sec-Fetch-Site: cross-site", "Sec-Fetch-Site: same-site"
        }) {
            assertThat(status(port, "POST /api", from)).as(from).isEqualTo(403);
            assertThat(status(port, "GET /api", from)).as(from).isEqualTo(403);
            assertThat(ask(port, "OPTIONS /api", from, basic("anna:secret")))
                    .as(from)
                    .startsWith("HTTP/1.1 403")
                    .doesNotContainIgnoringCase("access-control");
        }
        assertThat(status(port, "POST /api", own, "Sec-Fetch-Site: same-origin"))
                .isEqualTo(200);
    }

    @Test
    void aLinkFromElsewhereMayBeFollowedWhereItChangesNothing() throws Exception {
        int port = listen(named, true);
        String[] link = {"Sec-Fetch-Site: cross-site", "Sec-Fetch-Mode: navigate", "Sec-Fetch-Dest: document"};

        assertThat(status(port, "GET /api", link)).isEqualTo(200);
        assertThat(status(port, "POST /api", link)).isEqualTo(403);
    }

    /** DNS rebinding: a page's own name leads to this machine, so that the browser takes the node for the page's server. */
    @Test
    void withoutCredentialsTheUrlHasANameOfThisMachine() throws Exception {
        int port = listen(named, true);

        for (String host : new String[] {
            "localhost", "localhost:1", "127.0.0.1:8080", "[::1]:8080", "a.localhost", "BOX.example:8080"
        }) {
            assertThat(status(port, "GET /api", "Host: " + host)).as(host).isEqualTo(200);
        }
        for (String host :
                new String[] {"evil.example", "evil.example:" + port, "127.0.0.1.evil.example", "1.example"}) {
            assertThat(ask(port, "GET /api", "Host: " + host, "Origin: http://" + host))
                    .as(host)
                    .startsWith("HTTP/1.1 403")
                    .contains("management.allowed-hosts");
        }
        assertThat(status(port, "GET /api", "Host: node.example", basic("ben:secret")))
                .isEqualTo(200);
    }

    @Test
    void withoutLocalTrustALocalRequestNeedsCredentials() throws Exception {
        int port = listen(named, true, LocalTrust.UNTRUSTED);

        assertThat(ask(port, "GET /api"))
                .startsWith("HTTP/1.1 401")
                .contains("www-authenticate: Basic", "management.trust-local is false");
        assertThat(status(port, "DELETE /api", basic("anna:secret"))).isEqualTo(200);
        assertThat(status(port, "DELETE /api", basic("ben:secret"))).isEqualTo(403);
        assertThat(status(port, "DELETE /api", LOCAL_TOKEN)).isEqualTo(200);
        assertThat(status(port, "GET /metrics")).isEqualTo(200);
        assertThat(status(listen(named, false, LocalTrust.UNTRUSTED), "GET /metrics"))
                .isEqualTo(401);
    }

    @Test
    void withoutLocalTrustAndUsersOnlyTheLocalTokenPasses() throws Exception {
        int port = listen(new NamedOperators(), true, LocalTrust.UNTRUSTED);

        assertThat(status(port, "GET /api")).isEqualTo(401);
        assertThat(status(port, "GET /api", basic("who:ever"))).isEqualTo(401);
        assertThat(status(port, "GET /api", "Authorization: Bearer wrong")).isEqualTo(401);
        assertThat(status(port, "GET /api", LOCAL_TOKEN, ELSEWHERE)).isEqualTo(403);
        assertThat(status(port, "GET /api", LOCAL_TOKEN)).isEqualTo(200);
        assertThat(ask(port, "GET /", "Accept: text/html"))
                .contains("covey dashboard")
                .doesNotContain("www-authenticate: Basic");
    }

    @Test
    void byDefaultALocalRequestNeedsCredentialsUnlessTheNodeIsKnownToBeOpen() throws Exception {
        int port = listen(open, true, LocalTrust.AUTO);
        assertThat(status(port, "GET /api")).isEqualTo(200);

        open.restrictedBy(ManagementAuthenticator.STARTING);
        assertThat(status(port, "GET /api")).isEqualTo(503);
        assertThat(status(port, "GET /api", LOCAL_TOKEN)).isEqualTo(200);

        open.restrictedBy("access.file is set");
        assertThat(ask(port, "GET /api")).startsWith("HTTP/1.1 401").contains("access.file is set", "covey dashboard");
        assertThat(ask(port, "GET /api", "x-covey-find-token: 1")).contains("x-covey-token-file: %2Fdata");
        assertThat(ask(port, "GET /api", "x-covey-find-token: 1", ELSEWHERE)).doesNotContain("8080.token");
        assertThat(status(listen(open, true, LocalTrust.TRUSTED), "GET /api")).isEqualTo(200);
        assertThat(status(listen(named, true, LocalTrust.AUTO), "GET /api")).isEqualTo(401);
    }

    private static String find(String pattern, String response) {
        Matcher found = Pattern.compile(pattern).matcher(response);
        assertThat(found.find()).as(response).isTrue();
        return found.group(1);
    }

    private static String cookie(String response) {
        return "Cookie: " + find("(?is).*set-cookie: ([^;]+);[^\\n]*HTTPOnly", response) + "\r\nX-Covey-Key: "
                + find("(?i)x-covey-key: (\\S+)", response);
    }

    @Test
    void aServerOnAnotherPortCannotUseTheCookieThatItReceives() throws Exception {
        int port = listen(named, true, LocalTrust.AUTO);
        for (String signIn : List.of(
                ask(port, link(port, LOCAL_TOKEN)),
                ask(port, "POST /auth/token", "Authorization: Bearer " + TOKEN, DASHBOARD))) {
            String[] headers = cookie(signIn).split("\r\n");

            assertThat(status(port, "GET /api", headers[0])).isEqualTo(401);
            assertThat(status(port, "GET /ui/../api", headers[0])).isEqualTo(401);
            assertThat(status(port, "GET /api", headers[0], "X-Covey-Key: AAAAAAAAAAAAAAAAAAAAAA"))
                    .isEqualTo(401);
            assertThat(status(port, "GET /api", headers[1])).isEqualTo(401);
            assertThat(status(port, "GET /ui/0123abcd/main.js", headers[0])).isEqualTo(200);
            assertThat(status(
                            port,
                            "GET /api?dashboardKey=" + headers[1].substring("X-Covey-Key: ".length()),
                            headers[0]))
                    .isEqualTo(200);
        }
    }

    private static String link(int port, String... headers) throws IOException {
        return "GET " + find("(/auth/link[^\"]+)", ask(port, "POST /api/v1/sign-in-links", headers));
    }

    @Test
    void aSignInLinkWorksOnceAndItsSessionEndsWithTheCredentialsThatCreatedIt() throws Exception {
        int port = listen(named, true, LocalTrust.AUTO);
        String link = link(port, "Authorization: Bearer " + TOKEN);

        String cookie = cookie(ask(port, link, ELSEWHERE));

        assertThat(link + cookie).doesNotContain(TOKEN);
        assertThat(ask(port, link)).startsWith("HTTP/1.1 403").doesNotContainIgnoringCase("set-cookie");
        assertThat(status(port, "GET /api", cookie, ELSEWHERE)).isEqualTo(200);
        assertThat(status(port, "DELETE /api", cookie, DASHBOARD)).isEqualTo(403);
        assertThat(status(port, "POST /api/v1/sign-in-links", cookie, DASHBOARD))
                .isEqualTo(403);
        named.with(TOKEN, Result.WRONG);
        assertThat(status(port, "GET /api", cookie)).isEqualTo(401);
    }

    @Test
    void aSessionMakesChangesOnlyThroughTheDashboardAndEndsAtSignOut() throws Exception {
        int port = listen(named, true, LocalTrust.AUTO);
        String cookie = cookie(ask(port, link(port, LOCAL_TOKEN)));

        assertThat(status(port, "DELETE /api", cookie)).isEqualTo(403);
        assertThat(status(port, "DELETE /api", cookie, DASHBOARD)).isEqualTo(200);
        assertThat(status(port, "POST /auth/logout", cookie, DASHBOARD)).isEqualTo(200);
        assertThat(status(port, "GET /api", cookie)).isEqualTo(401);
    }

    @Test
    @Tag("slow")
    void aTokenSignsInUntilItIsRevoked() throws Exception {
        int port = listen(named, true, LocalTrust.AUTO);
        assertThat(ask(port, "POST /auth/token", "Authorization: Bearer wrong", DASHBOARD))
                .startsWith("HTTP/1.1 401")
                .doesNotContain("www-authenticate: Basic");

        String cookie = cookie(ask(port, "POST /auth/token", "Authorization: Bearer " + TOKEN, DASHBOARD));

        assertThat(ask(port, "GET /api/v1/me", cookie)).contains("\"read\"", "\"signedIn\" : true");
        named.with(TOKEN, Result.WRONG);
        assertThat(status(port, "GET /api", cookie)).isEqualTo(401);
    }

    @Test
    void onlyTheDashboardThatAddsTheFirstUserKeepsItsAccess() throws Exception {
        int port = listen(open, true, LocalTrust.AUTO);
        String earlier = cookie(ask(port, link(port)));

        String cookie = cookie(ask(port, "PUT /api/v1/users/first", DASHBOARD));

        assertThat(status(port, "DELETE /api", cookie, DASHBOARD)).isEqualTo(200);
        assertThat(status(port, "GET /api", earlier)).isEqualTo(401);
    }

    @Test
    void codesExpireAndOneCallerCannotEvictThoseOfAnother() {
        AtomicLong nanos = new AtomicLong();
        ExpiringCodes codes = new ExpiringCodes(Duration.ofNanos(10), nanos::get);
        Caller anna = new Caller("anna", Grant.of(ManagementRole.READ), CompletableFuture::new);
        Caller ben = new Caller("ben", anna.grant(), anna.recheck());
        String ofAnna = codes.create(anna);
        String oldest = codes.create(ben);

        IntStream.range(0, ExpiringCodes.PER_CALLER_MAX).forEach(i -> codes.create(ben));

        assertThat(codes.find(oldest)).isNull();
        assertThat(codes.find(ofAnna)).isEqualTo(anna);
        nanos.set(10);
        assertThat(codes.find(ofAnna)).isNull();
    }

    /** By default nginx sends the upstream's address as Host. */
    @Test
    void theDashboardWorksBehindAProxyThatRewritesHost() throws Exception {
        int port = listen(named, true);
        String origin = "Origin: http://proxy.example";
        String dashboard = "X-Covey-Dashboard: 1";
        String anna = basic("anna:secret");

        assertThat(status(port, "GET /ui/0123abcd/main.js", origin, anna)).isEqualTo(200);
        assertThat(status(port, "POST /api", origin, dashboard, anna)).isEqualTo(200);
        assertThat(status(port, "POST /api", "Origin: http://box.example:81", dashboard))
                .isEqualTo(200);

        assertThat(status(port, "POST /api", origin, anna))
                .as("a form of another site")
                .isEqualTo(403);
        assertThat(status(port, "POST /api", origin, dashboard))
                .as("DNS rebinding")
                .isEqualTo(403);
        assertThat(status(port, "POST /api", origin, dashboard, anna, "Sec-Fetch-Site: cross-site"))
                .isEqualTo(403);
        assertThat(status(port, "GET /ui/0123abcd/../../api", origin, anna)).isEqualTo(403);
    }

    @Test
    @Tag("slow")
    void aStreamEndsWhenItsTokenIsNoLongerValid() throws Exception {
        assertThat(ask(listen(named, true), "GET /stream", ELSEWHERE, "Authorization: Bearer " + TOKEN))
                .endsWith("expired or were revoked");
    }
}
