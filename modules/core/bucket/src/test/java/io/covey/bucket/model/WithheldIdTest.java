package io.covey.bucket.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.protocol.topic.Namespace;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class WithheldIdTest {
    @ParameterizedTest
    @CsvSource({"pump, $withheld/pump", "a/b/c, $withheld/a/b/c", "$tenants/acme/a/b, $tenants/acme/$withheld/a/b"})
    void withheldMessagesStayInTheTenantAndThePartitionOfTheirClient(String client, String store) {
        assertThat(SessionKind.withheldFrom(client)).isEqualTo(store);
        assertThat(SessionKind.of(client)).isEqualTo(SessionKind.CLIENT);
        assertThat(SessionKind.of(store)).isEqualTo(SessionKind.WITHHELD);
        assertThat(SessionKind.receiverOf(store)).isEqualTo(client);
        assertThat(Namespace.tenantOf(store)).isEqualTo(Namespace.tenantOf(client));
        assertThat(Partitions.ofClient(store, 271)).isEqualTo(Partitions.ofClient(client, 271));
    }
}
