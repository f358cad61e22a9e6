package io.covey.management.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.api.confirm.Effect;
import io.covey.auth.DueMessageAcl;
import io.covey.auth.hash.PasswordHash;
import io.covey.bucket.model.FormatVersion;
import io.covey.management.http.ApiException;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nothing of a deleted user acts later, or passes to a new user of that name. */
@NullMarked
@Tag("slow")
class UserDeletionTest {
    private static final String CERTIFICATES = "listeners.tcp.certificate-identity=user-name";

    @TempDir
    Path directory;

    private final TestAdministration node = new TestAdministration();

    /** The users that have a session, each with the prefix of its tenant. */
    private final Set<String> sessions = ConcurrentHashMap.newKeySet();

    private final AtomicInteger passesInUse = new AtomicInteger();
    private volatile boolean unavailable;

    @BeforeEach
    void addStep() {
        node.steps.add((users, deletes, counts) -> {
            if (unavailable) {
                return Future.failedFuture(new ApiException(503, "1 partitions did not respond"));
            }
            if (deletes && passesInUse.getAndDecrement() > 0) {
                return Future.succeededFuture(new UserDataStep.Pass(false, List.of()));
            }
            List<String> found = users.stream()
                    .filter(deletes ? sessions::remove : sessions::contains)
                    .toList();
            counts.add(Effect.SESSIONS, found.size());
            return Future.succeededFuture(new UserDataStep.Pass(true, found));
        });
    }

    @AfterEach
    void close() throws Exception {
        node.close();
    }

    private void addAnn(String... settings) throws Exception {
        node.start(settings);
        node.send(200, "PUT /users/ann {'password':'old'}");
        sessions.add("ann");
    }

    private static String subject(String user) {
        return JsonArray.of("tcp", user, "127.0.0.1").encode();
    }

    private boolean isDeleted(String clientId, String user) {
        return new DueMessageAcl(node.chain).isDeleted(clientId, subject(user));
    }

    private boolean mayPublishWill(String clientId, String user) {
        Message will = new Message(
                Namespace.containing(clientId).topic("door"),
                new byte[0],
                QoS.AT_LEAST_ONCE,
                false,
                Properties.EMPTY,
                0,
                Message.NEVER);
        return new DueMessageAcl(node.chain).mayPublish(clientId, subject(user), will);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DELETE /users/ann",
                "DELETE /users/ann/override",
                "POST /users/import?prune=true {'passwordFile':'user,password\\nbob,secret'}",
                "POST /import {'users':[{'name':'ann','deleted':true}]}"
            })
    void everyWayOfDeletingAUserDeletesItsData(String request) throws Exception {
        addAnn("auth.allow-anonymous=false");
        passesInUse.set(2);
        node.send(200, request);

        assertThat(sessions).isEmpty();
        assertThat(node.accepts("tcp", "ann", "old")).isFalse();
        node.send(200, "PUT /users/ann {'password':'new'}");
    }

    @Test
    void aConfirmationCoversOnlyWhatItsPreviewHasCounted() throws Exception {
        addAnn();
        sessions.clear();
        String outdated = node.send(200, "DELETE /users/ann?dryRun=true")
                .getJsonObject("effect")
                .getString("confirm");
        sessions.add("ann");
        node.send(412, "DELETE /users/ann?confirm=" + outdated);

        JsonObject preview = node.send(200, "DELETE /users/ann?dryRun=true");
        assertThat(preview.getJsonArray("sessions")).containsExactly("ann");
        assertThat(isDeleted("c", "ann")).isFalse();

        JsonObject done = node.send(
                200,
                "DELETE /users/ann?confirm=" + preview.getJsonObject("effect").getString("confirm"));
        assertThat(done.getJsonObject("effect").getJsonObject("counts"))
                .isEqualTo(JsonObject.of("users", 1, "sessions", 1));
        node.send(404, "GET /users/ann");
    }

    @Test
    void anInterruptedDeletionKeepsTheUserHarmlessUntilItIsRepeated() throws Exception {
        addAnn("auth.allow-anonymous=false");
        unavailable = true;
        assertThat(node.send(503, "DELETE /users/ann").getString("error")).contains("the deletion is incomplete");

        assertThat(node.accepts("tcp", "ann", "old")).isFalse();
        assertThat(isDeleted("c", "ann")).isTrue();
        assertThat(node.send(200, "GET /users/ann").getBoolean("deletionIncomplete"))
                .isTrue();
        node.send(400, "PUT /users/ann {'password':'new'}");
        node.send(400, "PUT /users/ann {'noPassword':true}");
        node.send(400, "DELETE /users/ann/override");
        node.send(400, "POST /users/import {'passwordFile':'user,password\\nann,new'}");
        node.send(400, "POST /import {'users':[{'name':'ann','noPassword':true}]}");

        unavailable = false;
        node.send(200, "DELETE /users/ann");
        assertThat(sessions).isEmpty();
        node.send(404, "GET /users/ann");
    }

    @Test
    void aUserWithACertificateGainsNoAccessByItsDeletion() throws Exception {
        node.start(CERTIFICATES, "access.allow-without-rules=true");
        node.send(200, "PUT /users/lock {'noPassword':true,'rules':['deny door','allow #']}");
        node.send(200, "DELETE /users/lock");

        assertThat(isDeleted("c", "lock")).isTrue();
        assertThat(mayPublishWill("c", "lock")).isFalse();

        node.send(200, "PUT /users/lock {'noPassword':true}");
        assertThat(mayPublishWill("c", "lock")).isTrue();
    }

    @Test
    void aUserThatWasRemovedFromTheFilePublishesNothingAndCanBeDeleted() throws Exception {
        Path file = Files.writeString(directory.resolve("passwords"), "bob:" + PasswordHash.of(new byte[] {1}, 4));
        node.start("auth.password-file=" + file);
        sessions.add("ann");

        assertThat(mayPublishWill("c", "bob")).isTrue();
        assertThat(mayPublishWill("c", "ann")).isFalse();
        node.send(200, "DELETE /users/ann");
        assertThat(sessions).isEmpty();
        node.send(409, "DELETE /users/ann");
    }

    @Test // [tenant isolation]
    void usersOfTheSameNameInOtherTenantsAreNotAffected() throws Exception {
        node.start(CERTIFICATES, "tenancy.attribute=org");
        node.send(200, "PUT /users/ann {'noPassword':true,'attributes':{'org':'acme'}}");
        node.send(200, "PUT /users/bob {'noPassword':true}");
        sessions.addAll(List.of("$tenants/acme/ann", "$tenants/other/ann", "bob", "$tenants/other/bob"));
        node.send(200, "DELETE /users/ann");
        node.send(200, "DELETE /users/bob");

        assertThat(sessions).containsExactlyInAnyOrder("$tenants/other/ann", "$tenants/other/bob");
        assertThat(isDeleted("$tenants/acme/c", "ann")).isTrue();
        assertThat(isDeleted("$tenants/other/c", "ann")).isFalse();
        assertThat(isDeleted("$tenants/other/c", "bob")).isFalse();
    }

    @Test // [tenant isolation]
    void aUserHasDataInTheTenantsOfListenersThatHaveNoUserOfItsName() throws Exception {
        addAnn("listeners.tcp.tenant=acme", "listeners.b.port=1884", "listeners.b.tenant=other");
        node.send(200, "PUT /users/$tenants%2Fother%2Fann {'password':'own'}");
        sessions.addAll(List.of("$tenants/acme/ann", "$tenants/other/ann"));
        node.send(200, "DELETE /users/ann");

        assertThat(sessions).containsExactly("$tenants/other/ann");
    }

    @Test
    void thePreviousFormatReportsThatTheDataStays() throws Exception {
        node.format = FormatVersion.USER_DELETIONS - 1;
        addAnn();

        assertThat(node.warnings("DELETE /users/ann")).contains("are kept before format version");
        node.send(404, "GET /users/ann");
    }
}
