package io.covey.server.reload;

import io.covey.admin.Administration;
import io.covey.admin.Overrides;
import io.covey.admin.StoreUnavailableException;
import io.covey.api.ConfigurationApi;
import io.covey.broker.tenant.TenantQuotas;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.SharedSubscriptionKeys.Declared;
import io.covey.local.QueueSpill;
import io.covey.management.admin.RunningSettings;
import io.covey.management.query.RunningBroker;
import io.covey.management.retention.RetentionCheck;
import io.covey.management.retention.StoredFindings;
import io.covey.observability.SpillUsage;
import io.covey.server.backend.NodeStorage;
import io.covey.server.settings.GroupReader;
import io.covey.server.settings.LimitReader;
import io.covey.server.settings.ServerSettings;
import io.covey.server.settings.TenantReader;
import io.vertx.core.Vertx;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a changed configuration file from deleting stored messages without a confirmation (ADR 0053). It rejects such a
 * reload. A start cannot ask, so it stores the former values as overrides, whose reset is previewed and confirmed.
 * Thread-safe.
 */
public final class RetentionGuard implements RetentionCheck.Environment {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.RetentionGuard");

    /** How often a start examines the stored messages if partitions do not respond. It must then serve the others. */
    private static final int ATTEMPTS_MAX = 3;

    private static final long UPGRADE_POLL_MILLIS = 1_000;

    private final Vertx vertx;
    private final RunningBroker broker;
    private final ServerSettings started;
    private final Administration state;
    private final Supplier<@Nullable QueueSpill> disk;
    private final RetentionCheck check;

    /** Null for an embedded broker, which has no overrides. */
    private volatile @Nullable RunningSettings settings;

    private volatile boolean checked;
    private int attempts;

    public RetentionGuard(
            Vertx vertx,
            RunningBroker broker,
            ServerSettings started,
            Administration state,
            Supplier<@Nullable QueueSpill> disk) {
        this.vertx = vertx;
        this.broker = broker;
        this.started = started;
        this.state = state;
        this.disk = disk;
        this.check = new RetentionCheck(vertx, broker, this);
    }

    /** Enables the check at startup. Call it before the node starts. */
    public void use(RunningSettings running) {
        settings = running;
    }

    public RetentionCheck check() {
        return check;
    }

    /** Returns false while the settings of a starting node must not delete anything. */
    public boolean isChecked() {
        return checked || settings == null;
    }

    /** Throws a {@link ConfigurationException} if a reload would delete stored messages. Blocks. */
    public void requireNoLoss(Configuration before, Configuration after) {
        StoredFindings found =
                check.run(before, after, ConfigurationApi.PREVIEW_SECONDS_MAX).join();
        if (found.needsConfirmation()) {
            throw new ConfigurationException(
                    "the change needs a confirmation: " + found.describe()
                            + "; run `covey reload` with --dry-run or --yes, or first make the change with `covey configuration`");
        }
    }

    /**
     * Compares the configuration of a starting node with the stored messages, once. Call it on the server thread after the
     * overrides are applied, until it returns true. Blocks.
     */
    public boolean checkStart() throws InterruptedException {
        RunningSettings running = settings;
        if (checked || running == null) {
            return true;
        }
        try {
            Configuration now = running.effective();
            String stored = state.retention();
            Map<String, String> former = new TreeMap<>(RetentionRecord.lowered(stored, now));
            former.keySet().removeIf(key -> isOverridden(now, key));
            // Without their sections, all groups are compared with their stored declarations.
            Configuration before = (former.isEmpty() ? now : running.preview(former)).without(Declared.SECTION);
            for (String section : RetentionRecord.decode(stored).removed()) {
                before = before.without(section);
            }
            StoredFindings found =
                    check.run(before, now, ConfigurationApi.PREVIEW_SECONDS_MAX).get();
            if (!found.isComplete() && ++attempts < ATTEMPTS_MAX) {
                return false;
            }
            if (found.hasLosses() || (!found.isComplete() && !former.isEmpty())) {
                former.putAll(found.preserving());
                former.keySet().removeIf(key -> isOverridden(now, key));
                keep(former, found);
            }
            checked = true;
            if (isRecorded()) {
                record(running).get();
            } else {
                recordAfterUpgrade();
            }
            if (started.cluster() != null) {
                state.sync().get(); // shares this node's settings, which had to wait for the check
            }
        } catch (ExecutionException failure) {
            if (!(failure.getCause() instanceof StoreUnavailableException)) {
                throw new ConfigurationException("cannot keep the stored messages that the configuration would delete: "
                        + failure.getCause() + "; restore the former limits");
            }
            LOG.debug("the check of the configuration waits for the administrative records", failure);
        }
        return checked;
    }

    /** Waits for the format version that allows the record. Otherwise, the first restart after an upgrade would lack it. */
    private void recordAfterUpgrade() {
        vertx.setTimer(UPGRADE_POLL_MILLIS, _ -> {
            if (broker.serving() != null && isRecorded()) {
                // Not on the event loop, because a reload that waits for it holds the lock of the settings.
                var _ = vertx.executeBlocking(() -> {
                    settingsChanged();
                    return true;
                });
            } else {
                recordAfterUpgrade();
            }
        });
    }

    /** An override has been confirmed when it was set. */
    private static boolean isOverridden(Configuration configuration, String key) {
        return Configuration.RUNTIME_OVERRIDE.equals(configuration.source(key));
    }

    private void keep(Map<String, String> former, StoredFindings found)
            throws InterruptedException, ExecutionException {
        if (!former.isEmpty()) {
            state.change(() -> state.overrides().change(new Overrides.Edit(former, Set.of(), true)))
                    .get();
            LOG.warn(
                    "keeping stored messages with runtime overrides, because the changed configuration is not confirmed;"
                            + " overrides={} effect='{}'; confirm it with `covey configuration --reset KEY`",
                    former,
                    found.describe());
        }
    }

    /** Starts recording the effective settings, because they may have changed. */
    public void settingsChanged() {
        RunningSettings running = settings;
        if (checked && running != null) {
            var _ = record(running);
        }
    }

    /** Returns a future that never fails. After a failure, a later start compares its file with the previous record. */
    private CompletableFuture<?> record(RunningSettings running) {
        String stored = state.retention();
        if (!isRecorded() || next(stored, running).equals(stored)) {
            return CompletableFuture.completedFuture(stored);
        }
        return state.changeRetention(latest -> next(latest, running)).exceptionally(failure -> {
            LOG.warn("cannot record the limits and targets of stored messages; cause={}", failure.getMessage());
            return stored;
        });
    }

    private static String next(String stored, RunningSettings running) {
        return RetentionRecord.decode(stored).after(running.effective()).encode();
    }

    private boolean isRecorded() {
        return state.formatVersion() >= FormatVersion.RECORDED_RETENTION;
    }

    @Override
    public BucketLimits limits(Configuration configuration) {
        return LimitReader.withQueueLimits(
                started.buckets(), configuration, LimitReader.spills(started.configuration()));
    }

    /** Ignores the longer retention of other nodes, which may be starting with the same file. */
    @Override
    public Map<String, GroupDeclaration> groups(Configuration configuration) {
        return GroupReader.declarations(configuration);
    }

    @Override
    public TenantQuotas quotas(Configuration configuration) {
        return TenantReader.quotas(configuration);
    }

    @Override
    public boolean evicts(Configuration configuration) {
        return LimitReader.evicts(configuration);
    }

    @Override
    public SpillUsage disk() {
        return NodeStorage.usage(disk.get());
    }

    @Override
    public long automaticDiskBytesMax() {
        QueueSpill spill = disk.get();
        return spill == null ? 0 : spill.automaticBytesMax();
    }

    @Override
    public boolean hadOtherTarget(String section, String target) {
        // Before that version, the messages may also be those of a sink that another node has just added.
        return isRecorded()
                && !target.equals(
                        RetentionRecord.decode(state.retention()).targets().get(section));
    }
}
