package io.covey.it.soak;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/**
 * Draws the cycles of a soak run. In a cycle, consumers go offline, some actions hit the backlog, the consumers return,
 * and more actions hit the delivery. Every selected action is drawn once before any is repeated.
 */
@NullMarked
final class SoakPlan {
    private final List<SoakAction> selection;
    private final Random random;
    private final List<SoakAction> deck = new ArrayList<>();

    SoakPlan(List<SoakAction> selection, long seed) {
        this.selection = selection;
        this.random = new Random(seed);
    }

    List<SoakAction> nextCycle() {
        List<SoakAction> cycle = new ArrayList<>(List.of(SoakAction.OFFLINE));
        draw(cycle, random.nextInt(2, 5));
        cycle.add(SoakAction.RETURN);
        draw(cycle, random.nextInt(1, 3));
        return cycle;
    }

    private void draw(List<SoakAction> cycle, int count) {
        for (int i = 0; i < count; i++) {
            if (deck.isEmpty()) {
                deck.addAll(selection);
                Collections.shuffle(deck, random);
            }
            cycle.add(deck.remove(deck.size() - 1));
        }
    }
}
