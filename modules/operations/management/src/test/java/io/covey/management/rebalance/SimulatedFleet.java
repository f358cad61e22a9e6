package io.covey.management.rebalance;

import io.covey.api.RebalanceApi.RebalanceRun;
import io.covey.api.RebalanceApi.RebalanceStatus;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntUnaryOperator;
import java.util.stream.LongStream;

/** Nodes with a {@link Rebalancer} each, and clients behind a load balancer, in virtual time. */
final class SimulatedFleet {
    final List<FleetNode> nodes = new ArrayList<>();

    /** Maps the index of the node that closed a connection to the one that the client reconnects to. */
    IntUnaryOperator loadBalancer;

    int reconnectSeconds = 1;
    int nodesDown;
    int closed;
    int closedPerSecondMax;
    private final boolean automatic;
    private final Map<Long, List<Integer>> reconnects = new HashMap<>();
    private long second;

    SimulatedFleet(boolean automatic, long seed, int... connections) {
        this.automatic = automatic;
        Random random = new Random(seed);
        loadBalancer = from -> random.nextInt(nodes.size());
        Arrays.stream(connections).forEach(this::add);
    }

    void add(int connections) {
        nodes.add(new FleetNode(nodes.size(), connections));
    }

    void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            second++;
            reconnects.getOrDefault(second, List.of()).forEach(node -> nodes.get(node).connections++);
            int before = closed;
            nodes.forEach(node -> node.rebalancer.tick());
            closedPerSecondMax = Math.max(closedPerSecondMax, closed - before);
        }
    }

    /** Starts a rebalance at a node. Returns its state, or why it was rejected. */
    String start(int node) {
        List<String> results = new ArrayList<>();
        nodes.get(node)
                .rebalancer
                .start(
                        null,
                        status ->
                                results.add(Objects.requireNonNull(status.run()).state()),
                        results::add);
        return results.get(0);
    }

    RebalanceStatus status() {
        List<RebalanceStatus> results = new ArrayList<>();
        nodes.get(0).rebalancer.status(results::add);
        return results.get(0);
    }

    RebalanceRun run() {
        return Objects.requireNonNull(status().run());
    }

    final class FleetNode implements Participant {
        final Rebalancer rebalancer;
        int connections;
        boolean ready = true;
        boolean silent;

        /** Whether responses omit the node's rebalance, as if they had been sent just before it started. */
        boolean hidesRun;

        private final int index;

        FleetNode(int index, int connections) {
            this.index = index;
            this.connections = connections;
            this.rebalancer = new Rebalancer(this, automatic, 200);
        }

        @Override
        public String name() {
            return "n" + index;
        }

        @Override
        public List<Long> members() {
            return LongStream.range(0, nodes.size()).boxed().toList();
        }

        @Override
        public boolean isOldest() {
            return index == 0;
        }

        @Override
        public int nodesDown() {
            return nodesDown;
        }

        @Override
        public boolean isReady() {
            return ready;
        }

        @Override
        public int connections() {
            return connections;
        }

        @Override
        public long clusterMillis() {
            return second * 1_000;
        }

        @Override
        public void shed(int count, long startedAtMillis, IntConsumer done) {
            connections -= count;
            closed += count;
            for (int i = 0; i < count; i++) {
                reconnects
                        .computeIfAbsent(second + reconnectSeconds, at -> new ArrayList<>())
                        .add(loadBalancer.applyAsInt(index));
            }
            done.accept(count);
        }

        @Override
        public void broadcast(Rebalancer.Request request, Consumer<ClusterReport> done) {
            ClusterReport result = new ClusterReport(new ArrayList<>(), new ArrayList<>());
            for (FleetNode node : nodes) {
                if (node.silent) {
                    result.silent().add(node.name());
                } else {
                    node.rebalancer.handle(
                            request,
                            reply -> result.nodes()
                                    .add(
                                            node.hidesRun
                                                    ? new ClusterReport.NodeReport(
                                                            reply.node(),
                                                            reply.ready(),
                                                            reply.connections(),
                                                            reply.closed(),
                                                            null)
                                                    : reply));
                }
            }
            done.accept(result);
        }
    }
}
