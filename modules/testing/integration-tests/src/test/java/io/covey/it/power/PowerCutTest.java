package io.covey.it.power;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ClusterProcesses;
import io.covey.it.NodeProcess;
import io.covey.it.NumberedBacklog;
import io.covey.it.NumberedTraffic;
import io.covey.it.Waiting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Power cuts on a real file system lose no acknowledged message [durable before ack, exactly once]. */
@NullMarked
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@BesideOthers
@Tag("faults")
class PowerCutTest {
    /** What each publisher has had acknowledged before each cut. */
    private static final int EACH = 200;

    /** With this interval, a cut always finds unsynced writes. */
    private static final String RARE_SYNCS = "storage.sync-interval=600s";

    /** With three, a partition always has a replica on the third node, so its recovery does not wait. */
    private static final String TWO_REPLICAS = "cluster.backup-count=1";

    @RegisterExtension
    final PoweredNodes nodes = new PoweredNodes();

    @Test
    void aCutDiscardsExactlyTheUnsyncedWrites() throws Exception {
        LoopVolume.require();
        LoopVolume volume = LoopVolume.create(NodeProcess.newData("volume"), 64);
        try {
            Path file = volume.path().resolve("file");
            Files.writeString(file, "synced", StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
            Files.writeString(file, " and cached", StandardOpenOption.APPEND);

            volume.cutPower();
            volume.reboot();

            assertThat(file).hasContent("synced");
        } finally {
            volume.delete();
        }
    }

    @Test
    void byDefaultAStandaloneNodeLosesNothing() throws Exception {
        ClusterProcesses node = nodes.start(1, RARE_SYNCS);
        try (NumberedTraffic traffic = new NumberedTraffic()) {
            traffic.begin(node);
            for (int cut = 0; cut < 3; cut++) {
                traffic.awaitProgress(EACH);
                nodes.failAndRestart(List.of(0), List.of());
            }
            traffic.awaitProgress(EACH);
            traffic.finishAndVerify(4 * EACH);
        }
    }

    @Test
    void withOsAStandaloneNodeWarnsAfterACut() throws Exception {
        ClusterProcesses node = nodes.start(1, "storage.durability=os");
        nodes.failAndRestart(List.of(), List.of(0));
        assertThat(node.node(0).log()).doesNotContain("may be missing");

        nodes.failAndRestart(List.of(0), List.of());

        assertThat(node.node(0).log()).contains("the last writes may be missing after a power loss");
    }

    @Test
    void byDefaultAClusterLosesNothing() throws Exception {
        ClusterProcesses cluster = nodes.start(3, RARE_SYNCS);
        try (NumberedTraffic traffic = new NumberedTraffic()) {
            traffic.subscribe("reader", cluster.portsFrom(0));
            traffic.publish("writer-qos1", 1, cluster.portsFrom(1));
            traffic.publish("writer-qos2", 2, cluster.portsFrom(2));
            for (List<Integer> cut : List.of(List.of(0), List.of(1, 2), List.of(2, 0, 1))) {
                traffic.awaitProgress(EACH);
                nodes.failAndRestart(cut, List.of());
                cluster.awaitCopied();
            }

            traffic.awaitProgress(EACH);
            nodes.fail(List.of(0), List.of(1));
            cluster.restart(0);
            traffic.awaitProgress(EACH); // a synced disk is complete, so nothing waits for the killed node
            cluster.restart(1);

            traffic.awaitProgress(EACH);
            traffic.finishAndVerify(6 * EACH);
        }
    }

    @Test
    void withOsAClusterLosesNothingWhileOneReplicaKeepsItsPower() throws Exception {
        ClusterProcesses cluster = nodes.start(3, "storage.durability=os", RARE_SYNCS);
        try (NumberedTraffic traffic = new NumberedTraffic()) {
            traffic.subscribe("reader", cluster.portsFrom(0));
            traffic.publish("writer-qos1", 1, cluster.portsFrom(1));
            traffic.publish("writer-qos2", 2, cluster.portsFrom(2));
            traffic.awaitProgress(EACH);
            nodes.failAndRestart(List.of(2), List.of());
            awaitLog(cluster.node(2), "replicated again after this node's power loss");

            traffic.awaitProgress(EACH);
            nodes.failAndRestart(List.of(1), List.of(0, 2));
            awaitLog(cluster.node(1), "replicated again after this node's power loss");

            traffic.awaitProgress(EACH);
            traffic.finishAndVerify(3 * EACH);
        }
    }

    @Test
    void withOsRecoveryWaitsForTheKilledNodeThatHasTheMessages() throws Exception {
        ClusterProcesses cluster = nodes.start(3, "storage.durability=os", RARE_SYNCS, TWO_REPLICAS);
        cluster.awaitCopied();
        List<NumberedBacklog> backlogs = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            backlogs.add(NumberedBacklog.create(cluster.node(2), "meter-" + i));
        }
        for (NumberedBacklog backlog : backlogs) {
            backlog.publishMessages(cluster.node(2), 2);
        }

        nodes.fail(List.of(0), List.of(1));
        cluster.launch(0);
        awaitLog(cluster.node(0), "may be missing after a power loss");
        cluster.node(0).kill(); // the next start is in the same boot
        cluster.launch(0);
        awaitWaitForSecondNode(cluster);
        cluster.restart(1);

        for (NumberedBacklog backlog : backlogs) {
            backlog.consumeAll(cluster.node(1));
        }
        assertThat(cluster.data(1).resolve("quarantine")).doesNotExist();
    }

    @Test
    void withOsOnAnotherNodeADiskWithFsyncIsIncompleteToo() throws Exception {
        ClusterProcesses cluster = nodes.start(3, RARE_SYNCS, TWO_REPLICAS);
        cluster.node(1).terminate();
        cluster.configure(node -> node == 1 ? List.of("storage.durability=os") : List.of());
        cluster.restart(1);
        cluster.awaitCopied();

        nodes.fail(List.of(0), List.of(1));
        cluster.launch(0);

        awaitWaitForSecondNode(cluster);
    }

    @Test
    void removingTheAwaitedNodeEndsTheWait() throws Exception {
        ClusterProcesses cluster = nodes.start(3, "storage.durability=os", TWO_REPLICAS);
        cluster.awaitCopied();
        nodes.fail(List.of(0), List.of(1));
        awaitLog(cluster.node(2), "lost quorum");
        cluster.launch(0);
        awaitWaitForSecondNode(cluster);
        // The verdict can name the node before the restarted one has voted.
        Waiting.until(
                "the lease is held",
                () -> cluster.node(2).conditions().get("lease").met());

        assertThat(removeSecondNode(cluster)).contains("now recover without it");

        Waiting.untilDone(
                "the node is removed",
                () -> assertThat(removeSecondNode(cluster))
                        .doesNotContain("cannot remove")
                        .containsPattern(": *2\\b"));
        assertThat(cluster.node(2).get("/api/v1/nodes")).doesNotContain("node_awaited");
    }

    private static String removeSecondNode(ClusterProcesses cluster) {
        return cluster.node(2).delete("/api/v1/nodes/node2?confirmDead=true");
    }

    private static void awaitWaitForSecondNode(ClusterProcesses cluster) throws InterruptedException {
        Waiting.untilDone(
                "the health verdict names the node",
                () -> assertThat(cluster.node(2).get("/api/v1/nodes"))
                        .contains("recovery waits for node2: it may have acknowledged messages that node1 lost"));
    }

    private static void awaitLog(NodeProcess node, String text) throws InterruptedException {
        Waiting.untilDone("the log has: " + text, () -> assertThat(node.log()).contains(text));
    }
}
