package io.covey.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class IdentityTest {
    @Test
    void theUserNameThatEarlierReleasesStoredIsAPlainIdentity() {
        assertThat(new Identity("ann", "ann", Map.of(), "jwt").encode()).isEqualTo("ann");
        assertThat(Identity.decode("ann")).isEqualTo(Identity.unverified("ann"));
        assertThat(Identity.decode("")).isEqualTo(Identity.NONE);
    }

    @Test
    void aClaimCannotForgeAnotherField() {
        Identity stored = Identity.decode(new Identity("", "bob", Map.of("a", "1\0site\0oslo"), "jwt").encode());

        assertThat(stored.user()).isEmpty();
        assertThat(stored.claimedUser()).isEqualTo("bob");
        assertThat(stored.attributes()).containsOnlyKeys("a");
    }
}
