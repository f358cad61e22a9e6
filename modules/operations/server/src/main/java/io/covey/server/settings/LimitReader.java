package io.covey.server.settings;

import io.covey.broker.spi.LastSeenSettings;
import io.covey.broker.spi.SharedPolicies;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.SharedStrategy;
import io.covey.config.ClusterKeys;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.DelayedPublishKeys;
import io.covey.config.Key;
import io.covey.config.MemoryLimits;
import io.covey.config.MqttKeys;
import io.covey.config.SharedSubscriptionKeys;
import io.covey.config.StorageKeys;
import io.covey.connection.settings.ClientIdPatterns;
import io.covey.connection.settings.DelayedSettings;
import io.covey.connection.settings.SessionSettings;
import io.covey.local.QueueVolume;
import io.covey.local.SpillSettings;
import io.covey.protocol.topic.TopicFilters;
import io.covey.storage.chunk.ChunkStore;
import io.covey.wire.channel.ConnectionGate;
import io.covey.wire.settings.ClientLimits;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Reads the limits for sessions, connections, clients and buckets from the configuration. {@code ActiveLimits} applies
 * the reloadable ones to a running node.
 */
public final class LimitReader {
    private static final long MIB = 1 << 20;

    // The default limits of a transient queue with a policy that drops. The size is per MiB of the packet size.
    private static final int DROPPING_QUEUE_MESSAGES = 10_000;
    private static final long DROPPING_QUEUE_BYTES = 8 * MIB;

    private LimitReader() {}

    private static List<String> automaticFilters(Configuration configuration) {
        Key<List<String>> key = MqttKeys.AUTO_SUBSCRIBE;
        List<String> filters = configuration.get(key);
        for (String filter : filters) {
            if (!TopicFilters.isValid(filter)) {
                throw new ConfigurationException(key + ": '" + filter + "' (from " + configuration.source(key)
                        + ") is not allowed; expected a list of topic filters, such as +/p2p/%c");
            }
        }
        return filters;
    }

    static SharedPolicies sharedPolicies(Configuration configuration) {
        Map<String, SharedStrategy> byName = new HashMap<>();
        for (String entry : configuration.get(SharedSubscriptionKeys.GROUPS)) {
            int equals = entry.lastIndexOf('=');
            String name = entry.substring(0, Math.max(0, equals)).strip();
            String strategy =
                    entry.substring(equals + 1).strip().toLowerCase(Locale.ROOT).replace('_', '-');
            if (!name.matches("[^/+#]+")
                    || !SharedSubscriptionKeys.STRATEGIES.contains(strategy)
                    || byName.put(name, strategy(strategy)) != null) {
                throw configuration.notAllowed(
                        SharedSubscriptionKeys.GROUPS,
                        entry,
                        "NAME=STRATEGY once per group, with one of "
                                + String.join(", ", SharedSubscriptionKeys.STRATEGIES));
            }
        }
        return new SharedPolicies(
                strategy(configuration.get(SharedSubscriptionKeys.STRATEGY)),
                byName,
                (int) configuration.get(SharedSubscriptionKeys.STALL_TIMEOUT).toMillis(),
                configuration.get(SharedSubscriptionKeys.SPREAD_AFTER),
                configuration.get(SharedSubscriptionKeys.MAX_INFLIGHT));
    }

    static SharedStrategy strategy(String name) {
        return SharedStrategy.valueOf(name.replace('-', '_').toUpperCase(Locale.ROOT));
    }

    public static SessionSettings session(Configuration configuration) {
        return new SessionSettings(
                new SessionSettings.Timeouts(
                        configuration.seconds(MqttKeys.CONNECT_TIMEOUT),
                        configuration.seconds(MqttKeys.KEEP_ALIVE_MAX)),
                new SessionSettings.Expiry(
                        configuration.get(MqttKeys.SESSION_EXPIRY_MAX).toSeconds(),
                        configuration
                                .get(MqttKeys.SESSION_EXPIRY_DEFAULT_WHEN_ABSENT)
                                .toSeconds(),
                        configuration.get(MqttKeys.MESSAGE_EXPIRY_MAX).toSeconds()),
                new SessionSettings.PacketLimits(
                        /* bytesMax= */ configuration.get(MqttKeys.MAX_PACKET_SIZE),
                        /* clientIdBytesMax= */ configuration.get(MqttKeys.CLIENT_ID_LENGTH),
                        /* topicBytesMax= */ configuration.get(MqttKeys.TOPIC_LENGTH),
                        /* topicLevelsMax= */ configuration.get(MqttKeys.TOPIC_LEVELS),
                        /* payloadFormatChecked= */ configuration.get(MqttKeys.CHECK_PAYLOAD_FORMAT)),
                new SessionSettings.TopicAliases(
                        /* fromClientMax= */ configuration.get(MqttKeys.TOPIC_ALIAS_MAXIMUM),
                        /* toClientMax= */ configuration.get(MqttKeys.TOPIC_ALIASES_OUT),
                        /* charactersMax= */ configuration.get(MqttKeys.TOPIC_ALIAS_LENGTH)),
                new SessionSettings.InFlight(
                        /* receiveMaximum= */ configuration.get(MqttKeys.RECEIVE_MAXIMUM),
                        /* toClientOfV3Max= */ configuration.get(MqttKeys.MAX_INFLIGHT),
                        /* growsForV3= */ !configuration.isSet(MqttKeys.MAX_INFLIGHT),
                        /* pendingMax= */ configuration.get(MqttKeys.PENDING_PUBLISHES),
                        /* pendingBytesMax= */ configuration.get(MqttKeys.PENDING_PUBLISH_BYTES)),
                rejectionRate(configuration),
                connectionQueues(configuration),
                configuration.get(MqttKeys.SUBSCRIPTIONS_PER_CLIENT),
                new ClientIdPatterns(configuration.get(MqttKeys.RETAIN_AS_PUBLISHED_CLIENTS)),
                new ClientIdPatterns(configuration.get(MqttKeys.COPY_PER_SUBSCRIPTION_CLIENTS)),
                automaticFilters(configuration),
                new SessionSettings.ServerInformation(
                        configuration.get(MqttKeys.RESPONSE_INFORMATION), configuration.get(MqttKeys.SERVER_REFERENCE)),
                new SessionSettings.Extensions(
                        configuration.get(MqttKeys.QUEUE_QOS0),
                        configuration.get(MqttKeys.SPARKPLUG_AWARE),
                        delayed(configuration),
                        topicFilters(configuration, MqttKeys.RECEIPT_TOPICS),
                        topicFilters(configuration, MqttKeys.SENDER_PROPERTY_TOPICS)));
    }

    static LastSeenSettings lastSeen(Configuration configuration) {
        long bytes = configuration.get(MqttKeys.LAST_SEEN_BYTES);
        return new LastSeenSettings(
                configuration.get(MqttKeys.LAST_SEEN),
                configuration.get(MqttKeys.LAST_SEEN_RETENTION).toMillis(),
                bytes > 0 ? bytes : Runtime.getRuntime().maxMemory() / 32);
    }

    private static List<String> topicFilters(Configuration configuration, Key<List<String>> key) {
        for (String filter : configuration.get(key)) {
            if (!TopicFilters.isValidFilter(filter)
                    || filter.matches("\\$(SYS|events|sparkplug|share|queue|delayed)(/.*)?")) {
                throw configuration.notAllowed(
                        key, filter, "a Topic Filter outside $SYS, $events, $sparkplug, $share, $queue and $delayed");
            }
        }
        return configuration.get(key);
    }

    private static DelayedSettings delayed(Configuration configuration) {
        return new DelayedSettings(
                configuration.get(DelayedPublishKeys.ENABLED),
                configuration.get(DelayedPublishKeys.PARTITION_MESSAGES));
    }

    /**
     * Returns the limits of a connection's queues. Default sizes grow with the packet size, so that they
     * hold the same number of the largest messages.
     */
    private static SessionSettings.QueueSettings connectionQueues(Configuration configuration) {
        QueueOverflow overflow = overflow(configuration.get(MqttKeys.QUEUE_OVERFLOW));
        boolean drops = overflow != QueueOverflow.REFUSE;
        long packetMib = (configuration.get(MqttKeys.MAX_PACKET_SIZE) + MIB - 1) / MIB;
        int defaultMessages = drops ? DROPPING_QUEUE_MESSAGES : Integer.MAX_VALUE;
        long defaultBytes = drops ? DROPPING_QUEUE_BYTES * packetMib : Long.MAX_VALUE;
        int messages = configuration.get(MqttKeys.QUEUE_TRANSIENT_MESSAGES);
        long bytes = configuration.get(MqttKeys.QUEUE_TRANSIENT_BYTES);
        long unreadBytes = configuration.get(MqttKeys.QUEUE_UNREAD_BYTES);
        return new SessionSettings.QueueSettings(
                messages > 0 ? messages : defaultMessages,
                bytes > 0 ? bytes : defaultBytes,
                configuration.isSet(MqttKeys.QUEUE_UNREAD_BYTES) ? unreadBytes : unreadBytes * packetMib,
                overflow);
    }

    public static ConnectionGate.Limits connections(Configuration configuration) {
        return ConnectionGate.Limits.builder()
                .connectionsMax(orUnlimited(configuration.get(MqttKeys.CONNECTIONS)))
                .perSecondMax(orUnlimited(configuration.get(MqttKeys.CONNECTION_RATE)))
                .halfOpenMax(configuration.get(MqttKeys.HALF_OPEN_CONNECTIONS))
                .acceptTimeoutSeconds(
                        (int) configuration.get(MqttKeys.ADMISSION_TIMEOUT).toSeconds())
                .outputBytesMax(outputLimit(configuration))
                .inputBytesMax(inputLimit(configuration))
                .sendTimeoutSeconds(configuration.seconds(MqttKeys.SEND_TIMEOUT))
                .publishBytesMax(largePublishLimit(configuration))
                .build();
    }

    public static ClientLimits clients(Configuration configuration) {
        return ClientLimits.builder()
                .addressConnectionsMax(orUnlimited(configuration.get(MqttKeys.ADDRESS_CONNECTIONS)))
                .addressPerSecondMax(orUnlimited(configuration.get(MqttKeys.ADDRESS_CONNECTION_RATE)))
                .addressFailuresMax(orUnlimited(configuration.get(MqttKeys.ADDRESS_FAILED_AUTHENTICATIONS)))
                .addressWaitSecondsMax(configuration.seconds(MqttKeys.ADDRESS_WAIT))
                .messagesPerSecond(orUnlimited(configuration.get(MqttKeys.CLIENT_MESSAGE_RATE)))
                .bytesPerSecond(orUnlimited(configuration.get(MqttKeys.CLIENT_BYTE_RATE)))
                .tooFast(tooFast(configuration))
                .build();
    }

    private static ClientLimits.RateLimitAction tooFast(Configuration configuration) {
        return ClientLimits.RateLimitAction.valueOf(
                configuration.get(MqttKeys.CLIENT_TOO_FAST).toUpperCase(Locale.ROOT));
    }

    /**
     * Returns the rate limit for the action {@code refuse}, which the session enforces. The network layer enforces the
     * other actions.
     */
    private static SessionSettings.RateLimit rejectionRate(Configuration configuration) {
        return tooFast(configuration) == ClientLimits.RateLimitAction.REFUSE
                ? new SessionSettings.RateLimit(
                        configuration.get(MqttKeys.CLIENT_MESSAGE_RATE), configuration.get(MqttKeys.CLIENT_BYTE_RATE))
                : SessionSettings.RateLimit.UNLIMITED;
    }

    /** Returns the limit for buffered output, which shares direct memory with buffered input. */
    static long outputLimit(Configuration configuration) {
        long configured = configuration.get(MqttKeys.OUTPUT_BYTES);
        return configured > 0
                ? configured
                : Math.min(Runtime.getRuntime().maxMemory() / 4, MemoryLayout.buffersBytesMax() / 2);
    }

    /** Returns the ceiling for messages that wait for slow consumers: half of an explicit output limit. */
    static long unreadLimit(Configuration configuration) {
        long configured = configuration.get(MqttKeys.OUTPUT_BYTES);
        return configured > 0 ? configured / 2 : Long.MAX_VALUE;
    }

    private static long inputLimit(Configuration configuration) {
        long configured = configuration.get(MqttKeys.INPUT_BYTES);
        return configured > 0 ? configured : MemoryLayout.buffersBytesMax() / 4;
    }

    private static long largePublishLimit(Configuration configuration) {
        long configured = configuration.get(MqttKeys.LARGE_PUBLISH_BYTES);
        return configured > 0 ? configured : Runtime.getRuntime().maxMemory() / 16;
    }

    private static int orUnlimited(int limit) {
        return limit == 0 ? Integer.MAX_VALUE : limit;
    }

    static BucketLimits buckets(Configuration configuration, int partitions) {
        BucketLimits fixed = BucketLimits.builder()
                .bucketBytesMax(MemoryLimits.bucketBytes(configuration))
                .sessionsMax((int) share(configuration.get(MqttKeys.SESSIONS), partitions, Integer.MAX_VALUE))
                .retainedMessagesMax(
                        (int) share(configuration.get(MqttKeys.RETAINED_MESSAGES), partitions, Integer.MAX_VALUE))
                .retainedBytesMax(share(configuration.get(MqttKeys.RETAINED_BYTES), partitions, Long.MAX_VALUE))
                .build();
        return withQueueLimits(fixed, configuration, spills(configuration));
    }

    /** Replaces the queue limits, which are the reloadable part of a bucket's limits. */
    public static BucketLimits withQueueLimits(BucketLimits limits, Configuration configuration, boolean spills) {
        int messages = configuration.get(MqttKeys.QUEUE_MESSAGES);
        long bytes = configuration.get(MqttKeys.QUEUE_BYTES);
        // In memory, one queue without a limit would fill its whole partition.
        BucketLimits unset = spills ? limits.withoutDrops() : BucketLimits.DEFAULT;
        return limits.withQueues(
                messages > 0 ? messages : unset.queueMessagesMax(),
                bytes > 0 ? bytes : unset.queueBytesMax(),
                overflow(configuration.get(MqttKeys.QUEUE_OVERFLOW)));
    }

    /** Returns whether a full disk or memory evicts queued messages. An explicit {@code refuse} for queues forbids that. */
    public static boolean evicts(Configuration configuration) {
        return configuration.get(MqttKeys.MEMORY_OVERFLOW).equals("drop-longest-absent")
                && !(configuration.isSet(MqttKeys.QUEUE_OVERFLOW)
                        && configuration.get(MqttKeys.QUEUE_OVERFLOW).equals("refuse"));
    }

    static QueueOverflow overflow(String name) {
        return QueueOverflow.valueOf(name.replace('-', '_').toUpperCase(Locale.ROOT));
    }

    /** Returns one partition's share of a cluster-wide limit, rounded up. A limit of 0 means no limit. */
    private static long share(long limit, int partitions, long unlimited) {
        return limit == 0 ? unlimited : (limit + partitions - 1) / partitions;
    }

    /** Returns whether the configuration and the platform let queues move to disk. */
    public static boolean spills(Configuration configuration) {
        return StorageKeys.spills(configuration) && ChunkStore.isSupported();
    }

    public static SpillSettings spill(Configuration configuration) {
        int replicas = configuration.get(ClusterKeys.ENABLED) ? ClusterReader.backupCount(configuration) + 1 : 1;
        return SpillSettings.builder()
                .enabled(spills(configuration))
                .diskBytesMax(configuration.get(StorageKeys.MAX_SIZE))
                .copyBytesPerSecond(configuration.get(StorageKeys.COPY_RATE))
                .salvage(configuration.get(StorageKeys.RECOVERY).equals("salvage"))
                .build()
                .withCopyDelay(configuration.get(StorageKeys.COPY_DELAY))
                .withVolume(QueueVolume.of(
                        Path.of(configuration.get(StorageKeys.DIRECTORY)), configuration.get(StorageKeys.RESERVE)))
                .withMemory(
                        MemoryLimits.nodeBytes(configuration),
                        MemoryLimits.bucketBytes(configuration),
                        replicas,
                        configuration.get(MqttKeys.MAX_PACKET_SIZE));
    }
}
