package io.covey.it.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ClusterProcesses;
import io.covey.it.CoveyCommand;
import io.covey.it.Mqtt;
import io.covey.it.NamedClient;
import io.covey.it.Probe;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Previews and warnings name only what concerns the change. */
@NullMarked
@Timeout(120)
@BesideOthers
class PreviewScopeTest {
    private static String covey(ClusterProcesses nodes, int status, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of(
                "--set",
                "management.port=" + nodes.node(0).managementPort(),
                "--set",
                "storage.directory=" + nodes.data(0)));
        return CoveyCommand.run(status, "", all);
    }

    @Test
    void onlySessionsOfUnknownUsersAndGroupsWithoutARuleCauseWarnings(@TempDir Path directory) throws Exception {
        List<String> settings = List.of(
                "auth.password-file=" + NamedClient.passwords(directory.resolve("passwords"), "ann"),
                "auth.allow-anonymous=true",
                "cluster.backup-count=0",
                "access.rules=allow all #, $share/open/#");
        try (ClusterProcesses nodes = ClusterProcesses.start(1, settings);
                Probe probe = nodes.probe(0, Mqtt.V5)) {
            probe.accepted(probe.connect("anonymous").persistent())
                    .subscribe("night", 1)
                    .disconnect();
            probe.client("shop").publish("night", "x", 1);

            assertThat(covey(nodes, 0, "users", "change", "ann", "--rule", "allow publish a", "--dry-run"))
                    .contains("no client would be disconnected");
            assertThat(covey(nodes, 0, "configuration", "access.rules=allow all day", "--dry-run"))
                    .contains("up to 1 queued message of 1 session");

            JsonObject prepared = JsonObject.of(
                    "file",
                    "prepared",
                    "defaults",
                    JsonObject.of("subscriptions", JsonArray.of("day"), "firstUser", true));
            nodes.node(0).post("/api/v1/sessions/import", prepared.encode());
            probe.client("shop").publish("day", "x", 1);

            assertThat(covey(nodes, 1, "configuration", "access.rules=allow all day", "--dry-run"))
                    .contains("the user of 1 session with queued messages is unknown")
                    .doesNotContain("in time");

            assertThat(covey(nodes, 0, "groups", "declare", "open", "--filter", "jobs/#"))
                    .doesNotContain("ACL rule");
            assertThat(covey(nodes, 0, "groups", "declare", "closed", "--filter", "jobs/#"))
                    .contains("allow user WORKER subscribe $share/closed/#");
        }
    }
}
