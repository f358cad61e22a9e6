package io.covey.it.soak;

import io.covey.it.ClusterProcesses;
import io.covey.it.CoveyCommand;
import io.covey.it.RoamingClient;
import io.covey.it.SmallVolume;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** What operators do to the disks, settings and stored data in a soak run. */
@NullMarked
final class SoakAdminActions {
    private SoakAdminActions() {}

    /** Fills a volume beyond its reserve. Publishers must be rejected, and all queues must drain before space is freed. */
    static void fillDisk(SoakSite site) throws Exception {
        SmallVolume volume = site.cluster.volume(site.drawNode());
        long freeBytes = (long) site.random.nextInt(16, 50) << 20;
        long rejections = site.ledger.rejections();
        site.diskFull = true;
        // Consumers and compactions may free space before the node has noticed.
        site.tasks.await("publishers are rejected", () -> {
            volume.fill(freeBytes);
            return site.ledger.rejections() > rejections;
        });
        site.clients.setPaused(true);
        SoakClientActions.returnTogether(site);
        site.tasks.await(
                "the queues drain on a full disk",
                () -> site.ledger.outstanding(receiver -> !receiver.name().equals(SoakWorkload.BRIDGE_IN)
                                && !receiver.feature().equals(SoakSource.NAME))
                        == 0);
        volume.deleteFiller();
        site.diskFull = false;
        site.clients.setPaused(false);
    }

    /** Overrides limits with values that the workload stays within, and restarts a sink's workers. */
    static void changeSettings(SoakSite site) throws InterruptedException {
        site.cluster.configure("mqtt.max-inflight", Integer.toString(site.random.nextInt(16, 512)));
        site.cluster.configure("sinks.table.batch-size", Integer.toString(site.random.nextInt(10, 2_000)));
        site.cluster.configure("mqtt.queue.messages", "10000000");
        site.cluster.configure("storage.max-size", site.options.volumeMib * 55 / 100 + "MiB");
        site.cluster.configure("sinks.hook.paused", "true");
        site.sleepBetween(500, 2_000);
        site.cluster.reset("sinks.hook.paused");
        site.cluster.reset("storage.max-size");
        site.cluster.reset("mqtt.queue.messages");
    }

    /** Denies one consumer its topic until a node reports a drop. */
    static void changeAcl(SoakSite site) throws InterruptedException {
        String restricted = SoakWorkload.RESTRICTED;
        site.tasks.await(
                "the consumer has subscribed",
                () -> site.clients.consumers.stream()
                        .anyMatch(consumer -> consumer.clientId.equals(restricted) && consumer.isSubscribed()));
        long drops = site.ledger.reportedDrops("not_authorized");
        site.ledger.setDenied(restricted, true);
        site.cluster.configure("access.rules", "deny subscribe " + restricted + "; " + SoakSite.OPEN_ACL);
        site.tasks.await("the ACL denies a delivery", () -> site.ledger.reportedDrops("not_authorized") > drops);
        site.cluster.configure("access.rules", SoakSite.OPEN_ACL);
        site.ledger.setDenied(restricted, false);
    }

    /** Changes the rules of the stored user, which applies them to all of its connected clients. */
    static void changeUser(SoakSite site) {
        site.cluster.storeUser(SoakClients.USER, "deny publish unused/" + site.random.nextInt(1_000_000));
    }

    /** Takes a backup under load, loses all nodes and disks, and restores the cluster as docs/guides/operate/backup.md describes. */
    static void backUpAndRestore(SoakSite site) throws IOException, InterruptedException {
        // The remote broker is not restored, so no guarantee covers a message that crosses the bridge meanwhile.
        site.clients.bridged.forEach(publisher -> publisher.setPaused(true));
        site.tasks.await(
                "the bridge is idle",
                () -> site.clients.bridged.stream().allMatch(SoakPublisher::isIdle)
                        && site.ledger.outstanding(
                                        receiver -> receiver.feature().equals(SoakWorkload.BRIDGE))
                                == 0);

        // Neither is Kafka, whose committed offsets would be ahead of the backup.
        site.clients.setBackendPaused(true);
        site.tasks.await("the source is idle", site.clients::isSourceIdle);
        Path file = site.directory.resolve("soak.backup");
        String url = "http://127.0.0.1:" + site.cluster.node(site.drawNode()).managementPort();
        List<BitSet> checkpoint = site.ledger.checkpoint();
        site.log("  "
                + CoveyCommand.runAsProcess(0, "", List.of("backup", "--management", url, "--to", file.toString()))
                        .strip());

        site.ledger.setOutage(true);
        List<Integer> nodes = site.cluster.runningNodes();
        site.cluster.kill(nodes);
        for (int node : nodes) {
            site.cluster.processes().replaceDisk(node);
        }
        site.tasks.await(
                "all clients are disconnected",
                () -> site.clients.local.stream().noneMatch(RoamingClient::isConnected));
        site.clients.consumers.forEach(SoakConsumer::forgetInFlight);
        site.clients.publishers.forEach(SoakPublisher::forgetSession);
        site.ledger.restore(checkpoint);

        restore(site, file);
        site.clients.bridged.forEach(publisher -> publisher.setPaused(false));
        site.clients.setBackendPaused(false);
    }

    private static void restore(SoakSite site, Path file) throws IOException, InterruptedException {
        ClusterProcesses processes = site.cluster.processes();
        CoveyCommand.runAsProcess(
                0,
                "",
                List.of(
                        "restore",
                        "--from=" + file,
                        "--data=" + processes.data(0),
                        "--node=" + SoakCluster.name(0),
                        "--cluster=" + processes.name()));
        site.cluster.launch(List.of(0));
        site.tasks.await(
                "the restored node waits for the others",
                () -> site.cluster.node(0).get("/health/ready").contains("the cluster is not formed yet"));
        site.cluster.launch(site.cluster.initialNodes().subList(1, site.options.nodes));
    }
}
