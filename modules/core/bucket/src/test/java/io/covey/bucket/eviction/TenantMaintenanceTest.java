package io.covey.bucket.eviction;

import static io.covey.bucket.TestBucket.NEVER_EXPIRES;
import static io.covey.bucket.TestBucket.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.tenant.TenantUsage;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import java.util.List;
import org.junit.jupiter.api.Test;

/** [tenant isolation] */
class TenantMaintenanceTest {
    private static final String PADDING = " ".repeat(1_000);

    private final TestBucket bucket = new TestBucket();

    /** Creates an offline session with queued messages. */
    private String queue(String tenant, int messages) {
        Namespace namespace = Namespace.of(tenant);
        String clientId = namespace.id("c");
        long epoch = bucket.open(clientId, false, NEVER_EXPIRES, 1, null).epoch();
        bucket.subscribe(clientId, epoch, namespace.topic("t"), QoS.AT_LEAST_ONCE);
        bucket.close(clientId, epoch);
        for (int i = 0; i < messages; i++) {
            bucket.publish(namespace.topic("t"), i + PADDING);
        }
        bucket.advanceSeconds(60);
        return clientId;
    }

    private QuotaReason retain(String topic, String payload, boolean atQuota) {
        Message message = bucket.message(topic, payload, QoS.AT_LEAST_ONCE, true, Message.NEVER);
        return bucket.<Result.RetainedStored>run(new Command.StoreRetained(message, null, atQuota))
                .refused();
    }

    private List<TenantUsage> usage() {
        return bucket.<Result.TenantUsages>run(new MaintenanceCommand.ReadTenants(0))
                .tenants();
    }

    @Test
    void theUsageSurvivesASnapshot() {
        queue("", 3);
        queue("acme", 10);
        retain("$tenants/acme/r", PADDING, false);
        List<TenantUsage> before = usage();

        bucket.restart();

        assertThat(usage()).isEqualTo(before).singleElement().satisfies(acme -> {
            assertThat(List.of(acme.connections(), acme.sessions(), acme.subscriptions()))
                    .containsExactly(0L, 1L, 1L);
            assertThat(acme.queuedBytes()).isBetween(10_000L, 15_000L);
            assertThat(acme.retainedBytes()).isBetween(1_000L, 1_500L);
        });
    }

    @Test
    void aFullBucketEvictsFromTheTenantAboveItsFairShare() {
        List<String> modest = List.of(queue("", 5), queue("modest", 5));
        String greedy = queue("greedy", 50);

        bucket.run(new MaintenanceCommand.EvictMessages(20_000));

        assertThat(bucket.describe(greedy).queue().messages()).isBetween(25, 35);
        modest.forEach(
                each -> assertThat(bucket.describe(each).queue().messages()).isEqualTo(5));
    }

    @Test
    void trimmingDropsTheOldestMessagesOfOneTenant() {
        String other = queue("acme2", 10);
        String acme = queue("acme", 10);

        bucket.run(new MaintenanceCommand.TrimTenant("acme", 2_000, 2_500));

        assertThat(texts(bucket.connect(acme).entries())).containsExactly(9 + PADDING);
        assertThat(bucket.describe(other).queue().messages()).isEqualTo(10);
    }

    @Test
    void atTheQuotaRetainedMessagesCanOnlyBeReplacedOrDeleted() {
        retain("$tenants/acme/r", "on", false);

        assertThat(retain("$tenants/acme/new", "on", true)).isEqualTo(QuotaReason.TENANT);
        assertThat(retain("$tenants/acme/r", PADDING.repeat(10), true)).isEqualTo(QuotaReason.TENANT);
        assertThat(retain("$tenants/acme/r", "off", true)).isNull();
        assertThat(retain("$tenants/acme/r", "", true)).isNull();
        assertThat(usage()).isEmpty();
    }

    @Test
    void deletingATenantLeavesTheOthers() {
        for (String tenant : List.of("acme", "acme2")) {
            queue(tenant, 3);
            retain(Namespace.of(tenant).topic("r"), "x", false);
            retain(Namespace.of(tenant).topic("$sparkplug/r"), "x", false);
        }
        TenantUsage other = usage().stream()
                .filter(each -> each.tenant().equals("acme2"))
                .findAny()
                .orElseThrow();

        assertThat(bucket.<Result>run(new MaintenanceCommand.DeleteTenant("acme")))
                .isEqualTo(new Result.SessionsDeleted(3, false));
        assertThat(usage()).containsExactly(other);
    }
}
