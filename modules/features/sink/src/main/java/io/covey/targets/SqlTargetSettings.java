package io.covey.targets;

import io.covey.config.SqlSinkKeys;
import io.covey.config.TargetKeys;
import io.covey.outbound.JdbcSettings;
import io.covey.redaction.SecretMask;
import io.covey.rules.Template;

/** The validated configuration of a SQL sink. */
final class SqlTargetSettings implements TargetFactory {
    final String sink;
    final JdbcSettings database;
    final SqlDialect dialect;
    final SqlStatement statement;
    final AssignedColumns assigned;
    final SecretMask secrets;
    final String positionTable;
    final int batchRecords;
    final int batchBytes;

    SqlTargetSettings(SinkSection section) {
        section.allowOnly(TargetKeys.URL, SqlSinkKeys.STATEMENT, SqlSinkKeys.POSITION_TABLE, SqlSinkKeys.CONNECTIONS);
        sink = section.name();
        database = database(section);
        dialect = SqlDialect.of(database.url());
        statement = statement(section, dialect);
        assigned = new AssignedColumns(statement.withoutLiterals());
        secrets = section.secrets();
        positionTable = section.get(SqlSinkKeys.POSITION_TABLE);
        if (!positionTable.matches("([A-Za-z_]\\w*\\.)?[A-Za-z_]\\w*")) {
            throw section.notAllowed(SqlSinkKeys.POSITION_TABLE, "TABLE or SCHEMA.TABLE, without quotes");
        }
        batchRecords = section.get(TargetKeys.BATCH_SIZE);
        batchBytes = section.get(TargetKeys.BATCH_BYTES);
    }

    private static JdbcSettings database(SinkSection section) {
        section.require(TargetKeys.URL, "a JDBC URL such as jdbc:postgresql://HOST/DATABASE");
        String sink = section.name();
        String url = JdbcSettings.url(
                section.configuration(),
                TargetKeys.URL.named(sink),
                TargetKeys.USER_NAME.named(sink),
                TargetKeys.PASSWORD.named(sink));
        return new JdbcSettings(
                url,
                section.get(TargetKeys.USER_NAME),
                section.get(TargetKeys.PASSWORD),
                section.get(SqlSinkKeys.CONNECTIONS),
                section.timeoutMillis(),
                true);
    }

    private static SqlStatement statement(SinkSection section, SqlDialect dialect) {
        section.require(SqlSinkKeys.STATEMENT, "a statement such as INSERT INTO t (device) VALUES (${clientid})");
        Template template = section.template(SqlSinkKeys.STATEMENT);
        try {
            return new SqlStatement(template, dialect);
        } catch (IllegalArgumentException invalid) {
            throw section.notAllowed(SqlSinkKeys.STATEMENT, String.valueOf(invalid.getMessage()));
        }
    }

    @Override
    public SinkTarget create() {
        return new SqlTarget(this);
    }
}
