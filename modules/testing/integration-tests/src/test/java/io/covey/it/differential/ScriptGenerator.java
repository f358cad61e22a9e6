package io.covey.it.differential;

import io.covey.it.differential.Script.Action;
import io.covey.it.differential.Script.Burst;
import io.covey.it.differential.Script.Ending;
import io.covey.it.differential.Script.Join;
import io.covey.it.differential.Script.Leave;
import io.covey.it.differential.Script.Options;
import io.covey.it.differential.Script.SessionKind;
import io.covey.it.differential.Script.Step;
import io.covey.protocol.ProtocolVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Draws a {@link Script} from a seed. */
@NullMarked
final class ScriptGenerator {
    private static final int STEPS = 14;

    private final SplittableRandom random;

    /** Keeps a script quick, and its queues below the limits at which the brokers drop messages. */
    private int largeBursts = 2;

    private ScriptGenerator(long seed) {
        random = new SplittableRandom(seed);
    }

    static Script generate(long seed) {
        return new Script(IntStream.range(0, STEPS)
                .mapToObj(new ScriptGenerator(seed)::step)
                .toList());
    }

    private Step step(int index) {
        boolean subscriber = index < 2;
        Ending ending = subscriber || random.nextBoolean() ? Ending.STAY : pick(List.of(Ending.values()));
        List<Action> actions = new ArrayList<>();
        if (subscriber) {
            Script.TREES.forEach(tree -> actions.add(join(tree)));
        }
        for (int i = random.nextInt(5); i > 0; i--) {
            String tree = pick(Script.TREES);
            String subscribed = ending.awaitsResponses() ? tree : Script.LATE_TREE;
            switch (random.nextInt(10)) {
                case 0, 1 -> actions.add(join(subscribed));
                case 2 -> actions.add(new Leave(tree));
                case 3 -> actions.addAll(List.of(join(subscribed), new Leave(subscribed)));
                default -> actions.add(burst(tree));
            }
        }
        return new Step(
                subscriber ? index : random.nextInt(Script.CLIENTS), options(), oneIn(4), actions, ending, oneIn(3));
    }

    private Options options() {
        return new Options(
                random.nextInt(3),
                random.nextBoolean() ? ProtocolVersion.V5 : pick(List.of(ProtocolVersion.values())),
                random.nextBoolean() ? SessionKind.PERSISTENT : pick(List.of(SessionKind.values())),
                oneIn(4) ? 20 : 10_000,
                random.nextInt(-1, 3),
                random.nextBoolean());
    }

    private Join join(String tree) {
        return new Join(tree, random.nextInt(3), oneIn(5), oneIn(3), oneIn(3) ? random.nextInt(3) : 0);
    }

    private Burst burst(String tree) {
        List<Integer> qos = random.ints(random.nextInt(1, 4), 0, 3).boxed().toList();
        boolean retain = oneIn(3);
        if (largeBursts == 0 || !oneIn(6)) {
            return new Burst(tree, pick(List.of(1, 3, 20)), pick(List.of(1, 2, 6, 60)), qos, retain, oneIn(10) ? 0 : 1);
        }
        largeBursts--;
        return switch (random.nextInt(4)) {
            // More than a channel between shards holds.
            case 0 -> new Burst(tree, 1_200, 9_000, List.of(0), retain, 1);
            // Large payloads that fill the socket of a slow reader.
            case 1 -> new Burst(tree, 3, 45, qos, retain, 80_000);
            // More than the pending publishes, the Receive Maximum, and a chunk of retained messages.
            default -> new Burst(tree, 1_100, 2_300, qos, retain, 1);
        };
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
