package io.covey.observability;

import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Makes the messages that a node publishes about itself below {@code $SYS/broker/} and about the cluster below {@code $SYS/cluster/}. The topics have
 * Mosquitto's names. Only one thread at a time may ask for messages.
 */
public final class SystemStatus {
    private static final long MILLIS_PER_SECOND = 1_000;

    /** The place of the connected bridges, one bit each, behind the figures. */
    private static final int BRIDGES = ClusterStatistic.values().length;

    private final BrokerMetrics metrics;
    private final Tree broker = new Tree("$SYS/broker/");
    private final Tree cluster = new Tree("$SYS/cluster/");

    /** The topics below one prefix, with the averages that must be remembered between two calls. */
    private static final class Tree {
        private final String root;
        private final Map<ClusterStatistic, LoadAverage> loads = new EnumMap<>(ClusterStatistic.class);
        private long lastMillis;
        private long connectedMax;

        Tree(String root) {
            this.root = root;
        }
    }

    /** @param metrics the metrics from which the values come */
    public SystemStatus(BrokerMetrics metrics) {
        this.metrics = metrics;
    }

    /** The counts of this node, for the sums of the cluster. Any thread may ask. */
    public long[] figures() {
        long[] values = new long[ClusterStatistic.values().length + 1];
        for (ClusterStatistic figure : ClusterStatistic.values()) {
            values[figure.ordinal()] = figure.of(metrics.meters());
        }
        values[BRIDGES] = metrics.connectedBridges();
        return values;
    }

    /**
     * Makes the messages for all topics.
     *
     * @param members the counts of each member of the cluster, this node first
     * @param uptimeMillis for how long this node runs, by a clock that never goes back
     * @param clusterMillis the cluster's time, as the time of publication
     */
    public List<Message> messages(List<long[]> members, long uptimeMillis, long clusterMillis) {
        List<Message> messages = new ArrayList<>();
        Tree own = broker;
        tell(own.root + "version", "covey version " + BuildInfo.running().version(), clusterMillis, messages);
        tell(own.root + "uptime", uptimeMillis / MILLIS_PER_SECOND + " seconds", clusterMillis, messages);
        Runtime runtime = Runtime.getRuntime();
        tell(own.root + "heap/current", runtime.totalMemory() - runtime.freeMemory(), clusterMillis, messages);
        tell(own.root + "heap/maximum", runtime.maxMemory(), clusterMillis, messages);
        tell(own, members.get(0), uptimeMillis, clusterMillis, messages);
        tell(cluster.root + "nodes", members.size(), clusterMillis, messages);
        tell(cluster, sum(members), uptimeMillis, clusterMillis, messages);
        tellBridges(members, clusterMillis, messages);
        return messages;
    }

    /** Tells of each bridge whether a node of the cluster has it connected, as Mosquitto does. */
    private void tellBridges(List<long[]> members, long clusterMillis, List<Message> to) {
        long connected = 0;
        for (long[] values : members) {
            connected |= values.length > BRIDGES ? values[BRIDGES] : 0;
        }
        List<String> names = metrics.bridgeNames();
        for (int i = 0; i < names.size(); i++) {
            tell(broker.root + "connection/" + names.get(i) + "/state", connected >>> i & 1, clusterMillis, to);
        }
    }

    private static long[] sum(List<long[]> members) {
        long[] sum = new long[ClusterStatistic.values().length];
        for (long[] values : members) {
            for (int i = 0; i < Math.min(sum.length, values.length); i++) {
                sum[i] += values[i];
            }
        }
        return sum;
    }

    private static void tell(Tree tree, long[] values, long uptimeMillis, long clusterMillis, List<Message> to) {
        long elapsedMillis = uptimeMillis - tree.lastMillis;
        tree.lastMillis = uptimeMillis;
        tree.connectedMax = Math.max(tree.connectedMax, values[ClusterStatistic.CLIENTS_CONNECTED.ordinal()]);
        tell(tree.root + "clients/maximum", tree.connectedMax, clusterMillis, to);
        for (ClusterStatistic figure : ClusterStatistic.values()) {
            long value = values[figure.ordinal()];
            figure.topics().forEach(topic -> tell(tree.root + topic, value, clusterMillis, to));
            if (figure.load().isEmpty()) {
                continue;
            }
            LoadAverage load = tree.loads.computeIfAbsent(figure, first -> new LoadAverage(value));
            load.next(value, elapsedMillis);
            for (int i = 0; i < LoadAverage.averages(); i++) {
                String topic = tree.root + "load/" + figure.load() + "/" + LoadAverage.minutes(i) + "min";
                tell(topic, String.format(Locale.ROOT, "%.2f", load.perMinute(i)), clusterMillis, to);
            }
        }
    }

    private static void tell(String topic, long value, long clusterMillis, List<Message> to) {
        tell(topic, Long.toString(value), clusterMillis, to);
    }

    private static void tell(String topic, String value, long clusterMillis, List<Message> to) {
        byte[] payload = value.getBytes(StandardCharsets.UTF_8);
        to.add(new Message(topic, payload, QoS.AT_MOST_ONCE, true, Properties.EMPTY, clusterMillis, Message.NEVER));
    }
}
