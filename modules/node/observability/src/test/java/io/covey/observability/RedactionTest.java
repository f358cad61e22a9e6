package io.covey.observability;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.spi.Redaction;
import io.covey.connection.spi.ConnectionEvent;
import io.covey.protocol.Identity;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ReasonCode;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RedactionTest {
    private static final String JWT = "eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJhIn0.c2ln-bmF0_dXJl";

    @ParameterizedTest
    @CsvSource({
        JWT + ", [redacted]",
        "Bearer " + JWT + ", Bearer [redacted]",
        "lamp|" + JWT + "|7, lamp|[redacted]|7",
        "eyJhbGciOiJIUzI1, [redacted]",
        "lamp?x-amz-customauthorizer-signature=abc&Token=def&v=1, lamp?x-amz-customauthorizer-signature=[redacted]&Token=[redacted]&v=1",
        "hub.example/lamp/?api-version=2021-04-12, hub.example/lamp/?api-version=2021-04-12",
        "harveyJohnson-Smithfield, harveyJohnson-Smithfield"
    })
    void secretsInAUserNameAreRedacted(String name, String shown) {
        assertThat(Redaction.userName(name, false)).isEqualTo(shown);
    }

    @Test
    void theClientHistoryNeverStoresASecret() {
        BrokerMetrics metrics = new BrokerMetrics();
        metrics.ofShard(0).connected(client(JWT));
        metrics.turnedAway(client(JWT), ConnectionEvent.CONNECT_REFUSED, ReasonCode.NOT_AUTHORIZED, "wants " + JWT);
        metrics.hideUserNames(true);
        metrics.turnedAway(client("opaque"), ConnectionEvent.CONNECT_REFUSED, ReasonCode.BAD_USER_NAME_OR_PASSWORD, "");

        assertThat(metrics.history().events("lamp")).hasSize(3).allSatisfy(event -> {
            assertThat(event.endpoint().user()).isEqualTo(Redaction.REDACTED);
            assertThat(event.why()).doesNotContain("eyJ");
        });
        metrics.close();
    }

    private static RedactedClient client(String userName) {
        return new RedactedClient("lamp", Identity.unverified(userName), "10.0.0.7:1", ProtocolVersion.V5, "tcp");
    }

    @Test
    void aUriKeepsOnlyHarmlessValues() {
        assertThat(Redaction.uri("/users/" + JWT + "?key=log.level&password=a;b&p%77=$1&key=a;pw=b", Set.of("key")))
                .isEqualTo("/users/[redacted]?key=log.level&password=[redacted]&p%77=[redacted]&key=[redacted]");
    }
}
