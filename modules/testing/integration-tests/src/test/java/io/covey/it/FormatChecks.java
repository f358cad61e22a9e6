package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Checks the format version during an {@link Upgrade}. Commands and nodes run the build that it has selected. */
final class FormatChecks {
    private final ClusterProcesses cluster;

    FormatChecks(ClusterProcesses cluster) {
        this.cluster = cluster;
    }

    /** Returns the version in the first node's data directory. */
    int version() throws IOException {
        return versionOf(0);
    }

    private int versionOf(int node) throws IOException {
        String head =
                Files.readAllLines(cluster.data(node).resolve("covey.node")).get(0);
        return Integer.parseInt(head.substring(head.indexOf(' ') + 1));
    }

    /** Waits until every node has had this version for longer than a raise takes. */
    void awaitVersion(int expected) {
        Waiting.atMost(Duration.ofSeconds(30)).during(Duration.ofSeconds(2)).untilAsserted(() -> {
            for (int node = 0; node < cluster.size(); node++) {
                assertThat(versionOf(node))
                        .as("format version of node %d", node + 1)
                        .isEqualTo(expected);
            }
        });
    }

    Path backUp() throws IOException, InterruptedException {
        Path file = NodeProcess.newData("backup").resolve("covey.backup");
        CoveyCommand.runAsProcess(
                0,
                "",
                List.of(
                        "backup",
                        "--to=" + file,
                        "--management=http://127.0.0.1:" + cluster.node(0).managementPort()));
        return file;
    }

    static void restore(Path file) throws IOException, InterruptedException {
        List<String> command =
                List.of("restore", "--from=" + file, "--data=" + NodeProcess.newData("restored"), "--node=restored");
        assertThat(CoveyCommand.runAsProcess(0, "", command)).containsPattern("restored [1-9]\\d* sessions");
    }

    /** Starts the first node, which must exit with this error. */
    void assertRejected(String error) throws IOException, InterruptedException {
        cluster.launch(0);
        assertThat(cluster.node(0).awaitEnd()).as("exit status").isEqualTo(2);
        assertThat(cluster.node(0).log()).contains(error);
    }

    /** Like {@link #assertRejected}, but only the other nodes know the version. */
    void assertRejectedWithEmptyDisk(String error) throws IOException, InterruptedException {
        Path kept = Files.move(cluster.data(0), NodeProcess.newData("kept").resolve("data"));
        assertRejected(error);
        cluster.replaceDisk(0);
        Files.move(kept, cluster.data(0));
    }
}
