package io.covey.broker.deferral;

import io.covey.broker.lane.Lanes;
import io.covey.broker.link.Channels;
import io.covey.broker.publish.Publication;
import io.covey.broker.sink.SinkAppends;
import io.covey.broker.tenant.LocalTenant;
import io.covey.broker.tenant.Remainder;
import io.covey.broker.tenant.ShardTenants;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.numbering.Derivation;
import io.covey.bucket.tenant.DeferralFence;
import io.covey.bucket.tenant.DeferralPath;
import io.covey.bucket.tenant.SharedBacklog;
import io.covey.protocol.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The attempts of deferrable messages that are in flight. Moves those that a queue has rejected to their tenant's
 * deferred queue, in the order in which they were started [message ordering]. Confined to the shard's event loop.
 */
final class DeferralAttempts {
    private final ShardTenants tenants;
    private final Lanes lanes;
    private final Channels channels;
    private final SinkAppends sinks;
    private final LongSupplier random;
    private final Map<String, InFlight> byTenant = new HashMap<>();

    /** Each publisher's latest attempt on a topic that has no deduplication id. */
    private final Map<TopicKey, Attempt> unnumbered = new HashMap<>();

    /** Counts the attempts without an id that were sent to other shards. */
    private long channelledUnnumbered;

    /** Counts the messages that were deferred after a rejection. Each outdates the direct paths chosen before it. */
    private int rejections;

    private record TopicKey(String publisher, String topic) {
        static TopicKey of(Publication publication) {
            return new TopicKey(publication.publisher, publication.message.topic());
        }
    }

    /** One tenant's started attempts, oldest first. They enter the deferred queue in that order. */
    private static final class InFlight {
        private final ArrayDeque<Attempt> attempts = new ArrayDeque<>();
        private int fence;

        InFlight(int fence) {
            this.fence = fence;
        }
    }

    DeferralAttempts(ShardTenants tenants, Lanes lanes, Channels channels, SinkAppends sinks, LongSupplier random) {
        this.tenants = tenants;
        this.lanes = lanes;
        this.channels = channels;
        this.sinks = sinks;
        this.random = random;
    }

    /** Creates an attempt whose path was requested when {@link #rejections} had the given value. */
    Attempt create(Publication publication, DeferralPath path, int rejectionsBefore) {
        return new Attempt(publication, path, rejectionsBefore);
    }

    int rejections() {
        return rejections;
    }

    /** Returns the unconfirmed attempt without an id that precedes a client's numbered message on its topic, or null. */
    @Nullable
    Attempt unnumberedBefore(Publication later) {
        return later.packetId == 0 || unnumbered.isEmpty() ? null : unnumbered.get(TopicKey.of(later));
    }

    /** Returns how many attempts without an id have been sent to other shards. */
    long channelledUnnumbered() {
        return channelledUnnumbered;
    }

    LocalTenant tenantOf(Publication publication) {
        return Objects.requireNonNull(tenants.of(publication.message.topic()));
    }

    /** One attempt of a deferrable publication, from the choice of its path until all its receivers are accounted for. */
    final class Attempt {
        private final Publication publication;
        private final String tenant;
        private final DeferralPath path;
        private final int rejectionsBefore;
        private @Nullable Remainder remainder;
        private List<Runnable> successors = List.of();
        private boolean started;
        private boolean enqueues;
        private boolean ready;

        private Attempt(Publication publication, DeferralPath path, int rejectionsBefore) {
            this.publication = publication;
            this.tenant = tenantOf(publication).name();
            this.path = path;
            this.rejectionsBefore = rejectionsBefore;
        }

        boolean fansOut() {
            return path == DeferralPath.DIRECT || path == DeferralPath.RESUMED;
        }

        /** Returns whether the path must be chosen again, because a message was deferred after it was requested. */
        boolean isOutdated() {
            return path == DeferralPath.DIRECT && rejectionsBefore != rejections;
        }

        /** Starts the attempt. Returns whether the message is to be fanned out. */
        boolean start() {
            started = true;
            InFlight others =
                    byTenant.computeIfAbsent(tenant, name -> new InFlight(DeferralFence.of(random.getAsLong())));
            others.attempts.add(this);
            if (path == DeferralPath.RESUMED) {
                others.fence = DeferralFence.CLOSED; // later messages must follow its remainder
            }
            publication.fence(others.fence);
            publication.owner.sentTo(publication, lanes.partitionOfClient(SharedBacklog.deferredQueue(tenant)));
            if (!fansOut()) {
                publication.addReceiver();
            } else if (publication.origin() == null) {
                unnumbered.put(TopicKey.of(publication), this);
            }
            return fansOut();
        }

        /** Runs the callback when all buckets have responded to this attempt. */
        void whenEnded(Runnable successor) {
            successors = successors.isEmpty() ? new ArrayList<>(1) : successors;
            successors.add(successor);
        }

        /** Notes the receivers for which a bucket has rejected the message, and returns the result without that rejection. */
        Result fromBucket(int partition, List<String> groups, Result result) {
            if (result instanceof Result.Redirected redirected) {
                List<String> atHome = new ArrayList<>(groups);
                redirected.groups().forEach(group -> atHome.remove(group.filter()));
                return new Result.Redirected(
                        (Result.Appended) fromBucket(partition, atHome, redirected.others()), redirected.groups());
            }
            if (result instanceof Result.Appended appended && appended.refused() == QuotaReason.TENANT) {
                remainder().buckets().add(new Remainder.InBucket(partition, groups));
                return new Result.Appended(List.of(), appended.matched(), 0, null);
            }
            return result;
        }

        /** Notes a group's part that has rejected the message, and returns the result without that rejection. */
        Result fromPart(QueueName part, long generation, Result result) {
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
        boolean end() {
            if (!started) {
                return false; // the message was rejected in its queue
            }
            if (publication.origin() == null) {
                unnumbered.remove(TopicKey.of(publication), this);
                channelledUnnumbered += publication.isChannelled() ? 1 : 0;
                successors.forEach(Runnable::run);
            }
            enqueues = publication.rejection() == null && (remainder != null || path == DeferralPath.DEFERRED);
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
            ArrayDeque<Attempt> attempts = Objects.requireNonNull(byTenant.get(tenant)).attempts;
            while (!attempts.isEmpty() && attempts.element().ready) {
                Attempt oldest = attempts.remove();
                if (oldest.enqueues) {
                    oldest.enqueue();
                }
            }
            if (attempts.isEmpty()) {
                byTenant.remove(tenant);
            }
        }

        private void enqueue() {
            Message entry = new DeferredMessage(
                            publication.publisher, publication.owner.sinkInput(publication), remainder)
                    .encode();
            DeduplicationId origin = publication.origin();
            // A sink in the same bucket may already have recorded the publication's own id.
            sinks.append(
                    new Command.AppendToSinks.Row(SharedBacklog.deferredQueue(tenant), entry),
                    origin == null ? null : origin.derive(Derivation.QUEUED_AS_DEFERRED),
                    rejection -> {
                        tenantOf(publication).countDeferral(-1);
                        publication.confirmed(rejection);
                    });
        }
    }
}
