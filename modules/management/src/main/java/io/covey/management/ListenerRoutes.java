package io.covey.management;

import io.covey.rpc.ClusterRpc;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The route that lists the MQTT listeners of all nodes, with their certificates. */
public final class ListenerRoutes implements Routes {
    private static final String LISTENERS = "listeners";

    /** Limits the response if a listener trusts a whole CA bundle. */
    private static final int AUTHORITIES_MAX = 20;

    private final ClusterRpc clusterRpc;

    /**
     * A listener of this node.
     *
     * @param connections the number of open connections, or null while the listener is closed
     * @param certificates the active server certificates
     * @param authorities the CAs that are trusted for client certificates
     */
    public record Status(
            String name,
            String type,
            List<String> addresses,
            @Nullable Integer connections,
            boolean proxyProtocol,
            List<Certificate> certificates,
            List<X509Certificate> authorities) {}

    /** A server certificate and the host names for which it is valid. */
    public record Certificate(X509Certificate certificate, List<String> hostNames) {}

    public ListenerRoutes(ClusterRpc clusterRpc, Supplier<List<Status>> listeners) {
        this.clusterRpc = clusterRpc;
        clusterRpc.on(
                LISTENERS,
                (request, respond) -> respond.accept(new JsonObject()
                        .put(
                                LISTENERS,
                                new JsonArray(
                                        listeners.get().stream().map(this::json).toList()))));
    }

    @Override
    public void mount(Router router) {
        router.get("/api/v1/listeners")
                .handler(context ->
                        Responses.fromNodes(context, clusterRpc, LISTENERS, new JsonObject(), ListenerRoutes::merge));
    }

    private static JsonObject merge(List<JsonObject> nodes) {
        List<JsonObject> all = nodes.stream()
                .flatMap(node -> node.getJsonArray(LISTENERS).stream())
                .map(JsonObject.class::cast)
                .sorted(Comparator.comparing((JsonObject each) -> each.getString("name"))
                        .thenComparing(each -> each.getString("node")))
                .toList();
        return new JsonObject().put(LISTENERS, new JsonArray(all));
    }

    private JsonObject json(Status listener) {
        JsonArray certificates = new JsonArray();
        listener.certificates().forEach(each -> certificates.add(json(each.certificate(), "server", each.hostNames())));
        listener.authorities().stream()
                .sorted(Comparator.comparing(X509Certificate::getNotAfter))
                .limit(AUTHORITIES_MAX)
                .forEach(each -> certificates.add(json(each, "clientCa", List.of())));
        return new JsonObject()
                .put("name", listener.name())
                .put("node", clusterRpc.nodeName())
                .put("type", listener.type())
                .put("addresses", new JsonArray(listener.addresses()))
                .put("connections", listener.connections())
                .put("proxyProtocol", listener.proxyProtocol())
                .put("certificates", certificates);
    }

    private static JsonObject json(X509Certificate certificate, String use, List<String> hostNames) {
        return new JsonObject()
                .put("use", use)
                .put("subject", certificate.getSubjectX500Principal().toString())
                .put("issuer", certificate.getIssuerX500Principal().toString())
                .put("serialNumber", certificate.getSerialNumber().toString(16))
                .put("hostNames", new JsonArray(hostNames))
                .put("expiresAt", certificate.getNotAfter().toInstant().toString());
    }
}
