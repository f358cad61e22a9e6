package io.covey.targets;

import java.security.KeyStore;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.jspecify.annotations.Nullable;

/**
 * Makes a Kafka client use Covey's certificate files, which support more formats than Kafka's and are reloaded. Public
 * only because Kafka instantiates it by reflection.
 */
public final class KafkaSslEngines implements SslEngineFactory {
    /** The client property whose value is the {@link SSLContext}. */
    static final String CONTEXT = "covey.ssl.context";

    private Map<String, ?> properties = Map.of();

    @Override
    public void configure(Map<String, ?> configured) {
        properties = configured;
    }

    @Override
    public SSLEngine createClientSslEngine(String host, int port, @Nullable String endpointIdentification) {
        SSLContext context = (SSLContext) Objects.requireNonNull(properties.get(CONTEXT));
        SSLEngine engine = context.createSSLEngine(host, port);
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm(endpointIdentification);
        if (properties.get(SslConfigs.SSL_ENABLED_PROTOCOLS_CONFIG) instanceof List<?> names && !names.isEmpty()) {
            parameters.setProtocols(names.toArray(String[]::new));
        }
        if (properties.get(SslConfigs.SSL_CIPHER_SUITES_CONFIG) instanceof List<?> names && !names.isEmpty()) {
            parameters.setCipherSuites(names.toArray(String[]::new));
        }
        engine.setSSLParameters(parameters);
        return engine;
    }

    @Override
    public SSLEngine createServerSslEngine(String host, int port) {
        throw new UnsupportedOperationException("a sink is only a client");
    }

    @Override
    public boolean shouldBeRebuilt(Map<String, Object> next) {
        return false;
    }

    @Override
    public Set<String> reconfigurableConfigs() {
        return Set.of();
    }

    @Override
    public @Nullable KeyStore keystore() {
        return null;
    }

    @Override
    public @Nullable KeyStore truststore() {
        return null;
    }

    @Override
    public void close() {
        // The context belongs to the sink's settings.
    }
}
