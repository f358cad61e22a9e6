package io.covey.helm;

import com.google.gson.Gson;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.covey.server.kubernetes.KubernetesApi;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * As much of a Kubernetes API server as templates can ask: whether an object is there. It answers on loopback, and the file that
 * {@code KUBECONFIG} names leads Helm to it. One for all tests; a test that installs something clears it.
 */
final class FakeCluster {
    private static final String CORE = resources(
            "v1",
            Map.of(
                    "secrets",
                    "Secret",
                    "configmaps",
                    "ConfigMap",
                    "persistentvolumeclaims",
                    "PersistentVolumeClaim",
                    "serviceaccounts",
                    "ServiceAccount",
                    "nodes",
                    "Node"));
    private static final String APPS = resources("apps/v1", Map.of("statefulsets", "StatefulSet"));
    private static final String NOT_FOUND =
            "{\"kind\":\"Status\",\"apiVersion\":\"v1\",\"status\":\"Failure\",\"reason\":\"NotFound\",\"code\":404}";
    private static final int OK = 200;
    private static final int MISSING = 404;

    private static final Map<String, String> OBJECTS = new ConcurrentHashMap<>();
    private static final List<String> DELETIONS = new CopyOnWriteArrayList<>();
    private static boolean started;
    private static int port;
    private static volatile boolean unreachable;

    private FakeCluster() {}

    /** Listens from the first call to the end of the process. */
    static synchronized void start() {
        if (started) {
            return;
        }
        String kubeconfig = System.getenv("KUBECONFIG");
        if (kubeconfig == null) {
            throw new IllegalStateException("KUBECONFIG must name the file that leads to this server");
        }
        System.setProperty("sun.net.httpserver.nodelay", "true"); // or each response waits 40 ms for a delayed ACK
        try {
            HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            server.createContext("/", FakeCluster::answer);
            server.start();
            port = server.getAddress().getPort();
            Files.writeString(
                    Path.of(kubeconfig), """
                    apiVersion: v1
                    kind: Config
                    clusters: [{name: fake, cluster: {server: 'http://127.0.0.1:%d'}}]
                    users: [{name: fake, user: {}}]
                    contexts: [{name: fake, context: {cluster: fake, user: fake}}]
                    current-context: fake
                    """.formatted(server.getAddress().getPort()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        started = true;
    }

    /** From now on there is what was rendered, as after an installation. */
    static void install(Manifests manifests) {
        apply(manifests);
        for (Map<String, Object> set : manifests.of("StatefulSet")) {
            OBJECTS.keySet().removeIf(path -> path.contains("/pods/"));
            Object count = Objects.requireNonNullElse(
                    Manifests.at(set, "status.replicas"),
                    Objects.requireNonNullElse(Manifests.at(set, "spec.replicas"), 3));
            for (int ordinal = 0; ordinal < (Integer) count; ordinal++) {
                replacePod(ordinal, manifests, true);
            }
        }
    }

    /** Runs one pod with the template of a rendering. */
    static void replacePod(int ordinal, Manifests manifests, boolean isReady) {
        String name = Chart.NAME + "-" + ordinal;
        OBJECTS.put(
                "/api/v1/namespaces/" + Chart.NAMESPACE + "/pods/" + name,
                new Gson()
                        .toJson(Map.of(
                                "metadata",
                                        Map.of(
                                                "name",
                                                name,
                                                "annotations",
                                                Manifests.at(manifests.pod(), "metadata.annotations")),
                                "spec", manifests.pod().get("spec"),
                                "status",
                                        Map.of(
                                                "conditions",
                                                List.of(Map.of("type", "Ready", "status", isReady ? "True" : "False")),
                                                "containerStatuses",
                                                List.of(Map.of("name", "covey", "started", true))))));
    }

    /** Returns whether an upgrade would find a StatefulSet or pods. */
    static boolean hasRelease() {
        return !unreachable && OBJECTS.keySet().stream().anyMatch(path -> path.matches(".*/(statefulsets|pods)/.*"));
    }

    /** Makes this server respond to {@code /metrics} as the nodes do. */
    static void serveMetrics(String text) {
        OBJECTS.put("/metrics", text);
    }

    /** Makes this server respond to a path with this JSON. */
    static void serve(String path, String json) {
        start();
        OBJECTS.put(path, json);
    }

    /** Returns the path and the body of each DELETE request. */
    static List<String> deletions() {
        return List.copyOf(DELETIONS);
    }

    static int port() {
        return port;
    }

    /** Returns the client that a pod would have. */
    static KubernetesApi api() {
        try {
            Path account = Files.createDirectories(Path.of(System.getenv("KUBECONFIG") + "-account"));
            Files.writeString(account.resolve("token"), "token");
            Files.writeString(account.resolve("namespace"), Chart.NAMESPACE);
            return new KubernetesApi(
                    "http",
                    Map.of("KUBERNETES_SERVICE_HOST", "127.0.0.1", "KUBERNETES_SERVICE_PORT", String.valueOf(port)),
                    account);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Like {@link #install}, but the pods stay as they are. */
    static void apply(Manifests manifests) {
        Map<String, String> paths = Map.of(
                "Secret", "/api/v1/namespaces/%s/secrets/%s",
                "ConfigMap", "/api/v1/namespaces/%s/configmaps/%s",
                "PersistentVolumeClaim", "/api/v1/namespaces/%s/persistentvolumeclaims/%s",
                "Node", "/api/v1/nodes/%2$s",
                "StatefulSet", "/apis/apps/v1/namespaces/%s/statefulsets/%s");
        for (Map<String, Object> object : manifests.all()) {
            String path = paths.get(String.valueOf(object.get("kind")));
            if (path != null) {
                String name = String.valueOf(Manifests.at(object, "metadata.name"));
                OBJECTS.put(path.formatted(Chart.NAMESPACE, name), new Gson().toJson(object));
            }
        }
    }

    static void clear() {
        OBJECTS.clear();
        DELETIONS.clear();
        unreachable = false;
    }

    /** Makes every lookup empty until {@link #clear}, as it is in {@code helm template} and Argo CD. */
    static void disconnect() {
        unreachable = true;
    }

    static void reconnect() {
        unreachable = false;
    }

    private static @Nullable String find(String path) {
        if (unreachable) {
            return null;
        }
        if (!path.matches(".*/(statefulsets|persistentvolumeclaims|nodes|pods)")) {
            return OBJECTS.get(path);
        }
        String kind = path.endsWith("pods") ? "Pod" : path.endsWith("claims") ? "PersistentVolumeClaim" : "";
        return OBJECTS.entrySet().stream()
                .filter(object -> object.getKey().startsWith(path + "/"))
                .map(Map.Entry::getValue)
                .collect(Collectors.joining(
                        ",", "{\"kind\":\"" + kind + "List\",\"apiVersion\":\"v1\",\"items\":[", "]}"));
    }

    private static void answer(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        if (exchange.getRequestMethod().equals("DELETE")) {
            DELETIONS.add(path + " " + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
        }
        String found = switch (path) {
            case "/api/v1" -> CORE;
            case "/apis/apps/v1" -> APPS;
            default -> find(path);
        };
        byte[] body = (found == null ? NOT_FOUND : found).getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("content-type", "application/json");
        exchange.sendResponseHeaders(found == null ? MISSING : OK, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private static String resources(String version, Map<String, String> kinds) {
        String resources = kinds.entrySet().stream()
                .map(kind ->
                        "{\"name\":\"%s\",\"singularName\":\"\",\"namespaced\":%s,\"kind\":\"%s\",\"verbs\":[\"get\"]}"
                                .formatted(kind.getKey(), !kind.getKey().equals("nodes"), kind.getValue()))
                .collect(Collectors.joining(","));
        return "{\"kind\":\"APIResourceList\",\"apiVersion\":\"v1\",\"groupVersion\":\"%s\",\"resources\":[%s]}"
                .formatted(version, resources);
    }
}
