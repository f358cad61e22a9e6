package io.covey.cli.operator;

import static io.covey.cli.terminal.Terminal.printable;

import io.covey.access.CertificateAttributes;
import io.covey.api.ClientsApi;
import io.covey.api.ClientsApi.ActionRequest;
import io.covey.api.ClientsApi.ActionResult;
import io.covey.api.ClientsApi.Client;
import io.covey.api.ClientsApi.ClientContact;
import io.covey.api.ClientsApi.ClientError;
import io.covey.api.ClientsApi.ClientList;
import io.covey.api.ClientsApi.ClientPath;
import io.covey.api.ClientsApi.ClientQuery;
import io.covey.api.ClientsApi.ClientSelector;
import io.covey.api.ClientsApi.ClientSummary;
import io.covey.api.ClientsApi.QueuePage;
import io.covey.api.ClientsApi.QueueQuery;
import io.covey.api.ClientsApi.QueuedMessage;
import io.covey.api.ClientsApi.SingleAction;
import io.covey.api.DiagnosisApi;
import io.covey.api.DiagnosisApi.ExplainQuery;
import io.covey.api.DiagnosisApi.Explanation;
import io.covey.api.DiagnosisApi.HistoryEvent;
import io.covey.api.DiagnosisApi.Step;
import io.covey.api.MessagesApi;
import io.covey.api.SessionsApi.QueueStatus;
import io.covey.api.SessionsApi.SubscriptionView;
import io.covey.api.confirm.Effect;
import io.covey.cli.export.ClientExport;
import io.covey.cli.rest.ApiResponse;
import io.covey.cli.rest.ConfirmOptions;
import io.covey.cli.rest.ConfirmOptions.Outcome;
import io.covey.cli.rest.RequestErrors;
import io.covey.cli.terminal.Table;
import io.covey.cli.terminal.TimeArgument;
import io.covey.config.ConfigurationException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that inspect and manage the clients of a running cluster. */
public final class ClientCommands {
    private ClientCommands() {}

    /** Implements {@code covey clients}. */
    @Command(
            name = "clients",
            description = {
                "Lists connected and offline clients, sorted by client id.",
                "Example: covey clients --user anna --state offline",
                "Example: covey clients --silent 1d --csv > silent.csv"
            })
    public static final class ClientsCommand extends ListCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = "CLIENT-ID",
                description = "only client ids that contain this text, or that match it if it contains *")
        @Nullable
        String clientId;

        @Option(names = "--tenant", description = "only the clients of this tenant")
        @Nullable
        String tenant;

        @Option(names = "--user", description = "only user names that contain this text")
        @Nullable
        String user;

        @Option(names = "--address", description = "only addresses with this prefix")
        @Nullable
        String address;

        @Option(names = "--listener", description = "only clients of this listener")
        @Nullable
        String listener;

        @Option(names = "--protocol", description = "only this MQTT version: 3.1, 3.1.1 or 5.0")
        @Nullable
        String protocol;

        @Option(names = "--state", description = "only clients in this state: connected or offline")
        @Nullable
        String state;

        @Option(names = "--queued", description = "only clients with queued messages")
        boolean queued;

        @Option(names = "--dropped", description = "only clients whose queues have dropped messages")
        boolean dropped;

        @Option(
                names = "--certificate-expires",
                paramLabel = "TIME",
                description =
                        "only clients whose latest certificate has expired, or expires within this time, such as 30d")
        @Nullable
        String certificateExpires;

        @Option(
                names = "--silent",
                paramLabel = "TIME",
                description = "only offline clients that were last seen at least this long ago, such as 1d")
        @Nullable
        String silent;

        @Option(names = "--csv", description = "print all matching clients as CSV, without a limit")
        boolean csv;

        @Override
        public Integer call() throws InterruptedException {
            String wanted = state == null ? null : state.strip().toLowerCase(Locale.ROOT);
            if (wanted != null && !List.of("", "connected", "offline").contains(wanted)) {
                throw new ConfigurationException(
                        "--state: '" + state + "' is not allowed; expected connected or offline");
            }
            if (silent != null && "connected".equals(wanted)) {
                throw new ConfigurationException(
                        "--silent selects offline clients, and cannot be combined with --state connected");
            }
            ClientSelector selector = new ClientSelector(
                    clientId,
                    user,
                    address,
                    listener,
                    protocol,
                    "offline".equals(wanted) ? "away" : wanted,
                    queued,
                    dropped,
                    null,
                    tenant,
                    certificateExpires == null
                            ? null
                            : TimeArgument.seconds("--certificate-expires", certificateExpires),
                    silent == null ? null : TimeArgument.seconds("--silent", silent));
            if (csv) {
                if (json() || hasOption("--limit")) {
                    throw new ConfigurationException("--csv cannot be combined with --json or --limit");
                }
                return reportMissing(ClientExport.print(client(), selector, after));
            }
            ApiResponse<ClientList> response =
                    client().send(ClientsApi.LIST, new ClientQuery(selector, limit, after, null, false));
            Table<ClientSummary> table = new Table<>(response.value().clients())
                    .column("CLIENT ID", ClientSummary::clientId)
                    .column("STATE", ClientExport::stateOf)
                    .column("USER", row -> row.contact().user())
                    .column("ADDRESS", row -> row.contact().address())
                    .column("PROTOCOL", row -> row.contact().protocol())
                    .column("NODE", row -> row.contact().node())
                    .column("SUBSCRIPTIONS", ClientSummary::subscriptions)
                    .column("QUEUE MESSAGES", ClientSummary::queueMessages)
                    .column("DROPPED", ClientSummary::dropped);
            if (silent != null) {
                table.column("LAST SEEN", row -> row.lastSeen().lastSeenAt())
                        .column("REASON", row -> row.lastSeen().disconnectReason());
            }
            print(
                    response,
                    certificateExpires == null
                            ? table
                            : table.column(
                                    "CERTIFICATE EXPIRES",
                                    row -> ClientExport.attribute(row, CertificateAttributes.EXPIRES)));
            printCursor(response.value().next());
            return reportMissing(response.value().missing());
        }
    }

    /** Implements {@code covey client}. */
    @Command(
            name = "client",
            description = {
                "Shows one client: session, connection, subscriptions, queue and history. Can also"
                        + " change its subscriptions or its owner, even while it is offline.",
                "Example: covey client device1 --subscribe 'orders/#'"
            })
    public static final class ClientCommand extends OperatorCommand {
        @Parameters(paramLabel = "CLIENT-ID", description = "the exact client id")
        String clientId = "";

        @Option(names = "--subscribe", paramLabel = "FILTER", description = "subscribe the client to this topic filter")
        @Nullable
        String subscribe;

        @Option(names = "--qos", description = "the QoS for --subscribe: 0, 1 or 2 (default: ${DEFAULT-VALUE})")
        int qos = 1;

        @Option(
                names = "--unsubscribe",
                paramLabel = "FILTER",
                description = "unsubscribe the client from this topic filter")
        @Nullable
        String unsubscribe;

        @Option(
                names = "--owner",
                paramLabel = "USER",
                description = "give the session, with its subscriptions and queue, to this user")
        @Nullable
        String owner;

        @Option(names = "--no-owner", description = "give the session to the next user who connects with its client id")
        boolean noOwner;

        @Mixin
        ConfirmOptions confirm = new ConfirmOptions();

        @Override
        public Integer call() throws InterruptedException {
            confirm.requireAction(unsubscribe != null, "--unsubscribe");
            if (Stream.of(subscribe, unsubscribe, owner)
                                    .filter(Objects::nonNull)
                                    .count()
                            + (noOwner ? 1 : 0)
                    > 1) {
                throw new ConfigurationException(
                        "--subscribe, --unsubscribe, --owner and --no-owner cannot be combined");
            }
            if (subscribe == null && hasOption("--qos")) {
                throw new ConfigurationException("--qos requires --subscribe");
            }
            if (owner != null || noOwner) {
                return act(
                        this,
                        clientId,
                        owner == null ? ActionRequest.of("unbind") : ActionRequest.bind(owner),
                        new ConfirmOptions());
            }

            if (subscribe != null) {
                return act(this, clientId, ActionRequest.onFilter("subscribe", subscribe, qos), new ConfirmOptions());
            }
            if (unsubscribe != null) {
                return act(this, clientId, ActionRequest.onFilter("unsubscribe", unsubscribe, 0), confirm);
            }
            ApiResponse<Client> response =
                    client().find(ClientsApi.SHOW, new ClientPath(clientId)).orElse(null);
            if (response == null) {
                return showWithoutSession();
            }
            if (json()) {
                System.out.println(response.text());
            } else {
                show(response.value());
            }
            return reportMissing(response.value().missing());
        }

        private int showWithoutSession() throws InterruptedException {
            ClientPath path = new ClientPath(clientId);
            ApiResponse<ClientSummary> last =
                    client().find(ClientsApi.LAST_CONNECTION, path).orElse(null);
            ApiResponse<ClientsApi.ClientOwner> reserved =
                    client().find(ClientsApi.OWNER, path).orElse(null);
            String boundTo = reserved == null ? null : reserved.value().boundTo();
            if (last != null && json()) {
                System.out.println(last.text());
            } else if (last != null) {
                showConnection(last.value(), boundTo);
            } else if (reserved == null) {
                throw RequestErrors.noSession(clientId);
            } else if (json()) {
                System.out.println(reserved.text());
            } else {
                printField("state", "offline, no session");
                printField("owner", reserved.value().boundTo());
            }
            return 0;
        }

        private static void showConnection(ClientSummary client, @Nullable String boundTo) {
            ClientContact contact = client.contact();
            ClientsApi.LastSeen seen = client.lastSeen();
            String otherwise = contact.contactKnown() || seen.neverConnected() != null
                    ? "-"
                    : "unknown: no node has a record of it";
            printField("state", ClientExport.stateOf(client));
            printField("user", Objects.toString(contact.user(), otherwise));
            printField("owner", Objects.toString(boundTo, "-"));
            showCertificate(Objects.requireNonNullElse(contact.attributes(), Map.of()));
            printField("address", Objects.toString(contact.address(), otherwise));
            printField("listener", Objects.toString(contact.listener(), otherwise));
            printField("protocol", Objects.toString(contact.protocol(), otherwise));
            printField("node", Objects.toString(contact.node(), otherwise));
            printField("connectedAt", Objects.toString(contact.connectedAt(), otherwise));
            if (seen.lastSeenAt() != null) {
                printField("lastSeenAt", seen.lastSeenAt().toString());
                printField("disconnectedAt", String.valueOf(client.disconnectedAt()));
                printField("reason", Objects.toString(seen.disconnectCause(), otherwise));
            }
        }

        private static void show(Client client) {
            showConnection(client.summary(), client.boundTo());
            printField("sending", client.sending().reason());
            printField("queue", describeQueue(client.queue()));
            printField("dropped", describeDrops(client.drops()));
            System.out.println();
            new Table<>(client.subscriptionList())
                    .column("FILTER", SubscriptionView::filter)
                    .column("QOS", SubscriptionView::qos)
                    .column("NO LOCAL", SubscriptionView::noLocal)
                    .column("RETAIN AS PUBLISHED", SubscriptionView::retainAsPublished)
                    .print();
            System.out.println();
            new Table<>(client.history())
                    .column("AT", HistoryEvent::at)
                    .column("EVENT", row -> row.details().event())
                    .column("NODE", HistoryEvent::node)
                    .column("ADDRESS", row -> row.details().address())
                    .column("TIMES", row -> row.details().times())
                    .column("WHY", row -> row.details().why())
                    .print();
            System.out.println();
        }

        private static void showCertificate(Map<String, String> attributes) {
            if (attributes.containsKey(CertificateAttributes.SERIAL)) {
                printField(
                        "certificate",
                        "serial " + attributes.get(CertificateAttributes.SERIAL) + ", expires "
                                + attributes.get(CertificateAttributes.EXPIRES));
                printField("  issuer", String.valueOf(attributes.get(CertificateAttributes.ISSUER)));
            }
            if (attributes.containsKey(CertificateAttributes.FINGERPRINT)) {
                printField("  fingerprint", String.valueOf(attributes.get(CertificateAttributes.FINGERPRINT)));
            }
        }

        private static String describeQueue(QueueStatus queue) {
            Double oldest = queue.oldestAgeSeconds();
            return "messages: " + queue.messages() + " (" + queue.waiting() + " waiting, " + queue.inFlight()
                    + " in flight" + (queue.withheld() == null ? "" : ", " + queue.withheld() + " withheld by the ACL")
                    + "), bytes: " + queue.bytes()
                    + (oldest == null ? "" : ", oldest: " + oldest.longValue() + " s");
        }

        private static String describeDrops(Map<String, Long> drops) {
            String reasons = drops.entrySet().stream()
                    .filter(reason -> reason.getValue() > 0)
                    .map(reason -> reason.getKey().replace('_', ' ') + ": " + reason.getValue())
                    .collect(Collectors.joining(", "));
            return reasons.isEmpty() ? "none" : reasons;
        }

        private static void printField(String name, String value) {
            System.out.printf("%-15s %s%n", name, printable(value));
        }
    }

    /** Implements {@code covey explain}. */
    @Command(
            name = "explain",
            description = {
                "Diagnoses why a client cannot connect or why its messages are missing or late.",
                "Example: covey explain device1 orders/17"
            })
    public static final class ExplainCommand extends OperatorCommand {
        @Parameters(index = "0", paramLabel = "CLIENT-ID", description = "the exact client id")
        String clientId = "";

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "TOPIC",
                description = "a topic that the client should receive")
        @Nullable
        String topic;

        @Option(
                names = "--payload",
                paramLabel = "TEXT",
                description =
                        "diagnose the client as the publisher of this payload on TOPIC: ACL, validations, receivers")
        @Nullable
        String payload;

        @Option(names = "--tenant", description = "the client's tenant")
        @Nullable
        String tenant;

        private ApiResponse<Explanation> explain() throws InterruptedException {
            if (payload == null) {
                return client().send(DiagnosisApi.EXPLAIN, new ExplainQuery(clientId, topic, tenant));
            }
            if (topic == null) {
                throw new ConfigurationException("--payload requires a TOPIC");
            }
            return client().send(
                            DiagnosisApi.EXPLAIN_PAYLOAD,
                            new DiagnosisApi.PayloadTrial(clientId, topic, payload, tenant));
        }

        @Override
        public Integer call() throws InterruptedException {
            ApiResponse<Explanation> response = explain();
            if (json()) {
                System.out.println(response.text());
                return reportMissing(response.value().missing());
            }
            new Table<>(response.value().steps())
                    .column("RESULT", Step::result)
                    .column("TEXT", Step::text)
                    .print();
            System.out.println();
            System.out.println(printable(response.value().verdict().text()));
            System.out.println(printable(response.value().advice().text()));
            return reportMissing(response.value().missing());
        }
    }

    /** Implements {@code covey queue}. */
    @Command(name = "queue", description = "Shows, purges or moves the queued messages of a client.")
    public static final class QueueCommand extends OperatorCommand {
        @Parameters(paramLabel = "CLIENT-ID", description = "the exact client id")
        String clientId = "";

        @Option(names = "--limit", description = "maximum number of rows (default: ${DEFAULT-VALUE})")
        int limit = 20;

        @Option(
                names = "--purge",
                description = "delete the unsent messages, and an offline client's unacknowledged ones")
        boolean purge;

        @Option(
                names = "--move",
                paramLabel = "CLIENT-ID",
                description =
                        "move the unsent messages, and an offline client's unacknowledged ones, to this client, whose session must exist")
        @Nullable
        String move;

        @Option(names = "--after", paramLabel = "SEQUENCE", description = "list the messages after this one")
        @Nullable
        Long after;

        @Mixin
        ConfirmOptions confirm = new ConfirmOptions();

        @Override
        public Integer call() throws InterruptedException {
            if (purge && move != null) {
                throw new ConfigurationException("--purge and --move cannot be combined");
            }
            confirm.requireAction(purge || move != null, "--purge or --move");
            if ((purge || move != null) && (after != null || hasOption("--limit"))) {
                throw new ConfigurationException(
                        "--limit and --after are only for listing; --purge and --move take all messages");
            }
            if (purge) {
                return act(this, clientId, ActionRequest.of("purge"), confirm);
            }
            if (move != null) {
                return act(this, clientId, ActionRequest.move(move), confirm);
            }
            ApiResponse<QueuePage> response = client().send(
                            ClientsApi.QUEUE, new QueueQuery(clientId, limit, MessagesApi.LISTED_PAYLOAD_BYTES, after));
            print(
                    response,
                    new Table<>(response.value().messages())
                            .column("SEQUENCE", QueuedMessage::sequence)
                            .column("STATE", QueuedMessage::state)
                            .column("PUBLISHED AT", row -> row.message().publishedAt())
                            .column("QOS", row -> row.message().qos())
                            .column("TOPIC", row -> row.message().topic())
                            .column("PAYLOAD", row -> row.message().payload()));
            if (!json()) {
                System.out.println(response.value().messages().size() + " of "
                        + response.value().total() + " messages");
                reportTruncated(response.value().messages().stream()
                        .filter(row -> row.message().truncated())
                        .count());
                if (response.value().next() != null) {
                    System.err.println("covey: more messages follow; continue with --after "
                            + response.value().next());
                } else if (response.value().unlisted() > 0) {
                    System.err.println("covey: " + response.value().unlisted()
                            + " more messages are on disk, and cannot be listed");
                }
            }
            return 0;
        }
    }

    /** Implements {@code covey kick}. */
    @Command(name = "kick", description = "Closes a client's connection. The client may connect again.")
    public static final class KickCommand extends OperatorCommand {
        @Parameters(paramLabel = "CLIENT-ID", description = "the exact client id")
        String clientId = "";

        @Option(names = "--delete", description = "also delete the session, including its subscriptions and queue")
        boolean deleteSession;

        @Mixin
        ConfirmOptions confirm = new ConfirmOptions();

        @Override
        public Integer call() throws InterruptedException {
            return act(this, clientId, ActionRequest.of(deleteSession ? "end" : "disconnect"), confirm);
        }
    }

    private static int act(OperatorCommand command, String clientId, ActionRequest action, ConfirmOptions confirm)
            throws InterruptedException {
        Outcome<ActionResult> outcome = confirm.send(
                command.client(), ClientsApi.ACT, (step, withNew) -> new SingleAction(clientId, step, withNew, action));
        if (outcome.dryRun()) {
            return outcome.printPreview(command.json());
        }
        ApiResponse<ActionResult> response = outcome.last();
        if (command.json()) {
            System.out.println(response.text());
        }
        for (ClientError failed : response.value().failed()) {
            System.err.println("covey: " + failed.error());
        }
        int status = OperatorCommand.reportMissing(response.value().missing());
        if (!command.json() && response.value().done() > 0) {
            System.out.println(printable(confirmation(clientId, action))
                    + (outcome.counts().containsKey(Effect.MESSAGES)
                            ? " (" + Effect.describe(Effect.MESSAGES, outcome.count(Effect.MESSAGES)) + ")"
                            : ""));
        }
        return response.value().failed().isEmpty() ? status : OperatorCommand.INCOMPLETE;
    }

    private static String confirmation(String clientId, ActionRequest action) {
        return switch (action.action()) {
            case "subscribe" -> "subscribed " + clientId + " to " + action.filter();
            case "unsubscribe" -> "unsubscribed " + clientId + " from " + action.filter();
            case "purge" -> "purged the queue of " + clientId;
            case "move" -> "moved the queue of " + clientId + " to " + action.to();
            case "bind" -> "the client id " + clientId + " now belongs to " + action.to();
            case "unbind" -> "the client id " + clientId + " now belongs to the next user who connects";
            case "end" -> "deleted the session of " + clientId;
            default -> clientId + " is disconnected";
        };
    }
}
