package io.covey.grid;

import java.util.Objects;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * Specifies whether and how a member encrypts its connections.
 *
 * @param contexts supplies this member's current certificate and trusted CAs; null only if the mode is
 *     {@link Mode#DISABLED}
 */
public record MemberEncryption(Mode mode, @Nullable Supplier<SSLContext> contexts) {
    public static final MemberEncryption DISABLED = new MemberEncryption(Mode.DISABLED, null);

    /** The values of {@code cluster.encryption}. Adjacent modes can be mixed in a cluster. */
    public enum Mode {
        /** All connections are plaintext. */
        DISABLED,
        /** A connection uses TLS unless the other member cannot encrypt. */
        PERMISSIVE,
        /** All connections use TLS. */
        REQUIRED
    }

    /** Creates an engine for TLS 1.3 with mutual authentication. Host names are not verified: addresses change. */
    SSLEngine newEngine(boolean isClient) {
        SSLEngine engine = Objects.requireNonNull(contexts).get().createSSLEngine();
        engine.setEnabledProtocols(new String[] {"TLSv1.3"});
        engine.setUseClientMode(isClient);
        engine.setNeedClientAuth(true);
        return engine;
    }
}
