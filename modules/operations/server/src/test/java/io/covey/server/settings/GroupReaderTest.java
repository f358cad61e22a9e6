package io.covey.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.SharedPolicy;
import io.covey.bucket.model.SharedStrategy;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupReaderTest {

    private static Map<String, GroupDeclaration> read(String... assignments) {
        return GroupReader.declarations(ConfigurationLoader.load(null, Map.of(), List.of(assignments)));
    }

    @Test
    void aFilterSufficesAndRetriesAreOff() {
        assertThat(read("groups.jobs.filter=jobs/#"))
                .isEqualTo(Map.of(
                        "$share/jobs/jobs/#",
                        new GroupDeclaration(
                                "jobs", SharedPolicy.ROUND_ROBIN, QueueLimits.BUCKET_DEFAULTS, null, null)));
    }

    @Test
    void everyKeyReachesTheDeclaration() {
        Map<String, GroupDeclaration> groups = read(
                "tenancy.attribute=tenant",
                "groups.Acme_1.filter=jobs/#",
                "groups.Acme_1.share=pool.a",
                "groups.Acme_1.tenant=acme",
                "groups.Acme_1.strategy=hash-topic",
                "groups.Acme_1.max-messages=7",
                "groups.Acme_1.max-bytes=8KiB",
                "groups.Acme_1.overflow=refuse",
                "groups.Acme_1.max-age=1h",
                "groups.Acme_1.ack-timeout=1m",
                "groups.Acme_1.max-deliveries=4",
                "groups.Acme_1.dead-letter-bytes=1MiB");

        assertThat(groups)
                .isEqualTo(Map.of(
                        "$share/$tenant:pool.a/$tenants/acme/jobs/#",
                        new GroupDeclaration(
                                "Acme_1",
                                new SharedPolicy(SharedStrategy.HASH_TOPIC, 30_000),
                                new QueueLimits(7, 8_192, 3_600),
                                QueueOverflow.REFUSE,
                                new GroupDeclaration.Retries(60_000, 4, 1 << 20))));
    }

    @Test
    void onlyAnExplicitZeroDisablesAHistory() {
        List<String> assignments = List.of(
                "groups.a.filter=a",
                "groups.b.filter=b",
                "groups.b.history=0",
                "groups.c.filter=c",
                "groups.c.history=1h");

        assertThat(GroupReader.historyDisabled(ConfigurationLoader.load(null, Map.of(), assignments)))
                .containsExactly("$share/b/b");
    }

    @Test
    void theStrategyDefaultsToThatOfTheShareName() {
        assertThat(read("mqtt.shared.groups=jobs=sticky", "groups.jobs.filter=a")
                        .values())
                .extracting(each -> each.policy().strategy())
                .containsExactly(SharedStrategy.STICKY);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "groups.a.max-age=1h                                    | groups.a.filter | a Topic Filter",
                "groups.a.filter=a/#/b                                  | groups.a.filter | a Topic Filter",
                "groups.a.filter=$share/a/b                             | groups.a.filter | only the part after",
                "groups.a.filter=a groups.a.share=b/c                   | groups.a.share  | without /, + and #",
                "groups.a.filter=a groups.a.share=$tenant:b             | groups.a.share  | not starting with $",
                "groups.a.filter=a groups.a.tenant=acme                 | groups.a.tenant | unless tenancy.attribute",
                "groups.a.filter=a groups.b.filter=a groups.b.share=a   | groups.b.filter | other than those of groups.a"
            })
    void anInvalidGroupNamesItsKeyAndWhatIsAllowed(String assignments, String key, String allowed) {
        assertThatThrownBy(() -> read(assignments.split(" ")))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll(key, allowed);
    }

    @Test
    void theNumberOfGroupsIsLimited() {
        String[] groups = IntStream.rangeClosed(0, 1_000)
                .mapToObj(i -> "groups.g" + i + ".filter=a")
                .toArray(String[]::new);

        assertThatThrownBy(() -> read(groups)).hasMessageContaining("at most 1000 declared groups");
    }
}
