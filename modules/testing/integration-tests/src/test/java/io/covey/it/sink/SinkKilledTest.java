package io.covey.it.sink;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.ClusterProcesses;
import io.covey.it.DatabaseServer;
import io.covey.it.NumberedPublisher;
import io.covey.it.NumberedTraffic;
import io.covey.it.Waiting;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes are killed and targets stopped under load. Both sinks must get every acknowledged message in order, and the
 * database each QoS 2 message once [durable before ack, exactly once, message ordering].
 */
@NullMarked
@Timeout(value = 5, unit = TimeUnit.MINUTES)
public class SinkKilledTest {
    private static final long FAILOVER_MILLIS_MAX = 5_000;
    private static final String RULE = "SELECT payload AS p FROM \"" + NumberedTraffic.TOPICS + "/#\"";

    @Test
    void nothingIsLostWhenNodesAndTargetsFail(@TempDir Path directory) throws Exception {
        DatabaseServer database = new DatabaseServer(DatabaseServer.Product.POSTGRESQL, directory);
        try (Webhook webhook = new Webhook()) {
            database.start();
            database.run("CREATE USER covey SUPERUSER PASSWORD 'secret'; CREATE TABLE orders (id serial, p text)");
            webhook.start();
            try (ClusterProcesses cluster = ClusterProcesses.start(3, settings(database, webhook));
                    NumberedTraffic traffic = new NumberedTraffic()) {
                for (int i = 0; i < 6; i++) {
                    traffic.publish("writer-" + i, 1 + i % 2, cluster.portsFrom(i % 3));
                }
                traffic.awaitProgress(300);
                awaitNewRows(traffic, webhook);

                long killed = System.nanoTime();
                cluster.node(0).kill();
                awaitNewRows(traffic, webhook);
                long failoverMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killed);
                cluster.restart(0);

                database.stop();
                webhook.stop();
                traffic.awaitProgress(200);
                cluster.node(1).kill();
                traffic.awaitProgress(200);
                database.start();
                webhook.start();
                traffic.finishAndVerify(500);

                verify(traffic, database, webhook);
                System.out.printf("sinks failed over in %d ms%n", failoverMillis);
                assertThat(failoverMillis).as("failover").isLessThan(FAILOVER_MILLIS_MAX);
            }
        } finally {
            database.end();
        }
    }

    private static List<String> settings(DatabaseServer database, Webhook webhook) {
        return List.of(
                "sinks.table.type=sql",
                "sinks.table.sql=" + RULE,
                "sinks.table.url=" + database.url(),
                "sinks.table.user-name=covey",
                "sinks.table.password=secret",
                "sinks.table.statement=INSERT INTO orders (p) VALUES (${p})",
                "sinks.table.retry-max=1s",
                "sinks.hook.sql=" + RULE,
                "sinks.hook.url=" + webhook.url(),
                "sinks.hook.format=ndjson",
                "sinks.hook.retry-max=1s");
    }

    /** Waits until the webhook has, of every publisher, a message that was not sent before this call. */
    private static void awaitNewRows(NumberedTraffic traffic, Webhook webhook) throws InterruptedException {
        List<String> wanted = traffic.publishers().stream()
                .map(each -> "{\"p\":\"" + each.clientId + " "
                        + (each.acknowledged().length() + NumberedPublisher.WINDOW) + "\"}")
                .toList();
        Waiting.until("new rows arrive", () -> webhook.lines().containsAll(wanted));
    }

    private static void verify(NumberedTraffic traffic, DatabaseServer database, Webhook webhook)
            throws InterruptedException {
        Waiting.untilDone("both targets have everything", () -> {
            List<String> rows =
                    database.query("SELECT p FROM orders ORDER BY id").lines().toList();
            List<String> posted = webhook.lines().stream()
                    .map(line -> line.substring("{\"p\":\"".length(), line.length() - "\"}".length()))
                    .toList();
            for (NumberedPublisher publisher : traffic.publishers()) {
                verify(publisher, rows, publisher.qos == 2);
                verify(publisher, posted, false);
            }
            System.out.printf(
                    "%d acknowledged, %d rows, %d posted%n", traffic.acknowledged(), rows.size(), posted.size());
        });
    }

    public static void verify(NumberedPublisher publisher, List<String> payloads, boolean once) {
        String prefix = publisher.clientId + " ";
        List<Integer> numbers = payloads.stream()
                .filter(payload -> payload.startsWith(prefix))
                .map(payload -> Integer.valueOf(payload.substring(prefix.length())))
                .toList();
        BitSet missing = publisher.acknowledged();
        numbers.forEach(missing::clear);
        assertThat(missing.cardinality()).as("lost of " + prefix).isZero();
        assertThat(numbers.stream().distinct().toList())
                .as("order of " + prefix)
                .isSorted();
        if (once) {
            assertThat(numbers).as("rows of " + prefix).doesNotHaveDuplicates();
        }
    }
}
