package io.covey.api;

import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.ClientsApi.ClientPath;
import io.covey.api.binding.Alias;
import io.covey.api.binding.Body;
import io.covey.api.binding.Default;
import io.covey.api.binding.Doc;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.OmitIfNull;
import io.covey.api.binding.OneOf;
import io.covey.api.binding.OnlyWith;
import io.covey.api.binding.Range;
import io.covey.api.confirm.Confirmation;
import io.covey.api.confirm.Effect;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The routes that list, show, create and delete sessions, and that recall their messages. */
public final class SessionsApi {
    public static final Endpoint<SessionQuery, SessionList> LIST = Endpoint.get("/api/v1/sessions")
            .id("getSessions")
            .summary("List sessions, ordered by offline time or queue size")
            .build(SessionQuery.class, SessionList.class);

    public static final Endpoint<BulkDeletion, SessionList> DELETE_MATCHING = Endpoint.delete("/api/v1/sessions")
            .id("deleteSessions")
            .summary("Delete matching offline sessions")
            .description("The sessions of bridges and sinks are selected only if match starts with $bridge/ or $sink/.")
            .error(409, "match is a pattern and also looks like a client id")
            .error(412, Confirmation.OUTDATED)
            .build(BulkDeletion.class, SessionList.class);

    public static final Endpoint<ClientPath, SessionView> SHOW = Endpoint.get("/api/v1/sessions/{clientId}")
            .id("getSessionsClientid")
            .summary("Get a session")
            .allowsSlashes()
            .error(404, "The session does not exist")
            .build(ClientPath.class, SessionView.class);

    public static final Endpoint<SessionDeletion, SessionList> DELETE = Endpoint.delete("/api/v1/sessions/{clientId}")
            .id("deleteSessionsClientid")
            .summary("Delete an offline session")
            .allowsSlashes()
            .error(412, Confirmation.OUTDATED)
            .build(SessionDeletion.class, SessionList.class);

    public static final Endpoint<SessionCreation, SessionCreated> CREATE = Endpoint.put("/api/v1/sessions/{clientId}")
            .id("putSessionsClientid")
            .summary("Create a session before its client's first connection")
            .description("An existing session is never changed. The response follows when the session is replicated and"
                    + " all nodes have its routes.")
            .allowsSlashes()
            .error(409, "A quota is reached, or the existing session lacks a subscription or the user")
            .build(SessionCreation.class, SessionCreated.class);

    public static final Endpoint<SessionImportRequest, SessionsImported> IMPORT = Endpoint.post(
                    "/api/v1/sessions/import")
            .id("postSessionsImport")
            .summary("Create the sessions of a file of client ids")
            .description("The body may have 19 MiB and 200,000 sessions. Each line succeeds or fails by itself, and"
                    + " existing sessions are never changed, so the request can be retried.")
            .error(409, "This node is running another import")
            .build(SessionImportRequest.class, SessionsImported.class);

    static final String FIRST_USER = "true gives a session without a user, and its messages, to the first user who"
            + " connects with its client id. A cluster that authenticates rejects such a session otherwise";

    static final String BOUND_TO =
            "the only user who may open the session; null if it belongs to the next user who connects";

    public static final Endpoint<RecallRequest, RecallResult> RECALL = Endpoint.post("/api/v1/recall")
            .id("postRecall")
            .summary("Recall queued and delayed messages by their message id or a Topic Filter")
            .description(
                    "Removes the selected messages that persistent sessions and groups have not sent yet. The other messages keep their order. id or filter is required.")
            .error(404, "No session has the clientId")
            .error(409, "withSent needs a newer format version, or match may be meant as a client id")
            .error(412, Confirmation.OUTDATED)
            .error(429, "A partition has too many unfinished recalls")
            .build(RecallRequest.class, RecallResult.class);

    private SessionsApi() {}

    /** The request of {@link #CREATE}. */
    public record SessionCreation(
            @Doc("the client id, percent-encoded: a/b is a%2Fb")
            String clientId,

            @Body SessionTemplate session) {}

    /** What a session is created with. */
    public record SessionTemplate(
            @Doc("Topic Filters, in which ${clientid} is replaced") @OmitIfNull @Nullable
            List<String> subscriptions,

            @Doc("the QoS of the subscriptions; 1 by default") @Range(min = 1, max = 2) @OmitIfNull @Nullable
            Integer qos,

            @Doc("the Session Expiry Interval, counted from now; mqtt.session.expiry.max by default")
            @Range(min = 1, max = 0xFFFF_FFFFL)
            @OmitIfNull
            @Nullable
            Long expirySeconds,

            @Doc("the only user who may open the session; ${clientid} is replaced") @OmitIfNull @Nullable
            String user,

            @Doc("the tenant of the client") @OmitIfNull @Nullable
            String tenant,

            @Doc(FIRST_USER) @OmitIfNull @Nullable Boolean firstUser) {}

    /** The response of {@link #CREATE}. */
    public record SessionCreated(
            @Doc("the client id, with the prefix of its tenant")
            String clientId,

            @Doc("false if the session already existed with these subscriptions")
            boolean created) {}

    /** The request of {@link #IMPORT}. */
    public record SessionImportRequest(
            @Doc("if true, check the file and report what would be created, without checking memory limits")
            @Default("false")
            boolean dryRun,

            @Body SessionImport body) {}

    /** The value of {@link SessionImportRequest#body}. */
    public record SessionImport(
            @Doc("the text of the file: one client id per line, or CSV with the column client_id and optionally"
                    + " subscriptions, qos, expiry, user and tenant")
            String file,

            @Doc("subscriptions for all lines, and the values of empty cells") @OmitIfNull @Nullable
            SessionTemplate defaults) {}

    /** The response of {@link #IMPORT}. */
    public record SessionsImported(
            @Doc("the number of new sessions; they are replicated, and all nodes have their routes")
            long created,

            @Doc("the number of lines whose session already existed with their subscriptions")
            long skipped,

            @Doc("the number of lines whose session already existed, but lacks a subscription or the user")
            long differing,

            @Doc("the number of lines that are invalid or exceed a quota")
            long rejected,

            @Doc("the number of sessions that may or may not have been created; retry the request")
            long unconfirmed,

            @Doc("the lines that created no session, in order; the first 1,000 of each outcome")
            List<ImportedLine> lines,

            @Doc("the parts of the file that were ignored") List<String> warnings,
            boolean dryRun) {}

    /** An element of {@link SessionsImported#lines}. */
    public record ImportedLine(
            int line,
            String clientId,

            @OneOf({"skipped", "differing", "rejected", "unconfirmed"})
            String outcome,

            String reason) {}

    /** The request of {@link #LIST}. */
    public record SessionQuery(
            @Doc("a client id pattern, in which * matches any characters and \\* is an asterisk") @Nullable
            String match,

            @Doc("the minimum offline time; also named offlineSeconds")
            @Alias("offlineSeconds")
            @Range(min = 0)
            @Nullable
            Long absentSeconds,

            @Doc("absent is a synonym of offline") @OneOf({"offline", "absent", "queue"}) @Default("absent")
            String order,

            @Doc("the maximum number of results") @Range(min = 1, max = 1_000) @Default("50")
            int limit) {}

    /** The request of {@link #DELETE_MATCHING}. */
    public record BulkDeletion(
            @Doc("a client id pattern, in which * matches any characters and \\* is an asterisk") @Nullable
            String match,

            @Doc("the minimum offline time; also named offlineSeconds")
            @Alias("offlineSeconds")
            @Range(min = 0)
            @Nullable
            Long absentSeconds,

            @JsonUnwrapped Confirmation confirmation,

            @Doc(Confirmation.WITH_NEW_MESSAGES) @OnlyWith(field = "confirm") @Default("false")
            boolean withNewMessages) {}

    /** The request of {@link #DELETE}. */
    public record SessionDeletion(
            @Doc("the client id, percent-encoded: a/b is a%2Fb")
            String clientId,

            @JsonUnwrapped Confirmation confirmation,

            @Doc(Confirmation.WITH_NEW_MESSAGES) @OnlyWith(field = "confirm") @Default("false")
            boolean withNewMessages) {}

    /** The response of {@link #LIST}. */
    public record SessionList(
            @Doc("the number of matching sessions; absent after a deletion") @OmitIfNull @Nullable
            Integer selected,

            @Doc("the number of deleted sessions; only after a deletion") @OmitIfNull @Nullable
            Integer ended,

            @Doc("the number of partitions that did not respond")
            long partitionsMissing,

            @Doc("the numbers of those partitions; absent if there are none") @OmitIfNull @Nullable
            List<Integer> partitionIds,

            @Doc("the first matching sessions") List<SessionEntry> sessions,
            @OmitIfNull @Nullable Effect effect) {}

    /** An element of {@link SessionList#sessions}. */
    public record SessionEntry(
            String clientId,
            boolean connected,
            @Nullable Instant disconnectedAt,

            @Doc("the Session Expiry Interval; null if the session never expires") @Nullable
            Long expirySeconds,

            @Doc("the number of subscriptions") long subscriptions,

            @Doc("the number of QoS 1 and 2 messages that the client has not acknowledged yet")
            long queueMessages,

            @Doc("the size of the queued messages in bytes") long queueBytes,

            @Doc("the number of messages dropped because the queue reached a limit")
            long dropped) {}

    /** The response of {@link #SHOW}. */
    @JsonTypeName("Session")
    public record SessionView(
            String clientId,
            boolean connected,

            @Doc("whether the session was created in advance and has never had a connection")
            boolean prepared,

            @Doc(BOUND_TO) @Nullable String boundTo,
            Sending sending,
            @Doc("increases with each connection") long epoch,

            @Doc("where the client is connected; null if it is offline") @Nullable
            SessionOwner owner,

            @Doc("the Session Expiry Interval; null if the session never expires") @Nullable
            Long expirySeconds,

            boolean neverExpires,
            @Nullable Instant disconnectedAt,
            List<SubscriptionView> subscriptions,
            QueueStatus queue,

            @Doc("the number of QoS 2 messages from the client that await its PUBREL")
            long receivedUnreleased,

            @Doc("dropped messages by reason") Map<String, Long> drops,
            @Nullable ConnectionView connection) {}

    /** The value of {@link SessionView#sending}. */
    public record Sending(
            @Doc("the delivery state, such as queue_empty, window_full or not_connected")
            String state,

            @Doc("a description of the delivery state, in English")
            String reason) {}

    /** The value of {@link SessionView#owner}. */
    public record SessionOwner(
            @Doc("the node's id, as in GET /api/v1/nodes") String node, long shard) {}

    /** An element of {@link SessionView#subscriptions}. */
    @JsonTypeName("Subscription")
    public record SubscriptionView(
            @Doc("the Topic Filter, with $share/name/ for a Shared Subscription")
            String filter,

            @Range(min = 0, max = 2) int qos,
            boolean noLocal,
            boolean retainAsPublished,
            @Range(min = 0, max = 2) int retainHandling,
            @Nullable Integer subscriptionIdentifier) {}

    /** The value of {@link SessionView#queue}. */
    public record QueueStatus(
            long messages,
            long bytes,
            @Nullable Double oldestAgeSeconds,
            @Doc("the number of messages not sent yet") long waiting,

            @Doc("the number of messages sent but not acknowledged")
            long inFlight,

            @Doc("the number of messages that wait until the ACL allows their topics, if any") @OmitIfNull @Nullable
            Long withheld) {}

    /** The value of {@link SessionView#connection}. */
    @Doc("the network connection; null if the client is offline")
    @JsonTypeName("Connection")
    public record ConnectionView(
            @OneOf({"3.1", "3.1.1", "5.0"}) String protocolVersion,
            String listener,
            String remoteAddress,
            @Nullable Instant connectedAt,

            @Doc("when a message was last sent to the client") @Nullable
            Instant lastSentAt,

            @Doc("whether, how often and when last the session was stuck; see mqtt.session.stuck-after")
            Stuck stuck,

            long keepAliveSeconds,
            long receiveMaximum,

            @Doc("the number of the client's publishes that are not stored yet")
            long publishesPending,

            @Doc("false while the client does not read its output")
            boolean writable) {}

    /** The value of {@link ConnectionView#stuck}. */
    public record Stuck(boolean now, long times, @Nullable Instant lastAt) {}

    /** Selects the messages and the sessions of a recall. Null matches all. */
    public record RecallTarget(
            @Doc("the User Property `message-id`") @Nullable String id,
            @Doc("a Topic Filter") @Nullable String filter,
            @Doc("only the queue of this client") @Nullable String clientId,

            @Doc("only the queues of the clients that match this pattern, in which `*` matches any characters")
            @Nullable
            String match,

            @Doc(
                    "the tenant of the messages and clients, whose names then need no prefix; default: that of clientId or match")
            @Nullable
            String tenant) {}

    /** The request of {@link #RECALL}. */
    public record RecallRequest(
            @JsonUnwrapped RecallTarget target,
            @JsonUnwrapped Confirmation confirmation,

            @Doc("also recall the selected messages that were published after the dry run") @Default("false")
            boolean withNewMessages,

            @Doc("also remove the messages that were already sent, so that they are not redelivered") @Default("false")
            boolean withSent) {}

    /** The response of {@link #RECALL}. A message counts once for each session that has it. */
    public record RecallResult(
            @Doc("the queued and delayed messages that this request has removed; 0 in a dry run")
            long recalled,

            @Doc(
                    "the selected messages that were already sent and are not acknowledged yet; without withSent, they stay")
            long sent,

            @Doc("the clients that may have those messages") List<String> sentTo,

            @Doc("false if sentTo omits clients, because there are more than 100,000 or the format version is 15")
            boolean sentToComplete,

            @Doc("the selected messages that stay, because they were published after the dry run")
            long newer,

            @Doc("the selected delayed messages that stay, because clientId or match is given")
            long delayedKept,

            @Doc(
                    "the selected messages that stay, because they are just being published or moved, or are deferred for a tenant; repeat the recall")
            long skipped,

            @Doc("absent while effect.next continues the recall") @OmitIfNull @Nullable
            RetainedMatches retained,

            Missing missing,
            Effect effect) {}

    /** The value of {@link RecallResult#retained}. */
    public record RetainedMatches(
            @Doc("the selected retained messages; they stay, and each new subscription gets them again")
            long count,

            @Doc("false if the search has timed out or failed, so that there may be more")
            boolean complete,

            @Doc("the Topic Filters with which to delete them; with id, the topics of the first 10")
            List<String> filters) {}
}
