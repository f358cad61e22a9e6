package io.covey.cluster.link;

import io.covey.cluster.ClusterSettings;
import io.covey.grid.ClusterSecret;
import io.covey.grid.MemberEncryption;
import io.covey.tls.ClusterCredentials;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.net.PfxOptions;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Derives the keys and certificates with which both cluster ports authenticate and encrypt. */
public final class TransportSecurity {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.TransportSecurity");

    private final ClusterSettings settings;
    private final @Nullable ClusterSecret secret;
    private final @Nullable ClusterCredentials credentials;

    public TransportSecurity(ClusterSettings settings) {
        this.settings = settings;
        this.secret = deriveSecret(settings);
        ClusterSettings.Secret known = settings.secret();
        this.credentials = known == null || settings.encryption() == MemberEncryption.Mode.DISABLED
                ? null
                : ClusterCredentials.derive(settings.clusterName(), known.text(), known.former());
        if (settings.encryption() == MemberEncryption.Mode.REQUIRED) {
            LOG.info("all traffic between nodes is encrypted; protocol=TLSv1.3");
        } else if (settings.encryption() == MemberEncryption.Mode.PERMISSIVE) {
            LOG.warn("traffic is encrypted only to nodes that require it; cluster.encryption=permissive;"
                    + " set it to required once no node has it disabled");
        }
    }

    private static @Nullable ClusterSecret deriveSecret(ClusterSettings settings) {
        ClusterSettings.Secret known = settings.secret();
        if (known == null) {
            return null;
        }
        ClusterSecret secret = ClusterSecret.of(known.text(), settings.clusterName(), known.isRequired());
        return known.former() == null
                ? secret
                : secret.replacing(ClusterSecret.of(known.former(), settings.clusterName(), known.isRequired()));
    }

    public @Nullable ClusterSecret secret() {
        return secret;
    }

    public MemberEncryption memberEncryption() {
        return credentials == null
                ? MemberEncryption.DISABLED
                : new MemberEncryption(settings.encryption(), credentials.context());
    }

    /** Creates the authenticator of event bus frames. It adds no MAC if TLS already proves knowledge of the secret. */
    public FrameAuthenticator frameAuthenticator() {
        return new FrameAuthenticator(settings.derivesEventBusTls() ? null : secret);
    }

    /** Enables TLS on the event bus if the operator has provided certificates or encryption is required. */
    public void configure(EventBusOptions options) {
        ClusterSettings.EventBusTls tls = settings.tls();
        if (tls != null) {
            requireMutualTls(options, tls.identity(), tls.authorities(), tls.password());
        } else if (credentials != null && settings.derivesEventBusTls()) {
            requireMutualTls(
                    options,
                    Buffer.buffer(credentials.identityStore()),
                    Buffer.buffer(credentials.trustStore()),
                    credentials.storePassword());
        }
    }

    /** Host names are not verified, since node addresses change. */
    private static void requireMutualTls(EventBusOptions options, Buffer identity, Buffer trusted, String password) {
        options.setSsl(true)
                .setClientAuth(ClientAuth.REQUIRED)
                .setEnabledSecureTransportProtocols(Set.of("TLSv1.3"))
                .setKeyCertOptions(new PfxOptions().setValue(identity).setPassword(password))
                .setTrustOptions(new PfxOptions().setValue(trusted).setPassword(password));
    }
}
