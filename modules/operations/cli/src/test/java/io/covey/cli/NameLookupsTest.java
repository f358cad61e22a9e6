package io.covey.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.Security;
import org.junit.jupiter.api.Test;

class NameLookupsTest {
    @Test
    void namesAreLookedUpAgainSoon() {
        String known = Security.getProperty("networkaddress.cache.ttl");
        String unknown = Security.getProperty("networkaddress.cache.negative.ttl");
        try {
            DnsCacheSettings.apply();

            assertThat(Security.getProperty("networkaddress.cache.negative.ttl"))
                    .isEqualTo("0");
            assertThat(Security.getProperty("networkaddress.cache.ttl")).isEqualTo("5");
        } finally {
            Security.setProperty("networkaddress.cache.ttl", known == null ? "" : known);
            Security.setProperty("networkaddress.cache.negative.ttl", unknown == null ? "" : unknown);
        }
    }
}
