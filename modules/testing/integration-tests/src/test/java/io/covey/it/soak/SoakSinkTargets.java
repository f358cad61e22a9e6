package io.covey.it.soak;

import io.covey.it.Bytes;
import io.covey.it.NodeProcess;
import io.covey.it.ledger.MessageLedger;
import io.covey.it.sink.Webhook;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A PostgreSQL table, a webhook and a plugin's file, whose rows go to the ledger. */
@NullMarked
final class SoakSinkTargets {
    static final String SQL = "sql-sink";
    static final String HTTP = "http-sink";
    static final String PLUGIN = "plugin-sink";

    private static final String RULE = "SELECT payload AS p FROM \"sinks/#\"";

    final SoakPluginTarget plugin;

    private final SoakDatabase database;
    private final Webhook webhook = new Webhook();
    private boolean pooled;
    private volatile boolean up;

    /** Creates the database in a directory that PostgreSQL's own user can reach. */
    SoakSinkTargets(Path directory) throws Exception {
        database = new SoakDatabase(directory);
        plugin = new SoakPluginTarget(Files.createTempDirectory(NodeProcess.work(), "plugin"));
    }

    void createTable() throws Exception {
        database.query("CREATE TABLE messages (id bigserial, p text); CREATE TABLE readings (seq bigint)");
    }

    List<String> settings() {
        return List.of(
                "sinks.table.type=sql",
                "sinks.table.sql=" + RULE,
                "sinks.table.url=" + database.url(),
                "sinks.table.user-name=covey",
                "sinks.table.statement=INSERT INTO messages (p) VALUES (${p})",
                "sinks.readings.type=sql",
                "sinks.readings.sql=" + SoakSinkActions.rule("seq"),
                "sinks.readings.url=" + database.url(),
                "sinks.readings.user-name=covey",
                "sinks.readings.statement=" + SoakSinkActions.statement("seq"),
                "sinks.hook.sql=" + RULE,
                "sinks.hook.url=" + webhook.url(),
                "sinks.hook.format=ndjson");
    }

    synchronized void start() throws Exception {
        if (!up) {
            database.start();
            webhook.start();
            plugin.start();
            up = true;
        }
    }

    synchronized void stop() throws Exception {
        up = false;
        webhook.stop();
        plugin.stop();
        database.stop();
    }

    synchronized void failOver() throws Exception {
        start();
        database.failOver();
    }

    /** Returns the URL of the pooler and that of the servers in turn. */
    String nextUrl() {
        pooled = !pooled;
        return pooled ? database.poolerUrl() : database.url();
    }

    synchronized String query(String sql) throws IOException, InterruptedException {
        return database.query(sql).strip();
    }

    boolean isUp() {
        return up;
    }

    /** Moves the rows that have arrived to the ledger. */
    synchronized void collect(MessageLedger ledger) throws Exception {
        plugin.takeRows().forEach(row -> ledger.received(PLUGIN, Bytes.utf8(row)));
        for (String line : webhook.takeLines()) {
            ledger.received(HTTP, Bytes.utf8(line.substring("{\"p\":\"".length(), line.length() - "\"}".length())));
        }
        if (up) {
            database.query("WITH taken AS (DELETE FROM messages RETURNING *) SELECT p FROM taken ORDER BY id")
                    .lines()
                    .forEach(row -> ledger.received(SQL, Bytes.utf8(row)));
        }
    }
}
