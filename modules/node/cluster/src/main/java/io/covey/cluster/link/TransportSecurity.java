package io.covey.cluster.link;

import io.covey.cluster.ClusterSettings;
import io.covey.grid.ClusterSecret;
import io.covey.grid.MemberEncryption;
import io.covey.tls.ClusterCredentials;
import io.covey.tls.DerivedKeys;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.net.PfxOptions;
import java.util.Objects;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Derives the keys and certificates with which both cluster ports authenticate and encrypt. */
public final class TransportSecurity {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.TransportSecurity");

    /** The PBKDF2 iteration count, which slows down offline guessing by an attacker who has captured a MAC. */
    private static final int ITERATIONS = 100_000;

    private final ClusterSettings settings;
    private final @Nullable ClusterSecret secret;
    private volatile @Nullable ClusterCredentials credentials;
    private volatile @Nullable SSLContext context;

    /** The settings with the active secret and certificate. */
    private ClusterSettings active;

    public TransportSecurity(ClusterSettings settings) {
        this.settings = settings;
        this.secret = deriveSecret(settings);
        this.active = settings;
        deriveCredentials(settings);
        if (settings.encryption() == MemberEncryption.Mode.REQUIRED) {
            LOG.info("all traffic between nodes is encrypted; protocol=TLSv1.3");
        } else if (settings.encryption() == MemberEncryption.Mode.PERMISSIVE) {
            LOG.info("traffic is encrypted with every node that can encrypt; protocol=TLSv1.3");
        }
    }

    private void deriveCredentials(ClusterSettings from) {
        ClusterSettings.Secret known = from.secret();
        if (known != null && settings.encryption() != MemberEncryption.Mode.DISABLED) {
            ClusterCredentials derived = ClusterCredentials.derive(from.clusterName(), known.text(), known.former());
            credentials = derived;
            context = derived.context();
        }
    }

    /** Uses the secret and the certificate of reloaded settings for new connections and frames. Blocks. */
    public synchronized void rotate(ClusterSettings now, EventBus bus) {
        boolean hasNewSecret = !Objects.equals(now.secret(), active.secret());
        if (secret != null && hasNewSecret) {
            deriveCredentials(now);
            secret.rotateTo(Objects.requireNonNull(deriveSecret(now)));
            LOG.info(
                    "cluster secret reloaded; acceptsFormerSecret={}",
                    secret.current().former() != null);
        }
        active = now;
        EventBusOptions options = new EventBusOptions();
        configure(options);
        if (options.isSsl() && (hasNewSecret || now.tls() != null)) {
            EventBusSockets.useTls(bus, options);
        }
    }

    private static @Nullable ClusterSecret deriveSecret(ClusterSettings settings) {
        ClusterSettings.Secret known = settings.secret();
        if (known == null) {
            return null;
        }
        ClusterSecret secret = deriveSecret(known.text(), settings.clusterName(), known.isRequired());
        return known.former() == null
                ? secret
                : secret.replacing(deriveSecret(known.former(), settings.clusterName(), known.isRequired()));
    }

    /** Derives the key of a secret, which takes about 50 ms unless this node already uses that secret. */
    public static ClusterSecret deriveSecret(String text, String clusterName, boolean isRequired) {
        return ClusterSecret.of(DerivedKeys.of(text, "covey cluster " + clusterName, ITERATIONS), isRequired);
    }

    public @Nullable ClusterSecret secret() {
        return secret;
    }

    public MemberEncryption memberEncryption() {
        return credentials == null
                ? MemberEncryption.DISABLED
                : new MemberEncryption(settings.encryption(), () -> Objects.requireNonNull(context));
    }

    /** Creates the authenticator of event bus frames. It adds no MAC if TLS already proves knowledge of the secret. */
    public FrameAuthenticator frameAuthenticator() {
        return new FrameAuthenticator(settings.derivesEventBusTls() ? null : secret);
    }

    /** Enables TLS on the event bus if the operator has provided certificates or encryption is not disabled. */
    public synchronized void configure(EventBusOptions options) {
        ClusterSettings.EventBusTls tls = active.tls();
        ClusterCredentials derived = credentials;
        if (tls != null) {
            requireMutualTls(options, tls.identity(), tls.authorities(), tls.password());
        } else if (derived != null && settings.derivesEventBusTls()) {
            requireMutualTls(
                    options,
                    Buffer.buffer(derived.identityStore()),
                    Buffer.buffer(derived.trustStore()),
                    derived.storePassword());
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
