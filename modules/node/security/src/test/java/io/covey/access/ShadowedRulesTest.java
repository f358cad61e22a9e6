package io.covey.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShadowedRulesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
allow all                          | deny publish door                  | has no effect
allow meters/#                     | deny subscribe meters/+/key        | has no effect
allow meters/#                     | allow publish meters/%u            | has no effect
allow user ann meters/#            | deny user ann publish meters/1     | has no effect
allow publish meters/#             | deny meters/1                      | is partly overruled
deny meters/1                      | allow meters/1, lights/1           | is partly overruled
deny meters/1                      | allow meters/#                     |
allow publish meters/#             | allow meters/#                     |
allow publish meters/#             | deny subscribe meters/#            |
allow user ann meters/#            | deny meters/#                      |
allow user ann meters/#            | deny user bob meters/#             |
allow meters/%u                    | deny meters/+                      |
allow #                            | deny subscribe $SYS/#              |
allow subscribe jobs/#             | deny subscribe $share/billing/#    |
""")
    void anAddedRuleIsReportedIfAnEarlierOneDecidesForItsClientsAndTopics(
            String earlier, String added, String finding) {
        List<String> warnings = ShadowedRules.warnings(List.of(earlier), List.of(earlier, added));

        assertThat(warnings)
                .isEqualTo(
                        finding == null
                                ? List.of()
                                : List.of("the rule '" + added + "' " + finding + ", because the earlier rule '"
                                        + earlier + "' decides first"));
        assertThat(ShadowedRules.warnings(List.of(earlier, added), List.of(earlier, added)))
                .isEmpty();
    }
}
