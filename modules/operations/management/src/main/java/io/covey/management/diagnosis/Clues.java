package io.covey.management.diagnosis;

import io.covey.broker.operator.ClientWaits;
import io.covey.broker.operator.TopicDiagnostics;
import io.covey.broker.waiting.PublishWait;
import io.covey.broker.waiting.WaitingPublish;
import io.covey.bucket.model.QuotaReason;
import io.covey.observability.ClientHistory;
import io.covey.protocol.Identity;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What one node knows about a client and a topic.
 *
 * @param sent the PUBLISH packets sent to the client's connection
 */
record Clues(
        int takeovers,
        boolean connected,
        @Nullable Identity identity,
        @Nullable String publishForbidden,
        Map<String, Long> recentDrops,
        @Nullable String subscribeForbidden,
        @Nullable String receiveForbidden,
        long sent,
        boolean published,
        List<String> alike,
        Map<String, List<String>> rejectedKinds,
        ClientHistory.@Nullable Discard discard,
        @Nullable String waitingWill,
        List<Wait> waits,
        List<String> fullReaders,
        @Nullable String blocked,
        ClientHistory.@Nullable Denials denials) {
    /** A message that waits. Its reason is text, because another release may know other reasons. */
    record Wait(String topic, String reason, String description, String remedy, String quota, long ageMillis) {
        static Wait of(WaitingPublish publish) {
            PublishWait reason = publish.reason();
            QuotaReason rejection = publish.quota();
            String quota = rejection == null ? "" : rejection.name().toLowerCase(Locale.ROOT);
            return new Wait(
                    publish.topic(),
                    reason.name().toLowerCase(Locale.ROOT),
                    reason.description().replace("{quota}", quota),
                    reason.remedy(),
                    quota,
                    publish.ageMillis());
        }
    }

    static Clues of(
            List<ClientWaits> waits,
            int takeovers,
            ClientHistory.@Nullable Discard discard,
            Map<String, Long> recentDrops,
            Map<String, List<String>> rejectedKinds,
            List<TopicDiagnostics> shards,
            ClientHistory.@Nullable Denials denials) {
        Optional<TopicDiagnostics> connection =
                shards.stream().filter(TopicDiagnostics::hasConnection).findAny();
        return new Clues(
                takeovers,
                connection.isPresent(),
                connection.map(TopicDiagnostics::identity).orElse(null),
                connection.map(TopicDiagnostics::publishForbidden).orElse(null),
                recentDrops,
                connection.map(TopicDiagnostics::subscribeForbidden).orElse(null),
                connection.map(TopicDiagnostics::receiveForbidden).orElse(null),
                connection.map(TopicDiagnostics::sent).orElse(0L),
                shards.stream().anyMatch(TopicDiagnostics::published),
                shards.stream().flatMap(each -> each.publishedAlike().stream()).toList(),
                rejectedKinds,
                discard,
                waits.stream()
                        .map(ClientWaits::unauthorized)
                        .filter(topic -> !topic.isEmpty())
                        .findFirst()
                        .orElse(null),
                waits.stream()
                        .flatMap(each -> each.publishes().stream())
                        .map(Wait::of)
                        .toList(),
                waits.stream()
                        .flatMap(each -> each.fullReaders().stream())
                        .distinct()
                        .toList(),
                waits.stream()
                        .map(ClientWaits::blocked)
                        .filter(cause -> !cause.isEmpty())
                        .findFirst()
                        .orElse(null),
                denials);
    }
}
