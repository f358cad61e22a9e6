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

/** Reads the replica count of a StatefulSet from the Kubernetes API, with the pod's service account. Thread-safe. */
final class ScaleClient {
    private static final int TIMEOUT_MILLIS = 3_000;
    private static final int RESPONSE_BYTES_MAX = 1 << 20;

    private final String scheme;
    private final Map<String, String> environment;
    private final Path account;
    private final StatefulSet set;

    /** Cached, because connections are reused only with the same factory. */
    private volatile @Nullable SSLSocketFactory tls;

    /** The API server does not accept the service account, or the account lacks the permission. */
    static final class DeniedException extends IOException {
        private static final long serialVersionUID = 1L;

        DeniedException(String message) {
            super(message);
        }
    }

    /** @param account the directory with the files {@code token}, {@code namespace} and {@code ca.crt} */
    ScaleClient(String scheme, Map<String, String> environment, Path account, StatefulSet set) {
        this.scheme = scheme;
        this.environment = environment;
        this.account = account;
        this.set = set;
    }

    static ScaleClient inPod(StatefulSet set) {
        return new ScaleClient("https", System.getenv(), Path.of("/var/run/secrets/kubernetes.io/serviceaccount"), set);
    }

    /** Returns the replica count, which is 0 if the StatefulSet was deleted. Blocks. */
    int replicas() throws IOException {
        HttpURLConnection request = (HttpURLConnection) address().toURL().openConnection(Proxy.NO_PROXY);
        try {
            return replicas(request);
        } catch (IOException failure) {
            tls = null; // the CA may have been rotated
            request.disconnect();
            throw failure;
        }
    }

    private int replicas(HttpURLConnection request) throws IOException {
        if (request instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(socketFactory());
        }
        request.setConnectTimeout(TIMEOUT_MILLIS);
        request.setReadTimeout(TIMEOUT_MILLIS);
        request.setInstanceFollowRedirects(false);
        request.setRequestProperty("Accept", "application/json");
        request.setRequestProperty("Authorization", "Bearer " + read("token")); // the kubelet rotates the file
        int status = request.getResponseCode();
        if (status == HttpURLConnection.HTTP_UNAUTHORIZED || status == HttpURLConnection.HTTP_FORBIDDEN) {
            throw new DeniedException("HTTP " + status + ": the service account may not get statefulsets/scale");
        }
        if (status != HttpURLConnection.HTTP_OK && status != HttpURLConnection.HTTP_NOT_FOUND) {
            throw new IOException("HTTP " + status);
        }
        try (InputStream body =
                status == HttpURLConnection.HTTP_OK ? request.getInputStream() : request.getErrorStream()) {
            return parse(body == null ? new byte[0] : body.readNBytes(RESPONSE_BYTES_MAX));
        }
    }

    /** Accepts only the API server's own objects, so that the response of a proxy is not taken for a count of 0. */
    private static int parse(byte[] body) throws IOException {
        try {
            JsonObject object = new JsonObject(Buffer.buffer(body));
            if ("Scale".equals(object.getValue("kind"))) {
                return object.getJsonObject("spec", new JsonObject()).getInteger("replicas", 0); // 0 is omitted
            }
            if ("NotFound".equals(object.getValue("reason"))) {
                return 0;
            }
            throw new IOException("the response is not a Scale object");
        } catch (DecodeException | ClassCastException invalid) {
            throw new IOException("the response is not a Scale object", invalid);
        }
    }

    private URI address() throws IOException {
        String host = environment.get("KUBERNETES_SERVICE_HOST");
        if (host == null) {
            throw new IOException("KUBERNETES_SERVICE_HOST is not set");
        }
        String path = "/apis/apps/v1/namespaces/" + read("namespace") + "/statefulsets/" + set.name() + "/scale";
        try {
            int port = Integer.parseInt(environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443"));
            return new URI(scheme, null, host, port, path, null, null);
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
