package io.covey.management.diagnosis;

import io.covey.api.DiagnosisApi.HistoryEvent;
import io.covey.api.SubscriptionsApi.Subscriber;
import io.covey.api.ValidationsApi.ValidationView;
import io.covey.broker.operator.GroupReport;
import io.covey.broker.operator.SessionReport;
import io.covey.broker.tenant.TenantReport;
import io.covey.bucket.model.seen.LastConnection;
import io.covey.observability.ClientHistory;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.rpc.QueryDeadline;
import io.covey.validation.Validations;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The facts collected from the cluster to diagnose a client and, optionally, a topic that it should receive. Confined
 * to the management event loop.
 */
final class ClientDiagnostics {
    final String client;
    final @Nullable String topic;

    /** The usage of the tenants, or null if there are none. */
    @Nullable
    TenantReport tenants;
    /** The topic of the client's will that waits for its stored user. */
    @Nullable
    String waitingWill;

    /** The client's oldest incomplete publish, will and delayed message. */
    final List<Clues.Wait> publishWaits = new ArrayList<>();

    final Set<String> fullReaders = new TreeSet<>();

    /** The topic of a recent publish that a large or full queue has rejected, and the cause. */
    @Nullable
    String blocked;

    /** The client's session; null if there is none or the lookup failed. */
    @Nullable
    SessionReport session;

    /** The connection that the client's bucket has recorded, or null. */
    @Nullable
    LastConnection last;

    /** The user of {@link #last}, as operators may see it. */
    String lastUser = "";

    /** The error of the session lookup, or the empty string if it succeeded. */
    String sessionTrouble = "";

    /** The client's recent connection events, newest first. */
    List<HistoryEvent> events = List.of();

    /** The number of takeovers of the client id in the last minute. */
    int takeovers;

    /** What the client's Clean Start last discarded, or null. */
    ClientHistory.@Nullable Discard discard;

    /** What the ACL has last denied to the client's connection, or null. */
    ClientHistory.@Nullable Denials denials;

    /** A known client id with a similar spelling, or the empty string. */
    String near = "";

    /** The ACL rule that denies subscribing to the topic; null if that is allowed or unknown. */
    @Nullable
    String subscribeForbidden;

    @Nullable
    String receiveForbidden;

    /** The number of messages that the client's connection has been sent, on any topic. */
    long sent;

    /** Whether a publish to the topic is known. False does not mean that there was none. */
    boolean published;

    final Set<String> publishedAlike = new TreeSet<>();

    /** The subscriptions that match the topic. */
    List<Subscriber> receivers = List.of();

    /** The names of the enabled sinks that select the topic. */
    List<String> sinks = List.of();

    /** The subscriptions of the declared groups that match the topic. */
    List<String> declaredGroups = List.of();

    /** The identity of the client's connection, or null if no node reports one. */
    @Nullable
    Identity identity;

    /** The ACL rule that denies publishing to the topic; null if that is allowed or unknown. */
    @Nullable
    String publishForbidden;

    /** The user as whom the ACL of an offline client was checked; empty if anonymous, null if it was not checked. */
    @Nullable
    String checkedAs;

    /** Whether the caller must not see anything that quotes a payload. */
    boolean hidesPayloads;

    /** The recent failures of the client's own messages, and of those that it would have received. */
    List<ValidationView> ownInvalid = List.of();

    List<ValidationView> expectedInvalid = List.of();

    /** The messages that the cluster has dropped in the last minute, by reason. */
    final Map<String, Long> recentDrops = new TreeMap<>();

    /** The kinds of state that full nodes reject, by node name. */
    final Map<String, List<String>> rejectedKinds = new TreeMap<>();

    boolean receiversKnown;

    /** The payload to validate, or null. */
    @Nullable
    String payload;

    /** The validations of the topic, with their results if there is a payload. */
    List<Validations.Outcome> validations = List.of();

    /** The connected client's groups that match the topic, by filter. */
    final Map<String, GroupReport> groups = new TreeMap<>();

    /** The filters of the groups that could not be read. */
    final Set<String> unknownGroups = new TreeSet<>();

    boolean retainedKnown;

    @Nullable
    Message retained;

    final Set<String> silentNodes = new TreeSet<>();
    final Set<Integer> missingPartitions = new TreeSet<>();

    final QueryDeadline deadline = new QueryDeadline();

    ClientDiagnostics(String client, @Nullable String topic) {
        this.client = client;
        this.topic = topic;
    }
}
