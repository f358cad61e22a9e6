package io.covey.server;

import io.covey.observability.BrokerMetrics;
import io.vertx.core.Vertx;
import java.time.InstantSource;

/** Follows the files of the node's certificates while it runs: new connections get renewed ones, and operators hear of those that expire. */
final class CertificateWatch {
    /** How often the files are compared with what is in use. */
    private static final long LOOK_MILLIS = 10_000;

    private final ServerSettings settings;
    private final NodeBridges bridges;
    private final CertificateExpiryLog log = new CertificateExpiryLog(InstantSource.system());

    private CertificateWatch(ServerSettings settings, NodeBridges bridges) {
        this.settings = settings;
        this.bridges = bridges;
    }

    /** Begins to watch. Blocks on the disk for the first look. */
    static void begin(ServerSettings settings, NodeBridges bridges, BrokerMetrics metrics, Vertx timers) {
        ListenerCertificates.show(settings.listeners(), metrics);
        EventBusCertificate.show(settings.cluster(), metrics);
        CertificateWatch watch = new CertificateWatch(settings, bridges);
        watch.look();
        timers.setPeriodic(
                LOOK_MILLIS,
                timer -> timers.executeBlocking(() -> {
                    watch.look();
                    return null;
                }));
    }

    private void look() {
        ListenerCertificates.refresh(settings.listeners());
        ListenerCertificates.warn(settings.listeners(), log);
        EventBusCertificate.warn(settings.cluster(), settings.configuration(), log);
        settings.management().warn(log); // its port reads the files
        bridges.refresh(log);
    }
}
