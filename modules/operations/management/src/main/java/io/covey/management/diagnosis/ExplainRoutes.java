package io.covey.management.diagnosis;

import io.covey.api.DiagnosisApi;
import io.covey.api.DiagnosisApi.Explanation;
import io.covey.api.SubscriptionsApi.ReceiverQuery;
import io.covey.api.ValidationsApi.ValidationView;
import io.covey.auth.AuthenticatorChain;
import io.covey.broker.Node;
import io.covey.broker.memory.MemoryKind;
import io.covey.broker.operator.ClientWaits;
import io.covey.broker.operator.SessionCallback;
import io.covey.broker.operator.SessionReport;
import io.covey.broker.operator.TopicDiagnostics;
import io.covey.broker.publish.SinkInput;
import io.covey.broker.query.QueryCallback;
import io.covey.broker.query.QueryPage;
import io.covey.bucket.command.GroupQueuesQuery;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.seen.LastConnection;
import io.covey.management.clients.ClientHistories;
import io.covey.management.history.LoadHistory;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Responses;
import io.covey.management.http.Routes;
import io.covey.management.query.LastConnectionLookup;
import io.covey.management.query.Rankings;
import io.covey.management.query.RunningBroker;
import io.covey.management.query.TenantParameter;
import io.covey.management.topics.TopicRoutes;
import io.covey.management.validation.ValidationReports;
import io.covey.observability.BrokerMetrics;
import io.covey.observability.ClientHistory;
import io.covey.observability.Sessions;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.Subscription;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.RpcMethod;
import io.covey.rpc.RpcResult;
import io.covey.sink.SinkStatus;
import io.covey.sink.Sinks;
import io.covey.validation.Validations;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The route {@code /api/v1/explain}, which collects facts about a client and a topic from the cluster and diagnoses
 * delivery problems. Confined to the management event loop.
 */
public final class ExplainRoutes implements Routes {
    private static final RpcMethod<ClueRequest, Clues> CLUES = new RpcMethod<>("clues", ClueRequest.class, Clues.class);
    private static final int RECEIVERS_MAX = 1_000;

    /** How many filters of a client are compared with the recent failures of each validation. */
    private static final int FILTERS_MAX = 100;

    /** How many groups of a client are examined. Each costs a query to 33 partitions. */
    private static final int GROUPS_MAX = 16;

    private final Vertx vertx;
    private final ClusterRpc clusterRpc;
    private final ClientHistories histories;
    private final Sessions sessions;
    private final RunningBroker broker;
    private final BrokerMetrics metrics;
    private final Sinks sinks;
    private final ValidationReports reports;
    private final Validations validations;
    private final LoadHistory load;
    private final SimilarClientIds near;
    private final OfflineAcl offlineAcl;

    private record ClueRequest(String client, @Nullable String topic) {}

    /** Creates the route and registers the RPC handlers that serve other nodes' diagnoses. */
    public ExplainRoutes(
            Vertx vertx,
            ClusterRpc clusterRpc,
            ClientHistories histories,
            Sessions sessions,
            RunningBroker broker,
            BrokerMetrics metrics,
            Sinks sinks,
            ValidationReports reports,
            LoadHistory load,
            AuthenticatorChain chain) {
        this.vertx = vertx;
        this.clusterRpc = clusterRpc;
        this.histories = histories;
        this.sessions = sessions;
        this.broker = broker;
        this.metrics = metrics;
        this.sinks = sinks;
        this.reports = reports;
        this.validations = reports.own();
        this.load = load;
        this.offlineAcl = new OfflineAcl(chain);
        this.near = new SimilarClientIds(vertx, clusterRpc, sessions, metrics.history());
        clusterRpc.on(CLUES, this::respondWithDiagnostics);
    }

    @Override
    public void mount(Router router) {
        ApiRouter api = new ApiRouter(router);
        api.on(
                DiagnosisApi.EXPLAIN,
                (query, reply) -> explain(subject(query.tenant(), query.client(), query.topic()), reply));
        api.on(DiagnosisApi.EXPLAIN_PAYLOAD, (trial, reply) -> {
            ClientDiagnostics facts = subject(trial.tenant(), trial.client(), trial.topic());
            facts.payload = trial.payload();
            explain(facts, reply);
        });
    }

    /** The topic of a tenant's client may be given as the client knows it. */
    private static ClientDiagnostics subject(@Nullable String tenant, String client, @Nullable String topic) {
        Namespace namespace = tenant == null ? Namespace.containing(client) : TenantParameter.namespace(tenant);
        return new ClientDiagnostics(
                TenantParameter.clientId(namespace, client),
                topic == null ? null : TenantParameter.topic(namespace, topic));
    }

    private void explain(ClientDiagnostics facts, Reply<Explanation> reply) {
        if (facts.topic != null && !TopicFilters.isValidName(facts.topic)) {
            throw new ApiException("topic must be a Topic Name without + and #, not '" + facts.topic + "'");
        }
        Node node = broker.requireServing();
        facts.tenants = node.tenants();
        facts.hidesPayloads = Responses.hidesPayloads(reply.context());
        FactCollector gathering = new FactCollector(
                facts,
                () -> offlineAcl
                        .check(facts, vertx.getOrCreateContext())
                        .onComplete(checked -> validate(reply, facts)));
        gathering.askSession(node.partitionOfClient(facts.client));
        gathering.askHistory();
        gathering.askClues();
        gathering.askInvalid(
                facts.client,
                facts.topic == null ? List.of() : List.of(facts.topic),
                found -> facts.ownInvalid = found);
        if (facts.topic != null) {
            facts.sinks = sinksOf(facts.topic);
            facts.declaredGroups = groupsOf(node, facts.topic);
            facts.validations = validations.of(facts.topic);
            gathering.askReceivers(node, facts.topic);
            gathering.askRetained(node, facts.topic);
        }
        gathering.asked();
    }

    private static List<String> groupsOf(Node node, String topic) {
        return node.declaredGroups().latest().stream()
                .filter(group -> TopicFilters.matches(TopicFilters.plainFilter(group.filter()), topic))
                .map(group -> Namespace.local(group.filter()))
                .toList();
    }

    private List<String> sinksOf(String topic) {
        return sinks.status().stream()
                .filter(SinkStatus::enabled)
                .filter(sink -> sink.topicFilters().stream().anyMatch(filter -> TopicFilters.matches(filter, topic)))
                .map(SinkStatus::name)
                .toList();
    }

    private void validate(Reply<Explanation> reply, ClientDiagnostics facts) {
        if (facts.topic == null || facts.payload == null) {
            conclude(reply, facts);
            return;
        }
        Message message = new Message(
                facts.topic,
                facts.payload.getBytes(StandardCharsets.UTF_8),
                QoS.AT_LEAST_ONCE,
                false,
                Properties.EMPTY,
                broker.operatorLoop().clusterMillis(),
                Message.NEVER);
        Identity user = Objects.requireNonNullElse(facts.identity, Identity.NONE);
        SinkInput input = facts.events.stream()
                .map(DiagnosisApi.HistoryEvent::details)
                .filter(event -> event.event().equals("connected"))
                .findFirst()
                .map(event -> new SinkInput(message, facts.client, user, event.address(), List.of()))
                .orElseGet(() -> new SinkInput(message, facts.client, user, "", List.of()));
        vertx.executeBlocking(() -> validations.test(input))
                .onSuccess(outcomes -> {
                    facts.validations = outcomes;
                    conclude(reply, facts);
                })
                .onFailure(reply::fail);
    }

    private void conclude(Reply<Explanation> reply, ClientDiagnostics facts) {
        if (facts.last == null && facts.session == null && facts.sessionTrouble.isEmpty() && facts.events.isEmpty()) {
            near.find(facts.client, facts.deadline, found -> {
                facts.near = found;
                respond(reply, facts);
            });
        } else {
            respond(reply, facts);
        }
    }

    private void respond(Reply<Explanation> reply, ClientDiagnostics facts) {
        LongFunction<String> time = millis ->
                Instant.ofEpochMilli(broker.operatorLoop().wallMillis(millis)).toString();
        reply.send(new Diagnosis(facts, time).explain());
    }

    /** Tracks the pending queries of one diagnosis. Each query has its own timeout. */
    private final class FactCollector {
        private final ClientDiagnostics facts;
        private final Runnable complete;
        private final Context own = vertx.getOrCreateContext();
        private int open = 1;

        FactCollector(ClientDiagnostics facts, Runnable complete) {
            this.facts = facts;
            this.complete = complete;
        }

        void asked() {
            if (--open == 0) {
                complete.run();
            }
        }

        private void answered(Runnable note) {
            own.runOnContext(back -> {
                note.run();
                asked();
            });
        }

        private void noteSilent(RpcResult<?> answers) {
            facts.silentNodes.addAll(answers.silent());
        }

        void askSession(int partition) {
            open++;
            sessions.describe(facts.client, new SessionCallback() {
                @Override
                public void found(SessionReport report) {
                    answered(() -> {
                        facts.session = report;
                        setLastConnection(report.session().last());
                        askExpectedInvalid(report);
                        if (report.live() != null) {
                            readGroups(report);
                        }
                    });
                }

                @Override
                public void unknown() {
                    answered(() -> askLastConnection(partition));
                }

                @Override
                public void unavailable(String reason) {
                    answered(() -> {
                        facts.sessionTrouble = reason;
                        facts.missingPartitions.add(partition);
                    });
                }
            });
        }

        private void setLastConnection(@Nullable LastConnection last) {
            facts.last = last;
            facts.lastUser =
                    last == null ? "" : metrics.redactUserName(last.origin().user());
        }

        private void askLastConnection(int partition) {
            Node node = broker.serving();
            if (node != null) {
                open++;
                LastConnectionLookup.find(node, facts.client, own).onComplete(found -> {
                    if (found.succeeded()) {
                        setLastConnection(
                                found.result().map(Result.SessionSummary::last).orElse(null));
                    } else {
                        facts.missingPartitions.add(partition);
                    }
                    asked();
                });
            }
        }

        private void askExpectedInvalid(SessionReport session) {
            List<String> filters = session.subscriptions().stream()
                    .map(each -> TopicFilters.plainFilter(each.filter()))
                    .filter(filter -> facts.topic == null || TopicFilters.matches(filter, facts.topic))
                    .limit(FILTERS_MAX)
                    .toList();
            if (!filters.isEmpty()) {
                askInvalid(
                        null,
                        facts.topic == null ? filters : List.of(facts.topic),
                        found -> facts.expectedInvalid = found);
            }
        }

        /** Queries the nodes for invalid messages, unless there are no validations. */
        void askInvalid(@Nullable String publisher, List<String> filters, Consumer<List<ValidationView>> found) {
            if (facts.payload != null || validations.isEmpty()) {
                return;
            }
            open++;
            reports.collect(new ValidationReports.Selection(publisher, filters, 1), facts.deadline, list -> {
                facts.silentNodes.addAll(list.missing().nodes());
                found.accept(list.validations());
                asked();
            });
        }

        private void readGroups(SessionReport session) {
            String topic = Objects.requireNonNullElse(facts.topic, "");
            session.subscriptions().stream()
                    .map(Subscription::filter)
                    .filter(TopicFilters::isShared)
                    .filter(filter -> topic.isEmpty() || TopicFilters.matches(TopicFilters.plainFilter(filter), topic))
                    .limit(GROUPS_MAX)
                    .forEach(filter -> readGroup(new GroupQueuesQuery(filter, topic)));
        }

        private void readGroup(GroupQueuesQuery query) {
            open++;
            new Rankings(vertx, broker)
                    .group(query)
                    .onComplete(read -> answered(() -> {
                        if (read.succeeded()
                                && read.result().home() != null
                                && read.result().missing().isEmpty()) {
                            facts.groups.put(query.filter(), read.result());
                        } else {
                            facts.unknownGroups.add(query.filter());
                        }
                    }));
        }

        void askHistory() {
            open++;
            histories.of(facts.client, facts.deadline, (events, answers) -> {
                facts.events = events;
                noteSilent(answers);
                asked();
            });
        }

        void askClues() {
            open++;
            clusterRpc.query(CLUES, new ClueRequest(facts.client, facts.topic), answers -> {
                noteSilent(answers);
                answers.all().forEach(this::take);
                asked();
            });
        }

        private void take(Clues clue) {
            facts.takeovers += clue.takeovers();
            if (clue.connected()) {
                facts.identity = Objects.requireNonNull(clue.identity());
                facts.sent = clue.sent();
                facts.publishForbidden = clue.publishForbidden();
                facts.subscribeForbidden = clue.subscribeForbidden();
                facts.receiveForbidden = clue.receiveForbidden();
            }
            clue.recentDrops().forEach((reason, count) -> facts.recentDrops.merge(reason, count, Long::sum));
            ClientHistory.Discard discard = clue.discard();
            if (discard != null && (facts.discard == null || discard.ageMillis() < facts.discard.ageMillis())) {
                facts.discard = discard;
            }
            facts.rejectedKinds.putAll(clue.rejectedKinds());
            facts.denials = clue.denials() == null ? facts.denials : clue.denials();
            facts.published |= clue.published();
            facts.waitingWill = clue.waitingWill() == null ? facts.waitingWill : clue.waitingWill();
            facts.publishWaits.addAll(clue.waits());
            facts.fullReaders.addAll(clue.fullReaders());
            facts.blocked = clue.blocked() == null ? facts.blocked : clue.blocked();
            facts.publishedAlike.addAll(clue.alike());
        }

        void askReceivers(Node node, String topic) {
            open++;
            node.findReceivers(topic, RECEIVERS_MAX, new QueryCallback<>() {
                @Override
                public void found(QueryPage<Result.MatchingSubscription> result) {
                    answered(() -> {
                        facts.missingPartitions.addAll(result.missing());
                        askTransientReceivers(topic, result.first());
                    });
                }

                @Override
                public void unavailable(String reason) {
                    answered(() -> {}); // optional: only used to count the other members of a Shared Subscription
                }
            });
        }

        private void askTransientReceivers(String topic, List<Result.MatchingSubscription> durable) {
            open++;
            TopicRoutes.addTransientReceivers(
                    clusterRpc, new ReceiverQuery(topic, RECEIVERS_MAX), durable, facts.deadline, (all, answers) -> {
                        noteSilent(answers);
                        facts.receivers = all;
                        facts.receiversKnown = true;
                        asked();
                    });
        }

        void askRetained(Node node, String topic) {
            open++;
            node.listRetained(topic, message -> true, "", 1, new QueryCallback<>() {
                @Override
                public void found(QueryPage<Message> result) {
                    answered(() -> {
                        facts.retainedKnown = result.partitionsMissing() == 0;
                        facts.retained =
                                result.first().isEmpty() ? null : result.first().get(0);
                        facts.missingPartitions.addAll(result.missing());
                    });
                }

                @Override
                public void unavailable(String reason) {
                    answered(() -> {}); // optional: the diagnosis then omits retained messages
                }
            });
        }
    }

    private void respondWithDiagnostics(ClueRequest asked, Consumer<Clues> answer) {
        Node node = broker.serving();
        if (node == null) {
            diagnoseTopic(asked, List.of(), answer);
            return;
        }
        Context own = vertx.getOrCreateContext();
        List<ClientWaits> shards = new ArrayList<>();
        node.findWaits(
                asked.client(),
                Objects.requireNonNullElse(asked.topic(), ""),
                waits -> own.runOnContext(back -> {
                    shards.add(waits);
                    if (shards.size() == broker.shards()) {
                        diagnoseTopic(asked, shards, answer);
                    }
                }));
    }

    private void diagnoseTopic(ClueRequest asked, List<ClientWaits> waits, Consumer<Clues> answer) {
        List<TopicDiagnostics> shards = new ArrayList<>();
        Node node = broker.serving();
        Context own = vertx.getOrCreateContext();
        Runnable respond = () -> AclFindings.find(
                node,
                broker.shards(),
                metrics.history(),
                asked.client(),
                denials -> own.runOnContext(back -> answer.accept(clues(asked.client(), waits, shards, denials))));
        if (asked.topic() == null || node == null) {
            respond.run();
            return;
        }
        node.diagnoseTopic(
                asked.client(),
                asked.topic(),
                clue -> own.runOnContext(back -> {
                    shards.add(clue);
                    if (shards.size() == broker.shards()) {
                        respond.run();
                    }
                }));
    }

    private Clues clues(
            String client,
            List<ClientWaits> waits,
            List<TopicDiagnostics> shards,
            ClientHistory.@Nullable Denials denials) {
        ClientHistory.Discard discard = metrics.discardedByCleanStart(client);
        return Clues.of(
                waits, metrics.recentTakeovers(client), discard, load.recentDrops(), rejectedKinds(), shards, denials);
    }

    /** Returns what this node rejects for lack of memory under its name, or an empty map. */
    private Map<String, List<String>> rejectedKinds() {
        List<String> kinds = MemoryKind.STATE.stream()
                .filter(metrics.account()::rejects)
                .map(MemoryKind::label)
                .toList();
        return kinds.isEmpty() ? Map.of() : Map.of(clusterRpc.nodeName(), kinds);
    }
}
