package io.covey.protocol.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** [tenant isolation] */
class NamespaceTest {
    private final Namespace acme = Namespace.of("acme");

    /** The scoped forms are stored, so they must never change. */
    @ParameterizedTest
    @CsvSource({
        "a/b, $tenants/acme/a/b",
        "/a/, $tenants/acme//a/",
        "'#', $tenants/acme/#",
        "$SYS/x, $tenants$/acme/$SYS/x",
        "$share/g/a/+, $share/$tenant:g/$tenants/acme/a/+",
        "$share/$tenant:g/a, $share/$tenant:$tenant:g/$tenants/acme/a",
        "$tenants/other/a, $tenants$/acme/$tenants/other/a"
    })
    void aScopedNameBelongsToItsTenantAndConvertsBack(String local, String scoped) {
        assertThat(acme.topic(local)).isEqualTo(scoped);
        assertThat(Namespace.tenantOf(scoped)).isEqualTo("acme");
        assertThat(Namespace.local(scoped)).isEqualTo(local);
        assertThat(Namespace.GLOBAL.topic(local)).isSameAs(local);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a/b", "+", "#", "$a", "-a", "a b", "a.b", "é", "a\u0000"})
    void anInvalidNameIsRejected(String name) {
        assertThatIllegalArgumentException().isThrownBy(() -> Namespace.of(name));
    }

    @Test
    void wildcardsMatchNeitherOtherTenantsNorSystemTopics() { // [MQTT-4.7.2-1]
        assertThat(TopicFilters.matches(acme.topic("#"), acme.topic("a"))).isTrue();
        assertThat(TopicFilters.matches(acme.topic("#"), acme.topic("$SYS/a"))).isFalse();
        assertThat(TopicFilters.matches(acme.topic("#"), Namespace.of("acme2").topic("a")))
                .isFalse();
        assertThat(TopicFilters.matches("#", acme.topic("a"))).isFalse();
        assertThat(acme.owns(Namespace.of("acme2").id("a"))).isFalse();
    }

    @Test
    void aResponseTopicIsScopedWithItsMessage() {
        Properties properties =
                Properties.builder().add(Property.RESPONSE_TOPIC, "reply").build();
        Message scoped = acme.message(
                new Message("request", new byte[0], QoS.AT_MOST_ONCE, false, properties, 0, Message.NEVER));

        assertThat(scoped.properties().string(Property.RESPONSE_TOPIC)).isEqualTo("$tenants/acme/reply");
        assertThat(Namespace.local(scoped).properties()).isEqualTo(properties);
        assertThat(Namespace.local(scoped).topic()).isEqualTo("request");
    }

    @Test
    void aResponseTopicNeverNamesAnotherTenant() {
        Properties properties = Properties.builder()
                .add(Property.RESPONSE_TOPIC, "$tenants/other/reply")
                .build();
        Message request =
                new Message("$tenants/acme/a", new byte[0], QoS.AT_MOST_ONCE, false, properties, 0, Message.NEVER);

        assertThat(Namespace.local(request).properties().string(Property.RESPONSE_TOPIC))
                .isEqualTo("reply");
    }

    @Test
    void aTopicMustFitWithItsPrefix() {
        int max = 65_535 - "$tenants/acme/".length();

        assertThat(acme.fits("x".repeat(max), Properties.EMPTY)).isTrue();
        assertThat(acme.fits("x".repeat(max + 1), Properties.EMPTY)).isFalse();
    }
}
