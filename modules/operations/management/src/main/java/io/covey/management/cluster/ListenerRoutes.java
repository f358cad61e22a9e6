package io.covey.management.cluster;

import io.covey.api.ClusterApi;
import io.covey.api.ClusterApi.CertificateSummary;
import io.covey.api.ClusterApi.ListenerList;
import io.covey.api.ClusterApi.ListenerStatus;
import io.covey.api.Missing;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.management.query.NodeReplies;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.RpcMethod;
import io.covey.rpc.RpcMethod.Empty;
import io.vertx.ext.web.Router;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The route that lists the MQTT listeners of all nodes, with their certificates. */
public final class ListenerRoutes implements Routes {
    private static final RpcMethod<Empty, NodeListeners> LISTENERS =
            new RpcMethod<>("listeners", Empty.class, NodeListeners.class);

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

    private record NodeListeners(List<ListenerStatus> listeners) {}

    public ListenerRoutes(ClusterRpc clusterRpc, Supplier<List<Status>> listeners) {
        this.clusterRpc = clusterRpc;
        clusterRpc.on(
                LISTENERS,
                (request, respond) -> respond.accept(new NodeListeners(
                        listeners.get().stream().map(this::view).toList())));
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router).on(ClusterApi.LISTENERS, this::list);
    }

    private void list(Reply<ListenerList> reply) {
        clusterRpc.query(LISTENERS, RpcMethod.EMPTY, NodeReplies.merging(reply, ListenerRoutes::merge));
    }

    private static ListenerList merge(List<NodeListeners> nodes, Missing missing) {
        return new ListenerList(
                nodes.stream()
                        .flatMap(node -> node.listeners().stream())
                        .sorted(Comparator.comparing(ListenerStatus::name).thenComparing(ListenerStatus::node))
                        .toList(),
                missing);
    }

    private ListenerStatus view(Status listener) {
        List<CertificateSummary> certificates = new ArrayList<>();
        listener.certificates().forEach(each -> certificates.add(view(each.certificate(), "server", each.hostNames())));
        listener.authorities().stream()
                .sorted(Comparator.comparing(X509Certificate::getNotAfter))
                .limit(AUTHORITIES_MAX)
                .forEach(each -> certificates.add(view(each, "clientCa", List.of())));
        return new ListenerStatus(
                listener.name(),
                clusterRpc.nodeName(),
                listener.type(),
                listener.addresses(),
                listener.connections(),
                listener.proxyProtocol(),
                certificates);
    }

    private static CertificateSummary view(X509Certificate certificate, String use, List<String> hostNames) {
        return new CertificateSummary(
                use,
                certificate.getSubjectX500Principal().toString(),
                certificate.getIssuerX500Principal().toString(),
                certificate.getSerialNumber().toString(16),
                hostNames,
                certificate.getNotAfter().toInstant());
    }
}
