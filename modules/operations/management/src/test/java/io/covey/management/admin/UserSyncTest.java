package io.covey.management.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.connection.spi.Credential;
import io.covey.protocol.QoS;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keeps users and roles in a file, and applies it repeatedly. */
@Timeout(120)
@Tag("slow")
class UserSyncTest {
    private static final String FILE = """
            roles:
              meter: ['allow publish %{site}/#']
              old: []
            users:
              - {name: 'aa:bb:cc:00:11:22', password: 0123, roles: [meter], attributes: {site: oslo}}
              - {name: ben, password: other, roles: [meter, old]}
            """;

    private final TestAdministration node = new TestAdministration();

    @AfterEach
    void close() throws Exception {
        node.close();
    }

    private JsonObject apply(int status, String query, String text) throws Exception {
        String body = JsonObject.of("passwordFile", text).encode().replace("'", "\\u0027");
        return node.send(status, "POST /users/import" + query + " " + body);
    }

    private static String counts(JsonObject result, String kind) {
        return result.getJsonObject(kind).getMap().values().toString();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                FILE,
                "user_id,password\naa:bb:cc:00:11:22,0123\nben,other\n",
                "users:\n  ben: {password: other}\n  aa:bb:cc:00:11:22: {password: 0123}"
            })
    void anUnchangedFileRevokesNothing(String file) throws Exception {
        node.start("auth.allow-anonymous=false");
        assertThat(counts(apply(200, "", file), "users")).isEqualTo("[2, 0, 0, 0]");
        Credential connected =
                node.authenticate("tcp", "aa:bb:cc:00:11:22", "0123").credential();

        JsonObject again = apply(200, "?prune=true", file);

        assertThat(counts(again, "users")).isEqualTo("[0, 0, 2, 0]");
        assertThat(again.getJsonArray("changes")).isEmpty();
        assertThat(connected.revocation()).isNull();
        apply(200, "", file.replace("0123", "4567"));
        assertThat(connected.revocation()).contains("password has changed");
    }

    @Test
    void aDryRunReportsWhatPruningThenDoes() throws Exception {
        node.start("auth.allow-anonymous=false");
        apply(200, "", FILE);
        String smaller = FILE.replaceAll("(?m)^.*(old: |ben).*\n", "").replace("oslo", "rome");
        Credential connected =
                node.authenticate("tcp", "aa:bb:cc:00:11:22", "0123").credential();

        JsonObject preview = apply(200, "?prune=true&dryRun=true", smaller);

        assertThat(counts(preview, "users")).isEqualTo("[0, 1, 0, 1]");
        assertThat(counts(preview, "roles")).isEqualTo("[0, 0, 1, 1]");
        assertThat(preview.getJsonArray("changes").getJsonObject(0).getJsonArray("fields"))
                .containsExactly("attributes");
        assertThat(node.accepts("tcp", "ben", "other")).isTrue();
        assertThat(connected.isOutdated()).isFalse();

        assertThat(apply(200, "?prune=true", smaller).getJsonArray("changes"))
                .isEqualTo(preview.getJsonArray("changes"));
        assertThat(node.accepts("tcp", "ben", "other")).isFalse();
        assertThat(connected.isOutdated()).isTrue();
        node.send(404, "GET /roles/old");
    }

    @Test
    void aConfirmedPruningDeletesOnlyWhatItsDryRunHasListed() throws Exception {
        node.start("auth.allow-anonymous=false");
        apply(200, "", FILE);
        String smaller = FILE.replaceAll("(?m)^.*ben.*\n", "");
        String confirmed = "?prune=true&confirm="
                + apply(200, "?prune=true&dryRun=true", smaller)
                        .getJsonObject("effect")
                        .getString("confirm");
        node.send(200, "PUT /users/late {'password':'new'}");

        assertThat(apply(412, confirmed, smaller).getString("error")).contains("2 users instead of 1");
        assertThat(node.accepts("tcp", "ben", "other")).isTrue();

        node.send(200, "DELETE /users/late");
        assertThat(counts(apply(200, confirmed, smaller), "users")).isEqualTo("[0, 0, 1, 1]");
    }

    @Test
    void aRequestThatOnlyCreatesReplacesNothing() throws Exception {
        node.start("auth.allow-anonymous=false");
        for (String path : List.of("/roles/meter", "/users/ann")) {
            String put =
                    "PUT " + path + " {'rules':['allow X']" + (path.contains("users") ? ",'password':'secret'}" : "}");
            node.send(200, put.replace("X", "first"), "If-None-Match", "*");

            node.send(412, put.replace("X", "second"), "If-None-Match", "*");
            assertThat(node.send(200, "GET " + path).encode()).contains("allow first");
        }
    }

    @Test
    void attributesReachTheAclAndSurviveAnExport() throws Exception {
        node.start("auth.allow-anonymous=false");
        apply(200, "", FILE);
        JsonObject export = node.send(200, "GET /export");
        node.send(200, "DELETE /users/aa:bb:cc:00:11:22");
        node.send(200, "POST /import " + export);

        var step = node.authenticate("tcp", "aa:bb:cc:00:11:22", "0123");

        assertThat(step.identity().attributes()).isEqualTo(Map.of("site", "oslo"));
        assertThat(step.permissions().mayPublish("oslo/1", QoS.AT_LEAST_ONCE, false))
                .isTrue();
        assertThat(step.permissions().mayPublish("rome/1", QoS.AT_LEAST_ONCE, false))
                .isFalse();
    }

    @Test
    void aDryRunWarnsOfLostRestrictions() throws Exception {
        node.start("auth.allow-anonymous=false");
        apply(200, "", FILE);

        assertThat(apply(200, "?dryRun=true", FILE.replace(", roles: [meter, old]", ""))
                        .getJsonArray("warnings")
                        .encode())
                .contains("'ben' no longer has rules or roles");
    }

    @Test
    void aMistakeInTheFileChangesNothing() throws Exception {
        node.start("auth.allow-anonymous=false");
        apply(200, "", FILE);
        String tooMany =
                IntStream.rangeClosed(0, 100).mapToObj(i -> "a" + i + ": b").collect(Collectors.joining(", "));

        Map.of(
                        FILE.replace("roles: [meter, old]", "roels: [meter]"),
                        "unknown field 'roels'",
                        FILE.replace("  old: []\n", ""),
                        "which the file lacks",
                        FILE.replace("site: oslo", "acl: all"),
                        "attribute name 'acl'",
                        FILE.replace("site: oslo", tooMany),
                        "at most 100",
                        FILE.replace("password: other", "password: 'other"),
                        "invalid YAML in line",
                        FILE + "users: []",
                        "duplicate key users",
                        "users:\n",
                        "would delete all")
                .forEach((file, error) ->
                        assertThat(errorOf(file)).contains(error).doesNotContain("0123"));
        assertThat(counts(apply(200, "?prune=true", FILE), "users")).isEqualTo("[0, 0, 2, 0]");
    }

    private String errorOf(String file) {
        try {
            return apply(400, "?prune=true", file).getString("error");
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void anEmqxFileMayHaveLongPasswordsAndNamespaces() throws Exception {
        node.start("auth.allow-anonymous=false", "access.rules=allow %{namespace}/#");
        String password = "p".repeat(200);

        JsonObject result = apply(
                200, "", "user_id,password,is_superuser,namespace\nann," + password + ",true,acme\nroot,x,true,\n");

        assertThat(result.getJsonArray("warnings").encode()).contains("ignored is_superuser");
        assertThat(node.accepts("tcp", "ann", password.substring(0, 72))).isFalse();
        var ann = node.authenticate("tcp", "ann", password).permissions();
        assertThat(ann.mayPublish("acme/1", QoS.AT_LEAST_ONCE, false)).isTrue();
        assertThat(ann.mayPublish("other/1", QoS.AT_LEAST_ONCE, false)).isFalse();
        assertThat(node.authenticate("tcp", "root", "x").permissions().mayPublish("other/1", QoS.AT_LEAST_ONCE, false))
                .isTrue();
    }

    @Test
    void everyWayToStoreAFirstPasswordWarnsOfTheShadowedMethods() throws Exception {
        node.start("auth.http.url=http://127.0.0.1:1/never-asked");
        String shadowed = "no longer asked: http";

        assertThat(node.warnings("PUT /users/ann {'password':'a'}")).contains(shadowed);
        assertThat(node.warnings("PUT /users/ann {'password':'b'}")).doesNotContain(shadowed);
        assertThat(apply(200, "?dryRun=true", FILE).encode()).contains(shadowed);
        JsonObject export = node.send(200, "GET /export");
        node.send(200, "DELETE /users/ann");
        assertThat(node.warnings("POST /import " + export)).contains(shadowed);
        assertThat(node.send(200, "GET /authentication")
                        .getJsonArray("listeners")
                        .getJsonObject(0)
                        .getJsonArray("methods"))
                .containsExactly("stored-users", "http");
    }
}
