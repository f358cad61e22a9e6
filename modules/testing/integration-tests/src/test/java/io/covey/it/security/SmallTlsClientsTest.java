package io.covey.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Authority;
import io.covey.it.BesideOthers;
import io.covey.it.ClientBytes;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.NumberedBacklog;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Record sizes, versions and cipher suites, with OpenSSL's client in the role of an embedded device. */
@Timeout(120)
@BesideOthers
class SmallTlsClientsTest {
    private static final List<String> LISTENERS = List.of("plain", "small", "old", "strict");
    private static final int RETAINED = 30;
    private static final String PAYLOAD = "~".repeat(100);

    /** An upper bound for the nonce, padding and tag of a record. */
    private static final int RECORD_OVERHEAD_BYTES = 40;

    private static final Pattern RECEIVED_RECORD =
            Pattern.compile("<<< [^\\n]*RecordHeader[^\\n]*\\n\\s+(1[67]) 03 03 (\\w\\w) (\\w\\w)");

    @TempDir
    static Path directory;

    private static int[] ports;
    private static NodeProcess node;

    @BeforeAll
    static void start() throws Exception {
        Authority authority = new Authority(directory);
        authority.sign("server", "/CN=localhost", "DNS:localhost");
        ports = LoopbackPorts.free(2 + LISTENERS.size());
        List<String> settings = new ArrayList<>(List.of(
                "listeners.small.tls-record-size=512",
                "listeners.old.tls-versions=1.2",
                "listeners.old.cipher-suites=TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
                "listeners.strict.tls-versions=1.3",
                "listeners.strict.cipher-suites=TLS_AES_256_GCM_SHA384"));
        for (String listener : LISTENERS) {
            String prefix = "listeners." + listener + ".";
            settings.addAll(List.of(
                    prefix + "type=tls",
                    prefix + "port=" + port(listener),
                    prefix + "certificate-file=" + authority.file("server.crt"),
                    prefix + "key-file=" + authority.file("server.key")));
        }
        node = NodeProcess.start("small-tls", ports[0], ports[1], settings);
        node.awaitReady();
        try (Wire publisher = NumberedBacklog.connect(node, "publisher")) {
            for (int i = 0; i < RETAINED; i++) {
                publisher.retain("settings/" + i, PAYLOAD, 1);
            }
        }
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (node != null) {
            node.kill();
        }
    }

    private static int port(String listener) {
        return ports[2 + LISTENERS.indexOf(listener)];
    }

    private static ProcessBuilder client(String listener, String options) {
        List<String> command =
                new ArrayList<>(List.of("openssl", "s_client", "-connect", "localhost:" + port(listener)));
        command.addAll(List.of(options.split(" ")));
        return new ProcessBuilder(command).redirectErrorStream(true);
    }

    private static String handshake(String listener, String options) throws IOException {
        Process process = client(listener, options).start();
        process.getOutputStream().close();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    }

    /** Receives all retained messages, and returns OpenSSL's trace of the records. */
    private static String subscribe(String listener, String options) throws Exception {
        Path trace = Files.createTempFile(directory, "records", ".txt");
        Process process = client(listener, options + " -msg -ign_eof")
                .redirectOutput(trace.toFile())
                .start();
        try (OutputStream out = process.getOutputStream()) {
            out.write(new ConnectBytes(Mqtt.V311, "board").bytes());
            out.write(new ClientBytes(Mqtt.V311).subscribe(1, "settings/#", 0));
            out.flush();
            // The trace interrupts the data at each record, so count the characters of the payloads.
            Waiting.untilDone(
                    "all retained messages have arrived",
                    () -> assertThat(Files.readString(trace, StandardCharsets.ISO_8859_1)
                                    .replaceAll("[^~]", ""))
                            .hasSizeGreaterThanOrEqualTo(RETAINED * PAYLOAD.length()));
            return Files.readString(trace, StandardCharsets.ISO_8859_1);
        } finally {
            process.destroy();
        }
    }

    private static List<Integer> recordSizes(String trace, String... types) {
        return RECEIVED_RECORD
                .matcher(trace)
                .results()
                .filter(header -> List.of(types).contains(header.group(1)))
                .map(header -> Integer.parseInt(header.group(2) + header.group(3), 16))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"-tls1_2, 512", "-tls1_2, 1024", "-tls1_3, 512", "-tls1_3, 2048"})
    void maxFragmentLengthLimitsHandshakeAndDataRecords(String version, int bytes) throws Exception {
        String trace = subscribe("plain", version + " -tlsextdebug -maxfraglen " + bytes);

        assertThat(trace).contains("TLS server extension \"max fragment length\"");
        assertThat(recordSizes(trace, "16", "17")).isNotEmpty().allMatch(size -> size <= bytes + RECORD_OVERHEAD_BYTES);
    }

    @Test
    void aResumedSessionKeepsItsFragmentLength() throws Exception {
        String options = "-tls1_2 -maxfraglen 512 ";
        Path session = directory.resolve("session");
        handshake("plain", options + "-sess_out " + session);

        String trace = subscribe("plain", options + "-sess_in " + session);

        assertThat(trace).contains("Reused, TLSv1.2");
        assertThat(recordSizes(trace, "17")).isNotEmpty().allMatch(size -> size <= 512 + RECORD_OVERHEAD_BYTES);
    }

    @Test
    void theRecordSizeOfAListenerAppliesToClientsWithoutTheExtension() throws Exception {
        assertThat(recordSizes(subscribe("small", "-tls1_2"), "17"))
                .isNotEmpty()
                .allMatch(size -> size <= 512 + RECORD_OVERHEAD_BYTES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ECDHE-ECDSA-CHACHA20-POLY1305", "ECDHE-ECDSA-AES128-SHA256", "ECDHE-ECDSA-AES256-SHA384"})
    void theDefaultsIncludeTheSuitesOfEmbeddedClients(String suite) throws Exception {
        assertThat(handshake("plain", "-tls1_2 -cipher " + suite)).contains("Cipher is " + suite + "\n");
    }

    @ParameterizedTest
    @CsvSource({
        "old, -4, ECDHE-ECDSA-CHACHA20-POLY1305",
        "old, -maxfraglen 512, ECDHE-ECDSA-CHACHA20-POLY1305",
        "strict, -4, TLS_AES_256_GCM_SHA384"
    })
    void aListenerNegotiatesItsConfiguredSuite(String listener, String options, String suite) throws Exception {
        assertThat(handshake(listener, options)).contains("Cipher is " + suite + "\n");
    }

    @ParameterizedTest
    @CsvSource({
        "strict, -tls1_2, TLS version",
        "strict, -ciphersuites TLS_AES_128_GCM_SHA256, cipher suite",
        "old, -tls1_3, TLS version",
        "old, -tls1_2 -cipher ECDHE-ECDSA-AES128-GCM-SHA256, cipher suite"
    })
    void aRefusedHandshakeLogsItsCause(String listener, String options, String cause) throws Exception {
        assertThat(handshake(listener, options)).contains("Cipher is (NONE)");

        // The log summarizes repetitions of a cause, so only the first listener gets a line of its own.
        Waiting.untilDone(
                "the cause is logged", () -> assertThat(node.log()).contains("the client offers no " + cause));
    }
}
