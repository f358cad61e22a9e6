package io.covey.management.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.admin.Users;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class UserImportTest {
    private static final String SHA256 = "263be28af68695385b8622dfefdcffff31f1daaf8b42545e5b96b4e44eac4620";

    private final TestAdministration node = new TestAdministration();

    @BeforeEach
    void start() throws Exception {
        node.start("auth.allow-anonymous=false");
    }

    @AfterEach
    void close() throws Exception {
        node.close();
    }

    private String importFile(int status, String text) throws Exception {
        return importFile(status, text, "auto");
    }

    private String importFile(int status, String text, String algorithm) throws Exception {
        return node.send(
                        status,
                        "POST /users/import "
                                + JsonObject.of("passwordFile", text.replace('\'', '"'), "hashAlgorithm", algorithm))
                .encode();
    }

    private boolean mayPublish(String user, String topic) throws Exception {
        return node.send(200, "GET /acl/test?user=" + user + "&topic=" + topic).getBoolean("allowed");
    }

    @Test
    void theWarningAboutNamespacesNamesTheSetting() throws Exception {
        String file = "user_id,password,namespace\nann,secret,acme";
        assertThat(importFile(200, file)).contains("set tenancy.attribute=tns");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "user_id,password,is_superuser\n007,'a,b',false",
                "\uFEFFsep=;\r\nDevices: 2030;;\r\n;;\r\nUser Name;Password;Superuser;\r\n007;a,b;FALSCH;\r\n;;\r\n",
                "USER_ID|PASSWORD\n007|a,b\n",
                "Report 'May', 2030\n\n'user_id';'password'\n'007';'a,b'\n\u001A",
                "\uFEFFuser_id,password\n\uFEFFuser_id,password\n\u00A0007\u00A0,'a,b'",
                "password,user_id,note\n'a,b',007,'two\r\nlines'\n,,\n",
                "note\tpassword\tuser\r\ta,b\t='007'\r",
                "'user_id', 'password'\n 007 , 'a,b'\n\n'user_id', 'password'\n",
                "[{'user_id':'007','password':'a,b','is_superuser':false,'salt':null}]"
            })
    void spreadsheetDialectsAndJsonGiveTheSameUser(String text) throws Exception {
        assertThat(importFile(200, text)).contains("\"imported\":1");
        assertThat(node.accepts("tcp", "007", "a,b")).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "auto," + SHA256,
        "auto,B4F8936BFF0ACD1B28DF920FA16BC5C5",
        "auto,e5e9fa1ba31ecd1ae84f75caaa474f3a663f05f4",
        "pbkdf2-sha256,86e424b0b050917b42369f788ac7c8f2e2129dabbcbd7df781a410aca2d6a758",
        "plain,secret"
    })
    void theHashesOfEmqxVerifyAlsoAfterAnExport(String algorithm, String hash) throws Exception {
        importFile(200, "user_id,password_hash,salt\nann," + hash + ",e378", algorithm);
        node.send(200, "POST /import " + node.send(200, "GET /export"));

        assertThat(node.accepts("tcp", "ann", "secret")).isTrue();
        assertThat(node.accepts("tcp", "ann", "wrong")).isFalse();
    }

    @Test
    void rolesRulesAndSuperusersAreImportedAndEmptyCellsChangeNothing() throws Exception {
        node.send(200, "PUT /roles/meter {'rules':['allow m']}");
        assertThat(importFile(200, "user,roles,rules,is_superuser,site\nann,meter,deny a; deny b,TRUE,x"))
                .contains("ignored the columns 'site'");
        assertThat(mayPublish("ann", "b")).isFalse();
        assertThat(mayPublish("ann", "c")).isTrue();

        importFile(200, "user,password,roles,is_superuser\nann,secret,,false");
        assertThat(mayPublish("ann", "c")).isFalse();
        assertThat(mayPublish("ann", "m")).isTrue();
    }

    @Test
    void anInvalidRowIsNamedAndNothingIsImported() throws Exception {
        for (String row : List.of(
                "ann,hunter2",
                "bob,",
                ",hunter2",
                "bob,a,hunter2",
                "bob,a,,,hunter2",
                "bob,'hunter2",
                "```",
                "'b\tb',hunter2",
                "8.61E+14,a",
                "#a,hunter2",
                "bob,,,permit")) {
            assertThat(importFile(400, "Users\nuser,password,is_superuser,rules\nann,,,deny a\n\n" + row))
                    .contains("line 5: ")
                    .doesNotContain("hunter2");
        }
        assertThat(importFile(400, "ann,hunter2")).contains("a header such as");
        assertThat(importFile(400, "[{'password':hunter2}]")).contains("invalid JSON in line 1");
        node.send(404, "GET /users/ann");
    }

    @Test
    void manyPasswordsGetAFasterHashUpToALimit() throws Exception {
        String rows =
                IntStream.range(0, 101).mapToObj(i -> "\nu" + i + ",p" + i).collect(Collectors.joining());

        assertThat(importFile(200, "user,password" + rows)).contains("PBKDF2");
        assertThat(node.accepts("tcp", "u100", "p100")).isTrue();
        assertThat(importFile(400, "user,password" + rows.repeat(100))).contains("at most 10000");
        assertThat(node.port.metrics.scrape()).contains("covey_admin_failures_total{reason=\"limit\"} 1.0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"user,password\nNAME,secret", "[{'user_id':'NAME','password':'secret'}]", "NAME:HASH"})
    void aDecomposedNameWarnsInEveryFormat(String format) throws Exception {
        String text = format.replace("HASH", Users.hash("any", "secret"));
        assertThat(importFile(200, text.replace("NAME", Normalizer.normalize("küche", Normalizer.Form.NFD))))
                .contains("combining");
        assertThat(importFile(200, text.replace("NAME", "küche"))).doesNotContain("combining");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "user,password\nann,'hunter2'\u00A0",
                "user,password\nann,\u00A0'hunter2,x'",
                "user,password,rules\nann,hunter2,al\u00A0low a",
                "[\n\u00A0{'user':'ann','password':'hunter2'}]",
                "users:\n  ann:\u00A0{password: hunter2}",
                "users:\n\u00A0\u00A0ann:\n    password: hunter2"
            })
    void anErrorNamesANoBreakSpace(String text) throws Exception {
        assertThat(importFile(400, text))
                .contains("line 2 has a no-break space (U+00A0)")
                .doesNotContain("hunter2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Goë Lösé", "Тизу", "杆鸽留吵", "뎐띤녈", "7 ℃, 64 µm", "<b>a</b>&nbsp;", "**a**", "0123"})
    void namesAndPasswordsAreStoredAsWritten(String text) throws Exception {
        importFile(200, "user,password\n'" + text + "','" + text + "'");

        assertThat(node.accepts("tcp", text, text)).isTrue();
    }

    @Test
    void aNoBreakSpaceInAnotherRowIsNotBlamed() throws Exception {
        assertThat(importFile(400, "user,password\nann\u00A0,secret\nbob,"))
                .contains("line 3: ")
                .doesNotContain("no-break");
    }

    @ParameterizedTest
    @ValueSource(strings = {"k\uFFFDche", "k\0"})
    void aPasswordThatWasDecodedWronglyIsRejected(String password) throws Exception {
        assertThat(importFile(400, "user,password\nann," + password))
                .contains("line 2 ", "wrong encoding", "--encoding");
        node.send(404, "GET /users/ann");
    }

    @Test
    void aBodyInAnotherEncodingIsRejected() throws Exception {
        byte[] body = "{\"password\":\"küche\"}".getBytes(StandardCharsets.ISO_8859_1);

        assertThat(node.port.send("PUT", "/api/v1/users/ann", body).body()).contains("not valid UTF-8");
        node.send(404, "GET /users/ann");
    }

    @Test
    void aSecretAttributeIsMaskedAndSurvivesBeingSentBack() throws Exception {
        node.start("auth.allow-anonymous=false");
        node.send(
                200,
                "PUT /users/ann {'password':'p','attributes':{'api_key':'first-key','db':'pg://ann:first-key@host/a'}}");
        JsonObject shown = node.send(200, "GET /users/ann").getJsonObject("attributes");
        assertThat(shown.getMap()).isEqualTo(Map.of("api_key", "****", "db", "pg://ann:****@host/a"));

        node.send(200, "PUT /users/ann " + JsonObject.of("attributes", shown.put("site", "oslo")));
        assertThat(node.send(200, "GET /export").encode())
                .contains("first-key", "oslo")
                .doesNotContain("****");

        node.send(400, "PUT /users/ann {'attributes':{'new_token':'****'}}");
        node.send(400, "PUT /users/ann {'attributes':{'db':'pg://ann:****@other/a'}}");
        node.send(200, "PUT /users/ann " + JsonObject.of("attributes", shown.put("api_key", "second-key")));
        assertThat(node.send(200, "GET /audit").encode())
                .contains("attribute api_key")
                .doesNotContain("first-key", "second-key");
    }
}
