package io.covey.targets;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.rules.Template;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SqlStatementTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
                    POSTGRESQL | insert into t (a) values (f(${a}), ')?;') on conflict do nothing; | insert into t (a) values (f(?), ')?;'),(f(?), ')?;') on conflict do nothing
                    POSTGRESQL | INSERT /* it's */ INTO "t(" VALUES ('a${a}', $x$'$x$, E'\\'')    | INSERT /* it's */ INTO "t(" VALUES (?, $x$'$x$, E'\\''),(?, $x$'$x$, E'\\'')
                    MYSQL      | INSERT INTO `t'` VALUES ("${a}", 'a\\'b') # it's                 | INSERT INTO `t'` VALUES (?, 'a\\'b'),(?, 'a\\'b') # it's
                    """)
    void repeatsTheRowOfAnInsert(SqlDialect dialect, String template, String sql) {
        SqlStatement statement = new SqlStatement(Template.parse(template), dialect);
        assertThat(statement.parameters()).hasSize(1);
        assertThat(statement.sql(2)).isEqualTo(sql);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
                    POSTGRESQL | INSERT INTO t VALUES (${a}) ON CONFLICT (a) DO UPDATE SET b = 1
                    POSTGRESQL | INSERT INTO t VALUES (${a}, (SELECT max(b) + 1 FROM t))
                    POSTGRESQL | INSERT INTO t VALUES (${a}), (1)
                    POSTGRESQL | UPDATE t SET a = ${a} WHERE doc ?? 'key'
                    MYSQL      | INSERT INTO t VALUES (${a}) ON DUPLICATE KEY UPDATE b = ${a}
                    MYSQL      | INSERT INTO t SET a = ${a} ON DUPLICATE KEY UPDATE a = VALUES(a)
                    """)
    void runsAnyOtherStatementOnceForEachRecord(SqlDialect dialect, String template) {
        SqlStatement statement = new SqlStatement(Template.parse(template), dialect);
        assertThat(statement.isMultiRow()).isFalse();
        assertThat(statement.sql(1)).isEqualTo(template.replace("${a}", "?"));
    }
}
