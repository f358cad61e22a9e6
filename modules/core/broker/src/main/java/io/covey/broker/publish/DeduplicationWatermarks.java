package io.covey.broker.publish;

import io.covey.broker.lane.Lanes;
import io.covey.broker.runtime.TimerWheel;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.numbering.Derivation;
import io.covey.bucket.numbering.Issuer;
import io.covey.routing.ShardAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Notifies buckets and shards when they may forget the deduplication numbers of a QoS 2 publisher. Each publish carries that
 * watermark to its own targets; this class periodically sends it to the others. A takeover loses this state, and
 * the buckets then expire the numbers after an hour. Confined to the shard's event loop.
 */
final class DeduplicationWatermarks {
    private static final int FLUSH_MILLIS = 1_000;

    private final Lanes lanes;
    private final FanOut fanOut;
    private final TimerWheel wheel;
    private final TimerWheel.Timer timer = new TimerWheel.Timer(this::flush);
    private final String source;
    private final long incarnation;
    /** Per partition: the highest number that its bucket may still store, or 0. */
    private final long[] highest;

    /** The other shards that may still store a number. */
    private Set<ShardAddress> shards = Set.of();

    private boolean reachedOwnShard;
    /** The highest number that a shard may still store, or 0. */
    private long highestInShards;

    private long floor;
    private List<Derivation> deferrals = List.of();
    private boolean hadInvalid;

    DeduplicationWatermarks(Lanes lanes, FanOut fanOut, TimerWheel wheel, String clientId, long incarnation) {
        this.lanes = lanes;
        this.fanOut = fanOut;
        this.wheel = wheel;
        this.source = Issuer.CLIENT.source(clientId);
        this.incarnation = incarnation;
        this.highest = new long[lanes.count()];
    }

    /** Records the targets that a numbered publication is about to be sent to, or has been stored in. */
    void dispatched(Publication publication) {
        long number = Objects.requireNonNull(publication.origin).number();
        String topic = publication.message.topic();
        RouteCache.Destinations to = fanOut.destinations(topic);
        for (int partition : to.numbered().partitions()) {
            sent(number, partition);
        }
        if (to.own() || !to.others().isEmpty()) {
            highestInShards = Math.max(highestInShards, number);
            reachedOwnShard |= to.own();
            if (!shards.containsAll(to.others())) {
                shards = new LinkedHashSet<>(shards);
                shards.addAll(to.others());
            }
        }
        if (publication.message.retain()) {
            sent(number, lanes.partitionOfTopic(topic));
        }
        if (publication.isDeferrable() && deferrals.isEmpty()) {
            deferrals = Derivation.DEFERRALS; // buckets also record its path
        }
    }

    /** Records the partitions that store the number of an invalid publish. */
    void invalid(long number, int ofSession, int ofDeadLetters) {
        hadInvalid = true;
        sent(number, ofSession);
        sent(number, ofDeadLetters);
    }

    void sent(long number, int partition) {
        highest[partition] = Math.max(highest[partition], number);
    }

    void raise(long newFloor, long nowMillis) {
        floor = Math.max(floor, newFloor);
        wheel.atLatest(timer, nowMillis + FLUSH_MILLIS);
    }

    /** Sends the final watermark, after the connection has closed. */
    void close() {
        flush();
        wheel.clear(timer);
    }

    /** Sends the watermark to the targets whose numbers are all below it. */
    private void flush() {
        if (highestInShards > 0 && highestInShards < floor) {
            fanOut.advanceWatermark(
                    new DeduplicationId(source, incarnation, highestInShards, floor), reachedOwnShard, shards);
            highestInShards = 0;
            reachedOwnShard = false;
            shards = Set.of();
        }
        for (int partition = 0; partition < highest.length; partition++) {
            if (highest[partition] > 0 && highest[partition] < floor) {
                highest[partition] = 0;
                advance(partition, source);
                for (int i = 0; i < deferrals.size(); i++) {
                    advance(partition, deferrals.get(i).of(source));
                }
                for (int i = 0; hadInvalid && i < Derivation.INVALID.size(); i++) {
                    advance(partition, Derivation.INVALID.get(i).of(source));
                }
            }
        }
    }

    private void advance(int partition, String of) {
        lanes.lane(partition).submit(new Command.AdvanceWatermark(of, incarnation, floor), false, result -> {});
    }
}
