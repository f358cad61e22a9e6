package io.covey.rules;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.rules.expression.RuleInput;
import io.covey.rules.value.RuleException;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventRulesTest {
    private static final String LOST =
            "{\"event\":\"client.disconnected\",\"clientid\":\"c\",\"username\":null,\"reason\":\"node_lost\"}";

    private static RuleInput event(String name, String json) {
        return Inputs.of("$events/" + name, json.getBytes(UTF_8), "c");
    }

    private static List<String> run(String sql, RuleInput input) {
        return Rule.parse(sql).evaluate(input).stream().map(Row::toString).toList();
    }

    @Test
    void theFieldsOfAnEventAreTheColumns() {
        RuleInput input = event("client_disconnected", LOST);
        assertThat(run("SELECT * FROM \"$events/#\"", input)).containsExactly(LOST);
        assertThat(run("SELECT clientid FROM \"$events/+\" WHERE reason = 'node_lost' AND is_null(username)", input))
                .containsExactly("{\"clientid\":\"c\"}");
        assertThat(run("SELECT * FROM \"#\"", input)).isEmpty();
    }

    @Test
    void aRuleKnowsWhichOfEmqxsFieldsItsEventsLack() {
        String fields = "SELECT from_clientid, node, payload.temp, 1 AS headers, headers FROM ";
        assertThat(Rule.parse(fields + "\"$events/message/acked\" WHERE flags.retain")
                        .missingEventFields())
                .containsExactly("payload", "flags");
        assertThat(Rule.parse(fields + "\"$events/message_dropped\"").missingEventFields())
                .containsExactly("from_clientid");
        assertThat(Rule.parse(fields + "\"$events/#\"").missingEventFields()).isEmpty();
        assertThat(Rule.parse(fields + "\"$events/message_acked\", \"t\"").missingEventFields())
                .isEmpty();
        assertThat(Rule.parse("SELECT * FROM \"$events/message_acked\"").canSupply((Template.Placeholder)
                        Template.parse("${payload}").parts().get(0)))
                .isFalse();
    }

    @Test
    void theNamespacedTopicsOfNewerEmqxReleasesWork() {
        assertThat(run("SELECT event FROM \"$events/client/disconnected\"", event("client_disconnected", LOST)))
                .containsExactly("{\"event\":\"client.disconnected\"}");
    }

    @Test
    void payloadAndTopicAreThoseOfTheDroppedMessage() {
        String sql = "SELECT topic, payload.temp AS temp, bin2hexstr(payload) AS hex FROM \"$events/message_dropped\"";
        assertThat(run(sql, event("message_dropped", "{\"topic\":\"t\",\"payload\":\"{\\\"temp\\\":7}\"}")))
                .containsExactly("{\"topic\":\"t\",\"temp\":7,\"hex\":\"7B2274656D70223A377D\"}");
        assertThat(run(
                        sql,
                        event(
                                "message_dropped",
                                "{\"topic\":\"t\",\"payload\":\"/w==\",\"payload_encoding\":\"base64\"}")))
                .containsExactly("{\"topic\":\"t\",\"temp\":null,\"hex\":\"FF\"}");
    }

    @Test
    void aPassThroughRowHasTheJsonAsItsBodyAndItsFieldsForTemplates() {
        Row stored = Rule.ofTopics(List.of("$events/#"))
                .evaluate(event("client_disconnected", LOST))
                .get(0);
        Row row = Row.decode(stored.encode());
        assertThat(row.body()).asString(UTF_8).isEqualTo(LOST);
        assertThat(row.get("reason")).isEqualTo("node_lost");
    }

    @Test
    void aTestInputThatIsNoJsonObjectFailsTheRule() {
        assertThatThrownBy(() -> run("SELECT * FROM \"$events/#\"", event("client_connected", "[1]")))
                .isInstanceOf(RuleException.class)
                .hasMessageContaining("a map");
    }
}
