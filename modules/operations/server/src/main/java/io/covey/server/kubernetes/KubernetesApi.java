package io.covey.server.kubernetes;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Reads objects of the pod's namespace from the Kubernetes API, with the pod's service account. Thread-safe. */
public final class KubernetesApi {
    private static final int TIMEOUT_MILLIS = 3_000;
    private static final int RESPONSE_BYTES_MAX = 16 << 20;

    private final String scheme;
    private final Map<String, String> environment;
    private final Path account;

    /** Cached, because connections are reused only with the same factory. */
    private volatile @Nullable SSLSocketFactory tls;

    /** @param account the directory with the files {@code token}, {@code namespace} and {@code ca.crt} */
    public KubernetesApi(String scheme, Map<String, String> environment, Path account) {
        this.scheme = scheme;
        this.environment = environment;
        this.account = account;
    }

    public static KubernetesApi inPod() {
        return new KubernetesApi("https", System.getenv(), Path.of("/var/run/secrets/kubernetes.io/serviceaccount"));
    }

    /**
     * Returns an object or a list, or an empty object if the API server reports that it does not exist. Blocks.
     *
     * @param group such as {@code api/v1} or {@code apis/apps/v1}
     * @param resource such as {@code statefulsets/NAME}, optionally with an unencoded query
     * @param kind the expected kind
     */
    public JsonObject get(String group, String resource, String kind) throws IOException {
        HttpURLConnection request =
                (HttpURLConnection) address(group, resource).toURL().openConnection(Proxy.NO_PROXY);
        try {
            return parse(send(request, resource), kind);
        } catch (IOException failure) {
            tls = null; // the CA may have been rotated
            request.disconnect();
            throw failure;
        }
    }

    private byte[] send(HttpURLConnection request, String resource) throws IOException {
        if (request instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(socketFactory());
        }
        request.setConnectTimeout(TIMEOUT_MILLIS);
        request.setReadTimeout(TIMEOUT_MILLIS);
        request.setInstanceFollowRedirects(false);
        request.setRequestProperty("Accept", "application/json");
        request.setRequestProperty("Authorization", "Bearer " + read("token")); // the kubelet rotates the file
        int status = request.getResponseCode();

        if (status != HttpURLConnection.HTTP_OK && status != HttpURLConnection.HTTP_NOT_FOUND) {
            throw new IOException("HTTP " + status + " for " + resource);
        }
        try (InputStream body =
                status == HttpURLConnection.HTTP_OK ? request.getInputStream() : request.getErrorStream()) {
            return body == null ? new byte[0] : body.readNBytes(RESPONSE_BYTES_MAX);
        }
    }

    /** Accepts only the API server's own objects, so that the response of a proxy is not taken for a deleted object. */
    private static JsonObject parse(byte[] body, String kind) throws IOException {
        try {
            JsonObject object = new JsonObject(Buffer.buffer(body));
            if (kind.equals(object.getValue("kind"))) {
                return object;
            }
            if ("NotFound".equals(object.getValue("reason"))) {
                return new JsonObject();
            }
            throw new IOException("the response is not a " + kind + " object");
        } catch (DecodeException | ClassCastException invalid) {
            throw new IOException("the response is not a " + kind + " object", invalid);
        }
    }

    private URI address(String group, String resource) throws IOException {
        String host = environment.get("KUBERNETES_SERVICE_HOST");
        if (host == null) {
            throw new IOException("KUBERNETES_SERVICE_HOST is not set");
        }
        String[] parts = resource.split("\\?", 2);
        String path = "/" + group + "/namespaces/" + read("namespace") + "/" + parts[0];
        try {
            int port = Integer.parseInt(environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443"));
            return new URI(scheme, null, host, port, path, parts.length > 1 ? parts[1] : null, null);
        } catch (URISyntaxException | NumberFormatException invalid) {
            throw new IOException("invalid address of the API server: " + invalid.getMessage(), invalid);
        }
    }

    private String read(String file) throws IOException {
        return Files.readString(account.resolve(file)).strip();
    }

    private SSLSocketFactory socketFactory() throws IOException {
        SSLSocketFactory known = tls;
        if (known != null) {
            return known;
        }
        try (InputStream file = Files.newInputStream(account.resolve("ca.crt"))) {
            KeyStore authorities = KeyStore.getInstance("PKCS12");
            authorities.load(null, null);
            for (Certificate authority : CertificateFactory.getInstance("X.509").generateCertificates(file)) {
                authorities.setCertificateEntry("ca" + authorities.size(), authority);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(authorities);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            known = context.getSocketFactory();
            tls = known;
            return known;
        } catch (GeneralSecurityException invalid) {
            throw new IOException("cannot read " + account.resolve("ca.crt") + ": " + invalid.getMessage(), invalid);
        }
    }
}
