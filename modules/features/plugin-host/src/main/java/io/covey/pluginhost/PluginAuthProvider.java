package io.covey.pluginhost;

import io.covey.access.AccessRules;
import io.covey.access.ClientIdentity;
import io.covey.auth.provider.AclAttribute;
import io.covey.auth.provider.AuthProvider;
import io.covey.auth.provider.AuthRequest;
import io.covey.auth.provider.AuthResult;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.PluginKeys;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.plugin.Authenticator;
import io.covey.plugin.UserProperty;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.Utf8;
import io.covey.redaction.SecretMask;
import io.covey.targets.Reasons;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A plugin's authenticator in the chain. It fails closed: a fault refuses the client, and ends the chain. */
final class PluginAuthProvider implements AuthProvider {
    /** A later expiry, such as {@link Instant#MAX}, would overflow a timer. */
    private static final Duration VALIDITY_MAX = Duration.ofDays(36_500);

    private final String name;
    private final String subject;
    private final SecretMask secrets;
    private final Authenticator authenticator;
    private final CallPool calls;
    private final int timeoutMillis;

    PluginAuthProvider(PluginRuntime runtime, Configuration configuration, Authenticator authenticator) {
        this.name = "plugin " + runtime.name;
        this.secrets = runtime.secrets;
        this.subject = "the plugin " + runtime.name;
        this.authenticator = authenticator;
        this.calls = new CallPool(
                runtime,
                "authenticator",
                "",
                configuration.get(PluginKeys.AUTH_THREADS.named(runtime.name)),
                configuration.get(PluginKeys.AUTH_WAITING.named(runtime.name)));
        this.timeoutMillis = configuration.millis(PluginKeys.AUTH_TIMEOUT.named(runtime.name));
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void check(AuthRequest client, Consumer<AuthResult> answer) {
        var unused = calls.call(timeoutMillis, () -> authenticate(client))
                .exceptionally(thrown -> refusal(CallFailure.thrown(thrown, secrets)))
                .thenAccept(answer);
    }

    private AuthResult authenticate(AuthRequest client) throws Exception {
        var result = CallFailure.requireResult(authenticator.authenticate(new Request(client)));
        if (!result.isAllowed()) {
            return result.isDenied()
                    ? AuthResult.refused(subject + " denied the client: " + Reasons.line(result.reason()))
                    : AuthResult.unknown();
        }
        String user = result.userName();
        if (user != null && !Utf8.isSendable(user)) {
            throw CallFailure.invalid("returned a user name that is not a valid MQTT string");
        }
        Map<String, String> attributes = new HashMap<>(result.attributes());
        if (!result.rules().isEmpty()) {
            result.rules().forEach(PluginAuthProvider::checkRule);
            attributes.put(ClientIdentity.ACL, AclAttribute.ofPlugin(result.rules()));
        }
        Instant now = Instant.now();
        Instant expiry = result.expiry();
        if (expiry == null || expiry.isAfter(now.plus(VALIDITY_MAX))) {
            return new AuthResult.Accepted(user, attributes, AuthenticationStep.NO_EXPIRY);
        }
        return expiry.isAfter(now)
                ? new AuthResult.Accepted(
                        user, attributes, Duration.between(now, expiry).toMillis())
                : AuthResult.refused(subject + " reports that the credentials expired at " + expiry);
    }

    private static void checkRule(String rule) {
        try {
            AccessRules.checkRule(rule, "an invalid ACL rule");
        } catch (ConfigurationException invalid) {
            throw CallFailure.invalid("returned " + invalid.getMessage());
        }
    }

    private AuthResult refusal(CallFailure failure) {
        return new AuthResult.Refused(
                failure.reason == CallFailure.Reason.BUSY ? ReasonCode.SERVER_BUSY : ReasonCode.SERVER_UNAVAILABLE,
                subject + " " + failure.getMessage());
    }

    @Override
    public void close() {
        calls.close();
    }

    private record Request(AuthRequest client) implements io.covey.plugin.AuthRequest {
        @Override
        public String clientId() {
            return client.clientId();
        }

        @Override
        public @Nullable String userName() {
            return client.userName();
        }

        @Override
        public byte[] password() {
            return client.password().clone();
        }

        @Override
        public String address() {
            return client.host();
        }

        @Override
        public String tenant() {
            return client.namespace().tenant();
        }

        @Override
        public String listener() {
            return client.peer().listener();
        }

        @Override
        public @Nullable X509Certificate certificate() {
            return client.peer().certificate();
        }

        @Override
        public @Nullable String proxyCertificateName() {
            return client.peer().certifiedName();
        }

        @Override
        public int protocolVersion() {
            return client.connect().version().level();
        }

        @Override
        public List<UserProperty> userProperties() {
            return client.connect().properties().userProperties().stream()
                    .map(each -> UserProperty.of(each.name(), each.value()))
                    .toList();
        }
    }
}
