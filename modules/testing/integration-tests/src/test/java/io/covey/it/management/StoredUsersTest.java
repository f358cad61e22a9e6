package io.covey.it.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Bytes;
import io.covey.it.ClusterProcesses;
import io.covey.it.ConnectBytes;
import io.covey.it.CoveyCommand;
import io.covey.it.Mqtt;
import io.covey.it.NamedClient;
import io.covey.it.Probe;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** More users than the nodes cache, in a cluster of real processes. */
@Timeout(600)
@Tag("faults")
class StoredUsersTest {
    private static final int USERS = 30_000;
    private static final int BAD_CREDENTIALS = 0x86;
    private static final int NOT_AUTHORIZED = 0x87;

    private static String covey(ClusterProcesses cluster, int status, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.addAll(
                List.of("--management", "http://127.0.0.1:" + cluster.node(0).managementPort()));
        return CoveyCommand.run(status, "", command);
    }

    private static ConnectBytes as(Probe probe, String user) {
        return probe.connect(user).userName(Bytes.utf8(user)).password(Bytes.utf8(NamedClient.PASSWORD));
    }

    @Test
    void usersAreImportedListedRevokedAndRecovered(@TempDir Path directory) throws Exception {
        Path passwords = NamedClient.passwords(directory.resolve("passwords"), "ann");
        String hash = Files.readAllLines(passwords).get(0).split(":", 2)[1];
        String csv = IntStream.range(0, USERS)
                .mapToObj(i -> "d" + i + "," + hash + "\n")
                .collect(Collectors.joining("", "user,password_hash\n", ""));
        Path file = directory.resolve("users.csv");
        try (ClusterProcesses cluster = ClusterProcesses.start(
                3,
                List.of(
                        "auth.password-file=" + passwords,
                        "access.allow-without-rules=true",
                        "auth.rehash-passwords=false"))) {
            Files.writeString(file, csv + "last,plain");
            assertThat(covey(cluster, 2, "users", "import", file.toString()))
                    .contains("line " + (USERS + 2) + ": unsupported");
            Files.writeString(file, csv + "d1," + hash);
            assertThat(covey(cluster, 2, "users", "import", file.toString())).contains("duplicate user 'd1'");
            Files.writeString(file, csv);
            assertThat(covey(cluster, 0, "users", "import", file.toString())).contains("100%", USERS + " created");
            assertThat(covey(cluster, 0, "users")
                            .lines()
                            .filter(line -> line.startsWith("d"))
                            .count())
                    .isEqualTo(USERS);

            try (Probe probe = cluster.probe(1, Mqtt.V5)) {
                Wire deleted = probe.accepted(as(probe, "d20001"));
                Wire changed = probe.accepted(as(probe, "d20002"));
                Wire other = probe.accepted(as(probe, "d20003"));
                covey(cluster, 0, "users", "delete", "d20001");
                deleted.refused(NOT_AUTHORIZED);
                covey(cluster, 0, "users", "change", "d20002", "--rule", "allow own");
                Waiting.untilDone(
                        "the rule applies",
                        () -> assertThat(changed.subscribeFor("t", 0)).isEqualTo(NOT_AUTHORIZED));
                other.quiet();
            }
            covey(cluster, 0, "acl", "publish", "own", "--user", "d20002");

            cluster.killAll();
            cluster.restartAll(new int[] {2, 1, 0}, 0);
            cluster.awaitReady();
            try (Probe probe = cluster.probe(2, Mqtt.V5)) {
                probe.send(as(probe, "d20001")).connectRefused(BAD_CREDENTIALS);
                assertThat(probe.accepted(as(probe, "d20002")).subscribeFor("t", 0))
                        .isEqualTo(NOT_AUTHORIZED);
                probe.accepted(as(probe, "ann"));
            }
            assertThat(cluster.node(1).get("/api/v1/users?limit=1")).contains("\"total\" : " + USERS);
            assertThat(covey(cluster, 0, "export", "--users")
                            .lines()
                            .filter(line -> line.endsWith(hash))
                            .count())
                    .isEqualTo(USERS - 1);
        }
    }
}
