package io.covey.server;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns in the log of each certificate of this node once when it expires soon, and once when it has expired. From any thread. */
final class CertificateExpiryLog {
    private static final Duration SOON = Duration.ofDays(14);
    private static final Logger LOG = LoggerFactory.getLogger(CertificateExpiryLog.class);

    private final InstantSource clock;
    private final Map<String, String> told = new HashMap<>();

    CertificateExpiryLog(InstantSource clock) {
        this.clock = clock;
    }

    /**
     * Looks at a certificate that is in use. To be called again and again.
     *
     * @param owner whose certificate it is, such as "listener tls"
     * @param refusal who refuses the certificate once it has expired, as the end of a sentence
     */
    synchronized void look(String owner, String files, Instant expires, String refusal) {
        Instant now = clock.instant();
        String certificate = owner + " " + files;
        if (expires.isAfter(now.plus(SOON))) {
            told.remove(certificate);
            return;
        }
        String state = expires.isAfter(now) ? "expires soon" : "has expired: " + refusal;
        if (!(state + expires).equals(told.put(certificate, state + expires))) {
            LOG.warn("the certificate of {} {}; files={} expires={}", owner, state, files, expires);
        }
    }
}
