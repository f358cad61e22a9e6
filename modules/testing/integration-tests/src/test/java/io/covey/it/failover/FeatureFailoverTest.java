package io.covey.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.ClusterProcesses;
import io.covey.it.CoveyCommand;
import io.covey.it.NodeProcess;
import io.covey.it.sink.KafkaServer;
import io.covey.testkit.LoopbackPorts;
import io.covey.testkit.Timed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills nodes of one cluster under the load of each feature [durable before ack, exactly once, message ordering]. The
 * features of a test share its kill. A feature with a time bound runs first, and beside no other steady load.
 */
@NullMarked
@Tag("faults")
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class FeatureFailoverTest {
    private static final int KILLED_STATUS = 128 + 9;

    private static int[] remotePorts;
    private static List<List<String>> plugins;
    private static ClusterProcesses cluster;

    private final FailoverSite site = new FailoverSite(cluster);

    @TempDir
    Path directory;

    @BeforeAll
    static void start(@TempDir Path pluginDirectory) throws Exception {
        remotePorts = LoopbackPorts.free(2);
        plugins = PluginFailover.install(pluginDirectory);
        cluster = ClusterProcesses.start(3, index -> {
            List<String> settings = new ArrayList<>(plugins.get(index));
            settings.addAll(BridgeFailover.settings(remotePorts[0]));
            settings.addAll(TenantFailover.TENANCY);
            settings.add("access.open-events=true"); // a plugin authenticates the clients
            return settings;
        });
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @BeforeEach
    void restartKilledNode() throws Exception {
        for (int i = 0; i < cluster.size(); i++) {
            if (!cluster.node(i).isAlive()) {
                assertThat(cluster.node(i).awaitEnd()).as("exit status").isEqualTo(KILLED_STATUS);
                cluster.restart(i);
            }
        }
        cluster.awaitCopied();
    }

    @AfterEach
    void close() {
        site.close();
    }

    @Test
    @Timed
    @Order(1)
    void bridgeAndClientEvents() throws Exception {
        BridgeFailover bridge = new BridgeFailover(site, remotePorts);
        site.prepare(bridge, new ClientEventsFailover(site));
        site.kill(bridge.runner());
        site.verify();
    }

    @Test
    @Timed
    @Order(2)
    void sinksAndDelayedMessages() throws Exception {
        SinkFailover sinks = new SinkFailover(site, directory);
        site.prepare(sinks, new RecallFailover(site), new DelayedPublishFailover(site, directory.resolve("backup")));
        site.kill(sinks.runner());
        site.verify();
    }

    @Test
    @Order(3)
    void kafkaPluginAndSinkBacklog() throws Exception {
        SinkBacklogFailover backlog = new SinkBacklogFailover(site, directory);
        KafkaServer kafka = site.keep(new KafkaServer(Files.createDirectory(directory.resolve("kafka"))));
        // The plugin comes last, because its final check brings the victim back.
        site.prepare(
                new KafkaSinkFailover(site, kafka),
                new KafkaSourceFailover(site, kafka),
                backlog,
                new PluginFailover(site, plugins, directory.resolve("rows")));
        site.kill(site.busiestNode(KafkaSinkFailover.TRANSACTIONAL, PluginFailover.SINK));
        site.verify();
    }

    /** Runs last, because it leaves 100,000 sessions in the cluster. */
    @Test
    @Order(4)
    void preparedSessionsTenantAndDeclaredGroup() throws Exception {
        PreparedSessionsFailover sessions = new PreparedSessionsFailover(site);
        TenantFailover tenant = new TenantFailover(site, 0);
        DeclaredGroupFailover group = new DeclaredGroupFailover(site);
        RewindFailover rewind = new RewindFailover(site);
        LastSeenFailover seen = new LastSeenFailover(site);
        site.prepare(seen, sessions, tenant, group, rewind);
        cluster.awaitCopied();
        site.kill(0);
        String backup = directory.resolve("backup").toString();
        String management = "http://127.0.0.1:" + site.node(1).managementPort();
        CoveyCommand.run(0, "", List.of("backup", "--to", backup, "--management", management));
        site.verify();

        NodeProcess restored = restoreToAnotherPartitionCount(backup);
        FailoverSite.run(sessions, "after the restore", () -> sessions.verifyRestored(restored));
        FailoverSite.run(seen, "after the restore", () -> seen.verifyRestored(restored));
        FailoverSite.run(tenant, "after the restore", () -> tenant.verifyRestored(restored));
        FailoverSite.run(rewind, "after the restore", () -> rewind.verifyRestored(restored));
        FailoverSite.run(group, "after the restore", () -> group.verifyRestored(restored));
    }

    private NodeProcess restoreToAnotherPartitionCount(String backup) throws Exception {
        Path data = NodeProcess.newData("restored");
        CoveyCommand.run(
                0, "", List.of("restore", "--from=" + backup, "--data=" + data, "--node=restored", "--partitions=47"));
        int[] ports = LoopbackPorts.free(2);
        List<String> settings = new ArrayList<>(TenantFailover.TENANCY);
        settings.addAll(List.of("auth.allow-anonymous=true", "cluster.partitions=47"));
        NodeProcess restored = NodeProcess.start("restored", ports[0], ports[1], data, settings);
        site.onClose(restored::kill);
        restored.awaitReady();
        return restored;
    }
}
