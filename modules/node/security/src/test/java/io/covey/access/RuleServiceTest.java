package io.covey.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.QoS;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A service over HTTP tells the rules of each client. */
class RuleServiceTest {
    private static final ClientIdentity ANN = new ClientIdentity("c1", "ann", "10.0.0.1", Map.of("site", "north"));

    private final List<String> asked = new CopyOnWriteArrayList<>();
    private HttpServer service;
    private volatile int status = 200;
    private volatile String body =
            "{\"acl\": [{\"permission\": \"allow\", \"action\": \"all\", \"topic\": \"own/%c\"}]}";

    @BeforeEach
    void serve() throws Exception {
        service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.createContext("/rules", exchange -> {
            asked.add(exchange.getRequestHeaders().getFirst("Authorization") + " "
                    + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            byte[] answer = body.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, status == 204 ? -1 : answer.length);
            if (status != 204) {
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

    private AccessControl open(String... more) {
        List<String> assignments = new ArrayList<>(List.of(
                "access.http.url=http://127.0.0.1:" + service.getAddress().getPort() + "/rules",
                "access.http.authorization=Bearer of-the-broker"));
        assignments.addAll(List.of(more));
        Configuration configuration = ConfigurationLoader.load(null, Map.of(), assignments);
        return AccessRules.open(configuration, DenialListener.IGNORED);
    }

    private static @Nullable Permissions ask(AccessControl control, ClientIdentity client) throws Exception {
        CompletableFuture<@Nullable Permissions> answer = new CompletableFuture<>();
        control.permit(client, answer::complete);
        return answer.get(30, TimeUnit.SECONDS);
    }

    private static boolean publishes(@Nullable Permissions permissions, String topic) {
        return permissions != null && permissions.mayPublish(topic, QoS.AT_MOST_ONCE, false);
    }

    @Test
    void theServicesRulesComeFirstAndAreAskedForOnce() throws Exception {
        AccessControl control = open("access.rules=deny own/#; allow publish all");

        Permissions ann = ask(control, ANN);
        Permissions again = ask(control, ANN);

        assertThat(publishes(ann, "own/c1") && publishes(again, "own/c1") && publishes(ann, "all"))
                .isTrue();
        assertThat(publishes(ann, "own/c2")).isFalse();
        assertThat(asked)
                .singleElement()
                .asString()
                .startsWith("Bearer of-the-broker {")
                .contains(
                        "\"clientid\":\"c1\"",
                        "\"username\":\"ann\"",
                        "\"peerhost\":\"10.0.0.1\"",
                        "\"site\":\"north\"");
    }

    /** Without rules for a client, only those of the operator count; there may be none. */
    @Test
    void aClientThatTheServiceDoesNotKnowIsNotFree() throws Exception {
        status = 204;

        assertThat(publishes(ask(open(), ANN), "a")).isFalse();
        assertThat(publishes(ask(open("access.rules=allow a"), ANN), "a")).isTrue();
    }

    @Test
    void clientsCannotConnectWhileTheServiceIsAwayAndItIsNotAskedForEach() throws Exception {
        status = 500;
        AccessControl control = open("access.http.cache=0");

        for (int i = 0; i < 3 * CircuitBreaker.FAILURES_MAX; i++) {
            assertThat(ask(control, ANN)).isNull();
        }
        assertThat(asked).hasSizeBetween(CircuitBreaker.FAILURES_MAX, 2 * CircuitBreaker.FAILURES_MAX);

        service.stop(0);
        assertThat(ask(open(), ANN)).isNull();
    }

    @Test
    void rulesThatCameWithTheLogInSpareTheQuestion() throws Exception {
        ClientIdentity withRules =
                new ClientIdentity("c1", "ann", "10.0.0.1", Map.of("acl", "{\"acl\": {\"pub\": [\"a\"]}}"));

        assertThat(publishes(ask(open(), withRules), "a")).isTrue();
        assertThat(asked).isEmpty();
    }

    @Test
    void anAddressOfAnotherKindStopsTheStart() {
        assertThatThrownBy(() -> open("access.http.url=ftp://here")).isInstanceOf(ConfigurationException.class);
    }

    @Test
    void anErrorObjectDoesNotMeanNoRules() throws Exception {
        body = "{\"error\": \"database is down\"}";

        assertThat(ask(open("access.rules=allow all"), ANN)).isNull();
    }
}
