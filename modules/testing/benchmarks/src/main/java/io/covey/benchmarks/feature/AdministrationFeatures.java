package io.covey.benchmarks.feature;

import static io.covey.benchmarks.feature.BlockingClient.message;
import static io.covey.benchmarks.feature.MessageFeatures.PAYLOAD;
import static io.covey.benchmarks.feature.Timing.Via.CLI;
import static io.covey.benchmarks.feature.Timing.Via.MQTT;
import static io.covey.benchmarks.feature.Timing.Via.REST;

import io.covey.protocol.Properties;
import io.vertx.core.json.Json;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Times ACL rules, stored users, bans and tenants. */
final class AdministrationFeatures {
    private AdministrationFeatures() {}

    static void run(Bench bench) throws IOException, GeneralSecurityException {
        for (int count : new int[] {10, 10_000}) {
            rules(bench, count);
        }
        String hash = Credentials.mosquittoHash();
        bench.onCovey(Map.of(), node -> {
            for (int count : new int[] {10_000, 100_000}) {
                users(bench, node, count, hash);
            }
        });
        bench.onCovey(Map.of(), node -> {
            for (int count : new int[] {100, 20_000}) {
                bans(bench, node, count);
            }
        });
        tenants(bench);
    }

    /** A third of the rules each are exact, have a wildcard, and have the client id. The last one allows the stream. */
    private static void rules(Bench bench, int count) throws IOException {
        List<String> patterns = List.of("topic plant/%d/state", "topic plant/+/%d/#", "pattern device/%%c/%d");
        String file = bench.file(
                count + 1,
                i -> i < count
                        ? patterns.get(i % 3).formatted(i)
                        : "topic " + Witness.TOPIC_PREFIX + "#\ntopic allowed/#");
        Bench.Steps steps = broker -> {
            MessageFeatures.stream(
                    bench.time(broker, MQTT, "stream, by ACL rules", count),
                    broker,
                    "allowed/#",
                    i -> message("allowed/" + i, PAYLOAD, false));
            bench.time(broker, MQTT, "connect and subscribe, by ACL rules", count)
                    .repeat(run ->
                            broker.client("c" + run).subscribe("allowed/" + run).close());
        };
        bench.onCovey(Map.of("access.file", file), node -> {
            steps.run(node);
            bench.time(node, REST, "reload, by ACL rules", count)
                    .per(count)
                    .repeat(run -> node.rest().call("POST", "/reload", Map.of()));
        });
        bench.onMosquitto("acl_file " + file, steps);
    }

    private static void users(Bench bench, Broker node, int count, String hash) throws IOException {
        RestClient rest = node.rest();
        IntFunction<String> line = i -> "user" + count + "-" + i + ":" + hash;
        String file = bench.file(count, line);
        String body = Json.encode(Map.of("passwordFile", Bench.lines(count, line)));
        bench.time(node, REST, "import users, by users", count)
                .per(count)
                .once(run -> rest.send("POST", RestClient.API + "/users/import", body));
        bench.onMosquitto(
                "password_file " + file,
                peer -> bench.add(new Timing(
                        "import users, by users", REST, true, count, peer.cpu.nanos() / 1e3 / count, 0, 0, "")));
        bench.time(node, CLI, "import unchanged users, by users", count)
                .per(count)
                .against(REST.of("import users, by users"))
                .repeat(run -> bench.command(node, "users", "import", file));
        bench.time(node, MQTT, "connect as a stored user, by users", count)
                .against(MQTT.of("connect with a password, by users"))
                .repeat(run ->
                        AuthenticationFeatures.connect(node, "user" + count + "-" + run % count, Credentials.PASSWORD));
        bench.time(node, REST, "change a user, by users", count)
                .repeat(run ->
                        rest.call("PUT", "/users/user" + count + "-1", Map.of("attributes", Map.of("run", "r" + run))));
        bench.time(node, REST, "search users, by users", count).repeat(run -> rest.get("/users?contains=-999"));
        bench.time(node, REST, "change a role, by users", count)
                .repeat(run -> rest.call("PUT", "/roles/meters", Map.of("rules", List.of("allow r/" + run))));
    }

    private static void bans(Bench bench, Broker node, int count) throws IOException {
        RestClient rest = node.rest();
        List<Map<String, String>> bans = IntStream.range(0, count)
                .mapToObj(i -> Map.of(
                        "type",
                        "address",
                        "value",
                        "10." + i / 256 + "." + i % 256 + ".0/" + (24 + i % 8),
                        "reason",
                        "bench"))
                .toList();
        bench.time(node, REST, "import bans, by bans", count)
                .per(count)
                .once(run -> rest.call("POST", "/import", Map.of("bans", bans)));
        bench.time(node, REST, "add and lift a ban, by bans", count).repeat(run -> {
            rest.call("POST", "/bans", Map.of("type", "client", "value", "flooder"));
            rest.call("DELETE", "/bans?type=client&value=flooder", Map.of());
        });
        bench.time(node, REST, "list bans, by bans", count).per(count).repeat(run -> rest.get("/bans"));
        bench.time(node, MQTT, "connect, by bans", count)
                .against(AuthenticationFeatures.ANONYMOUS)
                .repeat(run -> node.client("c" + run).close());
    }

    private static void tenants(Bench bench) throws IOException, GeneralSecurityException {
        Credentials.TokenKey key = Credentials.TokenKey.generate("HS256");
        String file = bench.file(1, i -> key.jwk().toJSONString());
        bench.onCovey(
                Map.of("auth.jwt.key-file", file, "tenancy.attribute", "org", "tenancy.required", false), node -> {
                    RestClient rest = node.rest();
                    for (int count : new int[] {100, 5_000}) {
                        for (int i = 0; i < count; i++) {
                            try (BlockingClient client = tenant(node, key, "t" + i, "device")) {
                                client.publish(1, first -> message("status", PAYLOAD, true));
                            }
                        }
                        try (BlockingClient from = tenant(node, key, "t1", "from");
                                BlockingClient to =
                                        tenant(node, key, "t1", "to").subscribe("data")) {
                            MessageFeatures.stream(
                                    bench.time(node, MQTT, "stream in a tenant, by tenants", count)
                                            .against(MessageFeatures.STREAM),
                                    from,
                                    to,
                                    i -> message("data", PAYLOAD, false));
                        }
                        bench.time(node, REST, "/metrics, by tenants", count)
                                .repeat(run -> rest.send("GET", "/metrics", ""));
                        bench.time(node, REST, "list tenants, by tenants", count)
                                .repeat(run -> rest.get("/tenants"));
                        bench.time(node, REST, "suspend and resume a tenant, by tenants", count)
                                .repeat(run -> {
                                    rest.call("POST", "/tenants/t2/suspend", Map.of());
                                    rest.call("POST", "/tenants/t2/resume", Map.of());
                                });
                    }
                });
    }

    private static BlockingClient tenant(Broker node, Credentials.TokenKey key, String tenant, String id)
            throws IOException {
        return BlockingClient.open(node.port)
                .connect(BlockingClient.connectPacket(
                        id, Properties.EMPTY, id, key.token(Map.of("sub", id, "org", tenant))));
    }
}
