package io.covey.management.retention;

import io.covey.broker.Node;
import io.covey.broker.tenant.TenantQuotas;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.config.Configuration;
import io.covey.management.query.Rankings;
import io.covey.management.query.RunningBroker;
import io.covey.observability.SpillUsage;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares two configurations with the messages that the cluster stores. Previews, overrides, reloads and the start of a
 * node all use it. Thread-safe.
 */
public final class RetentionCheck {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.management.RetentionCheck");

    private final Vertx vertx;
    private final RunningBroker broker;
    private final Environment environment;

    /** What the node makes of a configuration, and what it knows about its data. */
    public interface Environment {
        BucketLimits limits(Configuration configuration);

        /** Returns the declared groups by {@code $share/name/filter}. */
        Map<String, GroupDeclaration> groups(Configuration configuration);

        TenantQuotas quotas(Configuration configuration);

        /** Returns whether a full disk evicts queued messages. */
        boolean evicts(Configuration configuration);

        /** Returns the size of the queued messages on this node's disk, and their effective limit. */
        SpillUsage disk();

        /** Returns this node's limit if {@code storage.max-size} is 0, or 0 while its disk is not open. */
        long automaticDiskBytesMax();

        /** Returns whether what is queued for a sink or a bridge was meant for a target with another digest. */
        boolean hadOtherTarget(String section, String target);
    }

    public RetentionCheck(Vertx vertx, RunningBroker broker, Environment environment) {
        this.vertx = vertx;
        this.broker = broker;
        this.environment = environment;
    }

    /** Examines the stored messages, unless no {@link RetentionKeys} differ. The result never fails. */
    public CompletableFuture<StoredFindings> run(Configuration before, Configuration after, int secondsMax) {
        StoredFindings findings = new StoredFindings();
        Set<String> changed = RetentionKeys.changes(before, after).keySet();
        Node node = broker.serving();
        if (changed.isEmpty() || node == null) {
            if (!changed.isEmpty()) {
                findings.markIncomplete();
            }
            return CompletableFuture.completedFuture(findings);
        }
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(secondsMax);
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        vertx.runOnContext(_ -> Future.succeededFuture()
                .compose(_ ->
                        examine(new SettingsChange(node, environment, before, after, changed, deadlineNanos, findings)))
                .onFailure(failure -> LOG.debug("the check of stored messages is incomplete", failure))
                .onComplete(result -> done.complete(result.succeeded())));
        // A node that leaves the cluster during a query never finishes it.
        return done.completeOnTimeout(false, secondsMax + 1L, TimeUnit.SECONDS).thenApply(finished -> {
            if (!finished) {
                findings.markIncomplete();
            }
            return findings;
        });
    }

    private Future<?> examine(SettingsChange change) {
        TenantLosses tenants = new TenantLosses(change);
        return Future.join(
                        new SessionLosses(change, tenants).count(),
                        new GroupLosses(change, new Rankings(vertx, broker), tenants).count(),
                        new TargetQueues(change).count())
                .onSuccess(_ -> tenants.finish());
    }
}
