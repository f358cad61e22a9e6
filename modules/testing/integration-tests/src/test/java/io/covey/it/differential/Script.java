package io.covey.it.differential;

import io.covey.protocol.ProtocolVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** What a few clients do. One client acts at a time and the broker settles after each step, so no result is a race. */
@NullMarked
record Script(List<Step> steps) {
    static final int CLIENTS = 4;

    /** The first levels of all topics. A client has one filter for each, so its subscriptions never overlap. */
    static final List<String> TREES = List.of("a", "b");

    /** A tree on which only the final audit publishes, for subscriptions whose SUBACK nobody awaits. */
    static final String LATE_TREE = "late";

    /**
     * Packets that one client pipelines.
     *
     * @param options used if the client is offline, or takes over its own session
     * @param slowReaders whether the other clients read nothing until this one has finished
     */
    record Step(
            int client, Options options, boolean takesOver, List<Action> actions, Ending ending, boolean slowReaders) {
        Step with(List<Action> others) {
            return new Step(client, options, takesOver, others, ending, slowReaders);
        }
    }

    /**
     * How a client connects.
     *
     * @param willQos -1 for no will
     */
    record Options(
            int node,
            ProtocolVersion version,
            SessionKind session,
            int receiveMaximum,
            int willQos,
            boolean awaitsConnAck) {
        static Options of(SessionKind session) {
            return new Options(0, ProtocolVersion.V5, session, 1_000, -1, true);
        }
    }

    enum SessionKind {
        TRANSIENT,
        PERSISTENT,
        /** Clean Start with a Session Expiry Interval; transient in MQTT 3. */
        RENEWED
    }

    enum Ending {
        STAY,
        /** DISCONNECT, after which the server closes. */
        DISCONNECT,
        DISCONNECT_AND_CLOSE,
        HALF_CLOSE,
        HALF_CLOSE_WITHIN_PACKET,
        /** A reset within a further burst. That burst has no subscribers, since it is open how much of it arrives. */
        RESET;

        boolean awaitsResponses() {
            return this == STAY || this == RESET;
        }
    }

    sealed interface Action {}

    /**
     * Publishes to the topics of a tree in rotation. Each round has the next of the QoS levels.
     *
     * @param bytes the least size of a payload; 0 for empty ones, which delete retained messages
     */
    record Burst(String tree, int topics, int count, List<Integer> qos, boolean retain, int bytes) implements Action {
        Burst halved() {
            return new Burst(tree, (topics + 1) / 2, count / 2, qos, retain, bytes);
        }
    }

    /** SUBSCRIBE. The options after the QoS apply to MQTT 5.0. */
    record Join(String tree, int qos, boolean noLocal, boolean retainAsPublished, int retainHandling)
            implements Action {
        Join(String tree, int qos) {
            this(tree, qos, false, false, 0);
        }
    }

    /** UNSUBSCRIBE. */
    record Leave(String tree) implements Action {}

    /** Removes steps and actions and halves bursts for as long as the script still fails. */
    Script shrink(Predicate<Script> fails) {
        Script smallest = this;
        Script before;
        do {
            before = smallest;
            for (int i = 0; i < smallest.simpler().size(); ) {
                Script candidate = smallest.simpler().get(i);
                if (fails.test(candidate)) {
                    smallest = candidate;
                } else {
                    i++;
                }
            }
        } while (!smallest.equals(before));
        return smallest;
    }

    private List<Script> simpler() {
        List<Script> scripts = new ArrayList<>();
        for (int length = steps.size() / 2; length > 0; length /= 2) {
            for (int from = 0; from + length <= steps.size(); from += length) {
                scripts.add(new Script(splice(steps, from, length, List.of())));
            }
        }
        for (int i = 0; i < steps.size(); i++) {
            List<Action> actions = steps.get(i).actions();
            for (int j = 0; j < actions.size(); j++) {
                scripts.add(withActions(i, splice(actions, j, 1, List.of())));
                if (actions.get(j) instanceof Burst burst && burst.count() > 1) {
                    scripts.add(withActions(i, splice(actions, j, 1, List.of(burst.halved()))));
                }
            }
        }
        return scripts;
    }

    private Script withActions(int step, List<Action> actions) {
        return new Script(splice(steps, step, 1, List.of(steps.get(step).with(actions))));
    }

    private static <T> List<T> splice(List<T> list, int from, int length, List<T> replacement) {
        List<T> changed = new ArrayList<>(list);
        changed.subList(from, from + length).clear();
        changed.addAll(from, replacement);
        return changed;
    }

    @Override
    public String toString() {
        return steps.stream().map(Step::toString).collect(Collectors.joining("\n"));
    }
}
