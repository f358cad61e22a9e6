package io.covey.connection;

import io.covey.bucket.model.QueueOverflow;
import io.covey.connection.settings.ClientIdPatterns;
import io.covey.connection.settings.SessionSettings;
import java.util.List;

/** Settings that differ from the defaults in some place. */
public final class TestSettings {
    public int receiveMaximum = 1024;
    public int receiveMaximumOfV3 = 128;
    public int maximumPacketBytes = 1 << 20;
    public int topicAliasMaximum = 64;
    public int topicAliasCharactersMax = 1 << 16;
    public int topicAliasesOut;
    public int keepAliveMaxSeconds;
    public long sessionExpiryMaxSeconds = 0xFFFF_FFFFL;
    public long sessionExpiryDefaultSeconds;
    public int clientIdBytesMax = 1024;
    public int topicLevelsMax = 128;
    public int topicBytesMax = 65_535;
    public long messageExpiryMaxSeconds = 0xFFFF_FFFFL;
    public int subscriptionsMax;
    public ClientIdPatterns retainAsPublished = ClientIdPatterns.NONE;
    public List<String> automaticFilters = List.of();
    public int connectTimeoutSeconds = 10;
    public int transientQueueMessagesMax = Integer.MAX_VALUE;
    public long transientQueueBytesMax = Long.MAX_VALUE;
    public long unreadBytesMax = 16 << 20;
    public QueueOverflow queueOverflow = QueueOverflow.REFUSE;
    public SessionSettings.RateLimit refusedBeyond = SessionSettings.RateLimit.UNLIMITED;
    public boolean growsForV3 = true;
    public int pendingPublishesMax = 1024;
    public long pendingPublishBytesMax = 4 << 20;
    public String responseInformation = "";
    public boolean payloadFormatChecked;
    String serverReference = "";

    public SessionSettings build() {
        return new SessionSettings(
                new SessionSettings.Timeouts(connectTimeoutSeconds, keepAliveMaxSeconds),
                new SessionSettings.Expiry(
                        sessionExpiryMaxSeconds, sessionExpiryDefaultSeconds, messageExpiryMaxSeconds),
                new SessionSettings.PacketLimits(
                        maximumPacketBytes, clientIdBytesMax, topicBytesMax, topicLevelsMax, payloadFormatChecked),
                new SessionSettings.TopicAliases(topicAliasMaximum, topicAliasesOut, topicAliasCharactersMax),
                new SessionSettings.InFlight(
                        receiveMaximum, receiveMaximumOfV3, growsForV3, pendingPublishesMax, pendingPublishBytesMax),
                refusedBeyond,
                new SessionSettings.QueueSettings(
                        transientQueueMessagesMax, transientQueueBytesMax, unreadBytesMax, queueOverflow),
                subscriptionsMax,
                retainAsPublished,
                SessionSettings.DEFAULT.copyPerSubscription(),
                automaticFilters,
                new SessionSettings.ServerInformation(responseInformation, serverReference),
                SessionSettings.Extensions.DEFAULT);
    }
}
