package io.covey.management.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AuditedChangesTest {
    private final TestAdministration node = new TestAdministration();

    @BeforeEach
    void start() throws Exception {
        node.start();
    }

    @AfterEach
    void close() throws Exception {
        node.close();
    }

    private List<JsonObject> entries(String query) throws Exception {
        return node.send(200, "GET /audit?" + query).getJsonArray("changes").stream()
                .map(JsonObject.class::cast)
                .toList();
    }

    private JsonArray diffAfter(List<String> rules) throws Exception {
        node.send(200, "PATCH /configuration " + JsonObject.of("access.rules", String.join(";", rules)));
        return entries("limit=1").get(0).getJsonArray("values").getJsonObject(0).getJsonArray("diff");
    }

    @Test
    void aChangeOfALongAclIsShownAsADiff() throws Exception {
        List<String> rules = new ArrayList<>(
                IntStream.rangeClosed(1, 900).mapToObj(i -> "allow t/" + i).toList());
        assertThat(diffAfter(rules)).last().asString().contains("more lines are in the node's log");

        rules.add(99, rules.remove(799));
        rules.add("deny door");

        assertThat(diffAfter(rules)).containsExactly("+100 allow t/800", "-800 allow t/800", "+901 deny door");
        assertThat(entries("contains=DOOR")).hasSize(1);
    }

    @Test
    void entriesAreFilteredAndPagedAndIncludeExports() throws Exception {
        for (String role : List.of("a", "b", "%C3%A4")) {
            node.send(200, "PUT /roles/" + role + " {'rules':[]}");
        }
        node.send(200, "GET /roles");
        node.send(200, "GET /export");

        assertThat(entries(""))
                .extracting(entry -> entry.getString("request"))
                .hasSize(4)
                .startsWith("GET /api/v1/export");
        String next = node.send(200, "GET /audit?contains=roles&limit=2").getString("next");
        JsonObject last = node.send(200, "GET /audit?contains=roles&limit=2&after=" + next);
        assertThat(last.getJsonArray("changes")).singleElement().asString().contains("roles/a");
        assertThat(last.getString("next")).isNull();
        String exportedAt = entries("").get(0).getString("at").replace("T", "%20");
        assertThat(entries("since=" + exportedAt)).hasSize(1);
        assertThat(entries("until=" + exportedAt)).hasSize(3);
        assertThat(entries("contains=%C3%A4")).hasSize(1);
        assertThat(entries("who=ann")).isEmpty();
    }

    @Test
    void secretsInARejectedRequestAreRedacted() throws Exception {
        node.send(400, "PUT /users/eyJhbGciOiJIUzI1NiJ9.e30.c2ln?password=hunter2");

        assertThat(entries("").get(0).getString("request"))
                .isEqualTo("PUT /api/v1/users/[redacted]?password=[redacted]");
    }
}
