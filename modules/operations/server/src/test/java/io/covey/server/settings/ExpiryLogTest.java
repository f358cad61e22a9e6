package io.covey.server.settings;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class ExpiryLogTest {
    private static final Instant EXPIRES = Instant.parse("2030-01-31T00:00:00Z");

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.covey.server.CertificateExpiryLog");
    private final ListAppender<ILoggingEvent> told = new ListAppender<>();
    private Instant now = EXPIRES;
    private final CertificateExpiryLog log = new CertificateExpiryLog(() -> now);

    @BeforeEach
    void listen() {
        told.start();
        logger.addAppender(told);
    }

    @AfterEach
    void leave() {
        logger.detachAppender(told);
    }

    private List<String> toldAt(Duration beforeTheEnd, Instant expires) {
        told.list.clear();
        now = EXPIRES.minus(beforeTheEnd);
        for (int i = 0; i < 3; i++) {
            log.check("bridge plant", "plant.pem", expires, "the remote broker rejects it");
        }
        return told.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Test
    void eachCertificateIsWarnedOfOnceBeforeItExpiresAndOnceAfter() {
        assertThat(toldAt(Duration.ofDays(15), EXPIRES)).isEmpty();
        assertThat(toldAt(Duration.ofDays(13), EXPIRES))
                .containsExactly("the certificate of bridge plant expires soon; files=plant.pem expires=" + EXPIRES
                        + "; renew it");
        assertThat(toldAt(Duration.ofDays(1), EXPIRES)).isEmpty();
        assertThat(toldAt(Duration.ZERO, EXPIRES))
                .containsExactly("the certificate of bridge plant has expired: the remote broker rejects it;"
                        + " files=plant.pem expires=" + EXPIRES + "; renew it");
    }

    @Test
    void aRenewedCertificateIsWarnedOfWhenItsOwnEndIsNear() {
        Instant next = EXPIRES.plus(Duration.ofDays(7));
        assertThat(toldAt(Duration.ofDays(1), EXPIRES)).hasSize(1);
        assertThat(toldAt(Duration.ofDays(1), next)).hasSize(1);
        assertThat(toldAt(Duration.ofDays(1), next.plus(Duration.ofDays(60)))).isEmpty();
        assertThat(toldAt(Duration.ofDays(1), next)).hasSize(1);
    }
}
