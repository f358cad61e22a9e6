package io.covey.it;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Where nodes have a secret, what one of them has compared gets a client in at the others. To see it, the only thread that compares passwords has more to do than
 * a client can wait for: whoever gets in all the same was not compared.
 */
@Timeout(300)
@Tag("faults")
class SharedPasswordsTest {
    /** Each takes half a second or more, and a client waits 9 s at most. */
    private static final int COMPARISONS = 40;

    /** By then nodes have mostly told each other, and the first try succeeds. */
    private static final long NEWS_MILLIS = 3_000;

    private static final String SLOW_HASH = "$2b$14$" + "a".repeat(53);

    @Test
    void clientsOfANodeThatEndsGetInElsewhereWithoutAComparison(@TempDir Path directory) throws Exception {
        Path users = NamedClient.passwords(directory.resolve("users"), "ann");
        Files.writeString(users, Files.readString(users) + "slow:" + SLOW_HASH + "\n");
        List<String> settings = List.of(
                "auth.password-file=" + users, "auth.password-threads=1", "cluster.secret=a secret of this test");
        try (ClusterProcesses cluster = ClusterProcesses.start(3, settings)) {
            try (Probe first = cluster.probe(0, Mqtt.V311)) {
                first.accepted(connect(first, "ann", NamedClient.PASSWORD));
            }
            Probe.elapse(NEWS_MILLIS);
            Waiting.untilDone("another node knows her", () -> getInWithoutComparison(cluster, 1));
            cluster.node(0).kill();
            getInWithoutComparison(cluster, 1);

            cluster.restart(0);
            Probe.elapse(NEWS_MILLIS);
            Waiting.untilDone("the node that came back knows her", () -> getInWithoutComparison(cluster, 0));
        }
    }

    private static void getInWithoutComparison(ClusterProcesses cluster, int node) throws IOException {
        try (Probe clients = cluster.probe(node, Mqtt.V311)) {
            for (int i = 0; i < COMPARISONS; i++) {
                clients.send(connect(clients, "slow", "wrong"));
            }
            clients.accepted(connect(clients, "ann", NamedClient.PASSWORD));
        }
    }

    private static ConnectBytes connect(Probe clients, String user, String password) {
        return clients.connect(user).userName(Bytes.utf8(user)).password(Bytes.utf8(password));
    }
}
