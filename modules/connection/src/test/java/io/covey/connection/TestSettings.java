package io.covey.connection;

import io.covey.bucket.QueueOverflow;
import java.util.List;

/** Settings that differ from the defaults in some place. */
final class TestSettings {
    int receiveMaximum = 1024;
    int receiveMaximumOfV3 = 128;
    int maximumPacketBytes = 1 << 20;
    int topicAliasMaximum = 64;
    int topicAliasCharactersMax = 1 << 16;
    int topicAliasesOut;
    int keepAliveMaxSeconds;
    long sessionExpiryMaxSeconds = 0xFFFF_FFFFL;
    long sessionExpiryDefaultSeconds;
    int clientIdBytesMax = 1024;
    int topicLevelsMax = 128;
    int topicBytesMax = 65_535;
    long messageExpiryMaxSeconds = 0xFFFF_FFFFL;
    int subscriptionsMax;
    ClientIdPatterns retainAsPublished = ClientIdPatterns.NONE;
    List<String> automaticFilters = List.of();
    int connectTimeoutSeconds = 10;
    int transientQueueMessagesMax = 10_000;
    long transientQueueBytesMax = 8 << 20;
    long unreadBytesMax = 16 << 20;
    QueueOverflow queueOverflow = QueueOverflow.DROP_NEWEST;
    SessionSettings.RateLimit refusedBeyond = SessionSettings.RateLimit.UNLIMITED;
    int pendingPublishesMax = 1024;
    long pendingPublishBytesMax = 4 << 20;
    String responseInformation = "";
    boolean payloadFormatChecked;
    String serverReference = "";

    SessionSettings build() {
        return new SessionSettings(
                new SessionSettings.Timeouts(connectTimeoutSeconds, keepAliveMaxSeconds),
                new SessionSettings.Expiry(
                        sessionExpiryMaxSeconds, sessionExpiryDefaultSeconds, messageExpiryMaxSeconds),
                new SessionSettings.PacketLimits(
                        maximumPacketBytes, clientIdBytesMax, topicBytesMax, topicLevelsMax, payloadFormatChecked),
                new SessionSettings.TopicAliases(topicAliasMaximum, topicAliasesOut, topicAliasCharactersMax),
                new SessionSettings.InFlight(
                        receiveMaximum, receiveMaximumOfV3, pendingPublishesMax, pendingPublishBytesMax),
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
