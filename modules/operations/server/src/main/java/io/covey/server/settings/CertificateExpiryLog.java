package io.covey.server.settings;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs a warning once when a certificate is about to expire, and once more when it has expired. Thread-safe. */
public final class CertificateExpiryLog {
    private static final Duration SOON = Duration.ofDays(14);
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.CertificateExpiryLog");

    private final InstantSource clock;
    private final Map<String, String> logged = new HashMap<>();

    public CertificateExpiryLog(InstantSource clock) {
        this.clock = clock;
    }

    /**
     * Checks the expiry of a certificate that is in use. Called periodically.
     *
     * @param owner what uses the certificate, such as "listener tls"
     * @param consequence the consequence of the expiry, for the log message
     */
    public synchronized void check(String owner, String files, Instant expires, String consequence) {
        Instant now = clock.instant();
        String certificate = owner + " " + files;
        if (expires.isAfter(now.plus(SOON))) {
            logged.remove(certificate);
            return;
        }
        String state = expires.isAfter(now) ? "expires soon" : "has expired: " + consequence;
        if (!(state + expires).equals(logged.put(certificate, state + expires))) {
            LOG.warn("the certificate of {} {}; files={} expires={}; renew it", owner, state, files, expires);
        }
    }
}
