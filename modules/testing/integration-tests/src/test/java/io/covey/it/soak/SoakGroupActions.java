package io.covey.it.soak;

import java.io.IOException;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** What happens to the members of shared groups in a soak run. */
@NullMarked
final class SoakGroupActions {
    private SoakGroupActions() {}

    /** Restarts the members of each group one by one, with unacknowledged messages. Each then subscribes twice. */
    static void redeploy(SoakSite site) throws IOException, InterruptedException {
        for (int index = 0; !onlineMembers(site, index).isEmpty(); index++) {
            List<SoakConsumer> members = onlineMembers(site, index);
            members.forEach(member -> member.stall(Duration.ofSeconds(10)));
            site.sleepBetween(400, 800);
            for (SoakConsumer member : members) {
                member.setOffline(true);
                member.subscribeAgain();
                member.stall(Duration.ZERO);
            }
            site.sleepBetween(0, 600);
            for (SoakConsumer member : members) {
                member.setRepeatSubscribe(true);
                member.setOffline(false);
            }
            awaitSubscribed(site, members);
        }
    }

    /** Denies one member of each group its messages for a while. They must go to the other members, or wait. */
    static void revoke(SoakSite site) throws IOException, InterruptedException {
        List<SoakConsumer> members = onlineMembers(site, 0);
        members.forEach(member -> member.setRepeatSubscribe(false)); // the ACL would reject it
        awaitSubscribed(site, members);
        String rules = members.stream()
                .map(member -> "deny client " + member.clientId + " subscribe #;")
                .collect(Collectors.joining());
        site.clients.groups.forEach(group -> group.setFirstRevoked(true));
        members.forEach(member -> member.setRevoked(true));
        long revokedNanos = System.nanoTime();
        site.cluster.configure("access.rules", rules + SoakSite.OPEN_ACL);
        site.sleepBetween(1_500, 3_000);
        awaitDelivery(site);
        reconnectTransientMembers(site, members);
        if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - revokedNanos) >= SoakGroup.LONG_DENIAL_MILLIS) {
            site.clients.groups.forEach(SoakGroup::allowOvertakingAfterLongDenial);
        }
        site.cluster.configure("access.rules", SoakSite.OPEN_ACL);
        awaitSubscribed(site, members);
        members.forEach(member -> member.setRevoked(false));
        site.clients.groups.forEach(group -> group.setFirstRevoked(false));
        awaitDelivery(site);
    }

    /** Checks that a revoked member cannot rejoin its group with a new session. */
    private static void reconnectTransientMembers(SoakSite site, List<SoakConsumer> revoked)
            throws IOException, InterruptedException {
        for (SoakConsumer member : revoked) {
            if (!member.isPersistent()) {
                member.leaveConnection();
                site.tasks.await(member.clientId + " is denied its subscription", member::isSubscribeDenied);
            }
        }
    }

    private static List<SoakConsumer> onlineMembers(SoakSite site, int index) {
        return site.clients.groups.stream()
                .flatMap(group -> group.members.stream().skip(index).limit(1))
                .filter(member -> !member.isOffline())
                .toList();
    }

    private static void awaitSubscribed(SoakSite site, List<SoakConsumer> members) throws InterruptedException {
        site.tasks.await("the members have subscribed", () -> members.stream().allMatch(SoakConsumer::isSubscribed));
    }

    private static void awaitDelivery(SoakSite site) throws InterruptedException {
        List<BitSet> checkpoint = site.ledger.checkpoint();
        for (SoakGroup group : site.clients.groups) {
            site.tasks.await(
                    group.filter + " has caught up",
                    () -> !group.isReady() || site.ledger.hasReached(group.filter, checkpoint));
        }
    }
}
