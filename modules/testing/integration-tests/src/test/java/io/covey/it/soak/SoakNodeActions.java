package io.covey.it.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.NodeMetrics;
import io.covey.it.NodeProcess;
import io.covey.it.cluster.NodeFaults;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** What happens to the nodes in a soak run, by plan or by accident. */
@NullMarked
final class SoakNodeActions {
    private SoakNodeActions() {}

    static int majority(SoakSite site) {
        return site.cluster.runningNodes().size() / 2 + 1;
    }

    static void restart(SoakSite site) throws IOException, InterruptedException {
        int node = site.drawNode();
        site.cluster.stop(node);
        site.sleepBetween(1_000, 5_000);
        site.cluster.launch(List.of(node));
    }

    static void kill(SoakSite site, int count) throws IOException, InterruptedException {
        List<Integer> nodes = site.drawNodes(count);
        site.ledger.setOutage(count > site.options.toleratedFailures());
        site.cluster.kill(nodes);
        for (int node : nodes) {
            site.sleepBetween(0, 4_000 / count);
            site.cluster.launch(List.of(node));
        }
    }

    /** Cuts the power of some nodes, and half of the time kills another one at the same moment. */
    static void cutPower(SoakSite site, int count) throws IOException, InterruptedException {
        int failing = Math.min(
                count + site.random.nextInt(2), site.cluster.runningNodes().size());
        List<Integer> nodes = site.drawNodes(failing);
        site.ledger.setOutage(failing > site.options.toleratedFailures());
        site.cluster.kill(nodes);
        for (int node : nodes.subList(0, count)) {
            site.devices.get(node).cutPower();
        }
        for (int node : nodes.subList(0, count)) {
            site.devices.get(node).reboot();
        }
        for (int node : nodes) {
            site.cluster.launch(List.of(node));
            site.sleepBetween(0, 4_000 / failing);
        }
    }

    /** Kills a node, and again while it starts or copies its replicas. */
    static void killTwice(SoakSite site) throws IOException, InterruptedException {
        List<Integer> node = site.drawNodes(1);
        site.cluster.kill(node);
        site.cluster.launch(node);
        site.sleepBetween(1_000, 9_000);
        site.cluster.kill(node);
        site.cluster.launch(node);
    }

    /** Kills the node that runs the bridge, and the remote broker once another node has taken the bridge over. */
    static void killBridge(SoakSite site) throws IOException, InterruptedException {
        List<Integer> runner = awaitBridge(site);
        site.log("  " + SoakCluster.name(runner.get(0)));
        site.cluster.kill(runner);
        awaitBridge(site);
        site.sleepBetween(500, 1_500);
        site.killRemote();
        site.restartRemote();
        site.cluster.launch(runner);
    }

    static List<Integer> awaitBridge(SoakSite site) throws InterruptedException {
        List<Integer> runner = new ArrayList<>();
        site.tasks.await(
                "a node runs the bridge",
                () -> runner.addAll(site.cluster.runningNodes().stream()
                        .filter(node -> NodeMetrics.of(site.cluster.node(node)).sum("covey_bridge_connected") == 1)
                        .limit(1)
                        .toList()));
        return runner;
    }

    /** Stalls a node for about its lease, or until the others have removed it. */
    static void freeze(SoakSite site) throws IOException, InterruptedException {
        int least = site.random.nextBoolean() ? 500 : 25_000;
        suspend(site, site.drawNodes(1), site.random.nextInt(least, least + 6_500));
    }

    static void freezeMajority(SoakSite site) throws IOException, InterruptedException {
        site.ledger.setOutage(true);
        suspend(site, site.drawNodes(majority(site)), site.random.nextInt(2_000, 20_000));
    }

    /** Stalls one node after another, each for less than its lease. */
    static void freezeInTurn(SoakSite site) throws IOException, InterruptedException {
        for (int node : site.drawNodes(site.cluster.runningNodes().size())) {
            suspend(site, List.of(node), site.random.nextInt(500, 4_500));
        }
    }

    private static void suspend(SoakSite site, List<Integer> nodes, int millis)
            throws IOException, InterruptedException {
        for (int node : nodes) {
            site.cluster.node(node).freeze();
        }
        TimeUnit.MILLISECONDS.sleep(millis);
        for (int node : nodes) {
            site.cluster.node(node).thaw();
        }
    }

    /** Adds a node with an empty disk. If the spare node already runs, drains one first. */
    static void add(SoakSite site) throws Exception {
        if (site.cluster.spareNodes().isEmpty()) {
            drain(site);
            site.cluster.awaitHealthy();
        }
        site.cluster.launch(site.cluster.spareNodes());
    }

    /** Removes a node and deletes its disk. If the cluster has its initial size, adds one first. */
    static void drain(SoakSite site) throws Exception {
        if (!site.cluster.spareNodes().isEmpty()) {
            add(site);
            site.cluster.awaitHealthy();
        }
        int index = site.drawNode();
        NodeProcess node = site.cluster.node(index);
        double use = site.cluster.diskLimitUse();
        String result = requestDrain(site, node);
        // Publishers continue while consumers are offline, so the backlog can outgrow the remaining nodes.
        if (result.contains("the replicas do not fit") && use > SoakClientActions.backlogTarget(site)) {
            site.log("  the drain was rejected, so the consumers return: " + result.strip());
            SoakClientActions.returnTogether(site);
            site.tasks.await(
                    "the backlog has shrunk",
                    () -> site.cluster.diskLimitUse() < SoakClientActions.backlogTarget(site) / 2);
            result = requestDrain(site, node);
        }
        assertThat(result).contains("\"drained\"");
        site.cluster.stop(index);
        site.cluster.processes().replaceDisk(index);
    }

    private static String requestDrain(SoakSite site, NodeProcess node) throws InterruptedException {
        assertThat(node.post("/api/v1/node/drain?deadline=120")).contains("\"draining\"");
        site.tasks.await("the drain ends", () -> !node.get("/api/v1/node/drain").contains("\"draining\""));
        return node.get("/api/v1/node/drain");
    }

    /** Kills a node, and starts a replacement with an empty disk. */
    static void replace(SoakSite site) throws IOException, InterruptedException {
        int node = site.drawNode();
        site.cluster.kill(List.of(node));
        site.cluster.processes().replaceDisk(node);
        site.sleepBetween(0, 5_000);
        site.cluster.launch(List.of(node));
    }

    /** Degrades a node for longer than the ledger lets a consumer wait. */
    static void degrade(SoakSite site) throws InterruptedException {
        List<Integer> nodes = site.drawNodes(2);
        // A full volume has its own action, because the backlog may not fit on the other nodes.
        List<NodeFaults.Fault> faults = Stream.of(NodeFaults.Fault.values())
                .filter(each -> each != NodeFaults.Fault.DISK_FULL)
                .toList();
        NodeFaults.Fault fault = faults.get(site.random.nextInt(faults.size()));
        site.log("  " + fault + " on the first");
        site.faults.degrade(nodes.get(0), fault, nodes.get(1));
        site.sleepBetween(35_000, 45_000);
        site.faults.heal();
    }

    /** Leaves a node down while the others copy its backlog, which must not fill them. */
    static void killForAMinute(SoakSite site) throws IOException, InterruptedException {
        List<Integer> node = site.drawNodes(1);
        site.cluster.kill(node);
        for (int second = 0; second < 60; second++) {
            site.tasks.sleep(1_000);
            if (site.cluster.sum("covey_storage_full") > 0) {
                site.ledger.violation("the failover has filled a node");
            }
        }
        site.cluster.launch(node);
    }
}
