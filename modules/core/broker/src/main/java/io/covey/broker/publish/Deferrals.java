package io.covey.broker.publish;

import io.covey.broker.lane.Lanes;
import io.covey.broker.link.Channels;
import io.covey.broker.tenant.LocalTenant;
import io.covey.broker.tenant.Remainder;
import io.covey.broker.tenant.ShardTenants;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.tenant.DeferralFence;
import io.covey.bucket.tenant.DeferralPath;
import io.covey.bucket.tenant.SharedBacklog;
import io.covey.protocol.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Switches the messages of publishers that serve many tenants between the fan-out and their tenant's deferred queue,
 * without duplicating or reordering them (ADR 0040). The queue's bucket chooses each message's path. Bounded by the
 * publishes in flight. Confined to the shard's event loop.
 */
public final class Deferrals {
    /** How many of a publisher's waiting packets share one round trip for their paths. */
    private static final int LOOKAHEAD_MAX = 256;

    private final ShardTenants tenants;
    private final Lanes lanes;
    private final Channels channels;
    private final Queues queues;
    private final LongSupplier random;
    private final Map<String, InFlight> inFlight = new HashMap<>();

    /** Counts the messages that were deferred after a rejection. Each outdates the direct paths chosen before it. */
    private int rejections;

    /** The queues of sinks, of which a deferred queue is one. */
    public interface Queues {
        /** Submits a row. The callback receives the quota that rejected it, or null. */
        void append(
                Command.AppendToSinks.Row row,
                @Nullable DeduplicationId origin,
                Consumer<@Nullable QuotaReason> confirmed);

        /** Returns whether a sink may reject the publication because of its tenant. */
        boolean isFullFor(Publication publication);
    }

    /** One tenant's started attempts, oldest first. They enter the deferred queue in that order. */
    private static final class InFlight {
        private final ArrayDeque<Attempt> attempts = new ArrayDeque<>();
        private int fence;

        InFlight(int fence) {
            this.fence = fence;
        }
    }

    public Deferrals(ShardTenants tenants, Lanes lanes, Channels channels, Queues queues, LongSupplier random) {
        this.tenants = tenants;
        this.lanes = lanes;
        this.channels = channels;
        this.queues = queues;
        this.random = random;
    }

    /** Returns whether a publication must wait for {@link #choosePaths} before it starts. */
    boolean needsPath(Publication publication) {
        Attempt attempt = publication.deferral;
        return publication.deferrable
                && (attempt == null || (attempt.path == DeferralPath.DIRECT && attempt.rejectionsBefore != rejections));
    }

    /** Obtains the paths of a publisher's next publications, and then runs the callback. */
    void choosePaths(Publication first, Runnable chosen) {
        Map<String, List<Publication>> byTenant = new LinkedHashMap<>();
        Iterator<? extends QueuedPacket> waiting = first.owner.waitingFrom(first);
        for (int i = 0; i < LOOKAHEAD_MAX && waiting.hasNext(); i++) {
            if (waiting.next() instanceof Publication next
                    && next.deferrable
                    && next.refused == null
                    && !next.returned) {
                if (next.numbering || next.awaitsRetaining()) {
                    break; // it has no id yet, or the retained store may still reject it
                }
                byTenant.computeIfAbsent(tenantOf(next).name(), name -> new ArrayList<>())
                        .add(next);
            }
        }
        int[] pending = {byTenant.size()};
        byTenant.forEach((tenant, some) -> choosePaths(tenant, some, () -> {
            if (--pending[0] == 0) {
                chosen.run();
            }
        }));
    }

    private void choosePaths(String tenant, List<Publication> some, Runnable chosen) {
        String queue = SharedBacklog.deferredQueue(tenant);
        int partition = lanes.partitionOfClient(queue);
        int before = rejections;
        Command choose = new Command.ChoosePaths(
                queue,
                tenantOf(some.get(0)).isDeferring()
                        || some.stream().anyMatch(each -> each.deferred || queues.isFullFor(each)),
                some.stream().map(each -> Optional.ofNullable(each.origin)).toList());
        lanes.lane(partition).submit(choose, true, result -> {
            Iterator<DeferralPath> paths = ((Result.PathsChosen) result).paths().iterator();
            for (Publication each : some) {
                DeferralPath path = paths.next();
                // The bucket cannot recognize a message without an id, which must stay ahead of resumed ones.
                boolean resumes = path == DeferralPath.DEFERRED && each.deferral != null && each.deferral.fansOut();
                each.deferral = new Attempt(each, tenant, partition, resumes ? DeferralPath.RESUMED : path, before);
            }
            chosen.run();
        });
    }

    private LocalTenant tenantOf(Publication publication) {
        return Objects.requireNonNull(tenants.of(publication.message.topic()));
    }

    /** One attempt of a deferrable publication, from the choice of its path until all its receivers are accounted for. */
    final class Attempt {
        private final Publication publication;
        private final String tenant;
        private final int queuePartition;
        private final DeferralPath path;
        private final int rejectionsBefore;
        private @Nullable Remainder remainder;
        private int fence;
        private boolean enqueues;
        private boolean ready;

        private Attempt(
                Publication publication, String tenant, int queuePartition, DeferralPath path, int rejectionsBefore) {
            this.publication = publication;
            this.tenant = tenant;
            this.queuePartition = queuePartition;
            this.path = path;
            this.rejectionsBefore = rejectionsBefore;
        }

        boolean fansOut() {
            return path == DeferralPath.DIRECT || path == DeferralPath.RESUMED;
        }

        int fence() {
            return fence;
        }

        void start() {
            InFlight others =
                    inFlight.computeIfAbsent(tenant, name -> new InFlight(DeferralFence.of(random.getAsLong())));
            others.attempts.add(this);
            if (path == DeferralPath.RESUMED) {
                others.fence = DeferralFence.CLOSED; // later messages must follow its remainder
            }
            fence = others.fence;
            publication.owner.sentTo(publication, queuePartition);
        }

        /** Notes the receivers for which a bucket has rejected the message, and returns the result without that rejection. */
        Result appended(int partition, List<String> groups, Result result) {
            if (result instanceof Result.Redirected redirected) {
                List<String> atHome = new ArrayList<>(groups);
                redirected.groups().forEach(group -> atHome.remove(group.filter()));
                return new Result.Redirected(
                        (Result.Appended) appended(partition, atHome, redirected.others()), redirected.groups());
            }
            if (result instanceof Result.Appended appended && appended.refused() == QuotaReason.TENANT) {
                remainder().buckets().add(new Remainder.InBucket(partition, groups));
                return new Result.Appended(List.of(), appended.matched(), 0, null);
            }
            return result;
        }

        /** Notes a group's part that has rejected the message, and returns the result without that rejection. */
        Result appended(QueueName part, long generation, Result result) {
            if (result instanceof Result.Appended appended && appended.refused() == QuotaReason.TENANT) {
                remainder().parts().add(new Remainder.InPart(part, generation));
                return new Result.Appended(List.of(), appended.matched(), 0, null);
            }
            return result;
        }

        private Remainder remainder() {
            if (remainder == null) {
                remainder = new Remainder(lanes.count(), new ArrayList<>(), new ArrayList<>());
            }
            return remainder;
        }

        /** Ends the attempt, after all buckets have responded. Returns whether the publication waits for the deferred queue. */
        boolean postponesCompletion() {
            publication.deferral = null;
            enqueues = publication.refused == null && (remainder != null || path == DeferralPath.DEFERRED);
            if (enqueues) {
                rejections += remainder == null ? 0 : 1;
                publication.addDestination();
                tenantOf(publication).countDeferral(1);
                channels.whenReceivedOrSilent(this::release); // the worker's shard bypasses this one's channels
            } else {
                release();
            }
            return enqueues;
        }

        private void release() {
            ready = true;
            ArrayDeque<Attempt> attempts = Objects.requireNonNull(inFlight.get(tenant)).attempts;
            while (!attempts.isEmpty() && attempts.element().ready) {
                Attempt oldest = attempts.remove();
                if (oldest.enqueues) {
                    oldest.enqueue();
                }
            }
            if (attempts.isEmpty()) {
                inFlight.remove(tenant);
            }
        }

        private void enqueue() {
            Message entry = new DeferredMessage(
                            publication.publisher, publication.owner.sinkInput(publication), remainder)
                    .encode();
            // A sink in the same bucket may already have recorded the publication's own id.
            queues.append(
                    new Command.AppendToSinks.Row(SharedBacklog.deferredQueue(tenant), entry),
                    publication.origin == null ? null : DeduplicationId.Deferral.QUEUED.of(publication.origin),
                    rejection -> {
                        tenantOf(publication).countDeferral(-1);
                        publication.confirmed(rejection);
                    });
        }
    }
}
