package io.covey.broker.deferral;

import io.covey.broker.lane.Lanes;
import io.covey.broker.link.Channels;
import io.covey.broker.publish.FanOut;
import io.covey.broker.publish.Publication;
import io.covey.broker.publish.PublishFeatures;
import io.covey.broker.publish.StageHook;
import io.covey.broker.sink.SinkAppends;
import io.covey.broker.tenant.Remainder;
import io.covey.broker.tenant.ShardTenants;
import io.covey.broker.waiting.PublishWait;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.tenant.DeferralPath;
import io.covey.bucket.tenant.SharedBacklog;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Switches the messages of publishers that serve many tenants between the fan-out and their tenant's deferred queue,
 * without duplicating or reordering them (ADR 0040). The queue's bucket chooses each message's path. Bounded by the
 * publishes in flight. Confined to the shard's event loop.
 */
public final class Deferrals implements PublishFeatures.Deferral {
    /** How many of a publisher's queued messages share one round trip for their paths. */
    private static final int LOOKAHEAD_MAX = 256;

    private final Lanes lanes;
    private final FanOut fanOut;
    private final SinkAppends sinks;
    private final DeferralAttempts attempts;

    /** How many of the {@link DeferralAttempts#channelledUnnumbered} messages the other shards are known to have. */
    private long receivedUnnumbered;

    public Deferrals(
            ShardTenants tenants,
            Lanes lanes,
            Channels channels,
            FanOut fanOut,
            SinkAppends sinks,
            LongSupplier random) {
        this.lanes = lanes;
        this.fanOut = fanOut;
        this.sinks = sinks;
        this.attempts = new DeferralAttempts(tenants, lanes, channels, sinks, random);
    }

    @Override
    public void attach(Publication publication, boolean full) {
        publication.attach(new Deferrable(publication, full));
        if (full) {
            publication.skipRetaining();
        }
    }

    @Override
    public boolean attachRemainder(Publication publication, Remainder remainder) {
        if (remainder.partitions() != lanes.count()) {
            return false;
        }
        publication.attach(new StageHook() {
            @Override
            public boolean dispatch() {
                fanOut.startRemainder(publication, remainder);
                return false;
            }
        });
        return true;
    }

    /** Suspends a publisher's first queued message, and obtains the paths of that one and its successors. */
    private PublishWait choosePaths(Publication first) {
        DeferralAttempts.Attempt predecessor = attempts.unnumberedBefore(first);
        if (predecessor != null) {
            Runnable resume = first.suspend();
            predecessor.whenEnded(() -> fanOut.afterChannels(resume));
            return PublishWait.QOS_ORDER;
        }
        Map<String, List<Deferrable>> byTenant = lookAhead(first);
        Runnable resume = first.suspend();
        int[] pending = {byTenant.size()};
        Runnable choose = () -> byTenant.forEach((tenant, some) -> choosePaths(tenant, some, () -> {
            if (--pending[0] == 0) {
                resume.run();
            }
        }));
        long channelled = attempts.channelledUnnumbered();
        if (channelled > receivedUnnumbered
                && byTenant.values().stream().flatMap(List::stream).anyMatch(each -> each.publication.packetId != 0)) {
            fanOut.afterChannels(() -> {
                receivedUnnumbered = Math.max(receivedUnnumbered, channelled);
                choose.run();
            });
        } else {
            choose.run();
        }
        return PublishWait.DEFERRAL_PATH;
    }

    /**
     * Returns the queued messages whose paths can be chosen now, by tenant. A recorded direct path lets a resend bypass
     * the deferred queue, which a resend without a number cannot. So a numbered message gets its path only after the
     * receivers have the unnumbered ones before it on its topic [message ordering].
     */
    private Map<String, List<Deferrable>> lookAhead(Publication first) {
        Map<String, List<Deferrable>> byTenant = new LinkedHashMap<>();
        Set<String> unnumberedTopics = new HashSet<>();
        for (Publication next : first.owner.queued().limit(LOOKAHEAD_MAX).toList()) {
            Deferrable deferrable = next.hook(Deferrable.class);
            if (deferrable == null || !next.isAccepted()) {
                continue;
            }
            String topic = next.message.topic();
            if (!next.isReady()) {
                break; // it has no id yet, or the retained store may still reject it
            } else if (next.origin() == null) {
                unnumberedTopics.add(topic);
            } else if (unnumberedTopics.contains(topic) || attempts.unnumberedBefore(next) != null) {
                break;
            }
            byTenant.computeIfAbsent(attempts.tenantOf(next).name(), name -> new ArrayList<>())
                    .add(deferrable);
        }
        return byTenant;
    }

    private void choosePaths(String tenant, List<Deferrable> some, Runnable chosen) {
        String queue = SharedBacklog.deferredQueue(tenant);
        int rejectionsBefore = attempts.rejections();
        Command choose = new Command.ChoosePaths(
                queue,
                attempts.tenantOf(some.get(0).publication).isDeferring()
                        || some.stream()
                                .anyMatch(each -> each.full
                                        || each.publication.isDeferred()
                                        || sinks.isFullFor(each.publication)),
                some.stream()
                        .map(each -> Optional.ofNullable(each.publication.origin()))
                        .toList());
        lanes.lane(lanes.partitionOfClient(queue)).submit(choose, true, result -> {
            Iterator<DeferralPath> paths = ((Result.PathsChosen) result).paths().iterator();
            for (Deferrable each : some) {
                DeferralPath path = paths.next();
                // The bucket cannot recognize a message without an id, which must stay ahead of resumed ones.
                boolean resumes = path == DeferralPath.DEFERRED && each.attempt != null && each.attempt.fansOut();
                each.attempt =
                        attempts.create(each.publication, resumes ? DeferralPath.RESUMED : path, rejectionsBefore);
            }
            chosen.run();
        });
    }

    /** The hook of a message that is deferred instead of being rejected for its tenant. */
    private final class Deferrable implements StageHook {
        private final Publication publication;

        /** Whether the tenant lacks capacity for the message. */
        private boolean full;

        /** Set from the choice of the message's path until all buckets have responded. */
        private DeferralAttempts.@Nullable Attempt attempt;

        Deferrable(Publication publication, boolean full) {
            this.publication = publication;
            this.full = full;
        }

        @Override
        public boolean retainsLater(QuotaReason rejection) {
            boolean defers = rejection == QuotaReason.TENANT
                    || rejection == QuotaReason.RETAINED_BYTES
                    || rejection == QuotaReason.RETAINED_MESSAGES;
            full |= defers;
            return defers;
        }

        @Override
        public @Nullable PublishWait beforeDispatch() {
            return attempt == null || attempt.isOutdated() ? choosePaths(publication) : null;
        }

        @Override
        public boolean dispatch() {
            return Objects.requireNonNull(attempt).start();
        }

        @Override
        public Result fromBucket(int partition, List<String> groups, Result result) {
            return Objects.requireNonNull(attempt).fromBucket(partition, groups, result);
        }

        @Override
        public Result fromPart(QueueName part, long generation, Result result) {
            return Objects.requireNonNull(attempt).fromPart(part, generation, result);
        }

        @Override
        public boolean postponesCompletion() {
            DeferralAttempts.Attempt ending = attempt;
            attempt = null;
            return ending != null && ending.end();
        }
    }
}
