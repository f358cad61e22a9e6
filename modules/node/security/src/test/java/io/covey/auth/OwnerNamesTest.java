package io.covey.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.access.ClientIdentity;
import io.covey.bucket.model.GroupClaim;
import io.covey.protocol.topic.Namespace;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OwnerNamesTest {
    private final OwnerNames owners = new OwnerNames(true, "device");

    private List<String> ofSession(String user, Map<String, String> attributes) {
        return owners.ofSession(new ClientIdentity("c", user, "", attributes), null);
    }

    private List<String> ofGroups(String user, Namespace namespace, String... roles) {
        return owners.ofGroups(
                new ClientIdentity("c", user, "", Map.of()), namespace, ofSession(user, Map.of()), List.of(roles));
    }

    @Test
    void theAttributePrecedesTheUserName() {
        assertThat(ofSession("token-81", Map.of("device", "7"))).containsExactly("$attribute/7", "token-81");
        assertThat(ofSession("ann", Map.of("device", ""))).containsExactly("ann");
        assertThat(ofSession(null, Map.of())).isEmpty();
    }

    @Test
    void noUserNameYieldsAnotherName() {
        List<String> users =
                List.of("7", "$attribute/7", "$user/$attribute/7", "$role/", "$role/billing", "$certificate/7");

        assertThat(users.stream().flatMap(user -> ofGroups(user, Namespace.GLOBAL).stream()))
                .doesNotHaveDuplicates()
                .doesNotContain("", "$attribute/7", "$role/billing", "$certificate/7")
                .doesNotContainAnyElementsOf(GroupClaim.OPERATOR);
    }

    @Test
    void aTenantsUserIsNotTheBackendOfTheSameName() {
        assertThat(ofGroups("backend", Namespace.of("acme"), "billing"))
                .containsExactly("$tenants/acme/backend", "$role/billing");
        assertThat(ofGroups("backend", Namespace.ALL)).containsExactly("backend");
        assertThat(ofGroups(null, Namespace.GLOBAL)).containsExactly("");
    }
}
