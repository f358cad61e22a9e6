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
 * Builds the status messages about this node ({@code $SYS/broker/}) and the cluster ({@code $SYS/cluster/}). The topic
 * names match Mosquitto's. Only one thread at a time may call {@link #messages}.
 */
public final class SystemStatus {
    private static final long MILLIS_PER_SECOND = 1_000;

    /** The array index of the bit mask of connected bridges, which follows the statistics. */
    private static final int BRIDGES = ClusterStatistic.values().length;

    private final BrokerMetrics metrics;
    private final TopicTree broker = new TopicTree("$SYS/broker/");
    private final TopicTree cluster = new TopicTree("$SYS/cluster/");

    /** The state of the topics under one prefix: the load averages and the peak connection count. */
    private static final class TopicTree {
        private final String root;
        private final Map<ClusterStatistic, LoadAverage> loads = new EnumMap<>(ClusterStatistic.class);
        private long lastMillis;
        private long connectedMax;

        TopicTree(String root) {
            this.root = root;
        }
    }

    /** @param metrics the source of the values */
    public SystemStatus(BrokerMetrics metrics) {
        this.metrics = metrics;
    }

    /** Returns this node's statistics, from which the cluster totals are computed. Thread-safe. */
    public long[] statistics() {
        long[] values = new long[ClusterStatistic.values().length + 1];
        for (ClusterStatistic statistic : ClusterStatistic.values()) {
            values[statistic.ordinal()] = statistic.of(metrics.meters());
        }
        values[BRIDGES] = metrics.connectedBridges();
        return values;
    }

    /**
     * Builds the messages for all topics.
     *
     * @param members the statistics of each cluster member, this node first
     * @param uptimeMillis this node's uptime, from a monotonic clock
     * @param clusterMillis the current cluster time, used as the publish time
     */
    public List<Message> messages(List<long[]> members, long uptimeMillis, long clusterMillis) {
        List<Message> messages = new ArrayList<>();
        TopicTree own = broker;
        addMessage(own.root + "version", "covey version " + BuildInfo.running().version(), clusterMillis, messages);
        addMessage(own.root + "uptime", uptimeMillis / MILLIS_PER_SECOND + " seconds", clusterMillis, messages);
        Runtime runtime = Runtime.getRuntime();
        addMessage(own.root + "heap/current", runtime.totalMemory() - runtime.freeMemory(), clusterMillis, messages);
        addMessage(own.root + "heap/maximum", runtime.maxMemory(), clusterMillis, messages);
        addMessage(own, members.get(0), uptimeMillis, clusterMillis, messages);
        addMessage(cluster.root + "nodes", members.size(), clusterMillis, messages);
        addMessage(cluster, sum(members), uptimeMillis, clusterMillis, messages);
        addBridgeStates(members, clusterMillis, messages);
        return messages;
    }

    /**
     * Adds a state message for each bridge, as Mosquitto does: 1 if the bridge is connected on any node, otherwise 0.
     */
    private void addBridgeStates(List<long[]> members, long clusterMillis, List<Message> to) {
        long connected = 0;
        for (long[] values : members) {
            connected |= values.length > BRIDGES ? values[BRIDGES] : 0;
        }
        List<String> names = metrics.bridgeNames();
        for (int i = 0; i < names.size(); i++) {
            addMessage(broker.root + "connection/" + names.get(i) + "/state", connected >>> i & 1, clusterMillis, to);
            String topic = metrics.bridgeStateTopics().get(names.get(i));
            if (topic != null) {
                addMessage(topic, connected >>> i & 1, clusterMillis, to);
            }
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

    private static void addMessage(
            TopicTree tree, long[] values, long uptimeMillis, long clusterMillis, List<Message> to) {
        long elapsedMillis = uptimeMillis - tree.lastMillis;
        tree.lastMillis = uptimeMillis;
        tree.connectedMax = Math.max(tree.connectedMax, values[ClusterStatistic.CLIENTS_CONNECTED.ordinal()]);
        addMessage(tree.root + "clients/maximum", tree.connectedMax, clusterMillis, to);
        for (ClusterStatistic statistic : ClusterStatistic.values()) {
            long value = values[statistic.ordinal()];
            statistic.topics().forEach(topic -> addMessage(tree.root + topic, value, clusterMillis, to));
            if (statistic.load().isEmpty()) {
                continue;
            }
            LoadAverage load = tree.loads.computeIfAbsent(statistic, first -> new LoadAverage(value));
            load.next(value, elapsedMillis);
            for (int i = 0; i < LoadAverage.averages(); i++) {
                String topic = tree.root + "load/" + statistic.load() + "/" + LoadAverage.minutes(i) + "min";
                addMessage(topic, String.format(Locale.ROOT, "%.2f", load.perMinute(i)), clusterMillis, to);
            }
        }
    }

    private static void addMessage(String topic, long value, long clusterMillis, List<Message> to) {
        addMessage(topic, Long.toString(value), clusterMillis, to);
    }

    private static void addMessage(String topic, String value, long clusterMillis, List<Message> to) {
        byte[] payload = value.getBytes(StandardCharsets.UTF_8);
        to.add(new Message(topic, payload, QoS.AT_MOST_ONCE, true, Properties.EMPTY, clusterMillis, Message.NEVER));
    }
}
