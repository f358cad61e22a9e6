package io.covey.api;

import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.DiagnosisApi.HistoryEvent;
import io.covey.api.MessagesApi.MessageView;
import io.covey.api.SessionsApi.ConnectionView;
import io.covey.api.SessionsApi.QueueStatus;
import io.covey.api.SessionsApi.Sending;
import io.covey.api.SessionsApi.SubscriptionView;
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

/** The routes that list clients, show one, and act on them. */
public final class ClientsApi {
    public static final Endpoint<ClientQuery, ClientList> LIST = Endpoint.get("/api/v1/clients")
            .id("getClients")
            .summary("List connected and offline clients, ordered by client id")
            .description(
                    "A search by user, address, listener, protocol, certificate or silentSeconds also lists the offline clients"
                            + " whose sessions have ended.")
            .error(409, "silentSeconds needs a completed upgrade")
            .build(ClientQuery.class, ClientList.class);

    public static final Endpoint<BulkAction, ActionResult> ACT_ON_ALL = Endpoint.post("/api/v1/clients/actions")
            .id("postClientsActions")
            .allowsSupportRole()
            .summary("Run an action on all matching clients")
            .error(409, "clientId is a pattern and also looks like a client id")
            .description(
                    "At least one filter is required; clientId=* matches all clients. The sessions of bridges and sinks are selected only if clientId starts with $bridge/ or $sink/.")
            .error(412, Confirmation.OUTDATED)
            .build(BulkAction.class, ActionResult.class);

    public static final Endpoint<ClientPath, Client> SHOW = Endpoint.get("/api/v1/clients/{clientId}")
            .id("getClientsClientid")
            .summary("Get a client's session, connection and history")
            .error(404, "The client does not exist")
            .build(ClientPath.class, Client.class);

    public static final Endpoint<ClientPath, ClientSummary> LAST_CONNECTION = Endpoint.get(
                    "/api/v1/clients/{clientId}/last-connection")
            .id("getClientLastConnection")
            .summary("Get a client's last connection, even if its session has ended")
            .error(404, "The client has neither a session nor a stored connection")
            .build(ClientPath.class, ClientSummary.class);

    public static final Endpoint<ClientPath, ClientOwner> OWNER = Endpoint.get("/api/v1/clients/{clientId}/owner")
            .id("getClientOwner")
            .summary("Get the user for whom a client id is reserved while it has no session")
            .error(404, "The client id has a session, or is not reserved")
            .build(ClientPath.class, ClientOwner.class);

    public static final Endpoint<QueueQuery, QueuePage> QUEUE = Endpoint.get("/api/v1/clients/{clientId}/queue")
            .id("getClientsClientidQueue")
            .summary("List the messages in a client's queue, the oldest first")
            .error(404, "The client does not exist")
            .build(QueueQuery.class, QueuePage.class);

    public static final Endpoint<ClientPath, ClientCounters> COUNTERS = Endpoint.get(
                    "/api/v1/clients/{clientId}/counters")
            .id("getClientCounters")
            .summary("Count the messages of a client's current connection")
            .build(ClientPath.class, ClientCounters.class);

    public static final Endpoint<SingleAction, ActionResult> ACT = Endpoint.post("/api/v1/clients/{clientId}/actions")
            .id("postClientsClientidActions")
            .allowsSupportRole()
            .summary("Run an action on one client")
            .error(404, "The client does not exist")
            .error(412, Confirmation.OUTDATED)
            .build(SingleAction.class, ActionResult.class);

    private ClientsApi() {}

    /** The conditions that select clients. Null matches every client. */
    public record ClientSelector(
            @Doc("a substring of the client id, or a pattern for the whole id if it contains *; \\* is an asterisk")
            @Nullable
            String clientId,

            @Doc("a substring of the authenticated user, or a pattern if it contains *") @Nullable
            String user,

            @Doc("a prefix of the client's address, such as 10.1.") @Nullable
            String address,

            @Doc("the name of the listener") @Nullable String listener,

            @Doc("the MQTT version") @OneOf({"3.1", "3.1.1", "5.0"}) @Nullable
            String protocol,

            @Doc("away is a synonym of offline") @OneOf({"connected", "offline", "away"}) @Nullable
            String state,

            @Doc("if true, only clients with queued messages") @Nullable
            Boolean queued,

            @Doc("if true, only clients whose queues have dropped messages") @Nullable
            Boolean dropped,

            @Doc("only clients that have been offline for at least this many seconds; also named offlineSeconds")
            @Alias("offlineSeconds")
            @Range(min = 0, max = 3_162_240_000L)
            @Nullable
            Long awaySeconds,

            @Doc("only the clients of this tenant; clientId then applies to the id without its prefix") @Nullable
            String tenant,

            @Doc("only clients whose latest certificate has expired, or expires within this many seconds")
            @Range(min = 0, max = 3_162_240_000L)
            @Nullable
            Long certificateExpiresSeconds,

            @Doc(
                    "only offline clients that were last seen at least this many seconds ago, and sessions of this age that"
                            + " have never had a connection")
            @Range(min = 0, max = 3_162_240_000L)
            @Nullable
            Long silentSeconds) {}

    /** The request of {@link #LIST}. */
    public record ClientQuery(
            @JsonUnwrapped ClientSelector selector,

            @Doc("the maximum number of results") @Range(min = 1, max = 1_000) @Default("100")
            int limit,

            @Doc("the pagination cursor: `next` from the previous page") @Nullable
            String after,

            @Doc("returns the first clients in this order and their total, without a cursor; offline sorts"
                    + " by the time of the disconnect")
            @OneOf({"id", "queue", "dropped", "offline"})
            @Nullable
            String sort,

            @Doc("reverses the order of sort") @Default("false")
            boolean descending) {}

    /** The response of {@link #LIST}. */
    public record ClientList(
            List<ClientSummary> clients,

            @Doc("the cursor to pass as `after` for the next page; null on the last page") @Nullable
            String next,

            Missing missing,

            @Doc("the number of matching clients; only with sort") @OmitIfNull @Nullable
            Integer total,

            @Doc("false if a search by user, address, listener or protocol stopped at 10,000 clients, or "
                    + "at 1,000 in the order of ids, so that only these were sorted and counted")
            @OmitIfNull
            @Nullable
            Boolean complete) {}

    /** An element of {@link ClientList#clients}. */
    public record ClientSummary(
            @Doc("the client id") String clientId,

            @Doc("connected, or away for an offline client") @OneOf({"connected", "away"})
            String state,

            @JsonUnwrapped ClientContact contact,

            @Doc("the time of the disconnect; null if the client is connected, or never was (RFC 3339)") @Nullable
            Instant disconnectedAt,

            @JsonUnwrapped LastSeen lastSeen,

            @Doc("the Session Expiry Interval; null if the session never expires") @Nullable
            Long expirySeconds,

            @Doc("the number of subscriptions") long subscriptions,

            @Doc("the number of QoS 1 and 2 messages that the client has not acknowledged yet")
            long queueMessages,

            @Doc("the size of the queued messages in bytes") long queueBytes,

            @Doc("the number of messages dropped because the queue reached a limit")
            long dropped) {}

    /** When and how an offline client left. */
    public record LastSeen(
            @Doc(
                    "when the last packet of an offline client arrived; after a node failure, when the node failed (RFC 3339)")
            @Nullable
            Instant lastSeenAt,

            @Doc("the reason of the disconnect, as in the client event, such as normal, keepalive_timeout or node_lost")
            @Nullable
            String disconnectReason,

            @Doc("the cause of the disconnect, in English") @OmitIfNull @Nullable
            String disconnectCause,

            @Doc("identifies the cause, for a translation") @OmitIfNull @Nullable
            String disconnectCauseId,

            @Doc(
                    "from when the Session Expiry Interval and awaySeconds count; after an outage of the whole cluster, this is its recovery")
            @Nullable
            Instant expiryStartedAt,

            @Doc("true if the session was created in advance, and its client has never connected") @OmitIfNull @Nullable
            Boolean neverConnected,

            @Doc("true if the client has no session any more") @OmitIfNull @Nullable
            Boolean sessionEnded) {}

    /** The latest connection of a client. */
    public record ClientContact(
            @Doc("the authenticated user of the last connection; null if the client is anonymous or the connection is "
                    + "unknown")
            @Nullable
            String user,

            @Doc("the User Name in CONNECT, which the credentials need not prove") @OmitIfNull @Nullable
            String claimedUser,

            @Doc("the authentication method that accepted the client") @OmitIfNull @Nullable
            String authMethod,

            @Doc("the attributes of the authenticated client") @OmitIfNull @Nullable
            Map<String, String> attributes,

            @Doc("address and port of the last connection, if known") @Nullable
            String address,

            @Doc("the listener of the last connection, if known") @Nullable
            String listener,

            @Doc("the MQTT version of the last connection, if known") @Nullable
            String protocol,

            @Doc("the node of the current or last connection, if known") @Nullable
            String node,

            @Doc("whether the last connection is known. If not, user, address, listener, protocol and node are null,"
                    + " and filters on them do not match the client")
            boolean contactKnown,

            @Doc("the start of the last connection, if known (RFC 3339)") @Nullable
            Instant connectedAt) {}

    /** The request of {@link #SHOW}. */
    public record ClientPath(
            @Doc("the client id, percent-encoded: a/b is a%2Fb")
            String clientId) {}

    /** The response of {@link #SHOW}. */
    public record Client(
            @JsonUnwrapped ClientSummary summary,
            @Doc(SessionsApi.BOUND_TO) @Nullable String boundTo,
            Sending sending,
            @Nullable ConnectionView connection,

            @Doc("the first 1,000 subscriptions; `subscriptions` is the total number")
            List<SubscriptionView> subscriptionList,

            QueueStatus queue,
            @Doc("dropped messages by reason") Map<String, Long> drops,

            @Doc("the client's recent connection events, newest first")
            List<HistoryEvent> history,

            Missing missing) {}

    /** The request of {@link #QUEUE}. */
    public record QueueQuery(
            @Doc("the client id, percent-encoded: a/b is a%2Fb")
            String clientId,

            @Doc("the maximum number of results") @Range(min = 1, max = 1_000) @Default("20")
            int limit,

            @Doc("payloads are truncated to this many bytes") @Range(min = 0, max = 65_536) @Default("1024")
            int payloadBytes,

            @Doc("the pagination cursor: `next` from the previous page") @Range(min = 0) @Nullable
            Long after) {}

    /** The response of {@link #QUEUE}. */
    public record QueuePage(
            List<QueuedMessage> messages,
            long total,

            @Doc("the cursor to pass as `after` for the next page; null if no more messages can be listed") @Nullable
            Long next,

            @Doc("the messages after the last page that cannot be listed, because they are on disk")
            long unlisted) {}

    /** An element of {@link QueuePage#messages}. */
    public record QueuedMessage(
            @JsonUnwrapped MessageView message,

            @Doc("the message's sequence number in the queue")
            long sequence,

            @Doc("waiting, or sent and not acknowledged") @OneOf({"waiting", "sent"})
            String state) {}

    /** The request of {@link #ACT_ON_ALL}. */
    public record BulkAction(
            @JsonUnwrapped ClientSelector selector,

            @Doc("the pagination cursor: `next` from the previous response") @Nullable
            String after,

            @JsonUnwrapped Confirmation confirmation,

            @Doc(Confirmation.WITH_NEW_MESSAGES) @OnlyWith(field = "confirm") @Default("false")
            boolean withNewMessages,

            @Body ActionRequest action) {}

    /** The request of {@link #ACT}. */
    public record SingleAction(
            @Doc("the client id, percent-encoded: a/b is a%2Fb")
            String clientId,

            @JsonUnwrapped Confirmation confirmation,

            @Doc(Confirmation.WITH_NEW_MESSAGES) @OnlyWith(field = "confirm") @Default("false")
            boolean withNewMessages,

            @Body ActionRequest action) {}

    /** An action on one or more clients. */
    @JsonTypeName("ClientAction")
    public record ActionRequest(
            @Doc("disconnect closes the connection; end or delete also deletes the session and its queue; purge "
                    + "deletes the queued messages; subscribe and unsubscribe change a subscription on the "
                    + "client's behalf, even while it is offline; move transfers the queued messages to another"
                    + " client; bind gives the session to another user; unbind gives it to the next user who connects")
            @OneOf({"disconnect", "end", "delete", "purge", "subscribe", "unsubscribe", "move", "bind", "unbind"})
            String action,

            @Doc("for subscribe and unsubscribe: a Topic Filter")
            @OnlyWith(
                    field = "action",
                    values = {"subscribe", "unsubscribe"})
            @Default("")
            String filter,

            @Doc("for subscribe: the maximum QoS")
            @Range(min = 0, max = 2)
            @OnlyWith(field = "action", values = "subscribe")
            @Default("1")
            int qos,

            @Doc("for subscribe: the client does not receive its own messages")
            @OnlyWith(field = "action", values = "subscribe")
            @Default("false")
            boolean noLocal,

            @Doc("for subscribe: messages keep their RETAIN flag")
            @OnlyWith(field = "action", values = "subscribe")
            @Default("false")
            boolean retainAsPublished,

            @Doc("for subscribe: send retained messages always (0), only for a new subscription (1), or " + "never (2)")
            @Range(min = 0, max = 2)
            @OnlyWith(field = "action", values = "subscribe")
            @Default("0")
            int retainHandling,

            @Doc("for move: the client id whose session receives the messages; for bind: the new owner")
            @Default("")
            @OnlyWith(
                    field = "action",
                    values = {"move", "bind"})
            String to) {
        /** Creates an action that has no arguments. */
        public static ActionRequest of(String action) {
            return onFilter(action, "", 1);
        }

        /** Creates the action subscribe or unsubscribe, with the default subscription options. */
        public static ActionRequest onFilter(String action, String filter, int qos) {
            return new ActionRequest(action, filter, qos, false, false, 0, "");
        }

        public static ActionRequest move(String to) {
            return new ActionRequest("move", "", 1, false, false, 0, to);
        }

        public static ActionRequest bind(String owner) {
            return new ActionRequest("bind", "", 1, false, false, 0, owner);
        }
    }

    /** The response of {@link #ACT_ON_ALL}. */
    public record ActionResult(
            @Doc("the number of matching clients") long selected,

            @Doc("the number of clients for which the action succeeded; 0 in a dry run")
            long done,

            @Doc("the clients for which the action failed, at most 100")
            List<ClientError> failed,

            @Doc("the first 100 matching client ids") List<String> clients,

            @Doc("whether this was a dry run, which changes nothing")
            boolean dryRun,

            Missing missing,

            @Doc("whether more clients match; a request without confirm acts on at most 10,000")
            boolean more,

            @Doc("the cursor to pass as `after` to continue; null if no more clients match, and with confirm") @Nullable
            String next,

            Effect effect) {}

    /** An element of {@link ActionResult#failed}. */
    public record ClientError(String clientId, String error) {}

    /** The response of {@link #COUNTERS}. */
    public record ClientCounters(
            @Doc("false if no responding node has the connection; the counts are then 0")
            boolean connected,

            @Doc("the PUBLISH packets from the client, including rejected ones")
            long received,

            @Doc("the PUBLISH packets to the client, including redeliveries")
            long sent,

            Missing missing) {}

    /** The response of {@link #OWNER}. */
    public record ClientOwner(
            String clientId,

            @Doc("the only user who may connect with this client id")
            String boundTo) {}
}
