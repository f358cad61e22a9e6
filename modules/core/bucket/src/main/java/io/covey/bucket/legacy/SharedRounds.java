package io.covey.bucket.legacy;

import io.covey.bucket.outbox.Outbox;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.protocol.ListCodec;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the order of each key in a group with an ordered {@code SharedStrategy} (ADR 0024). A member has at most one
 * {@link SharedRound}. Its outbox entries come from one command, so one shard executes them, in order.
 */
final class SharedRounds {
    private final SharedGroup group;
    private final Outbox outbox;
    private final Map<String, SharedRound> rounds = new LinkedHashMap<>();

    /** Created on first use. */
    private @Nullable RoundPlanner planner;

    SharedRounds(SharedGroup group, Outbox outbox) {
        this.group = group;
        this.outbox = outbox;
    }

    boolean isEmpty() {
        return rounds.isEmpty();
    }

    /** Returns the round of a session, or null. */
    @Nullable
    SharedRound of(String clientId, long incarnation) {
        SharedRound round = rounds.get(clientId);
        return round != null && round.incarnation == incarnation ? round : null;
    }

    /** Returns the round that includes an outbox entry for this client, or null. */
    @Nullable
    SharedRound containing(String clientId, long outboxNumber) {
        SharedRound round = rounds.get(clientId);
        return round != null && round.contains(outboxNumber) ? round : null;
    }

    /** Starts a round for each member that has none and has messages waiting. */
    void start(long nowMillis) {
        if (group.backlog().first() == null || !outbox.admitsShared()) {
            return;
        }
        RoundPlanner present = planner == null ? new RoundPlanner() : planner;
        planner = present;
        BitSet taken = new BitSet();
        Map<SharedMember, RoundPlanner.Plan> plans = present.plan(group, rounds, taken);
        group.queue().takeWaiting(taken);
        plans.forEach((member, plan) -> {
            rounds.put(
                    member.clientId,
                    new SharedRound(
                            member.clientId,
                            member.incarnation,
                            plan.slots,
                            outbox.lastNumber() + 1,
                            plan.entries.size(),
                            member.completed,
                            nowMillis));
            plan.entries.forEach(entry -> group.give(member, entry));
            group.updateReady(member);
        });
    }

    /** Ends the rounds whose messages are all completed or back. */
    void endCompleted() {
        end(SharedRound::isOver);
    }

    /** Ends the rounds without progress for too long, so that their keys can move to other members. */
    void endStalled(long nowMillis, int stallMillis) {
        end(round -> {
            boolean stalled = round.tick(nowMillis) >= stallMillis;
            SharedMember member = group.member(round.clientId);
            if (stalled && group.strategy().isOrdered() && member != null && member.incarnation == round.incarnation) {
                member.overdue = member.assigned > member.completed;
            }
            return stalled;
        });
    }

    /** Ends the round of a client, unless it has offers, whose outcome is always reported. */
    void endOf(String clientId) {
        if (group.offered().values().stream()
                .noneMatch(offer -> offer.clientId().equals(clientId))) {
            end(round -> round.clientId.equals(clientId));
        }
    }

    void endAll() {
        end(round -> true);
    }

    private void end(Predicate<SharedRound> ended) {
        if (rounds.isEmpty()) {
            return;
        }
        for (SharedRound round : List.copyOf(rounds.values())) {
            if (ended.test(round)) {
                rounds.remove(round.clientId);
                round.returned.descendingMap().values().forEach(group::requeueOrLose);
            }
        }
    }

    void write(QueueEncoder snapshot) {
        snapshot.out().varInt(rounds.size());
        rounds.values().forEach(round -> round.write(snapshot));
    }

    void read(QueueDecoder snapshot) {
        for (int i = ListCodec.count(snapshot.in()); i > 0; i--) {
            SharedRound round = SharedRound.read(snapshot);
            round.returned.values().forEach(group.queue()::hold);
            rounds.put(round.clientId, round);
        }
    }
}
