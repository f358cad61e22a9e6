package io.covey.testkit.scenario;

import io.covey.bucket.model.SharedStrategy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/**
 * The additional Shared Subscription groups of a run, whose members are called workers. They use their own random
 * numbers, so that they do not affect the seed's {@link Scenario}.
 */
public record WorkerScenario(List<WorkerScenario.Group> groups, Set<WorkerScenario.Disruption> disruptions) {
    public static final WorkerScenario NONE = new WorkerScenario(List.of(), Set.of());

    /** What happens to the workers, in addition to reconnects and host faults. */
    public enum Disruption {
        /** Half of the messages expire within seconds. */
        EXPIRY,
        /** Workers delay their acknowledgements by seconds. */
        PAUSES,
        /** Workers repeat their SUBSCRIBE, with the same or other options. */
        RESUBSCRIBES,
        /** Workers unsubscribe and subscribe again. */
        UNSUBSCRIBES,
        /** Workers lose and regain their read right while they stay subscribed. */
        REVOCATIONS,
        /** The whole cluster is restored from a backup file. */
        RESTORES
    }

    public record Group(String filter, SharedStrategy strategy, List<Worker> workers) {
        @Override
        public String toString() {
            return filter + " " + workers;
        }
    }

    /** A member that subscribes at a QoS between two bounds, inclusive. */
    public record Worker(String id, boolean persistent, int receiveMaximum, int qosMin, int qosMax) {
        @Override
        public String toString() {
            return id + (persistent ? " persistent" : " transient") + " receiveMaximum=" + receiveMaximum + " qos="
                    + qosMin + ".." + qosMax;
        }
    }

    /** Returns the workers of a seed. Two seeds in five have a group of several, and a group of one. */
    public static WorkerScenario of(long seed) {
        if (Math.floorMod(seed, 5) > 1) {
            return NONE;
        }
        SplittableRandom random = new SplittableRandom(~seed).split();
        Set<Disruption> disruptions = EnumSet.allOf(Disruption.class);
        disruptions.removeIf(each -> random.nextDouble() >= 0.4);
        Group several = group(random, "j/+", "worker", random.nextInt(2, 5));
        return new WorkerScenario(List.of(several, group(random, "j/#", "solo", 1)), disruptions);
    }

    private static Group group(SplittableRandom random, String filter, String idPrefix, int size) {
        SharedStrategy[] all = SharedStrategy.values();
        SharedStrategy strategy = random.nextInt(5) == 0 ? SharedStrategy.ROUND_ROBIN : all[random.nextInt(all.length)];
        List<Worker> workers = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            int receiveMaximum = random.nextInt(4) == 0 ? 20 : random.nextInt(1, 3);
            int qosMax = random.nextInt(1, 3);
            // QoS 0 is rare, because it excuses losses.
            int qosMin = i > 0 && random.nextInt(8) == 0 ? 0 : random.nextInt(1, qosMax + 1);
            workers.add(new Worker(idPrefix + i, random.nextInt(4) > 0, receiveMaximum, qosMin, qosMax));
        }
        return new Group("$share/" + strategy + "/" + filter, strategy, List.copyOf(workers));
    }

    /** Returns the strategies by ShareName. A group of workers is named after its strategy. */
    public static Map<String, SharedStrategy> strategies() {
        return Arrays.stream(SharedStrategy.values()).collect(Collectors.toMap(Enum::name, strategy -> strategy));
    }

    public boolean has(Disruption disruption) {
        return disruptions.contains(disruption);
    }
}
