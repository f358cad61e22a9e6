package io.covey.testkit.client;

import io.covey.bucket.model.SharedStrategy;
import io.covey.protocol.topic.TopicFilters;
import io.covey.testkit.check.History;
import io.covey.testkit.check.History.InvariantViolated;
import io.covey.testkit.check.Missing;
import io.covey.testkit.check.SharedGroupChecker;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The members of one Shared Subscription. Checks that the group delivers its backlog promptly after the faults. */
public final class SimulatedGroup {
    /** The longest time without progress. It covers the recovery from the last lost hint, and the last pause of a worker. */
    static final long STALL_MICROS_MAX = 8_000_000;

    /** The time allowed for each message of a backlog. A client takes up to 30 ms to acknowledge one. */
    private static final long MESSAGE_MICROS_MAX = 60_000;

    private final SimulatedClient.Environment world;
    private final String filter;
    private final SharedStrategy strategy;
    private final SharedGroupChecker checker;
    private final List<SimulatedSubscriber> members = new ArrayList<>();

    /** Since when the group has had a backlog that nothing prevents it from delivering. */
    private long dueSinceMicros = History.NEVER;

    private int deliveredBefore;

    SimulatedGroup(SimulatedClient.Environment world, String filter, SharedStrategy strategy) {
        this.world = world;
        this.filter = filter;
        this.strategy = strategy;
        this.checker = world.history().group(filter, strategy, world.nodes()::mayBeOver);
    }

    void add(SimulatedSubscriber member, boolean keepsItsSession) {
        members.add(member);
        world.history().share(member.id, checker, keepsItsSession);
    }

    /**
     * Fails if the group has stalled, or delivers its backlog too slowly. Call it periodically after the faults.
     *
     * @param recovered whether the cluster has recovered from the last fault
     * @param dropped whether full queues explain the missing messages
     */
    public void checkProgress(boolean recovered, Predicate<List<Missing>> dropped) {
        boolean able = recovered && members.stream().allMatch(SimulatedSubscriber::isSettled);
        List<Missing> missing = able ? checker.missing() : List.of();
        if (missing.isEmpty() || dropped.test(missing)) {
            dueSinceMicros = History.NEVER;

            return;
        }
        long now = world.events().nowMicros();
        if (dueSinceMicros == History.NEVER) {
            dueSinceMicros = now;
            deliveredBefore = checker.delivered();
        }
        int delivered = checker.delivered() - deliveredBefore;
        boolean stalled = now - Math.max(dueSinceMicros, checker.lastProgressMicros()) > STALL_MICROS_MAX;
        if (stalled || now - dueSinceMicros > STALL_MICROS_MAX + delivered * MESSAGE_MICROS_MAX) {
            throw new InvariantViolated(
                    "[group progress] " + checker + (stalled ? " has stalled or lost messages: " : " is too slow: ")
                            + missing.size() + " missing, " + delivered + " delivered since the recovery at "
                            + dueSinceMicros / 1000 + " ms"
                            + lines(missing.stream().limit(5).map(Missing::text)) + describeMembers());
        }
    }

    /** Starts to publish probes, from a new client with this id. */
    GroupProbe probe(String publisherId) {
        String topic = TopicFilters.plainFilter(filter).replaceAll("[+#]", "2");
        List<SimulatedSubscriber> present =
                members.stream().filter(member -> !member.isGone()).toList();
        GroupProbe probe =
                new GroupProbe(world, publisherId, topic, strategy.isOrdered(), () -> checker + describeMembers());
        probe.start(present);
        return probe;
    }

    private String describeMembers() {
        return "\nmembers:" + lines(members.stream().map(SimulatedSubscriber::describe));
    }

    private static String lines(Stream<String> lines) {
        return lines.collect(Collectors.joining("\n  ", "\n  ", ""));
    }
}
