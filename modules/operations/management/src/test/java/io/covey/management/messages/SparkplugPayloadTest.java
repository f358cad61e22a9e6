package io.covey.management.messages;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.covey.api.MessagesApi.SparkplugView;
import io.covey.api.binding.ApiJson;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SparkplugPayloadTest {
    private static UnknownFieldSet nested(int number, UnknownFieldSet inner) {
        return UnknownFieldSet.newBuilder()
                .addField(
                        number,
                        Field.newBuilder()
                                .addLengthDelimited(inner.toByteString())
                                .build())
                .build();
    }

    private static UnknownFieldSet metric(int type, int number, Field.Builder value) {
        return UnknownFieldSet.newBuilder()
                .addField(4, Field.newBuilder().addVarint(type).build())
                .addField(number, value.build())
                .build();
    }

    private static Object value(UnknownFieldSet metric) {
        SparkplugView decoded = SparkplugPayload.decode(nested(2, metric).toByteArray());
        return new JsonObject(ApiJson.format(decoded))
                .getJsonArray("metrics")
                .getJsonObject(0)
                .getValue("value");
    }

    @Test
    void numbersKeepTheirSignAndPrecision() {
        assertThat(value(metric(1, 10, Field.newBuilder().addVarint(0xFF)))).isEqualTo(-1);
        assertThat(value(metric(7, 10, Field.newBuilder().addVarint(0xFFFF_FFFFL))))
                .isEqualTo(4_294_967_295L);
        assertThat(value(metric(4, 11, Field.newBuilder().addVarint(Long.MIN_VALUE))))
                .isEqualTo("-9223372036854775808");
        assertThat(value(metric(8, 11, Field.newBuilder().addVarint(-1)))).isEqualTo("18446744073709551615");
        assertThat(value(metric(9, 12, Field.newBuilder().addFixed32(Float.floatToIntBits(Float.NaN)))))
                .isEqualTo("NaN");
        assertThat(value(metric(99, 7, Field.newBuilder().addVarint(1)))).isNull();
    }

    @Test
    void otherPayloadsAreNotDecoded() {
        UnknownFieldSet deep = UnknownFieldSet.getDefaultInstance();
        for (int i = 0; i < 1_000; i++) {
            deep = nested(2, nested(18, deep));
        }
        assertThat(SparkplugPayload.decode(deep.toByteArray())).isNull();
        assertThat(SparkplugPayload.decode("{\"online\": true}".getBytes(StandardCharsets.UTF_8)))
                .isNull();
        assertThat(SparkplugPayload.decode(new byte[0])).isNull();
    }

    @Test
    void corruptPayloadsGiveValidJsonOrNothing() {
        Random random = new Random(1);
        byte[] valid = nested(
                        2,
                        nested(18, nested(2, metric(13, 11, Field.newBuilder().addVarint(-1)))))
                .toByteArray();
        for (int i = 0; i < 5_000; i++) {
            byte[] corrupt = valid.clone();
            corrupt[random.nextInt(corrupt.length)] = (byte) random.nextInt();
            SparkplugView decoded = SparkplugPayload.decode(corrupt);
            assertThat(decoded == null || new JsonObject(ApiJson.format(decoded)).containsKey("metrics"))
                    .isTrue();
        }
    }
}
