package io.covey.it.memory;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Finds unaccounted memory [bounded resources]: fills each place where data waits, alone and in random combinations.
 * {@code -Dcovey.floods=REGEX} selects cases, and {@code -Dcovey.seed} replays the combinations.
 */
@Tag("memory")
@Timeout(600)
@NullMarked
class MemoryFloodTest {
    /** G1 gives the largest size a whole region of 1 MiB. */
    private static final List<Integer> SIZES = List.of(16, 30_000, 600_000);

    private static final List<Integer> CLIENTS = List.of(1, 2_000);
    private static final int COMBINATIONS = 4;

    private static @Nullable SmallNode shared;

    record Load(Flood flood, int clients, int size) {
        @Override
        public String toString() {
            return flood + "/" + clients + "/" + size;
        }
    }

    static Stream<List<Load>> loads() {
        List<Load> all = Stream.of(Flood.values())
                .flatMap(flood -> flood == Flood.ABANDONED_SESSIONS
                        ? Stream.of(new Load(flood, 1, 16))
                        : CLIENTS.stream()
                                .flatMap(clients -> SIZES.stream().map(size -> new Load(flood, clients, size))))
                .toList();
        long seed = Long.getLong("covey.seed", System.nanoTime());
        System.out.println("covey.seed=" + seed);
        Random random = new Random(seed);
        Stream<List<Load>> combined = Stream.generate(() -> random.ints(0, Flood.values().length)
                        .distinct()
                        .limit(3)
                        .mapToObj(flood -> new Load(
                                Flood.values()[flood],
                                1 + random.nextInt(1_000),
                                SIZES.get(random.nextInt(SIZES.size()))))
                        .toList())
                .limit(COMBINATIONS);
        // Large retained messages take far more heap than their size, and leave only the reserve to stalled consumers.
        Stream<List<Load>> stalledOnFull = Stream.of(Flood.STALLED_SESSIONS, Flood.STALLED_GROUPS)
                .map(stalled -> List.of(new Load(Flood.RETAINED, 100, 600_000), new Load(stalled, 100, 600_000)));
        Pattern selected = Pattern.compile(System.getProperty("covey.floods", ""));
        return Stream.concat(all.stream().map(List::of), Stream.concat(stalledOnFull, combined))
                .filter(loads -> selected.matcher(loads.toString()).find());
    }

    @AfterAll
    static void stop() throws Exception {
        if (shared != null) {
            shared.close();
        }
    }

    @ParameterizedTest
    @MethodSource("loads")
    void aFullNodeStaysWithinItsAccountAndKeepsServing(List<Load> loads) throws Exception {
        SmallNode node = shared == null ? new SmallNode() : shared;
        shared = null;
        try {
            flood(node, loads);
            node.checkMemoryReturns();
            shared = node;
        } finally {
            if (shared == null) {
                node.process.kill();
            }
        }
    }

    private static void flood(SmallNode node, List<Load> loads) throws Exception {
        List<Flooder> flooders = new ArrayList<>();
        try {
            for (Load load : loads) {
                flooders.add(new Flooder(node, load.flood, load.clients, load.size));
            }
            for (Flooder flooder : flooders) {
                flooder.run();
                node.checkMemory(flooder.toString());
                if (loads.stream()
                        .anyMatch(load -> load.flood == Flood.STALLED_SESSIONS || load.flood == Flood.STALLED_GROUPS)) {
                    node.awaitSpill();
                    // The sockets of disconnected consumers are still open now, and must hold no messages.
                    node.checkMemory(flooder + ", after the spill");
                }
                node.checkHealthyClients();
            }
        } finally {
            for (Flooder flooder : flooders) {
                flooder.close();
            }
        }
    }
}
