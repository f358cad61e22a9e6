package io.covey.targets;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.rules.Template;
import java.util.function.Function;

/** The formats of an HTTP request body: how values are escaped, and how the records of a batch are joined. */
enum BodyFormat {
    JSON("application/json"),
    FORM("application/x-www-form-urlencoded"),
    RAW("application/octet-stream"),
    ARRAY("application/json", "[", ",", "]"),
    NDJSON("application/x-ndjson", "", "\n", "\n"),
    INFLUXDB("text/plain; charset=utf-8", "", "\n", "\n");

    final String contentType;
    final String prefix;
    final String separator;
    final String suffix;

    BodyFormat(String contentType) {
        this(contentType, "", "", "");
    }

    BodyFormat(String contentType, String prefix, String separator, String suffix) {
        this.contentType = contentType;
        this.prefix = prefix;
        this.separator = separator;
        this.suffix = suffix;
    }

    boolean isBatched() {
        return !separator.isEmpty();
    }

    /**
     * Returns the encoder of one record. It throws {@link UnwritableRecordException}.
     *
     * @param body the template, which has no parts if none is configured
     * @throws IllegalArgumentException if the template does not suit the format; the message says what is expected
     */
    Function<SinkRecord, byte[]> encoder(Template body) {
        TextTemplate text = new TextTemplate(body);
        boolean none = body.parts().isEmpty();
        return switch (this) {
            case JSON -> none ? record -> record.row().body() : new JsonTemplate(body)::render;
            case RAW -> none ? record -> record.row().body() : text::bytes;
            case ARRAY, NDJSON -> none ? record -> record.row().toJson() : new JsonTemplate(body)::render;
            case INFLUXDB -> new LineProtocolTemplate(body)::render;
            case FORM -> {
                if (none) {
                    throw new IllegalArgumentException("form fields, such as device=${clientid}&temp=${temp}");
                }
                yield record ->
                        text.percentEncoded(record, TextTemplate.UNRESERVED).getBytes(UTF_8);
            }
        };
    }
}
