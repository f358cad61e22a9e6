package io.covey.targets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.config.ConfigurationException;
import io.vertx.core.json.Json;
import io.vertx.core.json.jackson.v3.DatabindCodec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.security.oauthbearer.internals.secured.JwtResponseParser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each invalid configuration is reported with its key and what is allowed, and without secrets. */
class TargetConfigurationTest {
    private static void assertRejected(String type, List<String> valid, String keys, String key, String message) {
        assertThatThrownBy(() -> TestSink.read(type, Map.of(), TestSink.concat(valid, keys.split(" & "))))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageStartingWith("sinks.test." + key)
                .hasMessageContaining(message)
                .hasMessageNotContaining("s3cret");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    url=                                     | url              | missing
                    url=ftp://user:s3cret@localhost          | url              | http://
                    url=http://${clientid}.localhost/        | url              | in its path or query
                    url=http://localhost${topic}             | url              | in its path or query
                    url=http://localhost/${a}?key=s3cret x   | url              | are encoded
                    url=http://localhost/${a                 | url              | valid template
                    url=http://localhost/${a} & format=array | url              | no placeholders
                    headers=A: ${a} & format=ndjson          | headers          | no placeholders
                    headers=Authorization: s3cret            | headers          | authorization
                    headers=A: 1; a: 2                       | headers          | each name once
                    headers=A                                | headers          | NAME: VALUE
                    body={"a": ${a}                          | body             | JSON
                    body={"a": "\\${a}"}                     | body             | JSON
                    format=influxdb                          | body             | MEASUREMENT
                    format=form                              | body             | form fields
                    signing-secret=whsec_s3cret              | signing-secret   | 24 random bytes
                    reject-statuses=200                      | reject-statuses  | 300 to 599
                    password=s3cret                          | user-name        | missing
                    user-name=a & authorization=s3cret       | user-name        | authorization is set
                    key-file=key.pem                         | certificate-file | missing
                    ca-file=missing.pem                      | ca-file          | cannot be used
                    servers=localhost                        | servers          | does not apply to a sink of type http
                    """)
    void http(String keys, String key, String message) {
        assertRejected("http", List.of("url=http://localhost/"), keys, key, message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    url=                                          | url            | missing
                    url=postgres://user:s3cret@localhost/plant    | url            | jdbc:postgresql://
                    statement=                                    | statement      | missing
                    statement=INSERT INTO t VALUES (1)            | statement      | placeholders such as
                    statement=INSERT INTO t VALUES (?, ${a})      | statement      | not ? or $1
                    statement=INSERT INTO t_${a} VALUES (1)       | statement      | not for parts of a name
                    statement=INSERT INTO "${a}" VALUES (1)       | statement      | not in identifiers
                    statement=INSERT INTO t VALUES ('${a})        | statement      | closing quote
                    statement=INSERT INTO t VALUES (${a}); COMMIT | statement      | a single statement
                    position-table=a b                            | position-table | SCHEMA.TABLE
                    ca-file=ca.pem                                | ca-file        | does not apply to a sink of type sql
                    """)
    void sql(String keys, String key, String message) {
        List<String> valid = List.of("url=jdbc:postgresql://localhost/plant", "statement=CALL p(${a})");
        assertRejected("sql", valid, keys, key, message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    servers=                                | servers         | missing
                    servers=localhost:99999                 | servers         | HOST:PORT
                    topic=                                  | topic           | missing
                    topic=plant/${a}                        | topic           | ASCII letters
                    body={${a}                              | body            | JSON
                    topic=${a} & transactions=true          | position-topic  | missing
                    position-topic=a                        | position-topic  | unless transactions is true
                    user-name=a                             | password        | missing
                    password=s3cret                         | password        | unless user-name is set
                    properties=linger=5                     | properties      | name of a producer property
                    properties=linger.ms=soon               | properties      | linger.ms
                    properties=acks=1                       | properties      | idempotent
                    properties=transactional.id=a           | properties      | except serializers
                    properties=ssl.keystore.password=s3cret | properties      | no secrets
                    properties-file=missing.properties      | properties-file | readable
                    url=http://localhost                    | url             | does not apply to a sink of type kafka
                    """)
    void kafka(String keys, String key, String message) {
        assertRejected("kafka", List.of("servers=localhost", "topic=plant"), keys, key, message);
    }

    @Test
    void vertxUsesJackson3AlthoughKafkaNeedsJackson2() {
        assertThat(new JwtResponseParser().parseJwt("{\"access_token\": \"a.b.c\"}"))
                .isEqualTo("a.b.c");
        assertThat(Json.CODEC).isInstanceOf(DatabindCodec.class);
    }

    @Test
    void anOauthUrlThatKafkaDoesNotAllowHasARemedy(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("kafka.properties"), """
                security.protocol=SASL_PLAINTEXT
                sasl.mechanism=OAUTHBEARER
                sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler
                sasl.oauthbearer.token.endpoint.url=%s
                sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;
                """.formatted(
                        directory.resolve("token").toUri()));

        try (TestSink sink = new TestSink("kafka", "servers=localhost", "topic=plant", "properties-file=" + file)) {
            assertThat(((WriteResult.Retry) sink.check()).reason())
                    .endsWith("-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=URL to COVEY_JAVA_OPTS");
        }
    }

    @Test
    void kafkaMustAcknowledgeRecords() {
        List<String> valid = List.of("servers=localhost", "topic=plant");
        assertRejected(
                "kafka", valid, "properties=enable.idempotence=false;acks=0", "properties", "acks=1 or acks=all");
    }
}
