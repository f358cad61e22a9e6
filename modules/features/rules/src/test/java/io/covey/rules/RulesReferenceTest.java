package io.covey.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.rules.expression.FunctionTable;
import io.covey.rules.expression.SqlFunction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the pages about rules and their functions against the code. */
class RulesReferenceTest {
    private static final String FUNCTIONS = "docs/reference/functions.md";

    private static List<String> find(String pattern, String page) throws IOException {
        return Pattern.compile(pattern, Pattern.DOTALL)
                .matcher(Files.readString(Path.of("..", "..", "..", page)))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    @Test
    void listsExactlyTheBuiltInFunctions() throws IOException {
        assertThat(find("`(\\w+)\\(", FUNCTIONS))
                .hasSameElementsAs(FunctionTable.BUILT_IN.all().stream()
                        .map(SqlFunction::name)
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"docs/guides/integrate/rules.md", FUNCTIONS})
    void everyExampleCompiles(String page) throws IOException {
        assertThat(find("```sql\n(.*?)```", page))
                .isNotEmpty()
                .allSatisfy(sql -> assertThat(Rule.parse(sql).topicFilters()).isNotEmpty());
    }
}
