package io.covey.management.migration;

import io.covey.api.migration.MigrationApi.MigratedMessage;
import io.covey.api.migration.MigrationApi.MigratedSession;
import io.covey.api.migration.MigrationApi.MigratedSubscription;
import io.covey.api.migration.MigrationApi.MigrationItem;
import io.covey.bucket.chunk.ChunkFormat;
import io.covey.bucket.chunk.SpilledEntry;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.migration.ImportItem;
import io.covey.management.http.ApiException;
import io.covey.protocol.Message;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.QoS;
import io.covey.protocol.Utf8;
import io.covey.protocol.codec.UntrustedProperties;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.Subscription;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Validates the items of a request and converts them. Throws an {@link ApiException} for a malformed one. */
record MigrationItems(long nowMillis, UnaryOperator<String> owners, boolean needsUser) {
    private static final int PACKET_IDS = 65_535;

    ImportItem convert(MigrationItem item) {
        return switch (item.kind()) {
            case "session" -> session(item);
            case "queue" -> new ImportItem.Queue(clientId(item), entries(item));
            case "retained" -> new ImportItem.Retained(message(only(item), true));
            default -> publish(only(item));
        };
    }

    private ImportItem publish(MigratedMessage given) {
        require(given.qos() > 0, "a message to publish needs qos 1 or 2");
        return new ImportItem.Publish(message(given, given.retain()));
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new ApiException(otherwise);
        }
    }

    private static MigratedMessage only(MigrationItem item) {
        require(item.messages().size() == 1, "an item of the kind " + item.kind() + " needs exactly one message");
        return item.messages().getFirst();
    }

    private static String clientId(MigrationItem item) {
        return Objects.requireNonNullElse(item.clientId(), "");
    }

    private ImportItem session(MigrationItem item) {
        MigratedSession session = item.session();
        if (session == null) {
            throw new ApiException("an item of the kind session needs the field session");
        }
        String user = Objects.requireNonNullElse(session.user(), Command.OpenSession.ANONYMOUS);
        require(isMqtt(user), "user must be a valid User Name");
        require( // [ownership]
                !needsUser || !user.isEmpty() || Boolean.TRUE.equals(session.firstUser()),
                "the session of '" + clientId(item) + "' has no user, so any user could take its messages; leave it out"
                        + " with --exclude, or accept that for all such sessions with --first-user (firstUser)");
        Result.UnfinishedFlows flows = flows(session);
        return new ImportItem.Session(
                clientId(item),
                session.expirySeconds(),
                owners.apply(user),
                session.subscriptions().stream()
                        .map(MigrationItems::subscription)
                        .toList(),
                flows.fromSequence(),
                flows.toSequence(),
                unreleased(session),
                entries(item));
    }

    private static List<Integer> unreleased(MigratedSession session) {
        List<Integer> ids = Objects.requireNonNullElse(session.unreleasedPacketIds(), List.of());
        return ids.stream().distinct().toList();
    }

    private static boolean isMqtt(String text) {
        return Utf8.isSendable(text) && Utf8.fits(text);
    }

    /** Converts the range of Packet Identifiers to the sequences from which {@link QueueEntry#packetId} derives them. */
    private static Result.UnfinishedFlows flows(MigratedSession session) {
        Integer first = session.firstPacketId();
        Integer last = session.lastPacketId();
        if (first == null || last == null) {
            require(first == null && last == null, "firstPacketId and lastPacketId must be given together");
            return Result.UnfinishedFlows.NONE;
        }
        long from = PACKET_IDS + first - 1L;
        return new Result.UnfinishedFlows(from, from + Math.floorMod(last - first, PACKET_IDS) + 1);
    }

    private static Subscription subscription(MigratedSubscription given) {
        String filter = TopicFilters.canonical(given.filter());
        require(
                isMqtt(filter) && TopicFilters.isValid(filter) && !TopicFilters.isShared(filter),
                "filter must be a valid Topic Filter that is not shared");
        return new Subscription(
                filter,
                QoS.of(given.qos()),
                given.noLocal(),
                given.retainAsPublished(),
                0,
                Objects.requireNonNullElse(given.subscriptionIdentifier(), 0));
    }

    private List<SpilledEntry> entries(MigrationItem item) {
        return item.messages().stream().map(this::entry).toList();
    }

    private SpilledEntry entry(MigratedMessage given) {
        Integer id = given.subscriptionIdentifier();
        int flags = ChunkFormat.flagsOf(
                QoS.of(given.qos()), given.retain(), false, Objects.requireNonNullElse(given.packetId(), 0));
        return new SpilledEntry(message(given, given.retain()), flags, id == null ? new int[0] : new int[] {id}, 0);
    }

    private Message message(MigratedMessage given, boolean retain) {
        require(isMqtt(given.topic()) && TopicFilters.isValidName(given.topic()), "topic must be a valid Topic Name");
        Long expirySeconds = given.expirySeconds();
        try {
            return new Message(
                    given.topic(),
                    decode(given.payload()),
                    QoS.of(given.qos()),
                    retain,
                    UntrustedProperties.readForwarded(decode(given.properties())),
                    nowMillis,
                    expirySeconds == null ? Message.NEVER : nowMillis + 1_000 * expirySeconds);
        } catch (ProtocolViolation invalid) {
            throw new ApiException("properties are invalid: " + invalid.getMessage());
        }
    }

    private static byte[] decode(@Nullable String base64) {
        try {
            return Base64.getDecoder().decode(Objects.requireNonNullElse(base64, ""));
        } catch (IllegalArgumentException invalid) {
            throw new ApiException("payload and properties must be Base64");
        }
    }
}
