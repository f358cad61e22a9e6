package io.covey.outbound;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.tls.CertificateException;
import io.covey.tls.RemoteTrustManager;
import io.vertx.core.net.ProxyOptions;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** The validated configuration of one HTTP endpoint. Reading it starts no thread and contacts no server. */
public final class HttpSettings {
    final HttpUrl url;
    final int timeoutMillis;
    final @Nullable RemoteTrustManager trusted;

    /** The value of the Authorization header, or the empty string. */
    final String authorization;

    private final @Nullable HttpUrl proxy;

    private HttpSettings(Configuration configuration, String urlKey) {
        String prefix = urlKey.substring(0, urlKey.lastIndexOf('.') + 1);
        url = url(configuration, urlKey);
        timeoutMillis = configuration.integer(prefix + "timeout");
        trusted = trusted(configuration, prefix + "ca-file");
        authorization = authorization(configuration, prefix + "authorization", url);
        proxy = proxy(configuration, prefix + "proxy");
    }

    /**
     * Reads a URL and the keys {@code timeout}, {@code ca-file}, {@code proxy} and, if the section has it,
     * {@code authorization} from the same section.
     *
     * @throws ConfigurationException if a value is invalid or the CA file is unusable
     */
    public static HttpSettings read(Configuration configuration, String urlKey) {
        return new HttpSettings(configuration, urlKey);
    }

    private static HttpUrl url(Configuration configuration, String key) {
        HttpUrl url = HttpUrl.parse(configuration.text(key));
        if (url == null) {
            throw configuration.notAllowed(
                    key, configuration.text(key), "an address that begins with http:// or https://");
        }
        return url;
    }

    private static @Nullable HttpUrl proxy(Configuration configuration, String key) {
        String text = configuration.text(key);
        HttpUrl proxy = HttpUrl.parse(text);
        if (!text.isEmpty() && (proxy == null || proxy.tls() || !proxy.target().equals("/"))) {
            throw configuration.notAllowed(key, text, "http://HOST:PORT or http://USER:PASSWORD@HOST:PORT");
        }
        return proxy;
    }

    private static @Nullable RemoteTrustManager trusted(Configuration configuration, String key) {
        String file = configuration.text(key);
        try {
            return file.isEmpty() ? null : RemoteTrustManager.read(Path.of(file));
        } catch (CertificateException unusable) {
            throw configuration.unusable(key, unusable);
        }
    }

    private static String authorization(Configuration configuration, String key, HttpUrl url) {
        String header =
                configuration.keys().contains(key) ? configuration.text(key).strip() : "";
        if (header.chars().anyMatch(Character::isISOControl)) { // the HTTP library's error would quote the value
            throw configuration.notAllowed(key, "****", "a header value without control characters");
        }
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
            return proxy.userInfo().isEmpty()
                    ? options
                    : options.setUsername(credentials[0]).setPassword(credentials.length > 1 ? credentials[1] : "");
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
