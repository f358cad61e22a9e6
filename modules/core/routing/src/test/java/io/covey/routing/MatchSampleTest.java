package io.covey.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class MatchSampleTest {

    @Test
    void visitsOnlyTheValuesThatItPassesOn() {
        List<Integer> visited = new ArrayList<>();
        List<Integer> passed = new ArrayList<>();
        MatchSample<Integer> sample = new MatchSample<>(3, passed::add);

        sample.accept(-1);
        sample.acceptAll(new AbstractList<Integer>() {
            @Override
            public Integer get(int index) {
                visited.add(index);
                return index;
            }

            @Override
            public int size() {
                return 1_000_000;
            }
        });
        sample.accept(-2);

        assertThat(visited).containsExactly(0, 1);
        assertThat(passed).containsExactly(-1, 0, 1);
        assertThat(sample.skipped()).isEqualTo(999_999);
    }
}
