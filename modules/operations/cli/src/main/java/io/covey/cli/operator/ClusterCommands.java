package io.covey.cli.operator;

import static io.covey.cli.terminal.Terminal.printable;

import io.covey.api.ChangeStatus;
import io.covey.api.ClusterApi;
import io.covey.api.ClusterApi.ClusterStatus;
import io.covey.api.ClusterApi.NodeLoad;
import io.covey.api.ClusterApi.NodeStatus;
import io.covey.api.ConfigurationApi;
import io.covey.api.ConfigurationApi.NodeQuery;
import io.covey.api.ConfigurationApi.NodeSettings;
import io.covey.api.ConfigurationApi.ProposedChange;
import io.covey.api.ConfigurationApi.ReloadRequest;
import io.covey.api.ConfigurationApi.ReloadResult;
import io.covey.api.ConfigurationApi.ReloadedNode;
import io.covey.api.ConfigurationApi.Setting;
import io.covey.api.ConfigurationApi.SettingsChanged;
import io.covey.api.ConfigurationApi.SettingsPatch;
import io.covey.api.DiagnosisApi;
import io.covey.api.DiagnosisApi.HistoryEvent;
import io.covey.api.DiagnosisApi.RefusalList;
import io.covey.api.DiagnosisApi.RefusalQuery;
import io.covey.api.DiagnosisApi.TraceEvent;
import io.covey.api.DiagnosisApi.TraceQuery;
import io.covey.api.ExportApi;
import io.covey.api.ExportApi.StateImported;
import io.covey.api.binding.ApiJson;
import io.covey.api.confirm.ChangeConfirmation;
import io.covey.cli.rest.ApiResponse;
import io.covey.cli.rest.ChangePreview;
import io.covey.cli.terminal.Table;
import io.covey.cli.terminal.Terminal;
import io.covey.config.ConfigurationException;
import io.covey.config.Spelling;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that show cluster nodes, their configuration and rejected connections. */
public final class ClusterCommands {

    private static final int EDIT_DISTANCE_MAX = 3;

    private ClusterCommands() {}

    /** Implements {@code covey top}. */
    @Command(name = "top", description = "Shows the nodes and their load, refreshing until interrupted.")
    public static final class TopCommand extends OperatorCommand {
        private static final String CLEAR = "\033[H\033[2J";

        @Option(names = "--once", description = "print once and exit")
        boolean once;

        @Option(
                names = "--every",
                paramLabel = "SECONDS",
                description = "the refresh interval (default: ${DEFAULT-VALUE})")
        int everySeconds = 2;

        @Override
        @SuppressWarnings("SystemConsoleNull") // the console only decides whether the screen is cleared
        public Integer call() throws InterruptedException {
            while (true) {
                ApiResponse<ClusterStatus> response = client().send(ClusterApi.NODES);
                if (!once && !json() && System.console() != null) {
                    Terminal.control(System.out, CLEAR);
                }
                print(response, table(response.value().nodes()));
                int status = reportMissing(response.value().missing());
                if (once || json()) {
                    return status;
                }
                TimeUnit.SECONDS.sleep(Math.max(1, everySeconds));
            }
        }

        private static Table<NodeStatus> table(List<NodeStatus> nodes) {
            return new Table<>(nodes)
                    .column("NAME", NodeStatus::name)
                    .column("STATE", NodeStatus::state)
                    .column("CONNECTIONS", row -> row.counts().connections())
                    .column("SESSIONS", row -> row.counts().sessions())
                    .column("QUEUE MESSAGES", row -> row.counts().queueMessages())
                    .column("RECEIVED PER SECOND", load(NodeLoad::receivedPerSecond))
                    .column("SENT PER SECOND", load(NodeLoad::sentPerSecond))
                    .column("DROPPED PER SECOND", load(NodeLoad::droppedPerSecond))
                    .column("ACKNOWLEDGE MILLIS P99", load(NodeLoad::acknowledgeMillisP99))
                    .column("PROCESSOR LOAD", load(NodeLoad::processorLoad))
                    .column("PARTITIONS", row -> row.counts().partitions())
                    .column("VERSION", row -> row.process().version());
        }

        private static Table.Cell<NodeStatus> load(Table.Cell<NodeLoad> cell) {
            return node -> node.load() == null ? null : cell.of(node.load());
        }
    }

    /** Implements {@code covey rejections}. */
    @Command(
            name = "rejections",
            description = "Lists refused connections and protocol errors with their reasons, newest first.")
    public static final class RejectionsCommand extends OperatorCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = "CLIENT-ID",
                description = "only client ids, or names in certificates, that contain this text")
        @Nullable
        String clientId;

        @Option(names = "--user", description = "only user names that contain this text")
        @Nullable
        String user;

        @Option(names = "--address", description = "only addresses with this prefix")
        @Nullable
        String address;

        @Option(names = "--limit", description = "maximum number of rows (default: ${DEFAULT-VALUE})")
        int limit = 50;

        @Override
        public Integer call() throws InterruptedException {
            ApiResponse<RefusalList> response =
                    client().send(DiagnosisApi.REFUSALS, new RefusalQuery(clientId, user, address, limit));
            print(
                    response,
                    new Table<>(response.value().refusals())
                            .column("AT", HistoryEvent::at)
                            .column("CLIENT ID", row -> row.details().clientId())
                            .column("USER", row -> row.details().user())
                            .column("ADDRESS", row -> row.details().address())
                            .column("TIMES", row -> row.details().times())
                            .fullColumn("WHY", row -> row.details().why())
                            .column("REMEDY", row -> row.details().remedy()));
            return reportMissing(response.value().missing());
        }
    }

    /** Implements {@code covey configuration}. */
    @Command(
            name = "configuration",
            description = {
                "Shows the effective settings of a node, or overrides settings for the whole cluster.",
                "Example: covey configuration mqtt.connections=5000"
            })
    public static final class ConfigurationCommand extends AdminCommand {
        @Parameters(
                arity = "0..*",
                paramLabel = "KEY[=VALUE]",
                description =
                        "a key prefix to show, or a key and its new value; docs/reference/configuration.md marks the"
                                + " reloadable keys")
        List<String> keys = List.of();

        @Option(
                names = "--reset",
                paramLabel = "KEY",
                description = "remove the override of a key, or of all keys of a section such as bridges.cloud")
        @Nullable
        String reset;

        @Option(
                names = "--import",
                paramLabel = "FILE",
                description = "store the settings, users, roles, bans and tokens in a file of `covey export --all`")
        @Nullable
        Path imported;

        @Mixin
        ChangePreview preview = new ChangePreview();

        @Override
        protected Duration timeout() {
            return imported == null ? super.timeout() : IMPORT_TIMEOUT;
        }

        @Override
        public Integer call() throws InterruptedException {
            if (imported != null) {
                return importAll(imported);
            }
            if (reset != null) {
                if (!keys.isEmpty()) {
                    throw new ConfigurationException("--reset cannot be combined with KEY arguments");
                }
                String key = reset;
                return preview.run(client(), json(), ProposedChange.ofReset(key), given -> resetOverride(key, given));
            }
            Map<String, String> changes = new LinkedHashMap<>();
            for (String key : keys) {
                int equals = key.indexOf('=');
                if (equals > 0) {
                    changes.put(key.substring(0, equals).strip(), key.substring(equals + 1));
                }
            }
            if (changes.isEmpty()) {
                preview.requireUnused("KEY=VALUE, --reset or --import");
                return show();
            }
            if (changes.size() < keys.size()) {
                throw new ConfigurationException(
                        "KEY and KEY=VALUE arguments cannot be combined; use KEY to show settings, or KEY=VALUE"
                                + " to change them");
            }
            return preview.run(
                    client(), json(), ProposedChange.ofSettings(changes), given -> change(this, changes, given));
        }

        private int importAll(Path file) throws InterruptedException {
            if (reset != null || !keys.isEmpty()) {
                throw new ConfigurationException("--import cannot be combined with --reset or KEY arguments");
            }
            JsonObject document = ExportFile.read(file);
            return preview.run(
                    client(),
                    json(),
                    ProposedChange.ofSettings(ExportFile.settings(document)),
                    ExportFile.otherSections(document),
                    given -> send(document, given));
        }

        private int send(JsonObject document, ChangeConfirmation given) throws InterruptedException {
            ApiResponse<StateImported> response = client().sendDocument(ExportApi.IMPORT, document, given);
            List<String> ignored = response.value().ignored();
            if (ignored != null) {
                System.err.println(
                        "covey: these settings have no effect, because their bridge or sink is not configured: "
                                + printable(String.join(", ", ignored)));
            }
            return report(
                    response,
                    response.value().status(),
                    ApiJson.toJson(response.value().imported()).stream()
                            .map(count -> count.getKey() + ": " + count.getValue())
                            .collect(Collectors.joining(", ", "imported ", "")));
        }

        private int show() throws InterruptedException {
            ApiResponse<NodeSettings> response = client().send(ConfigurationApi.SHOW, new NodeQuery(null));
            List<Setting> wanted = response.value().settings().stream()
                    .filter(setting -> isWanted(setting.key()))
                    .toList();
            if (wanted.isEmpty() && !keys.isEmpty() && !json()) {
                List<String> known =
                        response.value().settings().stream().map(Setting::key).toList();
                String near = Spelling.nearest(keys.get(0), known, EDIT_DISTANCE_MAX);
                System.err.println("covey: no key starts with '" + String.join("' or '", keys) + "'"
                        + (near.isEmpty() ? "" : "; did you mean " + near + "?"));
                return 0;
            }
            JsonArray received = response.json().getJsonArray("settings", new JsonArray());
            response.json()
                    .put(
                            "settings",
                            received.stream()
                                    .filter(each -> isWanted(((JsonObject) each).getString("key", "")))
                                    .toList());
            print(
                    response,
                    new Table<>(wanted)
                            .column("KEY", Setting::key)
                            .column("VALUE", Setting::value)
                            .column("SOURCE", Setting::source));
            return 0;
        }

        private boolean isWanted(String key) {
            return keys.isEmpty() || keys.stream().anyMatch(key::startsWith);
        }
    }

    /** Changes settings on all nodes. Returns the exit status. */
    private static int change(AdminCommand command, Map<String, String> changes, ChangeConfirmation given)
            throws InterruptedException {
        ApiResponse<SettingsChanged> response =
                command.client().send(ConfigurationApi.OVERRIDE, new SettingsPatch(changes, given));
        ChangeStatus status = response.value().status();
        if (!status.survivesRestart()) {
            System.err.println("covey: the cluster cannot store the change now; a node loses it when it restarts");
        }
        return command.report(response, status, "changed " + String.join(", ", changes.keySet()));
    }

    /** Implements {@code covey reload}. */
    @Command(
            name = "reload",
            description = {
                "Reloads the configuration file, users and ACL rules on every node, as SIGHUP does on one.",
                "Exit status 0: all nodes reloaded; 1: some did not; 2: none did."
            })
    public static final class ReloadCommand extends OperatorCommand {
        /** The receiving node reloads first, and then waits up to 25 s for the others. */
        private static final Duration TIMEOUT = Duration.ofMinutes(1);

        @Option(names = "--local", description = "reload only the node that receives the request")
        boolean local;

        @Mixin
        ChangePreview preview = new ChangePreview();

        @Override
        protected Duration timeout() {
            return TIMEOUT;
        }

        @Override
        public Integer call() throws InterruptedException {
            return preview.run(client(), json(), ProposedChange.ofReload(local), this::reload);
        }

        private int reload(ChangeConfirmation given) throws InterruptedException {
            ApiResponse<ReloadResult> response =
                    client().send(ConfigurationApi.RELOAD, new ReloadRequest(local, given));
            ReloadResult result = response.value();
            if (json()) {
                System.out.println(response.text());
            } else {
                result.reloaded().forEach(ReloadCommand::show);
            }
            return reportSkippedNodes(new ChangeStatus(false, result.missing(), result.failed(), List.of()));
        }

        private static void show(ReloadedNode reloaded) {
            List<String> keys = reloaded.restartRequired();
            System.out.println(reloaded.node() + ": reloaded"
                    + (keys.isEmpty() ? "" : "; restart required for " + String.join(", ", keys)));
            StatusCommands.printHiddenKeys(reloaded.node(), reloaded.hiddenKeys());
        }
    }

    /** Implements {@code covey log-level}. */
    @Command(name = "log-level", description = "Shows the log level, or overrides it for the whole cluster.")
    public static final class LogLevelCommand extends AdminCommand {
        @Parameters(arity = "0..1", paramLabel = "LEVEL", description = "error, warn, info, debug or trace")
        @Nullable
        String level;

        @Override
        public Integer call() throws InterruptedException {
            if (level != null) {
                return change(this, Map.of("log.level", level), ChangeConfirmation.NONE);
            }
            ApiResponse<NodeSettings> response = client().send(ConfigurationApi.SHOW, new NodeQuery(null));
            response.value().settings().stream()
                    .filter(setting -> setting.key().equals("log.level"))
                    .forEach(setting -> System.out.println(json() ? ApiJson.format(setting) : setting.value()));
            return 0;
        }
    }

    /** Implements {@code covey trace}. */
    @Command(
            name = "trace",
            description = {
                "Streams a live trace of messages and connections from all nodes.",
                "Example: covey trace --client device1"
            })
    public static final class TraceCommand extends OperatorCommand {
        @Option(names = "--client", paramLabel = "CLIENT-ID", description = "only this client, as sender or receiver")
        @Nullable
        String client;

        @Option(names = "--topic", paramLabel = "FILTER", description = "only topics that match this filter")
        @Nullable
        String topic;

        @Option(names = "--address", description = "only clients whose address has this prefix")
        @Nullable
        String address;

        @Option(names = "--tenant", description = "only the clients and topics of this tenant")
        @Nullable
        String tenant;

        @Option(names = "--seconds", description = "stop after this many seconds (default: ${DEFAULT-VALUE})")
        int seconds = 60;

        @Override
        public Integer call() throws InterruptedException {
            TraceQuery query = new TraceQuery(client, topic, address, tenant, seconds, "events");
            client().streamEvents(DiagnosisApi.TRACE, query, (event, data) -> {
                if (json()) {
                    System.out.println(data.encode());
                } else if (event.isEmpty()) {
                    TraceEvent step = ApiJson.read(data, TraceEvent.class);
                    System.out.println(printable(String.join(
                            " ",
                            step.at().toString(),
                            step.node(),
                            step.step(),
                            step.clientId(),
                            Objects.toString(step.topic(), ""),
                            step.text())));
                } else {
                    System.err.println("covey: " + event + " " + data.encode());
                }
            });
            return 0;
        }
    }
}
