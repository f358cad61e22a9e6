package io.covey.api.migration;

import io.covey.api.binding.Body;
import io.covey.api.binding.Default;
import io.covey.api.binding.Doc;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.OmitIfNull;
import io.covey.api.binding.OneOf;
import io.covey.api.binding.Range;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The route through which {@code covey import} loads the sessions and retained messages of another broker. */
public final class MigrationApi {
    public static final int ITEMS_MAX = 1_000;

    public static final Endpoint<MigrationRequest, Migrated> IMPORT = Endpoint.post("/api/v1/migration")
            .id("postMigration")
            .summary("Import sessions, queued and retained messages of another broker")
            .description(
                    "Existing sessions and retained messages never change. Send the items of an import in the order of"
                            + " their numbers, and repeat a request until none of its items has the status retry. Each item is"
                            + " then stored once, however often the import runs. The body may have 19 MiB and 1,000 items.")
            .error(409, "The cluster's format version is too old")
            .build(MigrationRequest.class, Migrated.class);

    private MigrationApi() {}

    /** The request of {@link #IMPORT}. */
    public record MigrationRequest(
            @Doc("if true, report what would be imported, without checking memory limits") @Default("false")
            boolean dryRun,

            @Body MigrationBatch body) {}

    /** The value of {@link MigrationRequest#body}. */
    public record MigrationBatch(
            @Doc("any text that is the same for all runs with the same items, such as a hash of the source")
            String importId,

            List<MigrationItem> items) {}

    /** An element of {@link MigrationBatch#items}. */
    public record MigrationItem(
            @Doc("the item's position in the import") @Range(min = 1)
            long number,

            @Doc("queue continues the session of the preceding item; publish sends one message to the current"
                    + " subscribers, and must be the only item of its request")
            @OneOf({"session", "queue", "retained", "publish"})
            String kind,

            @Doc("for session and queue") @OmitIfNull @Nullable
            String clientId,

            @Doc("for session") @OmitIfNull @Nullable MigratedSession session,

            @Doc("exactly one for retained and publish") List<MigratedMessage> messages) {}

    /** The value of {@link MigrationItem#session}. */
    public record MigratedSession(
            @Doc("the remaining Session Expiry Interval") @Range(min = 1, max = 0xFFFF_FFFFL)
            long expirySeconds,

            @Doc("the only user who may open the session; ignored if the cluster authenticates no users")
            @OmitIfNull
            @Nullable
            String user,

            List<MigratedSubscription> subscriptions,

            @Doc("the oldest Packet Identifier that is in flight to the client. Up to the last one, each is resent with"
                    + " its message, or else released with PUBREL")
            @Range(min = 1, max = 65_535)
            @OmitIfNull
            @Nullable
            Integer firstPacketId,

            @Range(min = 1, max = 65_535) @OmitIfNull @Nullable
            Integer lastPacketId,

            @Doc(
                    "the Packet Identifiers of the client's QoS 2 publishes that await PUBREL. A retry of one is dropped, so"
                            + " import its message as an item of the kind publish")
            @Range(min = 1, max = 65_535)
            @OmitIfNull
            @Nullable
            List<Integer> unreleasedPacketIds,

            @Doc("true accepts a session without a user, which the first user who connects then gets")
            @OmitIfNull
            @Nullable
            Boolean firstUser) {}

    /** An element of {@link MigratedSession#subscriptions}. */
    public record MigratedSubscription(
            @Doc("a Topic Filter that is not shared") String filter,

            @Range(min = 0, max = 2) int qos,

            @Default("false") boolean noLocal,

            @Default("false") boolean retainAsPublished,

            @Range(min = 1, max = 268_435_455) @OmitIfNull @Nullable
            Integer subscriptionIdentifier) {}

    /** An element of {@link MigrationItem#messages}. */
    public record MigratedMessage(
            String topic,

            @Doc("in Base64") @OmitIfNull @Nullable String payload,

            @Range(min = 0, max = 2) int qos,

            @Default("false") boolean retain,

            @Doc("Property Length and the properties as in an MQTT 5.0 PUBLISH, in Base64") @OmitIfNull @Nullable
            String properties,

            @Doc("the remaining Message Expiry Interval") @Range(min = 1, max = 0xFFFF_FFFFL) @OmitIfNull @Nullable
            Long expirySeconds,

            @Doc("the Packet Identifier with which the message is in flight")
            @Range(min = 1, max = 65_535)
            @OmitIfNull
            @Nullable
            Integer packetId,

            @Range(min = 1, max = 268_435_455) @OmitIfNull @Nullable
            Integer subscriptionIdentifier) {}

    /** The response of {@link #IMPORT}. */
    public record Migrated(
            @Doc("one for each item, in order") List<MigrationOutcome> outcomes) {}

    /** An element of {@link Migrated#outcomes}. */
    public record MigrationOutcome(
            @Doc("earlier: a previous run has stored it; exists: the cluster's own data was kept")
            @OneOf({"imported", "earlier", "exists", "invalid", "retry"})
            String status,

            @OmitIfNull @Nullable String reason) {}
}
