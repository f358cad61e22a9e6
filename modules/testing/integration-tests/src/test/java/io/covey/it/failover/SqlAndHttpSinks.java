package io.covey.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.DatabaseServer;
import io.covey.it.Waiting;
import io.covey.it.sink.Webhook;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A PostgreSQL table and a webhook, each with a sink for the same six publishers. */
@NullMarked
final class SqlAndHttpSinks {

    final SinkLoad load;
    final String sqlSink;
    final String httpSink;

    private final FailoverSite site;
    private final DatabaseServer database;
    private final Webhook webhook;

    SqlAndHttpSinks(FailoverSite site, String name, Path directory) throws Exception {
        this.site = site;
        sqlSink = name + "-table";
        httpSink = name + "-hook";
        database = new DatabaseServer(DatabaseServer.Product.POSTGRESQL, directory);
        site.onClose(database::end);
        webhook = site.keep(new Webhook());
        load = new SinkLoad(site, name);
    }

    void start() throws Exception {
        startTargets();
        database.run("CREATE USER covey SUPERUSER PASSWORD 'secret'; CREATE TABLE orders (id serial, p text)");
        String rule = "sql=SELECT payload AS p FROM \"" + load.filter() + "\"";
        site.addSink(
                sqlSink,
                "type=sql",
                rule,
                "url=" + database.url(),
                "user-name=covey",
                "password=secret",
                "statement=INSERT INTO orders (p) VALUES (${p})",
                "retry-max=1s");
        site.addSink(httpSink, rule, "url=" + webhook.url(), "format=ndjson", "retry-max=1s");
        load.start(1, 2, 1, 2, 1, 2);
        load.traffic.awaitProgress(300);
        awaitPosted(load.nextPayloads());
    }

    void startTargets() throws Exception {
        database.start();
        webhook.start();
    }

    void stopTargets() throws Exception {
        database.stop();
        webhook.stop();
    }

    void awaitPosted(List<String> payloads) throws InterruptedException {
        List<String> lines =
                payloads.stream().map(each -> "{\"p\":\"" + each + "\"}").toList();
        Waiting.until("new rows arrive at the webhook", () -> webhook.lines().containsAll(lines));
    }

    void awaitInserted(List<String> payloads) throws InterruptedException {
        String query = "SELECT DISTINCT p FROM orders WHERE p IN ('" + String.join("','", payloads) + "')";
        Waiting.untilDone(
                "new rows arrive in the table",
                () -> assertThat(database.query(query).lines()).containsAll(payloads));
    }

    void verify() throws InterruptedException {
        Waiting.untilDone("both targets have everything", () -> {
            load.verifyExactlyOnce(
                    database.query("SELECT p FROM orders ORDER BY id").lines().toList());
            load.verifyAtLeastOnce(webhook.lines().stream()
                    .map(line -> line.substring("{\"p\":\"".length(), line.length() - "\"}".length()))
                    .toList());
        });
    }
}
