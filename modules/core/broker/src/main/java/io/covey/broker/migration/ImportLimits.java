package io.covey.broker.migration;

import io.covey.broker.operator.PreparedSession;
import io.covey.bucket.chunk.SpilledEntry;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.migration.ImportItem;
import io.covey.connection.settings.SessionSettings;
import io.covey.connection.settings.TextLength;
import io.covey.protocol.Message;
import io.covey.protocol.topic.EventTopics;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.Subscription;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Applies the limits that a client's own packets would meet to the items of an import. */
record ImportLimits(SessionSettings settings, long nowMillis) {
    /** Returns why an item cannot be stored, or null. */
    @Nullable
    String problem(ImportItem item) {
        String problem = switch (item) {
            case ImportItem.Session session -> problemOf(session);
            case ImportItem.Queue queue -> problemOfClientId(queue.clientId());
            case ImportItem.Retained _, ImportItem.Publish _ ->
                isReserved(item.entries().getFirst().message().topic()) ? "its topic is reserved" : null;
            case ImportItem.Skipped _ -> null;
        };
        return problem != null
                ? problem
                : item.entries().stream()
                        .map(entry -> problemOf(entry.message()))
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null);
    }

    private static boolean isReserved(String topic) {
        return topic.startsWith("$SYS/") || EventTopics.isUnderEvents(topic);
    }

    private @Nullable String problemOfClientId(String clientId) {
        return Namespace.isScoped(clientId)
                ? "the client id is reserved for tenants"
                : PreparedSession.problemOfClientId(clientId, settings);
    }

    private @Nullable String problemOf(ImportItem.Session session) {
        if (settings.expiry().sessionSecondsMax() == 0) {
            return "mqtt.session.expiry.max is 0";
        }
        if (settings.subscriptionsMax() > 0 && session.subscriptions().size() > settings.subscriptionsMax()) {
            return "its subscriptions exceed mqtt.subscriptions-per-client, which is " + settings.subscriptionsMax();
        }
        return session.subscriptions().stream()
                .map(each -> problemOfTopic(each.filter()))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseGet(() -> problemOfClientId(session.clientId()));
    }

    private @Nullable String problemOfTopic(String topic) {
        if (Namespace.isScoped(topic)) { // [tenant isolation]
            return "one of its topics is reserved for tenants";
        }
        SessionSettings.PacketLimits packets = settings.packets();
        return TextLength.exceeds(topic, packets.topicBytesMax())
                        || TopicFilters.levels(topic) > Math.min(packets.topicLevelsMax(), Command.Subscribe.LEVELS_MAX)
                ? "one of its topics exceeds mqtt.topic-length or mqtt.topic-levels"
                : null;
    }

    private @Nullable String problemOf(Message message) {
        int bytesMax = settings.packets().bytesMax();
        String problem = message.payload().length > bytesMax
                ? "a payload of " + message.payload().length + " bytes exceeds mqtt.max-packet-size, which is "
                        + bytesMax
                : problemOfTopic(message.topic());
        return problem == null ? null : problem + " (the message on " + message.topic() + ")";
    }

    /** Returns an item without a {@link #problem} with capped expiries, and with this node's options for subscriptions. */
    ImportItem apply(ImportItem item) {
        return switch (item) {
            case ImportItem.Session session ->
                new ImportItem.Session(
                        session.clientId(),
                        Math.min(session.expirySeconds(), settings.expiry().sessionSecondsMax()),
                        session.user(),
                        session.subscriptions().stream()
                                .map(each -> withOptions(session.clientId(), each))
                                .toList(),
                        session.fromSequence(),
                        session.toSequence(),
                        session.unreleased(),
                        capped(session));
            case ImportItem.Queue queue -> new ImportItem.Queue(queue.clientId(), capped(queue));
            case ImportItem.Retained retained ->
                new ImportItem.Retained(capped(retained).getFirst().message());
            case ImportItem.Publish publish ->
                new ImportItem.Publish(capped(publish).getFirst().message());
            case ImportItem.Skipped _ -> item;
        };
    }

    private Subscription withOptions(String clientId, Subscription given) {
        return new Subscription(
                given.filter(),
                given.qos(),
                given.noLocal(),
                given.retainAsPublished() || settings.retainAsPublished().match(clientId),
                0,
                given.subscriptionId(),
                false,
                settings.extensions().queuesQos0());
    }

    private List<SpilledEntry> capped(ImportItem item) {
        long seconds = settings.expiry().messageSecondsMax();
        long untilMillis =
                seconds == SessionSettings.NEVER_EXPIRES_SECONDS ? Message.NEVER : nowMillis + 1_000 * seconds;
        return item.entries().stream()
                .map(entry -> new SpilledEntry(
                        entry.message().expiringBy(untilMillis), entry.flags(), entry.subscriptionIds(), 0))
                .toList();
    }
}
