package io.covey.outbound;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.HttpKeys;
import io.covey.config.Key;
import io.covey.config.Secret;
import io.covey.tls.CertificateException;
import io.covey.tls.ClientCertificate;
import io.covey.tls.RemoteTrustManager;
import io.vertx.core.net.ProxyOptions;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The validated configuration of one HTTP endpoint. Reading it starts no thread and contacts no server. */
public final class HttpSettings {
    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");

    final HttpUrl url;
    final int timeoutMillis;
    final @Nullable RemoteTrustManager trusted;
    final @Nullable ClientCertificate certificate;

    private final Secret authorization;

    private final @Nullable HttpUrl proxy;
    private final Secret proxyPassword;

    private HttpSettings(
            Configuration configuration,
            HttpKeys keys,
            String urlText,
            @Nullable ClientCertificate certificate,
            Secret proxyPassword) {
        this.certificate = certificate;
        this.proxyPassword = proxyPassword;
        url = url(configuration, keys.url(), urlText);
        timeoutMillis = configuration.millis(keys.timeout());
        trusted = trusted(configuration, keys.caFile());
        authorization = authorization(configuration, keys.authorization());
        proxy = proxy(configuration, keys.proxy());
    }

    /**
     * Reads and validates the keys of one endpoint.
     *
     * @throws ConfigurationException if a value is invalid or the CA file is unusable
     */
    public static HttpSettings read(Configuration configuration, HttpKeys keys) {
        return new HttpSettings(configuration, keys, configuration.text(keys.url()), null, Secret.of(""));
    }

    /**
     * Reads and validates the keys of an endpoint whose URL key holds a template.
     *
     * @param url the value of the URL key without its placeholders
     * @param certificate the client certificate for mutual TLS, or null
     * @throws ConfigurationException if a value is invalid or the CA file is unusable
     */
    public static HttpSettings read(
            Configuration configuration, HttpKeys keys, String url, @Nullable ClientCertificate certificate) {
        return new HttpSettings(configuration, keys, url, certificate, Secret.of(""));
    }

    /**
     * Reads and validates the keys of an endpoint whose proxy password has a key of its own.
     *
     * @param proxyPassword replaces the one in the proxy's URL unless it is empty; the caller refreshes it
     * @throws ConfigurationException if a value is invalid or the CA file is unusable
     */
    public static HttpSettings readWithProxyPassword(
            Configuration configuration, HttpKeys keys, String url, Secret proxyPassword) {
        return new HttpSettings(configuration, keys, url, null, proxyPassword);
    }

    /** Reloads the CA file and the client certificate. Blocks on disk I/O. */
    void reloadCertificates() {
        if (trusted != null) {
            trusted.refresh();
        }
        if (certificate != null) {
            certificate.refresh();
        }
    }

    private static HttpUrl url(Configuration configuration, Key<String> key, String text) {
        HttpUrl url = HttpUrl.parse(text);
        if (url == null) {
            throw configuration.notAllowed(key, configuration.text(key), "a URL that starts with http:// or https://");
        }
        return url;
    }

    private static @Nullable HttpUrl proxy(Configuration configuration, Key<String> key) {
        String text = configuration.get(key);
        HttpUrl proxy = HttpUrl.parse(text);
        if (!text.isEmpty() && (proxy == null || proxy.tls() || !proxy.target().equals("/"))) {
            throw configuration.notAllowed(key, text, "http://HOST:PORT or http://USER:PASSWORD@HOST:PORT");
        }
        return proxy;
    }

    private static @Nullable RemoteTrustManager trusted(Configuration configuration, Key<String> key) {
        String file = configuration.get(key);
        try {
            return file.isEmpty() ? null : RemoteTrustManager.read(Path.of(file));
        } catch (CertificateException unusable) {
            throw configuration.unusable(key, unusable);
        }
    }

    private static Secret authorization(Configuration configuration, @Nullable Key<Secret> key) {
        Secret secret = key == null ? Secret.of("") : configuration.get(key);
        // The HTTP library's error would quote the value.
        if (key != null && secret.text().strip().chars().anyMatch(Character::isISOControl)) {
            throw configuration.notAllowed(key, "****", "a header value without control characters");
        }
        return secret;
    }

    /** Reloads the Authorization header if it comes from a file. Blocks on disk I/O. */
    public void reloadAuthorization() {
        authorization.refresh();
    }

    /** Returns the value of the Authorization header, or the empty string. */
    String authorization() {
        // A reloaded file has not been validated.
        String header = CONTROL.matcher(authorization.text().strip()).replaceAll("");
        if (!header.isEmpty() || url.userInfo().isEmpty()) {
            return header;
        }
        String pair = url.userInfo().contains(":") ? url.userInfo() : url.userInfo() + ":";
        return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the configured proxy, else the JVM's ({@code -Dhttps.proxyHost}), else null. */
    @Nullable
    ProxyOptions proxyFor(HttpUrl target) {
        if (proxy != null) {
            ProxyOptions options = new ProxyOptions().setHost(proxy.host()).setPort(proxy.port());
            String[] credentials = proxy.userInfo().split(":", 2);
            String separate = proxyPassword.text();
            String password = separate.isEmpty() && credentials.length > 1 ? credentials[1] : separate;
            return proxy.userInfo().isEmpty()
                    ? options
                    : options.setUsername(credentials[0]).setPassword(password);
        }
        ProxySelector selector = ProxySelector.getDefault();
        Proxy system = selector == null
                ? Proxy.NO_PROXY
                : selector.select(target.uri()).stream().findFirst().orElse(Proxy.NO_PROXY);
        return system.type() == Proxy.Type.HTTP && system.address() instanceof InetSocketAddress address
                ? new ProxyOptions().setHost(address.getHostString()).setPort(address.getPort())
                : null;
    }
}
