package io.covey.management.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.command.SessionSelection;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class IdPatternTest {

    /** Builds each pattern together with its regular expression. */
    @Test
    void aPatternMatchesWhatItsRegularExpressionMatches() {
        String[][] tokens = {{"a", "a"}, {"b", "b"}, {"*", ".*"}, {"\\*", "\\*"}, {"\\a", "\\\\a"}, {"\\\\*", "\\\\.*"}
        };
        Random random = new Random(1);
        for (int round = 0; round < 50_000; round++) {
            StringBuilder text = new StringBuilder();
            StringBuilder regex = new StringBuilder();
            for (int i = random.nextInt(5); i > 0; i--) {
                String[] token = tokens[random.nextInt(tokens.length)];
                text.append(token[0]);
                regex.append(token[1]);
            }
            StringBuilder id = new StringBuilder();
            random.ints(random.nextInt(6), 0, 4).forEach(letter -> id.append("ab*\\".charAt(letter)));
            IdPattern pattern = IdPattern.of(text.toString());

            boolean expected = Pattern.matches(regex.toString(), id);
            assertThat(pattern.matches(id.toString())).as("%s on %s", text, id).isEqualTo(expected);
            if (expected) {
                assertThat(new SessionSelection(pattern.glob(), true, 0).matchesClientId(id.toString()))
                        .as("the buckets find %s with %s", id, text)
                        .isTrue();
            }
        }
    }
}
