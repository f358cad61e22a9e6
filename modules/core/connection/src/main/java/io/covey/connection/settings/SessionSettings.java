package io.covey.connection.settings;

import io.covey.bucket.model.QueueOverflow;
import java.util.List;

/**
 * The configuration of connections and their sessions. Sizes are in bytes, times in seconds.
 *
 * @param publishRateLimit the publish rate above which the messages of an MQTT 5.0 client are rejected
 * @param subscriptionsMax the maximum number of subscriptions per session; 0 for no limit
 * @param retainAsPublished the clients whose deliveries keep the publisher's RETAIN flag, like Retain As Published in
 *     MQTT 5.0
 * @param copyPerSubscription the MQTT 5.0 clients that get one copy of a message for each matching subscription
 * @param automaticFilters Topic Filters to which each client is subscribed when it connects; {@code %c} is replaced by
 *     the client id
 */
public record SessionSettings(
        Timeouts times,
        Expiry expiry,
        PacketLimits packets,
        TopicAliases topicAliases,
        InFlight inFlight,
        RateLimit publishRateLimit,
        QueueSettings queue,
        int subscriptionsMax,
        ClientIdPatterns retainAsPublished,
        ClientIdPatterns copyPerSubscription,
        List<String> automaticFilters,
        ServerInformation information,
        Extensions extensions) {

    /**
     * The inactivity timeouts of a connection.
     *
     * @param connectSecondsMax the time within which a new connection must send CONNECT
     * @param keepAliveSecondsMax overrides a Keep Alive of 0, and a longer one of an MQTT 5.0 client; 0 for no limit
     */
    public record Timeouts(int connectSecondsMax, int keepAliveSecondsMax) {
        public Timeouts {
            checkRange("connectSecondsMax", connectSecondsMax, 1, TWO_BYTES_MAX);
            checkRange("keepAliveSecondsMax", keepAliveSecondsMax, 0, TWO_BYTES_MAX);
        }
    }

    /**
     * The expiry limits of sessions and messages.
     *
     * @param sessionSecondsMax the maximum Session Expiry Interval; 0xFFFFFFFF for no limit
     * @param sessionSecondsDefault the interval for MQTT 5.0 clients that send Clean Start 0 without one; the
     *     specification's value is 0
     * @param messageSecondsMax the maximum Message Expiry Interval, also applied to messages without one; 0xFFFFFFFF
     *     for no limit
     */
    public record Expiry(long sessionSecondsMax, long sessionSecondsDefault, long messageSecondsMax) {
        public Expiry {
            checkRange("sessionSecondsMax", sessionSecondsMax, 0, NEVER_EXPIRES_SECONDS);
            checkRange("sessionSecondsDefault", sessionSecondsDefault, 0, NEVER_EXPIRES_SECONDS);
            checkRange("messageSecondsMax", messageSecondsMax, 1, NEVER_EXPIRES_SECONDS);
        }
    }

    /**
     * The limits on incoming packets.
     *
     * @param bytesMax the maximum packet size, up to 128 MiB. That is half of MQTT's limit, so a packet can safely grow
     *     when it is forwarded
     * @param clientIdBytesMax the maximum length of a Client Identifier
     * @param topicBytesMax the maximum length of a Topic Name or Topic Filter
     * @param topicLevelsMax the maximum number of levels in a Topic Name or Topic Filter
     * @param payloadFormatChecked whether to reject payloads that are marked as UTF-8 but are not well formed
     */
    public record PacketLimits(
            int bytesMax, int clientIdBytesMax, int topicBytesMax, int topicLevelsMax, boolean payloadFormatChecked) {
        public PacketLimits {
            checkRange("bytesMax", bytesMax, PACKET_BYTES_MIN, PACKET_BYTES_MAX);
            checkRange("clientIdBytesMax", clientIdBytesMax, 1, TWO_BYTES_MAX);
            checkRange("topicBytesMax", topicBytesMax, 1, TWO_BYTES_MAX);
            checkRange("topicLevelsMax", topicLevelsMax, 1, TWO_BYTES_MAX);
        }
    }

    /**
     * The Topic Alias limits of a connection.
     *
     * @param fromClientMax how many aliases a client may use
     * @param toClientMax how many aliases the broker uses when sending to a client
     * @param charactersMax the maximum total length of all aliased Topic Names, per direction
     */
    public record TopicAliases(int fromClientMax, int toClientMax, int charactersMax) {
        public TopicAliases {
            checkRange("fromClientMax", fromClientMax, 0, TWO_BYTES_MAX);
            checkRange("toClientMax", toClientMax, 0, TWO_BYTES_MAX);
            checkRange("charactersMax", charactersMax, 1, 1 << 30);
        }
    }

    /**
     * The flow control limits for unacknowledged publishes.
     *
     * @param receiveMaximum how many unacknowledged QoS 1 and 2 publishes an MQTT 5.0 client may send, 1 to 65535
     * @param toClientOfV3Max how many unacknowledged publishes the broker sends to an MQTT 3 client, which has no
     *     Receive Maximum
     * @param growsForV3 whether that window grows for a client that acknowledges promptly
     * @param pendingMax the number of a connection's pending publishes at which reading pauses
     * @param pendingBytesMax the size of a connection's pending publishes at which reading pauses; one publish is
     *     always accepted
     */
    public record InFlight(
            int receiveMaximum, int toClientOfV3Max, boolean growsForV3, int pendingMax, long pendingBytesMax) {
        public InFlight {
            checkRange("receiveMaximum", receiveMaximum, 1, TWO_BYTES_MAX);
            checkRange("toClientOfV3Max", toClientOfV3Max, 1, TWO_BYTES_MAX);
            checkRange("pendingMax", pendingMax, 1, Integer.MAX_VALUE / 2);
            checkRange("pendingBytesMax", pendingBytesMax, 1, Long.MAX_VALUE);
        }
    }

    /**
     * A per-client publish rate limit; 0 means unlimited.
     *
     * @param bytesPerSecond counts topics and payloads
     */
    public record RateLimit(int messagesPerSecond, int bytesPerSecond) {
        public static final RateLimit UNLIMITED = new RateLimit(0, 0);

        public RateLimit {
            checkRange("messagesPerSecond", messagesPerSecond, 0, Integer.MAX_VALUE);
            checkRange("bytesPerSecond", bytesPerSecond, 0, Integer.MAX_VALUE);
        }

        public boolean isUnlimited() {
            return messagesPerSecond == 0 && bytesPerSecond == 0;
        }
    }

    /**
     * The limits of a connection's in-memory outgoing queues.
     *
     * @param messagesMax the maximum number of messages queued for a transient session
     * @param bytesMax the maximum bytes queued for a transient session
     * @param unreadBytesMax the maximum bytes of QoS 0 messages buffered for a slow consumer
     * @param overflow the policy for a full queue. Publishers cannot be rejected here, so REFUSE pauses them and then
     *     disconnects the client. At QoS 0, it acts like DROP_NEWEST
     */
    public record QueueSettings(int messagesMax, long bytesMax, long unreadBytesMax, QueueOverflow overflow) {
        public QueueSettings {
            checkRange("messagesMax", messagesMax, 0, Integer.MAX_VALUE);
            checkRange("bytesMax", bytesMax, 0, Long.MAX_VALUE);
            checkRange("unreadBytesMax", unreadBytesMax, 0, Long.MAX_VALUE / 2);
        }
    }

    /**
     * Optional strings sent to MQTT 5.0 clients; an empty one is omitted.
     *
     * @param responseInformation the Response Information for clients that request it
     * @param serverReference the server to redirect clients to when this broker shuts down
     */
    public record ServerInformation(String responseInformation, String serverReference) {}

    /**
     * Optional behaviour beyond MQTT.
     *
     * @param queuesQos0 whether new subscriptions of persistent sessions also queue QoS 0 messages
     * @param sparkplugAware whether the broker publishes Sparkplug certificates, and reserves their topics
     * @param receiptFilters the Topic Filters whose messages get delivery receipts
     * @param senderFilters the Topic Filters whose messages get User Properties that name their sender
     */
    public record Extensions(
            boolean queuesQos0,
            boolean sparkplugAware,
            DelayedSettings delayed,
            List<String> receiptFilters,
            List<String> senderFilters) {
        public static final Extensions DEFAULT = new Extensions(false, false, DelayedSettings.DEFAULT);

        /** Creates extensions that add nothing to messages. */
        public Extensions(boolean queuesQos0, boolean sparkplugAware, DelayedSettings delayed) {
            this(queuesQos0, sparkplugAware, delayed, List.of(), List.of());
        }
    }

    /** The default settings, as documented in docs/reference/configuration.md. */
    public static final SessionSettings DEFAULT = new SessionSettings(
            new Timeouts(/* connectSecondsMax= */ 10, /* keepAliveSecondsMax= */ 0),
            new Expiry(
                    /* sessionSecondsMax= */ 0xFFFFFFFFL,
                    /* sessionSecondsDefault= */ 0,
                    /* messageSecondsMax= */ 0xFFFFFFFFL),
            new PacketLimits(
                    /* bytesMax= */ 1 << 20,
                    /* clientIdBytesMax= */ 1024,
                    /* topicBytesMax= */ 0xFFFF,
                    /* topicLevelsMax= */ 128,
                    /* payloadFormatChecked= */ false),
            new TopicAliases(/* fromClientMax= */ 64, /* toClientMax= */ 0, /* charactersMax= */ 1 << 16),
            new InFlight(
                    /* receiveMaximum= */ 1024,
                    /* toClientOfV3Max= */ 128,
                    /* growsForV3= */ true,
                    /* pendingMax= */ 1024,
                    /* pendingBytesMax= */ 4L << 20),
            new RateLimit(/* messagesPerSecond= */ 0, /* bytesPerSecond= */ 0),
            new QueueSettings(
                    /* messagesMax= */ Integer.MAX_VALUE,
                    /* bytesMax= */ Long.MAX_VALUE,
                    /* unreadBytesMax= */ 16L << 20,
                    /* overflow= */ QueueOverflow.REFUSE),
            /* subscriptionsMax= */ 0,
            /* retainAsPublished= */ ClientIdPatterns.NONE,
            /* copyPerSubscription= */ new ClientIdPatterns(List.of("nodered*")),
            List.of(),
            new ServerInformation("", ""),
            Extensions.DEFAULT);

    /** The Session Expiry Interval that means "never expires". */
    public static final long NEVER_EXPIRES_SECONDS = 0xFFFF_FFFFL;

    private static final int PACKET_BYTES_MIN = 128;
    private static final int PACKET_BYTES_MAX = 128 << 20;
    private static final int TWO_BYTES_MAX = 0xFFFF;

    public SessionSettings {
        checkRange("subscriptionsMax", subscriptionsMax, 0, Integer.MAX_VALUE);
        automaticFilters = List.copyOf(automaticFilters);
    }

    /** Returns these settings with the given maximum packet size. */
    public SessionSettings withPacketBytesMax(int bytesMax) {
        if (bytesMax == packets.bytesMax()) {
            return this;
        }
        return new SessionSettings(
                times,
                expiry,
                new PacketLimits(
                        bytesMax,
                        packets.clientIdBytesMax(),
                        packets.topicBytesMax(),
                        packets.topicLevelsMax(),
                        packets.payloadFormatChecked()),
                topicAliases,
                inFlight,
                publishRateLimit,
                queue,
                subscriptionsMax,
                retainAsPublished,
                copyPerSubscription,
                automaticFilters,
                information,
                extensions);
    }

    /** Returns these settings with other limits for a connection's queues. */
    public SessionSettings with(QueueSettings other) {
        return new SessionSettings(
                times,
                expiry,
                packets,
                topicAliases,
                inFlight,
                publishRateLimit,
                other,
                subscriptionsMax,
                retainAsPublished,
                copyPerSubscription,
                automaticFilters,
                information,
                extensions);
    }

    public SessionSettings with(Extensions other) {
        return new SessionSettings(
                times,
                expiry,
                packets,
                topicAliases,
                inFlight,
                publishRateLimit,
                queue,
                subscriptionsMax,
                retainAsPublished,
                copyPerSubscription,
                automaticFilters,
                information,
                other);
    }

    /** Returns these settings for an internal client, without the per-client limits and automatic subscriptions. */
    public SessionSettings forInternalClient() {
        return new SessionSettings(
                times,
                new Expiry(NEVER_EXPIRES_SECONDS, expiry.sessionSecondsDefault(), expiry.messageSecondsMax()),
                new PacketLimits(
                        packets.bytesMax(),
                        TWO_BYTES_MAX,
                        TWO_BYTES_MAX,
                        TWO_BYTES_MAX,
                        packets.payloadFormatChecked()),
                topicAliases,
                inFlight,
                RateLimit.UNLIMITED,
                queue,
                0,
                retainAsPublished,
                ClientIdPatterns.NONE,
                List.of(),
                information,
                new Extensions(false, false, extensions.delayed()));
    }

    private static void checkRange(String name, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    name + " is " + value + ", but must be in the range " + min + ".." + max);
        }
    }
}
