package io.covey.benchmarks.feature;

import static io.covey.benchmarks.feature.BlockingClient.message;
import static io.covey.benchmarks.feature.MessageFeatures.PAYLOAD;
import static io.covey.benchmarks.feature.Timing.Via.CLI;
import static io.covey.benchmarks.feature.Timing.Via.DASHBOARD;
import static io.covey.benchmarks.feature.Timing.Via.MQTT;
import static io.covey.benchmarks.feature.Timing.Via.REST;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Times what an operator does on a node with a fleet: every query of the REST API, the commands, and the dashboard. */
final class FleetFeatures {
    /** The baseline of requests: one that does no work. */
    private static final String EMPTY_REQUEST = REST.of("GET /me");

    private static final String HEALTH = CLI.of("health");
    private static final int IMPORT_SESSIONS = 50_000;
    private static final int FLEET_RATIO = 25;
    private static final int VISITORS_MAX = 2_000;

    /** The values of the path parameters and of the required query parameters. */
    private static final Map<String, String> ARGUMENTS = Map.of(
            "clientId", "meter-7",
            "client", "meter-7",
            "user", "operator",
            "role", "meters",
            "topic", "cmd/meter-7/set",
            "share", "jobs",
            "filter", "jobs/%23");

    /** The value of a path's parameter {@code name}, by the path's first level. */
    private static final Map<String, String> NAMES = Map.of(
            "groups",
            "jobs",
            "sinks",
            "archive",
            "bridges",
            "hub",
            "sources",
            "commands",
            "dead-letters",
            "sinks.archive");

    /** Streams, which last as long as their caller wants, and routes that another scenario or step times. */
    private static final Set<String> OTHER_ROUTES =
            Set.of("/trace", "/subscribe", "/backup", "/tenants/{name}", "/delayed/{id}");

    private static final List<String> SEARCHES = List.of(
            "/clients?sort=queue&descending=true",
            "/clients?sort=offline",
            "/clients?clientId=*-77777",
            "/clients?user=nobody",
            "/clients?queued=true",
            "/clients?silentSeconds=86400",
            "/clients?silentSeconds=0&sort=offline",
            "/clients?address=127.0.0.1",
            "/sessions?match=*-77777",
            "/subscriptions/all?contains=-77777/",
            "/topics/search?contains=-7777",
            "/retained?filter=status/%2B/meter-7",
            "/retained?contains=-77777",
            "/retained?order=oldest");

    private static final List<String> COMMANDS = List.of(
            "health",
            "status",
            "top --once",
            "configuration",
            "log-level",
            "reload",
            "rebalance --dry-run",
            "sinks",
            "sources",
            "bridges",
            "dead-letters",
            "groups",
            "tenants",
            "validations",
            "users",
            "roles",
            "acl",
            "ban",
            "tokens",
            "audit",
            "export",
            "dashboard",
            "clients",
            "clients meter-77* --silent 0s --csv",
            "client meter-7",
            "sessions",
            "explain meter-7",
            "queue meter-7",
            "rejections",
            "subscriptions cmd/meter-7/set",
            "retained",
            "delayed",
            "recall --filter fleet --dry-run",
            "publish greeting hello");

    private static final Pattern SCRIPT = Pattern.compile("ui/[^\"/]+/main\\.js");
    private static final Pattern PAGE = Pattern.compile("(?m)^  \\['([a-z-]+)', t\\(");

    private final Bench bench;
    private final Broker node;
    private final RestClient rest;
    private int size;

    private FleetFeatures(Bench bench, Broker node) {
        this.bench = bench;
        this.node = node;
        rest = node.rest();
    }

    static void run(Bench bench) throws IOException {
        String unused = "127.0.0.1:" + (bench.nextPort() + 2);
        Map<String, Object> settings = new HashMap<>(Map.of(
                "mqtt.delayed.enabled", true,
                "groups.jobs.filter", "jobs/#",
                "sinks.archive.type", "republish",
                "sinks.archive.topics", "archived",
                "sinks.archive.topic", "archive",
                "bridges.hub.address", unused,
                "bridges.hub.topics", "hub/# out 1"));
        settings.putAll(Map.of(
                "sources.commands.servers",
                unused,
                "sources.commands.topics",
                "commands",
                "sources.commands.topic",
                "commands",
                "sources.commands.paused",
                true));
        bench.onCovey(settings, node -> {
            FleetFeatures fleet = new FleetFeatures(bench, node);
            fleet.rest.call("PUT", "/roles/meters", Map.of("rules", List.of("allow #")));
            fleet.rest.call("PUT", "/users/operator", Map.of("password", Credentials.PASSWORD));
            for (int size : new int[] {bench.options.fleet / FLEET_RATIO, bench.options.fleet}) {
                fleet.growTo(size);
                fleet.queries();
                fleet.changes();
                fleet.commands();
                fleet.dashboard();
            }
        });
    }

    /** Adds sessions. A tenth of them each have a queued, a retained and a delayed message. */
    private void growTo(int sessions) throws IOException {
        int first = size;
        size = sessions;
        bench.time(node, REST, "import sessions", size).per(size - first).once(run -> {
            for (int from = first; from < size; from += IMPORT_SESSIONS) {
                int offset = from;
                String ids = Bench.lines(Math.min(IMPORT_SESSIONS, size - from), i -> "meter-" + (offset + i));
                rest.call(
                        "POST",
                        "/sessions/import",
                        Map.of(
                                "file",
                                ids,
                                "defaults",
                                Map.of("subscriptions", List.of("cmd/${clientid}/#", "fleet"), "firstUser", true)));
            }
        });
        int visitors = Math.min(VISITORS_MAX, (size - first) / 10);
        bench.time(node, MQTT, "connect and leave, recorded", size)
                .per(visitors)
                .once(run -> {
                    for (int i = 0; i < visitors; i++) {
                        node.client("visitor-" + (first + i)).close();
                    }
                });
        try (BlockingClient backend = node.client("backend")) {
            IntFunction<String> device = i -> "meter-" + (first + 10 * i + 7);
            int count = (size - first) / 10;
            backend.publish(count, i -> message("cmd/" + device.apply(i) + "/set", PAYLOAD, false));
            backend.publish(count, i -> message("status/" + i % 100 + "/" + device.apply(i), PAYLOAD, true));
            backend.publish(count, i -> message("$delayed/86400/cmd/" + device.apply(i), PAYLOAD, false));
            backend.publish(count / 10, i -> message("jobs/" + i, PAYLOAD, false));
        }
    }

    private void queries() throws IOException {
        JsonObject paths = rest.get("/openapi.json").getJsonObject("paths");
        List<String> queries = new ArrayList<>();
        for (String path : paths.fieldNames()) {
            String route = path.substring(RestClient.API.length());
            JsonObject operation = paths.getJsonObject(path).getJsonObject("get");
            if (operation != null && !OTHER_ROUTES.contains(route)) {
                queries.add(withArguments(route, operation.getJsonArray("parameters", new JsonArray())));
            }
        }
        queries.addAll(SEARCHES);
        for (String query : queries) {
            request("GET " + query).repeat(run -> rest.send("GET", RestClient.API + query, ""));
        }
        request("/metrics").repeat(run -> rest.send("GET", "/metrics", ""));
        request("/health/ready").repeat(run -> rest.send("GET", "/health/ready", ""));
        request("backup, per session").per(size).repeat(run -> rest.send("GET", RestClient.API + "/backup", ""));
    }

    private Measurement request(String name) {
        return bench.time(node, REST, name, size).briefly().against(EMPTY_REQUEST);
    }

    private static String withArguments(String route, JsonArray parameters) {
        String path = route;
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        for (int i = 0; i < parameters.size(); i++) {
            JsonObject parameter = parameters.getJsonObject(i);
            String name = parameter.getString("name", "");
            if (parameter.getBoolean("required", false)) {
                String value = Objects.requireNonNull(
                        name.equals("name") ? NAMES.get(route.split("/", -1)[1]) : ARGUMENTS.get(name),
                        "the benchmark has no value for " + name + " of " + route);
                if (route.contains("{" + name + "}")) {
                    path = path.replace("{" + name + "}", value);
                } else {
                    query.add(name + "=" + value);
                }
            }
        }
        return path + query;
    }

    private void changes() throws IOException {
        request("create and delete a session").repeat(run -> {
            rest.call("PUT", "/sessions/new", Map.of("subscriptions", List.of("new"), "firstUser", true));
            rest.call("DELETE", "/sessions/new", Map.of());
        });
        request("change a setting")
                .repeat(run -> rest.call("PATCH", "/configuration", Map.of("mqtt.queue.messages", 20_000 + run)));
        request("preview an ACL")
                .repeat(run -> rest.call(
                        "POST", "/preview?seconds=1", Map.of("settings", Map.of("access.rules", "allow cmd/#"))));
        request("preview a deletion of sessions")
                .repeat(run -> rest.call("DELETE", "/sessions?match=meter-7*&dryRun=true", Map.of()));
        request("preview a deletion of retained")
                .repeat(run -> rest.call("DELETE", "/retained?filter=status/7/%23&dryRun=true", Map.of()));
        request("preview a deletion of delayed")
                .repeat(run -> rest.call("DELETE", "/delayed?contains=meter-7&dryRun=true", Map.of()));
        request("create and delete a token").repeat(run -> {
            rest.call("POST", "/tokens", Map.of("name", "bench"));
            rest.call("DELETE", "/tokens/bench", Map.of());
        });
        request("pause and resume a sink").repeat(run -> {
            rest.call("POST", "/sinks/archive/pause", Map.of());
            rest.call("POST", "/sinks/archive/resume", Map.of());
        });
        bench.time(node, REST, "broadcast, per session", size)
                .per(size)
                .once(run -> rest.call("POST", "/publish", Map.of("topic", "fleet", "qos", 1)));
        recalls();
    }

    /** Recalls a broadcast that waits behind another one, which is the most expensive position. */
    private void recalls() throws IOException {
        Map<String, Object> id =
                Map.of("userProperties", List.of(Map.of("name", "message-id", "value", "rollout-" + size)));
        rest.call("POST", "/publish", Map.of("topic", "fleet", "qos", 1, "properties", id));
        String recall = "/recall?id=rollout-" + size;
        request("recall for one session").repeat(run -> rest.call("POST", recall + "&clientId=meter-" + run, Map.of()));
        bench.time(node, REST, "preview a recall, per session", size)
                .per(size)
                .once(run -> rest.call("POST", recall + "&dryRun=true", Map.of()));
        bench.time(node, REST, "recall, per session", size).per(size).once(run -> rest.call("POST", recall, Map.of()));
    }

    private void commands() throws IOException {
        for (String line : COMMANDS) {
            bench.time(node, CLI, line, size)
                    .briefly()
                    .against(HEALTH)
                    .repeat(run -> bench.command(node, line.split(" ", -1)));
        }
    }

    /** Loads each page in a new browser, and measures the node. */
    private void dashboard() throws IOException {
        Path chromium = bench.options.chromium;
        String script = SCRIPT.matcher(rest.send("GET", "/", ""))
                .results()
                .findFirst()
                .orElseThrow()
                .group();
        Matcher page = PAGE.matcher(rest.send("GET", "/" + script, ""));
        while (chromium != null && page.find()) {
            String url = "http://" + node.management() + "/#/" + page.group(1) + "?id=meter-7";
            if (bench.options.selects(DASHBOARD.of(page.group(1)))) {
                bench.time(node, DASHBOARD, page.group(1), size)
                        .against(DASHBOARD.of("overview"))
                        .once(run -> bench.execute(List.of(
                                chromium.toString(),
                                "--headless",
                                System.getProperty("user.name").equals("root") ? "--no-sandbox" : "--no-first-run",
                                "--disable-background-networking",
                                "--user-data-dir=" + bench.options.scratch.resolve("browser"),
                                "--virtual-time-budget=1500",
                                "--dump-dom",
                                url)));
            }
        }
    }
}
