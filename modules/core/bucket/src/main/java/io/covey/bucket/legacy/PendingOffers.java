package io.covey.bucket.legacy;

import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.legacy.SharedGroup.PendingOffer;
import io.covey.bucket.model.DropReport;
import io.covey.protocol.QoS;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The messages that a Shared Subscription group has offered directly to connections, until they are settled. */
final class PendingOffers {
    private final SharedGroup group;

    /** Keyed by the outbox number of their {@code OutboxEffect.OfferToConnection}. */
    private final TreeMap<Long, PendingOffer> offers = new TreeMap<>();

    PendingOffers(SharedGroup group) {
        this.group = group;
    }

    Map<Long, PendingOffer> byNumber() {
        return offers;
    }

    /** Removes the messages that a connection has completed, and requeues those that it has returned. */
    void settle(SharedCommand.SettleOffers settle) {
        for (long number : settle.completed()) {
            PendingOffer offer = offers.remove(number);
            if (offer != null) {
                group.queue().drop(offer.entry());
                completeInRound(number, offer);
                freeWindow(offer);
            }
        }
        long[] returned = settle.returned();
        for (int i = returned.length - 1; i >= 0; i--) {
            PendingOffer offer = offers.remove(returned[i]);
            if (offer != null) {
                takeBack(returned[i], offer);
                freeWindow(offer);
            }
        }
    }

    /** Requeues the QoS 1 messages offered to a departed node, and drops the others [MQTT-4.8.2-5]. */
    void removeNode(long node) {
        for (long number : List.copyOf(offers.descendingKeySet())) {
            PendingOffer offer = offers.get(number);
            if (offer == null || offer.shard().node() != node) {
                continue;
            }
            offers.remove(number);
            if (offer.qos() == QoS.AT_LEAST_ONCE && group.hasReceiver()) {
                takeBack(number, offer);
            } else {
                completeInRound(number, offer);
                group.queue()
                        .lose(
                                offer.entry(),
                                group.hasReceiver() ? DropReport.Cause.MEMBER_LOST : DropReport.Cause.GROUP_ENDED,
                                0);
            }
        }
    }

    /** Requeues the QoS 1 messages. The others are left to their connections, which report any that they return. */
    void takeBackAll() {
        for (PendingOffer offer : offers.descendingMap().values()) {
            if (offer.qos() == QoS.AT_LEAST_ONCE) {
                group.requeueOrLose(offer.entry());
            } else {
                group.queue().drop(offer.entry());
            }
        }
        offers.clear();
    }

    /** Releases all messages. Connections still deliver them, and any that they return are reported as dropped then. */
    void clear() {
        offers.values().forEach(offer -> group.queue().drop(offer.entry()));
        offers.clear();
    }

    private void takeBack(long number, PendingOffer offer) {
        SharedRound round = group.rounds().containing(offer.clientId(), number);
        if (round == null) {
            group.requeueOrLose(offer.entry());
        } else {
            round.takeBack(number, offer.entry());
        }
    }

    private void completeInRound(long number, PendingOffer offer) {
        SharedRound round = group.rounds().containing(offer.clientId(), number);
        if (round != null) {
            round.completeOne();
        }
    }

    private void freeWindow(PendingOffer offer) {
        SharedMember member = group.member(offer.clientId());
        if (member != null && member.epoch == offer.epoch()) {
            member.raiseCompleted(member.completed + 1);
            group.updateReady(member);
        }
    }
}
