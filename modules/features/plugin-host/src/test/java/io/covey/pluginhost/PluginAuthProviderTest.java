package io.covey.pluginhost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.covey.access.AccessRules;
import io.covey.auth.AuthSettings;
import io.covey.auth.AuthenticatorChain;
import io.covey.auth.provider.AuthProvider;
import io.covey.broker.spi.Peer;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.observability.BrokerMetrics;
import io.covey.observability.Metric;
import io.covey.plugin.AuthResult;
import io.covey.plugin.Authenticator;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class PluginAuthProviderTest extends PluginFixture {
    private final BlockingQueue<AuthenticationStep> results = new LinkedBlockingQueue<>();
    private final BrokerMetrics metrics = new BrokerMetrics();
    private AuthenticatorChain chain;

    /** Opens a chain in which the plugin {@code lenient} allows every client. */
    private void open(Authenticator authenticator, String... assignments) {
        start(context -> context.registerAuthenticator(authenticator), assignments);
        Map<String, AuthProvider> providers = new HashMap<>(plugins.authenticators());
        providers.put("lenient", new LenientProvider());
        chain = AuthSettings.of(configuration, Map.of(), providers)
                .open(AccessRules.open(configuration, metrics::reportNotPermitted));
    }

    private static final class LenientProvider implements AuthProvider {
        @Override
        public String name() {
            return "lenient";
        }

        @Override
        public void check(
                io.covey.auth.provider.AuthRequest client, Consumer<io.covey.auth.provider.AuthResult> answer) {
            answer.accept(io.covey.auth.provider.AuthResult.accepted("any"));
        }
    }

    @AfterEach
    void close() {
        metrics.close();
        if (chain != null) {
            chain.close();
        }
    }

    private void send(String listener, @Nullable String user) {
        Properties properties =
                Properties.builder().addUserProperty("site", "oslo").build();
        chain.authenticate(
                new Connect(
                        ProtocolVersion.V5,
                        false,
                        true,
                        0,
                        properties,
                        "pump",
                        null,
                        user,
                        user == null ? null : new byte[] {7}),
                new Peer("127.0.0.1:50000", listener, null, "cn"),
                results::add);
    }

    private AuthenticationStep connect(String listener, @Nullable String user) throws InterruptedException {
        send(listener, user);
        return results.take();
    }

    @Test
    void allowsWithRulesAttributesAndExpiry() throws Exception {
        open(
                request -> AuthResult.allow("verified")
                        .withAttribute("site", request.userProperties().get(0).value())
                        .withRules("allow publish %{site}/%u/%c")
                        .withExpiry(Instant.now().plusSeconds(60)),
                "auth.plugins=p");
        AuthenticationStep step = connect("tcp", "claimed");
        assertThat(step.permissions().mayPublish("oslo/verified/pump", QoS.AT_LEAST_ONCE, false))
                .isTrue();
        assertThat(step.permissions().mayPublish("oslo/claimed/pump", QoS.AT_LEAST_ONCE, false))
                .isFalse();
        assertThat(step.validMillis()).isBetween(30_000L, 60_000L);
    }

    @Test
    void aDenialEndsTheChainAndAPassContinuesIt() throws Exception {
        open(
                request -> request.userName() == null
                        ? AuthResult.pass()
                        : AuthResult.deny(List.of(
                                        request.clientId(),
                                        request.userName(),
                                        request.password()[0],
                                        request.address(),
                                        request.listener(),
                                        request.proxyCertificateName(),
                                        request.protocolVersion())
                                .toString()),
                "auth.plugins=p,lenient");
        assertThat(connect("tcp", "ann").why())
                .isEqualTo("the plugin p denied the client: [pump, ann, 7, 127.0.0.1, tcp, cn, 5]");
        assertThat(connect("tcp", null).reason()).isEqualTo(ReasonCode.SUCCESS);
    }

    @Test
    void aPluginDisablesAnonymousAccess() throws Exception {
        open(request -> AuthResult.pass(), "auth.plugins=p");
        assertThat(connect("tcp", null).reason()).isEqualTo(ReasonCode.NOT_AUTHORIZED);
        assertThat(plugins.warnings()).isEmpty();
    }

    @Test
    void aListenerHasItsOwnPlugins() throws Exception {
        open(
                request -> "ann".equals(request.userName()) ? AuthResult.allow("ann") : AuthResult.pass(),
                "listeners.own.port=0",
                "listeners.own.auth-plugins=p");
        assertThat(connect("own", "ann").reason()).isEqualTo(ReasonCode.SUCCESS);
        assertThat(connect("own", "bob").reason()).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
        assertThat(connect("own", null).reason()).isEqualTo(ReasonCode.NOT_AUTHORIZED);
        assertThat(connect("tcp", null).reason()).isEqualTo(ReasonCode.SUCCESS);
    }

    @Test
    void reportsAnUnknownPluginAndAnUnusedAuthenticator() {
        assertThatThrownBy(() -> open(request -> AuthResult.pass(), "auth.plugins=q"))
                .hasMessageContainingAll("auth.plugins: 'q'", "this node has lenient, p");
        assertThat(plugins.warnings()).singleElement().asString().contains("add p to auth.plugins");
    }

    @ParameterizedTest
    @EnumSource
    void aFaultReachesNeitherTheNextMethodNorAnonymousAccess(Fault fault) throws Exception {
        open(
                request -> fault.insteadOf(AuthResult.class),
                "auth.plugins=p,lenient",
                "auth.allow-anonymous=true",
                "plugins.p.auth-timeout=500ms");
        assertThat(connect("tcp", null).reason()).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
        assertThat(metric(Metric.PLUGIN_FAILURES, "authenticator", fault == Fault.HANG ? "timeout" : "error"))
                .isOne();
    }

    @Test
    void anInvalidRuleOrAPastExpiryRefusesTheClient() throws Exception {
        open(
                request -> request.userName() == null
                        ? AuthResult.allow(null).withRules("permit all")
                        : AuthResult.allow("ann").withExpiry(Instant.MIN),
                "auth.plugins=p");
        assertThat(connect("tcp", null).why()).contains("an invalid ACL rule");
        assertThat(connect("tcp", "ann").why()).contains("expired");
    }

    @Test
    void aStuckCallIsBoundedAndItsLateResultIsNoSecondResponse() throws Exception {
        AtomicInteger calls = new AtomicInteger();
        open(
                request -> {
                    calls.incrementAndGet();
                    release.join();
                    return AuthResult.allow("late");
                },
                "auth.plugins=p",
                "plugins.p.auth-timeout=500ms",
                "plugins.p.auth-threads=1",
                "plugins.p.auth-waiting=1");
        assertThat(connect("tcp", "stuck").reason()).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
        send("tcp", "waiting");
        send("tcp", "excess");
        assertThat(List.of(results.take(), results.take()))
                .allMatch(step -> step.reason() == ReasonCode.SERVER_BUSY)
                .anyMatch(step -> step.why().contains("too many waiting calls"));
        assertThat(metric(Metric.PLUGIN_STUCK_CALLS)).isOne();
        assertThat(metric(Metric.PLUGIN_FAILURES, "busy")).isEqualTo(2);

        release.complete(true);
        await().until(() -> metric(Metric.PLUGIN_STUCK_CALLS) == 0);
        assertThat(connect("tcp", "next").reason()).isEqualTo(ReasonCode.SUCCESS);
        assertThat(results).isEmpty();
        assertThat(calls).hasValue(2);
    }
}
