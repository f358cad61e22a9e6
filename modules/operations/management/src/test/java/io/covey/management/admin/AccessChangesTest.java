package io.covey.management.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.auth.hash.PasswordHash;
import io.covey.observability.ClientMessage;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A change of users or rules takes effect, or its response says where it does not. */
@Tag("slow")
class AccessChangesTest {
    @TempDir
    Path directory;

    private final TestAdministration node = new TestAdministration();

    @AfterEach
    void close() throws Exception {
        node.close();
    }

    private Path passwords() throws IOException {
        return Files.writeString(
                directory.resolve("passwords"), "ann:" + PasswordHash.of("old".getBytes(StandardCharsets.UTF_8), 4));
    }

    @Test
    void aListenerWithItsOwnFileReportsAnIgnoredPasswordAndAppliesADeletion() throws Exception {
        node.start("listeners.tcp.password-file=" + passwords());
        assertThat(node.send(200, "GET /users").getJsonArray("users")).containsExactly("ann");

        assertThat(node.warnings("PUT /users/ann {'password':'new'}")).contains("'tcp' ignores stored passwords");
        assertThat(node.accepts("tcp", "ann", "old")).isTrue();
        assertThat(node.warnings("DELETE /users/ann")).isEmpty();
        assertThat(node.accepts("tcp", "ann", "old")).isFalse();
        node.send(400, "PUT /users/ann {'noPassword':true}");
        assertThat(node.warnings("DELETE /users/ann/override")).contains("password file again");
        assertThat(node.accepts("tcp", "ann", "old")).isTrue();
    }

    @Test
    void aclFilesAreListedAndAListenerReportsTheRulesThatItIgnores() throws Exception {
        node.start(
                "access.file=" + Files.writeString(directory.resolve("all"), "allow a\n".repeat(1_001)),
                "listeners.tcp.access-file="
                        + Files.writeString(directory.resolve("own"), "# comment\nuser ann\ntopic door"));

        JsonArray files = node.send(200, "GET /acl").getJsonArray("files");
        assertThat(files.getJsonObject(0).getJsonArray("lines")).hasSize(1_000);
        assertThat(files.getJsonObject(0).getInteger("total")).isEqualTo(1_001);
        assertThat(files.getJsonObject(1).getJsonArray("lines"))
                .startsWith(JsonObject.of("number", 2, "text", "user ann"));
        assertThat(node.warnings("PATCH /configuration {'access.rules':'deny door'}"))
                .contains("'tcp' ignores these");
        assertThat(node.warnings("PUT /users/ann {'noPassword':true,'rules':['deny door']}"))
                .contains("'tcp' ignores these");
        assertThat(node.send(200, "GET /acl/test?topic=door&user=ann").getJsonArray("oppositeOn"))
                .containsExactly("tcp");
    }

    @Test
    void theAclTestNamesTheRuleSourcesThatItCannotEvaluate() throws Exception {
        node.start(
                "auth.password-file=" + passwords(),
                "auth.jwt.key-file="
                        + Files.writeString(directory.resolve("key"), "a secret for the tokens of this test"));

        assertThat(node.send(200, "GET /acl/test?topic=door&user=ann").getJsonArray("notEvaluated"))
                .containsExactly("auth.jwt.key-file");
    }

    @Test
    void aUserWithoutAPasswordSurvivesAnExport() throws Exception {
        node.start("listeners.tcp.certificate-identity=user-name");
        node.send(400, "PUT /users/urn:lock {'rules':['deny door']}");
        assertThat(node.warnings("PUT /users/urn:lock {'noPassword':true,'rules':['deny door']}"))
                .startsWith("clients without a role or rule are now disconnected");
        assertThat(node.accepts("tcp", "urn:lock", "")).isFalse();
        JsonObject export = node.send(200, "GET /export");

        assertThat(node.warnings("DELETE /users/urn:lock")).isEmpty();
        assertThat(node.send(200, "GET /users/urn:lock").getBoolean("deleted")).isTrue();

        node.send(200, "POST /import " + export);
        assertThat(node.send(200, "GET /acl/test?topic=door&user=urn:lock").getString("rule"))
                .endsWith("deny door");
    }

    @Test
    void removalsThatWidenAccessWarn() throws Exception {
        node.start("auth.password-file=" + passwords(), "access.rules=deny a; allow b; allow c");

        assertThat(node.warnings("PATCH /configuration {'access.rules':'deny a; allow b'}"))
                .isEmpty();
        assertThat(node.warnings("PATCH /configuration {'access.rules':'allow b'}"))
                .contains("'deny a'");
        assertThat(node.warnings("PATCH /configuration {'access.rules':''}")).contains("now disconnected and refused");
        assertThat(node.warnings("PATCH /configuration {'access.allow-without-rules':'true'}"))
                .contains("everything is now allowed");
        assertThat(node.warnings("PUT /roles/r {'rules':['deny a','deny b']}")).isEmpty();
        assertThat(node.warnings("PUT /users/ann {'roles':['r'],'rules':['allow c']}"))
                .isEmpty();
        assertThat(node.warnings("PUT /roles/r {'rules':['deny b']}")).contains("'deny a'");
        assertThat(node.warnings("PUT /users/ann {'roles':[]}")).contains("'deny b'");
        assertThat(node.warnings("PUT /users/ann {'rules':[]}")).contains("no longer has rules or roles");
    }

    @Test
    void aNodeWithoutADiskWarnsThatARestartRevertsTheChange() throws Exception {
        node.start("auth.password-file=" + passwords(), "storage.durability=memory");

        assertThat(node.warnings("DELETE /users/ann")).contains("lost when the node restarts");
        assertThat(node.warnings("PATCH /configuration {'log.level':'info'}")).contains("lost when the node restarts");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "/acl|PATCH /configuration {'access.rules':'allow X'}|/configuration?key=access.rules",
                "/configuration|PATCH /configuration {'access.rules':'allow X'}|/configuration?key=access.rules",
                "/users/u|PUT /users/u {'noPassword':true,'rules':['allow X']}|/users/u",
                "/roles/r|PUT /roles/r {'rules':['allow X']}|/roles/r"
            })
    void aStaleVersionChangesNothing(String read, String change, String delete) throws Exception {
        node.start();
        node.send(200, change);
        String tag = node.port
                .send("GET", "/api/v1" + read, "")
                .headers()
                .firstValue("ETag")
                .orElseThrow();

        node.send(200, change.replace("X", "first"), "If-Match", tag);
        node.send(412, change.replace("X", "second"), "If-Match", tag);
        node.send(412, "DELETE " + delete, "If-Match", tag);

        assertThat(node.send(200, "GET " + read).encode()).contains("allow first");
        node.send(200, "DELETE " + delete, "If-Match", "*");
    }

    @Test
    void theTesterKnowsReservedAndDelayedTopics() throws Exception {
        node.start("access.rules=deny door; allow $bridge/#, $delayed/#");

        assertThat(node.send(200, "GET /acl/test?topic=$bridge/a").encode()).contains("false", "reserved");
        assertThat(node.send(200, "GET /acl/test?topic=$delayed/5/door").encode())
                .contains("false", "deny door");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PUT /users/ann {'password':'new'}",
                "POST /users/import {'passwordFile':'user,password\\nann,new'}"
            })
    void recreatingAUserDoesNotReviveItsPasswordInAListenersFile(String recreate) throws Exception {
        node.start("listeners.tcp.password-file=" + passwords(), "auth.allow-anonymous=false");
        node.send(200, "DELETE /users/ann");
        assertThat(node.authenticate("tcp", "ann", "old").why()).contains(ClientMessage.USER_DELETED.cause());
        assertThat(node.warnings(recreate)).contains("still refuses").doesNotContain("still accepts");
        assertThat(node.accepts("tcp", "ann", "old")).isFalse();
        assertThat(node.accepts("other", "ann", "new")).isTrue();

        node.send(200, "PUT /users/ann {'password':'newer'}");
        JsonObject export = node.send(200, "GET /export");
        node.send(200, "DELETE /users/ann/override");
        assertThat(node.accepts("tcp", "ann", "old")).isTrue();
        node.send(200, "POST /import " + export);
        assertThat(node.accepts("tcp", "ann", "old")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PUT /users/u {'noPassword':true,'rules':['ONE','TWO']}",
                "PUT /roles/r {'rules':['ONE','TWO']}",
                "PATCH /configuration {'access.rules':'ONE; TWO'}"
            })
    void movingAnAllowRuleBeforeADenyRuleWarns(String change) throws Exception {
        node.start();
        String strict = change.replace("ONE", "deny publish door").replace("TWO", "allow #");
        String wide = change.replace("TWO", "deny publish door").replace("ONE", "allow #");
        node.send(200, strict);
        assertThat(node.warnings(wide)).contains("'allow #' before 'deny publish door'");
        assertThat(node.warnings(wide)).isEmpty();
        assertThat(node.warnings(strict)).isEmpty();
    }
}
