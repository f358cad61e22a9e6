package io.covey.bridge.retained;

import io.covey.bridge.runtime.BridgeContext;
import io.covey.bridge.runtime.Digests;
import io.covey.bridge.runtime.RemoteLink;
import io.covey.bridge.settings.TopicMapper;
import io.covey.bridge.settings.TopicRule;
import io.covey.broker.retained.RetainedMessages;
import io.covey.protocol.Message;
import io.covey.protocol.packet.Publish;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles the retained messages of both sides once per connection. The queues of the two sessions carry most changes;
 * this class repairs what they have missed: a QoS 0 message, a full queue, a lost session, a change on both sides.
 *
 * <p>It waits until the queues have drained, compares both sides, checks the differences again a little later, and repairs
 * those that remain. Only rules that receive need the remote broker's messages, which {@link RetainedReader} reads. Without
 * them, it sends what the remote broker has not acknowledged in its current session. Owned by the event loop.
 */
public final class RetainedSync {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.bridge.RetainedSync");
    private static final long QUIET_MILLIS = 1_500;

    /** On a bridge that is never idle, the comparison starts after this time, once the outgoing backlog is sent. */
    private static final long CATCH_UP_MILLIS_MAX = 15_000;

    private static final long RECHECK_MICROS = 2_000_000;

    /** The maximum number of remote retained messages to compare, which bounds the memory for digests. */
    private static final int COMPARED_MAX = 2_000_000;

    private final BridgeContext context;
    private final SyncState state;
    private final DownloadBudget downloads;
    private final RetainedMessages here;
    private final RemoteLink link;
    private final RetainedTraffic traffic;
    private final RepairSender outgoing;
    private final RetainedRepairs repairs;
    private final RetainedReadConnection second;
    private final long begunClusterMillis;
    private final long begunMillis;
    private final Map<String, Long> remote = new HashMap<>();

    /** Rules under which the bridge has read at least one retained message. */
    private final Set<TopicRule> readable = new HashSet<>();

    private final List<Candidate> candidates = new ArrayList<>();
    private @Nullable RetainedReader reader;
    private Runnable finished = () -> {};
    private long messages;
    private long activeMillis;
    private boolean begun;
    private int unexplained;

    /** A topic whose messages differed in the comparison. */
    private record Candidate(TopicMapper.Mapping mapping, long localDigest, long remoteDigest) {}

    public RetainedSync(
            BridgeContext context,
            SyncState state,
            DownloadBudget downloads,
            RemoteLink link,
            RetainedTraffic traffic,
            RepairSender outgoing,
            RetainedRepairs repairs,
            RetainedReadConnection second) {
        this.context = context;
        this.link = link;
        this.traffic = traffic;
        this.outgoing = outgoing;
        this.repairs = repairs;
        this.second = second;
        this.state = state;
        this.downloads = downloads;
        here = context.environment.retained();
        begunClusterMillis = context.loop.clusterMillis();
        begunMillis = context.loop.monotonicMillis();
        activeMillis = begunMillis;
    }

    /**
     * Returns whether it is time to {@link #begin}; to be called regularly.
     *
     * @param copied how many messages the connection has handled in both directions
     */
    public boolean isDue(long copied, long nowMillis) {
        if (copied != messages) {
            messages = copied;
            activeMillis = nowMillis;
        }
        boolean ready = !begun
                && traffic.isEnabled()
                && outgoing.hasCaughtUp(begunClusterMillis)
                && (nowMillis - activeMillis >= QUIET_MILLIS || nowMillis - begunMillis >= CATCH_UP_MILLIS_MAX);
        if (ready && !traffic.needsComparison() && downloads.isSpent(nowMillis)) {
            traffic.caughtUp();
            return false;
        }
        return ready;
    }

    /** @param filters the bridge's subscriptions at the remote broker */
    public void begin(List<String> filters, Runnable done) {
        begun = true;
        finished = done;
        traffic.beginComparison();
        downloads.begin();
        if (filters.isEmpty()) {
            readLocal(0, new HashSet<>());
            return;
        }
        second.open(opened -> {
            reader = opened;
            readRemote(filters, this::note, complete -> {
                if (!complete || isTooMany()) {
                    reader = null;
                    remote.clear();
                    readable.clear();
                }
                readLocal(0, new HashSet<>());
            });
        });
    }

    private void readRemote(List<String> filters, Consumer<Publish> each, Consumer<Boolean> done) {
        if (reader == null || filters.isEmpty()) {
            done.accept(filters.isEmpty());
        } else {
            reader.read(filters, each, complete -> link.after(0, () -> done.accept(complete)));
        }
    }

    // Comparing.

    private void note(Publish message) {
        downloads.downloaded(message.topic().length() + message.payload().length);
        TopicRule rule = context.names.inRule(message.topic());
        if (rule != null && remote.size() < COMPARED_MAX) {
            readable.add(rule);
            remote.put(message.topic(), Digests.of(message.payload()));
        }
    }

    private boolean isTooMany() {
        if (remote.size() >= COMPARED_MAX) {
            context.log.warn(
                    "bridge does not compare the remote broker's retained messages", 1, () -> "limit=" + COMPARED_MAX);
        }
        return remote.size() >= COMPARED_MAX;
    }

    private void readLocal(int index, Set<String> seen) {
        if (link.hasEnded()) {
            return;
        }
        if (index < context.settings.topics().size()) {
            here.read(
                    context.settings.topics().get(index).localFilter(),
                    message -> compare(message.topic(), message, seen),
                    () -> readLocal(index + 1, seen));
            return;
        }
        for (String remoteTopic : remote.keySet()) {
            compare(Objects.requireNonNull(context.names.toLocal(remoteTopic)), null, seen);
        }
        state.topics().forEach(topic -> compare(topic, null, seen));
        remote.clear();
        link.after(candidates.isEmpty() ? 0 : RECHECK_MICROS, () -> recheck(0));
    }

    private void compare(String topic, @Nullable Message own, Set<String> seen) {
        if (link.hasEnded() || !seen.add(topic) || traffic.isTouched(topic)) {
            return;
        }
        TopicMapper.Mapping mapping = context.names.mapping(topic);
        if (mapping == null) {
            state.forget(topic);
            return;
        }
        long localDigest = Digests.of(own);
        long remoteDigest = remote.getOrDefault(mapping.remoteTopic(), Digests.NONE);
        if (winner(mapping, own, remoteDigest) != RetainedDifference.Winner.NEITHER) {
            candidates.add(new Candidate(mapping, localDigest, remoteDigest));
        } else if (localDigest == remoteDigest) {
            state.equal(topic, mapping.remoteTopic(), localDigest);
        } else if (remoteDigest == Digests.NONE && reader != null && mapping.inRule() != null) {
            unexplained++;
        }
    }

    private RetainedDifference.Winner winner(TopicMapper.Mapping mapping, @Nullable Message own, long remoteDigest) {
        String topic = mapping.topic();
        long localDigest = Digests.of(own);
        long last = own == null ? state.digest(topic) : state.digestOrLegacy(topic);
        boolean found = remoteDigest != Digests.NONE;
        boolean isReadable = readable.contains(mapping.inRule());
        boolean remoteWins = context.settings.retained().remoteWins();
        RetainedTraffic.ForwardedDigests exchange = traffic.exchange(topic);
        RetainedDifference.Winner winner;
        if (found && localDigest == remoteDigest) {
            winner = RetainedDifference.Winner.NEITHER;
        } else if ((found || isReadable) && exchange != null && exchange.hasSwapped(localDigest, remoteDigest)) {
            // Each side has the other one's message, so the side that should have won now has the losing one.
            winner = new RetainedDifference(mapping.direction(), remoteDigest, localDigest, exchange.last)
                    .winner(remoteWins)
                    .opposite();
        } else if (own != null && localDigest != last && own.publishedAtMillis() >= begunClusterMillis) {
            winner = RetainedDifference.Winner.NEITHER; // still in the session's queue
        } else {
            long common = found && state.isUnconfirmed(topic, remoteDigest) ? remoteDigest : last;
            RetainedDifference difference =
                    new RetainedDifference(mapping.direction(), localDigest, remoteDigest, common);
            winner = found
                    ? difference.winner(remoteWins)
                    : difference.winnerIfAbsent(state.evidence(topic, mapping.remoteTopic()), isReadable);
        }
        return winner == RetainedDifference.Winner.LOCAL && !link.limits.retainSent()
                ? RetainedDifference.Winner.NEITHER
                : winner;
    }

    // Repairing.

    /** Reads each difference again by its exact topic: brokers may omit messages from the response to a wildcard. */
    private void recheck(int from) {
        if (link.hasEnded()) {
            return;
        }
        if (from >= candidates.size()) {
            finish();
            return;
        }
        List<Candidate> batch = candidates.subList(from, Math.min(from + second.batchSize(), candidates.size()));
        List<String> topics = batch.stream()
                .filter(each -> reader != null && each.mapping.inRule() != null)
                .map(each -> each.mapping.remoteTopic())
                .toList();
        Map<String, Publish> theirs = new HashMap<>();
        readRemote(topics, message -> theirs.put(message.topic(), message), complete -> {
            int[] pending = {batch.size()};
            for (Candidate candidate : batch) {
                here.readOne(candidate.mapping.topic(), own -> {
                    if (!link.hasEnded() && (complete || candidate.mapping.inRule() == null)) {
                        repair(candidate, own, theirs.get(candidate.mapping.remoteTopic()));
                    }
                    if (--pending[0] == 0) {
                        outgoing.afterRepairs(() -> recheck(from + batch.size()));
                    }
                });
            }
        });
    }

    private void repair(Candidate candidate, @Nullable Message own, @Nullable Publish theirs) {
        TopicMapper.Mapping mapping = candidate.mapping;
        long remoteDigest = theirs == null ? Digests.NONE : Digests.of(theirs.payload());
        boolean omitted = candidate.remoteDigest == Digests.NONE;
        if (traffic.isTouched(mapping.topic())
                || Digests.of(own) != candidate.localDigest
                || (remoteDigest != candidate.remoteDigest && !omitted)) {
            return; // the topic is being updated, and normal forwarding carries the update
        }
        switch (winner(mapping, own, remoteDigest)) {
            case LOCAL -> repairs.toRemote(mapping, own);
            case REMOTE -> repairs.toLocal(mapping, theirs);
            case NEITHER -> {
                if (remoteDigest == candidate.localDigest) {
                    state.equal(mapping.topic(), mapping.remoteTopic(), remoteDigest);
                }
            }
        }
    }

    private void finish() {
        if (!candidates.isEmpty() || unexplained > 0) {
            LOG.info(
                    "bridge reconciled retained messages; name={} {} keptAlthoughNotFoundAtRemote={}",
                    context.settings.name(),
                    repairs.counts(),
                    unexplained);
        }
        candidates.clear();
        traffic.endComparison();
        if (reader != null) {
            downloads.spend(context.loop.monotonicMillis());
        }
        state.dropLegacy();
        finished.run();
    }
}
