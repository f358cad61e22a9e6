package io.covey.cli;

import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.covey.server.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code covey class-archive}: starts a node, runs a short client workload and exits. The launcher makes the JVM write
 * the loaded classes to a class data sharing (CDS) archive, which halves later startup times. The node runs in cluster
 * mode, so that the cluster classes are loaded too.
 *
 * <p>The archive also holds method profiles, which let the JIT compiler start earlier. The training
 * run uses several nodes and kills some of them, because failover code would otherwise run cold during a real
 * failure.
 */
@Command(
        name = "class-archive",
        description = "Creates a class data sharing (CDS) archive in lib/, which halves the startup time.")
final class ClassArchiveCommand implements Runnable {
    private static final String TCP_PORT = "listeners.tcp.port";
    private static final int PORTS = 4;
    private static final long POLL_MILLIS = 20;

    /** How long the workload runs after startup. Long enough to include the node's periodic readiness probe. */
    private static final long WORKLOAD_MILLIS = 5_000;

    /** How long the workload runs after another node was killed. */
    private static final long TAKEOVER_MILLIS = 3_000;

    /** Together these load the classes of most commands. */
    private static final List<String> COMMANDS =
            List.of("health", "status", "clients", "explain a", "publish a b", "retained", "configuration", "groups");

    /** The minimum memory for a three-node training run. With less, the nodes would starve other processes. */
    private static final int MEBIBYTES_FOR_THREE = 2_048;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description =
                    "number of nodes in the training run, 1 or 3; 3 also trains failover (default: 3 with at least 2 GiB of memory, otherwise 1)")
    int nodes = Integer.getInteger("covey.memory", 0) >= MEBIBYTES_FOR_THREE ? 3 : 1;

    @Override
    public void run() {
        if (nodes != 1 && nodes != 3) {
            throw new ConfigurationException("--nodes: '" + nodes + "' is not allowed; expected 1 or 3");
        }
        try {
            Path data = Files.createTempDirectory("covey-class-archive");
            List<Map<String, String>> all = settings(data);
            WarmUpNodes others = new WarmUpNodes(data, all.subList(1, nodes));
            ServerProcess process = new ServerProcess(ConfigurationLoader.load(all.get(0), "covey class-archive"));
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                process.stop();
                others.close();
                delete(data);
                Runtime.getRuntime().halt(process.hasStarted() ? 0 : 1);
            }));
            if (others.count() > 0) {
                others.start(0);
                // The first node to start is the oldest member, whose failure causes the most failover work.
                others.awaitPort(0, "cluster.port");
                others.start(1);
            }
            Thread end = new Thread(() -> trainAndExit(process, others, all), "covey-end");
            end.setDaemon(true);
            end.start();
            process.run();
        } catch (IOException failure) {
            throw new ConfigurationException("cannot start the training node for the class archive: " + failure);
        } catch (InterruptedException sooner) {
            Thread.currentThread().interrupt();
        }
    }

    private List<Map<String, String>> settings(Path data) throws IOException {
        int[] ports = freePorts(nodes * PORTS);
        List<String> members = new ArrayList<>();
        for (int node = 0; node < nodes; node++) {
            members.add("127.0.0.1:" + ports[node * PORTS]);
        }
        List<Map<String, String>> all = new ArrayList<>();
        for (int node = 0; node < nodes; node++) {
            int first = node * PORTS;
            all.add(Map.ofEntries(
                    Map.entry("node.name", "archive" + node),
                    Map.entry("storage.directory", data.resolve("node" + node).toString()),
                    Map.entry("cluster.enabled", "true"),
                    Map.entry("cluster.name", "class-archive-" + ports[0]),
                    Map.entry("cluster.host", "127.0.0.1"),
                    Map.entry("cluster.port", String.valueOf(ports[first])),
                    Map.entry("cluster.event-bus-port", String.valueOf(ports[first + 1])),
                    Map.entry("cluster.members", String.join(",", members)),
                    Map.entry("cluster.backup-count", nodes == 1 ? "0" : "1"),
                    Map.entry(TCP_PORT, String.valueOf(ports[first + 2])),
                    Map.entry("management.port", String.valueOf(ports[first + 3]))));
        }
        return all;
    }

    private static int[] freePorts(int count) throws IOException {
        int[] ports = new int[count];
        ServerSocket[] taken = new ServerSocket[count];
        for (int i = 0; i < count; i++) {
            taken[i] = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
            ports[i] = taken[i].getLocalPort();
        }
        for (ServerSocket socket : taken) {
            socket.close();
        }
        return ports;
    }

    private static void trainAndExit(ServerProcess process, WarmUpNodes others, List<Map<String, String>> all) {
        try {
            for (int node = 0; node < others.count(); node++) {
                others.awaitPort(node, TCP_PORT); // wait for them first, because this node cannot start without them
            }
            while (!process.hasStarted()) {
                Thread.sleep(POLL_MILLIS);
            }
            int port = port(all.get(0));
            new WarmUp(port, port(all.get(all.size() - 1))).run(WORKLOAD_MILLIS);
            for (String command : COMMANDS) {
                String[] arguments = (command + " --management http://localhost:"
                                + all.get(0).get("management.port"))
                        .split(" ");
                Main.commandLine(arguments).execute(arguments);
            }
            for (int node = 0; node < others.count(); node++) {
                others.kill(node);
                int survivor = others.count() - node;
                new WarmUp(port, port(all.get(survivor))).run(TAKEOVER_MILLIS);
                others.start(node);
                others.awaitPort(node, TCP_PORT);
            }
        } catch (InterruptedException sooner) {
            Thread.currentThread().interrupt();
        } catch (IOException failure) {
            System.err.println("covey: the training workload for the class archive failed: " + failure);
        }
        System.exit(0);
    }

    private static int port(Map<String, String> settings) {
        return Integer.parseInt(settings.get(TCP_PORT));
    }

    private static void delete(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            List<Path> deepestFirst = files.sorted(Comparator.reverseOrder()).toList();
            for (Path file : deepestFirst) {
                Files.delete(file);
            }
        } catch (IOException failure) {
            System.err.println("covey: cannot delete the temporary directory " + directory + ": " + failure);
        }
    }
}
