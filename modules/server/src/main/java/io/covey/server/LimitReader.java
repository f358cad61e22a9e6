package io.covey.server;

import io.covey.bucket.BucketLimits;
import io.covey.bucket.QueueOverflow;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.connection.ClientIdPatterns;
import io.covey.connection.SessionSettings;
import io.covey.protocol.TopicFilters;
import io.covey.wire.ClientLimits;
import io.covey.wire.ConnectionGate;
import java.util.List;
import java.util.Locale;

/** Reads from the configuration what sessions, connections, clients and buckets may take. A running node takes changes of the first three. */
final class LimitReader {
    private static final long MIB = 1 << 20;

    private LimitReader() {}

    private static List<String> automaticFilters(Configuration configuration) {
        String key = "mqtt.auto-subscribe";
        List<String> filters = configuration.list(key);
        for (String filter : filters) {
            if (!TopicFilters.isValid(filter)) {
                throw new ConfigurationException(key + ": '" + filter + "' (from " + configuration.source(key)
                        + ") is not allowed; it takes a list of topic filters, such as +/p2p/%c");
            }
        }
        return filters;
    }

    static SessionSettings session(Configuration configuration) {
        return new SessionSettings(
                new SessionSettings.Times(
                        configuration.integer("mqtt.connect-timeout"), configuration.integer("mqtt.keep-alive-max")),
                new SessionSettings.Expiry(
                        configuration.number("mqtt.session.expiry.max"),
                        configuration.number("mqtt.session.expiry.default-when-absent"),
                        configuration.number("mqtt.message-expiry.max")),
                new SessionSettings.Packets(
                        configuration.integer("mqtt.max-packet-size"),
                        configuration.integer("mqtt.client-id-length"),
                        configuration.integer("mqtt.topic-length"),
                        configuration.integer("mqtt.topic-levels"),
                        configuration.isOn("mqtt.check-payload-format")),
                new SessionSettings.TopicAliases(
                        configuration.integer("mqtt.topic-alias-maximum"),
                        configuration.integer("mqtt.topic-aliases-out"),
                        configuration.integer("mqtt.topic-alias-length")),
                new SessionSettings.InFlight(
                        configuration.integer("mqtt.receive-maximum"),
                        configuration.integer("mqtt.max-inflight"),
                        configuration.integer("mqtt.pending-publishes"),
                        configuration.number("mqtt.pending-publish-bytes")),
                refusedBeyond(configuration),
                new SessionSettings.Queue(
                        configuration.integer("mqtt.queue.transient-messages"),
                        queueBytes(configuration, "mqtt.queue.transient-bytes"),
                        queueBytes(configuration, "mqtt.queue.unread-bytes"),
                        overflow(configuration.text("mqtt.queue.overflow"))),
                configuration.integer("mqtt.subscriptions-per-client"),
                new ClientIdPatterns(configuration.list("mqtt.retain-as-published-clients")),
                automaticFilters(configuration),
                new SessionSettings.Information(
                        configuration.text("mqtt.response-information"), configuration.text("mqtt.server-reference")));
    }

    /** Returns the limit of a connection's queue. The default grows with the packet size, so that it holds the same number of the largest messages. */
    private static long queueBytes(Configuration configuration, String key) {
        long packetMib = (configuration.number("mqtt.max-packet-size") + MIB - 1) / MIB;
        return configuration.number(key) * ("default".equals(configuration.source(key)) ? packetMib : 1);
    }

    static ConnectionGate.Limits connections(Configuration configuration) {
        return new ConnectionGate.Limits(
                orUnlimited(configuration.integer("mqtt.connections")),
                orUnlimited(configuration.integer("mqtt.connection-rate")),
                configuration.integer("mqtt.half-open-connections"),
                outputLimit(configuration),
                inputLimit(configuration),
                configuration.integer("mqtt.send-timeout"),
                largePublishLimit(configuration));
    }

    static ClientLimits clients(Configuration configuration) {
        return new ClientLimits(
                orUnlimited(configuration.integer("mqtt.address.connections")),
                orUnlimited(configuration.integer("mqtt.address.connection-rate")),
                orUnlimited(configuration.integer("mqtt.address.failed-log-ins")),
                configuration.integer("mqtt.address.wait"),
                orUnlimited(configuration.integer("mqtt.client.message-rate")),
                orUnlimited(configuration.integer("mqtt.client.byte-rate")),
                tooFast(configuration));
    }

    private static ClientLimits.TooFast tooFast(Configuration configuration) {
        return ClientLimits.TooFast.valueOf(
                configuration.text("mqtt.client.too-fast").toUpperCase(Locale.ROOT));
    }

    /** What the broker refuses by itself; the wire holds clients to the same limits in other ways. */
    private static SessionSettings.Rate refusedBeyond(Configuration configuration) {
        return tooFast(configuration) == ClientLimits.TooFast.REFUSE
                ? new SessionSettings.Rate(
                        configuration.integer("mqtt.client.message-rate"),
                        configuration.integer("mqtt.client.byte-rate"))
                : SessionSettings.Rate.UNLIMITED;
    }

    /** The bound for output, which is in direct memory, beside what clients send. */
    static long outputLimit(Configuration configuration) {
        long configured = configuration.number("mqtt.output-bytes");
        return configured > 0
                ? configured
                : Math.min(Runtime.getRuntime().maxMemory() / 4, MemoryLayout.buffersBytesMax() / 2);
    }

    private static long inputLimit(Configuration configuration) {
        long configured = configuration.number("mqtt.input-bytes");
        return configured > 0 ? configured : MemoryLayout.buffersBytesMax() / 4;
    }

    private static long largePublishLimit(Configuration configuration) {
        long configured = configuration.number("mqtt.large-publish-bytes");
        return configured > 0 ? configured : Runtime.getRuntime().maxMemory() / 16;
    }

    private static int orUnlimited(int limit) {
        return limit == 0 ? Integer.MAX_VALUE : limit;
    }

    static BucketLimits buckets(Configuration configuration, int partitions) {
        return new BucketLimits(
                configuration.integer("mqtt.queue.messages"),
                configuration.number("mqtt.queue.bytes"),
                overflow(configuration.text("mqtt.queue.overflow")),
                configuration.number("mqtt.bucket.bytes"),
                (int) share(configuration.number("mqtt.sessions"), partitions, Integer.MAX_VALUE),
                (int) share(configuration.number("mqtt.retained.messages"), partitions, Integer.MAX_VALUE),
                share(configuration.number("mqtt.retained.bytes"), partitions, Long.MAX_VALUE),
                BucketLimits.DEFAULT.handedAheadMin());
    }

    private static QueueOverflow overflow(String name) {
        return QueueOverflow.valueOf(name.replace('-', '_').toUpperCase(Locale.ROOT));
    }

    /** The part of a cluster's limit that one partition may use, rounded up. A limit of 0 means no limit. */
    private static long share(long limit, int partitions, long unlimited) {
        return limit == 0 ? unlimited : (limit + partitions - 1) / partitions;
    }

    /** The memory for all buckets of this node. */
    static long bucketMemory(Configuration configuration) {
        long configured = configuration.number("mqtt.memory-limit");
        return configured > 0 ? configured : Runtime.getRuntime().maxMemory() / 2;
    }
}
