package io.covey.rules;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.rules.expression.RuleInput;
import io.covey.rules.value.Budget;
import io.covey.rules.value.JsonText;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RowTest {
    private static final byte[] BINARY = {0, (byte) 0xFF, 10};

    private static Row passThrough(RuleInput input) {
        return Row.decode(Rule.ofTopics(List.of("t/#")).evaluate(input).get(0).encode());
    }

    @Test
    void aPassThroughRowHasThePayloadAndAllColumns() {
        Properties properties = Properties.builder()
                .add(Property.CONTENT_TYPE, "text/plain")
                .addUserProperty("k", "1")
                .addUserProperty("k", "2")
                .build();
        Message message = new Message("t/1", BINARY, QoS.of(2), true, properties, 1000, 61_000);
        Row row = passThrough(
                new RuleInput(message, "c1", Identity.unverified("ann"), "[::1]:99", "n1", 1001, 255, () -> 0));

        assertThat(row.isPassThrough()).isTrue();
        assertThat(row.body()).isEqualTo(BINARY);
        assertThat(row.get("payload")).isEqualTo(BINARY);
        assertThat(row.toString()).isEqualTo("""
                {"id":"00000000000F424000000000000000FF","clientid":"c1","username":"ann","topic":"t/1","qos":2,\
                "payload":"AP8K","payload_encoding":"base64","flags":{"dup":false,"retain":true},\
                "pub_props":{"User-Property":{"k":"2"},"Content-Type":"text/plain",\
                "User-Property-Pairs":[{"key":"k","value":"1"},{"key":"k","value":"2"}],"Message-Expiry-Interval":60},\
                "peerhost":"::1","peername":"[::1]:99","client_attrs":{},"publish_received_at":1001,"timestamp":1001,\
                "node":"n1","event":"message.publish"}""");
    }

    @Test
    void pathsLeadIntoAJsonPayload() {
        Row row = passThrough(Inputs.of("{\"a\":[1,2.5,{\"b\":true}],\"big\":18446744073709551615,\"n\":null}"));

        assertThat(row.get("payload.a[1]")).isEqualTo(1L);
        assertThat(row.get("payload.a[2]")).isEqualTo(2.5);
        assertThat(row.get("payload.a[-1].b")).isEqualTo(true);
        assertThat(row.get("payload.a[3]")).isEqualTo(new JsonText("{\"b\":true}"));
        assertThat(row.get("payload.big")).isEqualTo(new BigInteger("18446744073709551615"));
        assertThat(row.get("payload.n")).isNull();
        assertThat(row.get("payload.a[4]")).isNull();
        assertThat(row.get("username")).isNull();
        assertThat(passThrough(Inputs.of("{\"a\":\"not JSON\"}")).get("payload.a.b"))
                .isNull();
    }

    @Test
    void binaryValuesSurviveEncodingAtAnyDepth() {
        Map<String, Object> columns = new LinkedHashMap<>();
        columns.put("text", "AP8K");
        columns.put("raw", BINARY);
        columns.put("list", List.of("é\"\\\n\u0001".getBytes(UTF_8), BINARY));
        Row row = Row.decode(Row.ofColumns(columns, new Budget(), 1000).encode());

        assertThat(row.get("text")).isEqualTo("AP8K");
        assertThat(row.get("raw")).isEqualTo(BINARY);
        assertThat(row.get("list[1]")).isEqualTo("é\"\\\n\u0001");
        assertThat(row.get("list[2]")).isEqualTo(BINARY);
        assertThat(new String(row.body(), UTF_8))
                .isEqualTo("{\"text\":\"AP8K\",\"raw\":\"AP8K\",\"raw_encoding\":\"base64\","
                        + "\"list\":[\"é\\\"\\\\\\n\\u0001\",\"AP8K\"]}");
    }

    @Test
    void readsRowsStoredInFormatVersion1() {
        HexFormat hex = HexFormat.of();
        assertThat(Row.decode(hex.parseHex("01007b2261223a317d")).get("a")).isEqualTo(1L);
        assertThat(Row.decode(hex.parseHex("01017b2261223a224150384b227d0000000000000001"))
                        .get("a"))
                .isEqualTo(BINARY);
        Row message = Row.decode(
                hex.parseHex("0102" + "0174" + "026869" + "01000500" + "0163016e06" + "0000000000000007" + "01017500"));
        assertThat(Template.parse("${topic} ${payload} ${qos} ${clientid} ${node} ${timestamp} ${username}")
                        .render(message))
                .isEqualTo("t hi 1 c n 6 u");
    }

    @Test
    void rejectsAnUnknownFormat() {
        assertThatIllegalArgumentException().isThrownBy(() -> Row.decode(new byte[] {2, 0, '{', '}'}));
        assertThatIllegalArgumentException().isThrownBy(() -> Row.decode(new byte[] {1, 3, '{', '}'}));
        assertThatIllegalArgumentException().isThrownBy(() -> Row.decode(new byte[0]));
    }

    @Test
    void rejectsTopicFiltersThatARuleCannotSelectFrom() {
        assertThatIllegalArgumentException().isThrownBy(() -> Rule.ofTopics(List.of()));
        for (String filter : List.of("", "a/#/b", "$share/g/t", "$queue/t", "$events/other", "$bridges/mqtt:x")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Rule.ofTopics(List.of("t", filter)))
                    .withMessageStartingWith("\"" + filter + "\"");
        }
    }
}
