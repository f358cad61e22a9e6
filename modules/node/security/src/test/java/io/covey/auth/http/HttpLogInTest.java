package io.covey.auth.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.covey.access.ClientIdentity;
import io.covey.auth.TestLogIn;
import io.covey.auth.provider.JsonAttributes;
import io.covey.broker.spi.Peer;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.protocol.ReasonCode;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpLogInTest {
    /** So many in a row, as docs/guides/secure/auth-backends.md says, and the service is asked once a second. */
    private static final int FAILURES = 5;

    private final List<String> asked = new CopyOnWriteArrayList<>();
    private final List<String> hooks = new CopyOnWriteArrayList<>();
    private HttpServer service;
    private volatile int status = 200;
    private volatile String body = "{\"result\":\"allow\"}";

    @BeforeEach
    void serve() throws Exception {
        service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.createContext("/auth", exchange -> {
            hooks.add(String.valueOf(exchange.getRequestHeaders().getFirst("vernemq-hook")));
            asked.add(exchange.getRequestHeaders().getFirst("Authorization") + " "
                    + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            byte[] answer = body.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, answer.length == 0 ? -1 : answer.length);
            if (answer.length > 0) {
                exchange.getResponseBody().write(answer);
            }
            exchange.close();
        });
        service.start();
    }

    @AfterEach
    void stop() {
        service.stop(0);
    }

    private TestLogIn logIn(int cacheSeconds) {
        return logIn(cacheSeconds, "covey");
    }

    private TestLogIn logIn(int cacheSeconds, String request) {
        return new TestLogIn(
                "auth.http.url=http://127.0.0.1:" + service.getAddress().getPort() + "/auth",
                "auth.http.request=" + request,
                "auth.http.authorization=Bearer of-the-broker",
                "auth.http.timeout=2000",
                "auth.http.cache=" + cacheSeconds);
    }

    @Test
    void theServiceLearnsWhoAsksAndSaysWhatTheClientIs() throws Exception {
        body =
                "{\"result\":\"allow\",\"is_superuser\":false,\"client_attrs\":{\"site\":\"north\"},\"acl\":{\"pub\":[\"a\"]},\"expire_at\":"
                        + (System.currentTimeMillis() / 1000 + 100) + "}";
        try (TestLogIn logIn = logIn(0)) {
            AuthenticationStep step = logIn.step("press", "anna", "se\"cret");

            assertThat(step.reason()).isEqualTo(ReasonCode.SUCCESS);
            assertThat(step.validMillis()).isBetween(80_000L, 100_000L);
            assertThat(logIn.identity.attributes())
                    .containsEntry("site", "north")
                    .containsEntry("acl", "{\"acl\":{\"pub\":[\"a\"]}}");
            assertThat(asked)
                    .singleElement()
                    .asString()
                    .startsWith("Bearer of-the-broker ")
                    .contains(
                            "\"username\":\"anna\"",
                            "\"password\":\"se\\\"cret\"",
                            "\"clientid\":\"press\"",
                            "\"peerhost\":\"127.0.0.1\"");
        }
    }

    @Test
    void aWebhookOfVerneMqIsAskedInItsForm() throws Exception {
        body = "{\"result\":\"ok\"}";
        try (TestLogIn logIn = logIn(0, "vernemq")) {
            assertThat(logIn.step("press", "anna", "secret").reason()).isEqualTo(ReasonCode.SUCCESS);
        }
        assertThat(hooks).containsExactly("auth_on_register");
        assertThat(asked.get(0))
                .contains(
                        "\"client_id\":\"press\"",
                        "\"username\":\"anna\"",
                        "\"password\":\"secret\"",
                        "\"peer_addr\":\"127.0.0.1\"",
                        "\"mountpoint\":\"\"",
                        "\"clean_session\":");
    }

    @ParameterizedTest
    @CsvSource({
        "200, '', SUCCESS",
        "204, '', SUCCESS",
        "200, '{\"result\":\"deny\"}', BAD_USER_NAME_OR_PASSWORD",
        "200, '{\"result\":\"ignore\"}', BAD_USER_NAME_OR_PASSWORD",
        "200, '{\"result\":\"ok\",\"modifiers\":{\"max_inflight_messages\":9}}', SUCCESS",
        "200, '{\"result\":\"ok\",\"modifiers\":{\"username\":\"ben\"}}', SERVER_UNAVAILABLE",
        "200, '{\"result\":\"next\"}', BAD_USER_NAME_OR_PASSWORD",
        "200, '{\"result\":{\"error\":\"not_allowed\"}}', BAD_USER_NAME_OR_PASSWORD",
        "200, '{\"result\":\"allow\",\"expire_at\":\"tomorrow\"}', SERVER_UNAVAILABLE",
        "401, '', BAD_USER_NAME_OR_PASSWORD",
        "403, 'no', BAD_USER_NAME_OR_PASSWORD",
        "200, 'ok', SERVER_UNAVAILABLE",
        "200, '{\"ok\":true}', SERVER_UNAVAILABLE",
        "200, '[\"allow\"]', SERVER_UNAVAILABLE",
        "200, '{\"result\":null}', SERVER_UNAVAILABLE",
        "307, '', SERVER_UNAVAILABLE",
        "429, '', SERVER_UNAVAILABLE",
        "503, '', SERVER_UNAVAILABLE"
    })
    void answers(int answered, String text, ReasonCode expected) throws Exception {
        status = answered;
        body = text;
        try (TestLogIn logIn = logIn(0)) {
            assertThat(logIn.ask("anna", "x")).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @CsvSource({"true, true", "1, true", "\"true\", true", "false, false", "0, false", "null, false", "[true], false"})
    void aSuperuserIsSpelledAsInEmqx(String value, boolean superuser) throws Exception {
        body = "{\"result\":\"allow\",\"is_superuser\":" + value + "}";
        try (TestLogIn logIn = logIn(0)) {
            assertThat(logIn.ask("anna", "x")).isEqualTo(ReasonCode.SUCCESS);
            assertThat(logIn.identity.attributes().get("acl"))
                    .isEqualTo(superuser ? ClientIdentity.SUPERUSER_ACL : null);
        }
    }

    @Test
    void deeplyNestedJsonIsAFailureOfTheService() throws Exception {
        body = "{\"result\":\"allow\",\"acl\":" + "[".repeat(200_000) + "]".repeat(200_000) + "}";
        try (TestLogIn logIn = logIn(0)) {
            assertThat(logIn.ask("anna", "x")).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
        }
    }

    @Test
    void aServiceThatIsGoneLetsNobodyInAndIsNotAskedForEach() throws Exception {
        try (TestLogIn logIn = logIn(0)) {
            service.stop(0);
            for (int i = 0; i < FAILURES; i++) {
                AuthenticationStep step = logIn.step("c", "anna", "x");
                assertThat(step.reason()).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
                assertThat(step.why()).startsWith("the authentication service (auth.http.url) is unavailable");
            }
            assertThat(logIn.step("c", "anna", "x").why())
                    .contains("circuit breaker open; last error: failed connecting");
        }
    }

    @Test
    void aClientThatComesAgainSoonIsNotAskedForAgain() throws Exception {
        try (TestLogIn logIn = logIn(60)) {
            for (int i = 0; i < 3; i++) {
                assertThat(logIn.ask("anna", "x")).isEqualTo(ReasonCode.SUCCESS);
            }
            assertThat(asked).hasSize(1);
            assertThat(logIn.ask("anna", "y")).isEqualTo(ReasonCode.SUCCESS);
            assertThat(asked).hasSize(2);

            status = 401;
            assertThat(logIn.ask("anna", "z")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
            assertThat(logIn.ask("anna", "z")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
            assertThat(asked).as("refusals are asked for again").hasSize(4);
        }
    }

    @Test
    void theCacheDistinguishesListeners() throws Exception {
        try (TestLogIn logIn = logIn(60)) {
            assertThat(logIn.ask("anna", "x")).isEqualTo(ReasonCode.SUCCESS);
            status = 403;

            CompletableFuture<AuthenticationStep> answer = new CompletableFuture<>();
            logIn.logIn.authenticate(
                    TestLogIn.connect("c", "anna", "x"),
                    new Peer(TestLogIn.HERE.address(), "public", null, null),
                    answer::complete);

            assertThat(answer.get(TestLogIn.PATIENCE_SECONDS, TimeUnit.SECONDS).reason())
                    .isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "emqx, 200, SERVER_UNAVAILABLE",
        "emqx, 204, SUCCESS",
        "vernemq, 200, SERVER_UNAVAILABLE",
        "vernemq, 204, SERVER_UNAVAILABLE"
    })
    void anEmptyResponseAuthenticatesOnlyWhereTheOtherBrokerAcceptsIt(String dialect, int answered, ReasonCode expected)
            throws Exception {
        status = answered;
        body = "";
        try (TestLogIn logIn = logIn(0, dialect)) {
            assertThat(logIn.ask("anna", "x")).isEqualTo(expected);
        }
    }

    @Test
    void clientAttributesCannotReplaceTheAclOrInventValues() throws Exception {
        body = "{\"result\":\"allow\",\"client_attrs\":{\"acl\":\"{}\",\"site\":null,\"lines\":[1]}}";
        try (TestLogIn logIn = logIn(0)) {
            assertThat(logIn.ask("anna", "x")).isEqualTo(ReasonCode.SUCCESS);

            assertThat(logIn.identity.attributes()).isEqualTo(Map.of("lines", JsonAttributes.UNUSABLE));
        }
    }
}
