package io.covey.testkit.scenario;

import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.GroupLayout;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.SharedStrategy;
import io.covey.testkit.time.EventQueue;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The features and limits of one run, derived from its seed. Each run enables only some features, so that each is
 * exercised often (swarm testing).
 *
 * @param hosts the number of machines
 * @param backups the backup replicas per bucket, and the maximum number of hosts with concurrent faults
 * @param queueMessagesMax the capacity of a session's or group's queue
 * @param overflow the policy for a full queue
 * @param spill how queues spill to disk, or null if they stay in memory
 * @param partitions the number of partitions
 * @param zones the number of zones, which get the hosts in turn; 0 for none
 * @param audienceMin see {@link BucketLimits#audienceMin}
 */
public record Scenario(
        int hosts,
        int backups,
        int queueMessagesMax,
        QueueOverflow overflow,
        Set<Scenario.Feature> features,
        @Nullable SpillScenario spill,
        int partitions,
        int zones,
        int audienceMin) {
    public static final long LEASE_MILLIS = 5_000;

    /** The Message Expiry Interval of messages that must not expire during the run. */
    public static final int LASTING_SECONDS = 3_600;

    public static final int PARTITIONS = 5;

    /** Creates a scenario with few partitions and no zones. */
    public Scenario(
            int hosts,
            int backups,
            int queueMessagesMax,
            QueueOverflow overflow,
            Set<Scenario.Feature> features,
            @Nullable SpillScenario spill) {
        this(hosts, backups, queueMessagesMax, overflow, features, spill, PARTITIONS, 0, BucketLimits.AUDIENCE_MIN);
    }

    /** An optional feature of a run, in addition to persistent subscribers, publishers and single-host faults. */
    public enum Feature {
        /** Subscribers whose sessions end with their connections. */
        TRANSIENT_SUBSCRIBERS,
        /** Subscribers that unsubscribe and subscribe again. */
        UNSUBSCRIBES,
        /**
         * Clients that reconnect while their old connection is still open, and concurrent connections with one client
         * id.
         */
        TAKEOVERS,
        /** Clients with wills. */
        WILLS,
        /** Writers and readers of retained messages. */
        RETAINED,
        /** Messages and sessions that expire. */
        EXPIRY,
        /** Wall clocks with skew, drift and jumps. */
        CLOCKS,
        /** Network partitions, sometimes without a majority on any side. */
        SPLITS,
        /** Nodes that stop gracefully and restart. */
        ROLLING_STOPS,
        /** A host that joins during the run. */
        GROWTH,
        /** Backups that are slow, sometimes while an owner is killed. */
        SLOW_BACKUPS,
        /** Owners that are isolated right after a partition has migrated to or from them. */
        OWNERS_CUT_OFF,
        /** A Shared Subscription of sessions that never expire. */
        SHARED_BY_SESSIONS,
        /** A Shared Subscription of one session that never expires and others that do. */
        SHARED_BY_ALL,
        /** A Shared Subscription of transient sessions only. */
        SHARED_BY_CONNECTIONS,
        /** Devices that pipeline SUBSCRIBE and PUBLISH without waiting for responses. */
        HASTE,
        /**
         * Small queues that sometimes overflow. Such a run has no retained messages, and has wills only if it
         * {@linkplain #rejectsPublishes rejects publishes}.
         */
        SMALL_QUEUES
    }

    /** Returns the scenario of a seed. */
    public static Scenario of(long seed) {
        return draw(new EventQueue(new SplittableRandom(seed)), SpillScenario.of(seed));
    }

    public static Scenario draw(EventQueue events, @Nullable SpillScenario spill) {
        int draw = (int) events.between(0, 9);
        int hosts = draw < 6 ? 3 : draw < 8 ? 4 : 5;
        int backups = hosts == 5 && events.chance(0.6) ? 2 : 1;
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        for (Feature feature : Feature.values()) {
            if (events.chance(0.4)) {
                features.add(feature);
            }
        }
        if (!features.contains(Feature.SMALL_QUEUES) || events.chance(0.5)) {
            features.remove(Feature.SMALL_QUEUES);
            BucketLimits limits = BucketLimits.DEFAULT;
            return new Scenario(hosts, backups, limits.queueMessagesMax(), QueueOverflow.REFUSE, features, spill);
        }
        features.remove(Feature.WILLS);
        features.remove(Feature.RETAINED);
        features.remove(Feature.HASTE);
        QueueOverflow[] rules = QueueOverflow.values();
        QueueOverflow rule = rules[(int) events.between(0, rules.length - 1)];
        return new Scenario(hosts, backups, (int) events.between(5, 60), rule, features, spill);
    }

    Scenario resized(int hostCount, int backupCount, int partitionCount, int zoneCount) {
        return new Scenario(
                hostCount,
                backupCount,
                queueMessagesMax,
                overflow,
                features,
                spill,
                partitionCount,
                zoneCount,
                audienceMin);
    }

    /**
     * Lets one to three offline sessions share a broadcast log, in five of six seeds. One is the most likely,
     * because most filters have few subscribers. Uses its own random numbers, so that the rest stays the same.
     */
    public Scenario withSmallAudiences(long seed) {
        int[] choices = {1, 1, 1, 2, 3, BucketLimits.AUDIENCE_MIN};
        int drawn = choices[new SplittableRandom(Long.reverse(seed)).nextInt(choices.length)];
        return new Scenario(hosts, backups, queueMessagesMax, overflow, features, spill, partitions, zones, drawn);
    }

    /** Gives half of the seeds with fewer than five hosts three replicas. Uses its own random numbers. */
    public Scenario withDefaultReplicas(long seed) {
        return hosts < 5 && !has(Feature.GROWTH) && new SplittableRandom(seed * 31).nextBoolean()
                ? resized(hosts, 2, partitions, zones)
                : this;
    }

    /** Returns three or four hosts with three replicas, without faults of their own. */
    public Scenario forPair(EventPair.Operation operation) {
        boolean grows = operation == EventPair.Operation.JOIN;
        boolean needsSpare = operation == EventPair.Operation.UPGRADE || operation == EventPair.Operation.DRAIN;
        int hostCount = grows || needsSpare ? 4 : 3;
        Set<Feature> kept = EnumSet.noneOf(Feature.class);
        kept.addAll(features);
        kept.removeAll(Set.of(Feature.GROWTH, Feature.SLOW_BACKUPS, Feature.OWNERS_CUT_OFF));
        if (grows) {
            kept.add(Feature.GROWTH);
        }
        return new Scenario(hostCount, 2, queueMessagesMax, overflow, kept, spill, partitions, 0, audienceMin);
    }

    /** Returns the fewest backups with which an owner accepts a batch. */
    public int backupsRequired() {
        return (backups + 1) / 2;
    }

    public int zoneOf(int host) {
        return host % zones;
    }

    public BucketLimits limits() {
        BucketLimits limits = BucketLimits.DEFAULT;
        int prefetchMin = spill == null ? limits.prefetchMin() : spill.prefetchMin();
        return new BucketLimits(queueMessagesMax, limits.queueBytesMax(), limits.bucketBytesMax(), prefetchMin)
                .withQueueOverflow(overflow)
                .withAudienceMin(audienceMin);
    }

    /** The default of {@code mqtt.shared.stall-timeout}. Order is not promised for the messages of an overdue member. */
    public static final int STALL_TIMEOUT_MILLIS = 30_000;

    /** Returns the strategy of all groups. It follows from the features, and is round robin in half of the runs. */
    public SharedStrategy strategy() {
        long bits =
                features.stream().mapToLong(feature -> 1L << feature.ordinal()).sum();
        SharedStrategy[] all = SharedStrategy.values();
        int draw = Math.floorMod(SharedStrategy.weight(bits, 0), 2 * (all.length - 1));
        return draw < all.length ? all[draw] : SharedStrategy.ROUND_ROBIN;
    }

    /** Returns the threshold for spreading a group: reached immediately, during the faults, or rarely. */
    public int spreadAfter() {
        return List.of(10, 60, GroupLayout.SPREAD_AFTER).get(features.size() % 3);
    }

    /** Returns whether queues are small and have the default policy, so that publishes are rejected and none is lost. */
    public boolean rejectsPublishes() {
        return has(Feature.SMALL_QUEUES) && overflow == QueueOverflow.REFUSE;
    }

    public boolean has(Feature feature) {
        return features.contains(feature);
    }

    /** Returns whether the run has successive network partitions, after which a quorum can lack the newest replicas. */
    public boolean hasTwoSplits() {
        return hosts == 5 && backups == 1 && zones == 0 && !has(Feature.GROWTH);
    }
}
