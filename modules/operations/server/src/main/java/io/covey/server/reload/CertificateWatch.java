package io.covey.server.reload;

import io.covey.observability.BrokerMetrics;
import io.covey.server.integration.NodeBridges;
import io.covey.server.settings.CertificateExpiryLog;
import io.covey.server.settings.EventBusCertificate;
import io.covey.server.settings.ListenerCertificates;
import io.covey.server.settings.ServerSettings;
import io.vertx.core.Vertx;
import java.time.InstantSource;

/** Reloads renewed certificates for new connections while the node runs, and warns about expiring ones. */
public final class CertificateWatch {
    /** The interval at which certificate files are checked for changes. */
    private static final long POLL_MILLIS = 10_000;

    private final ServerSettings settings;
    private final NodeBridges bridges;
    private final CertificateExpiryLog log = new CertificateExpiryLog(InstantSource.system());

    private CertificateWatch(ServerSettings settings, NodeBridges bridges) {
        this.settings = settings;
        this.bridges = bridges;
    }

    /** Starts the periodic check. The first check runs on the calling thread and blocks on disk I/O. */
    public static void start(ServerSettings settings, NodeBridges bridges, BrokerMetrics metrics, Vertx timers) {
        ListenerCertificates.registerMetrics(settings.listeners(), metrics);
        EventBusCertificate.registerMetrics(settings.cluster(), metrics);
        CertificateWatch watch = new CertificateWatch(settings, bridges);
        watch.poll();
        timers.setPeriodic(
                POLL_MILLIS,
                timer -> timers.executeBlocking(() -> {
                    watch.poll();
                    return null;
                }));
    }

    private void poll() {
        ListenerCertificates.refresh(settings.listeners());
        ListenerCertificates.warn(settings.listeners(), log);
        EventBusCertificate.warn(settings.cluster(), settings.configuration(), log);
        settings.management().warn(log); // ManagementPort reloads this certificate
        bridges.refresh(log);
    }
}
