package io.covey.cli.mosquitto;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.cli.Main;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import io.covey.server.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class ImportCommandTest {
    private static final String SALT = "AQIDBAUGBwgJCgsM";
    private static final String HASH = "A".repeat(86) + "==";

    @TempDir
    Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @BeforeEach
    void writeFiles() throws IOException {
        write("passwd", "ann:$7$101$" + SALT + "$" + HASH + "\n");
        write("acl", "user ann\ntopic home/#\n");
        write("empty", "# no rules\n");
        for (String name : List.of("listener.crt", "unencrypted.key")) {
            try (InputStream resource = Objects.requireNonNull(getClass().getResourceAsStream("/" + name))) {
                Files.copy(resource, directory.resolve(name));
            }
        }
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private int covey(String... arguments) {
        out.getBuffer().setLength(0);
        CommandLine commandLine = Main.commandLine(arguments);
        commandLine.setOut(new PrintWriter(out, true));
        commandLine.setErr(new PrintWriter(err, true));
        return commandLine.execute(arguments);
    }

    private int runImport(String text, String... options) throws IOException {
        List<String> arguments =
                new ArrayList<>(List.of("import", write("mosquitto.conf", text).toString()));
        arguments.addAll(List.of(options));
        return covey(arguments.toArray(String[]::new));
    }

    /** Imports a file, asserts that the output passes {@code covey check}, and loads it. */
    private Configuration imported(String text, String... options) throws IOException {
        assertThat(runImport(text, options)).as(err::toString).isZero();
        Path yaml = write("covey.yaml", out.toString());
        assertThat(covey("check", "--config", yaml.toString()))
                .as(err::toString)
                .isZero();
        return ConfigurationLoader.load(yaml, Map.of(), List.of());
    }

    private void assertKeys(Configuration configuration, String expected) {
        for (String line : expected.lines().toList()) {
            String[] pair = line.split("=", 2);
            assertThat(configuration.text(pair[0])).as(pair[0]).isEqualTo(pair[1].replace("DIR", directory.toString()));
        }
    }

    @Test
    void withoutAListenerAnonymousClientsAreServedOnLoopbackOnly() throws IOException {
        Configuration configuration = imported("""
                pid_file /run/m.pid
                persistence true
                persistence_location /var/lib/mosquitto/
                log_dest file /var/log/mosquitto/mosquitto.log
                """);

        assertKeys(configuration, """
                listeners.tcp.host=localhost
                auth.allow-anonymous=true
                storage.durability=fsync
                storage.directory=./data
                management.trust-local=auto
                log.file=
                log.connections=true
                access.refused-publish=dead-letter
                access.denied-delivery=withhold
                mqtt.copy-per-subscription-clients=*
                """);
        assertThat(err.toString()).contains("line 1: pid_file: ", "line 2: persistence: ", "mosquitto.db");
    }

    private List<String> differences() {
        return err.toString()
                .lines()
                .filter(line -> line.startsWith("covey: difference: "))
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            allow_anonymous true                                                | 1,000 messages             | belongs to
            allow_anonymous true; max_queued_messages 0                         | mqtt.max-inflight          | 1,000 messages
            allow_anonymous true; listener 9001; protocol websockets            | websocket.allowed-origins  | dead letter. For
            password_file DIR/passwd; listener 9001; protocol websockets        | auth.bind-sessions         | origin
            password_file DIR/passwd; listener 1                                | a session belongs to       | another user cannot
            password_file DIR/passwd; acl_file DIR/acl; listener 1              | topic read $share/NAME/#   | allow user
            password_file DIR/passwd; acl_file DIR/ids; listener 1              | also without a session     | a session belongs
            per_listener_settings true; listener 1; password_file DIR/passwd; acl_file DIR/ids; listener 2; allow_anonymous true | access.refused-publish | origin
            """)
    void theDifferencesFitTheConfiguration(String lines, String listed, String omitted) throws IOException {
        write("ids", "pattern read commands/%c\n");
        imported(lines.replace("; ", "\n").replace("DIR", directory.toString()));

        assertThat(differences()).anyMatch(line -> line.contains(listed)).noneMatch(line -> line.contains(omitted));
    }

    @Test
    void theSettingsOfTheDifferencesAreValidAndRemoveThem() throws IOException {
        imported("allow_anonymous true\npassword_file DIR/passwd\nacl_file DIR/acl\nlistener 9001\nprotocol websockets"
                .replace("DIR", directory.toString()));
        List<String> settings = Pattern.compile("`([\\w.-]+): '?([^`']+)'?`")
                .matcher(String.join("\n", differences()))
                .results()
                .map(setting -> setting.group(1) + "=" + setting.group(2))
                .toList();

        Configuration changed = ConfigurationLoader.load(directory.resolve("covey.yaml"), Map.of(), settings);

        ServerProcess.check(changed, false);
        assertThat(settings).contains("mqtt.queue.messages=1000", "listeners.websocket.allowed-origins=*");
        assertThat(BehaviourDifferences.of(changed)).noneMatch(line -> line.contains("For Mosquitto's behaviour"));
    }

    @Test
    void aMountPointBecomesATenant() throws IOException {
        Configuration configuration =
                imported("allow_anonymous true\nlistener 1883\nlistener 1884\nmount_point sites/oslo/\n");

        assertKeys(configuration, "listeners.tcp.tenant=\nlisteners.tcp-1884.tenant=sites-oslo");
        assertThat(err.toString()).contains("line 4: mount_point: becomes the tenant sites-oslo");
    }

    @Test
    void theResultIsNotOpenToOtherIpVersionsOrForClientEvents() throws IOException {
        assertKeys(
                imported("allow_anonymous true\nlistener 1 0.0.0.0\nlistener 2\nsocket_domain ipv6\nlistener 3"), """
                listeners.tcp.address-family=ipv4
                listeners.tcp-2.address-family=ipv6
                listeners.tcp-3.address-family=any
                """);
        String yaml = directory.resolve("covey.yaml").toString();
        assertThat(covey("access", "--config", yaml, "subscribe", "$events/#")).isOne();
        assertThat(covey("access", "--config", yaml, "subscribe", "$SYS/#")).isZero();
    }

    @Test
    void aListenerBindsAllAddressesAndDeniesAnonymousClients() throws IOException {
        assertKeys(imported("listener 1884\npassword_file passwd"), """
                listeners.tcp.host=0.0.0.0
                listeners.tcp.port=1884
                auth.allow-anonymous=false
                storage.durability=fsync
                management.trust-local=false
                """);
    }

    @Test
    void homeAutomationWithIncludedFilesFromAWindowsEditor() throws IOException {
        Files.createDirectory(directory.resolve("conf.d"));
        write("conf.d/B.conf", "max_queued_messages 0\r\nlistener 8080\r\nprotocol\twebsockets");
        write(
                "conf.d/a.conf",
                (char) 0xFEFF + "max_queued_messages 5\r\nlistener 1883 ::1\r\npassword_file ../passwd\r\n");
        write("conf.d/old.conf.bak", "mount_point x");

        Configuration configuration = imported("""
                persistence true
                persistence_location .
                persistent_client_expiration 2m
                max_inflight_messages 0
                message_size_limit 0
                acl_file acl
                include_dir conf.d
                """);

        assertKeys(configuration, """
                listeners.tcp.host=[::1]
                listeners.websocket.port=8080
                management.port=8081
                access.file=DIR/acl
                auth.password-file=DIR/conf.d/../passwd
                mqtt.queue.messages=0
                mqtt.max-inflight=65535
                mqtt.max-packet-size=134217728
                """);
        assertThat(configuration.number("mqtt.session.expiry.max")).isEqualTo(60 * 86_400);
    }

    @Test
    void aWallboxKeepsTheSecurityOfEachListener() throws IOException {
        assertKeys(imported("""
                per_listener_settings true
                listener 1886 localhost
                allow_anonymous true
                listener 1883
                password_file passwd
                acl_file acl
                use_username_as_clientid true
                listener 0 %s/mqtt.sock
                allow_anonymous true
                """.formatted(directory)), """
                auth.allow-anonymous=false
                auth.password-file=
                listeners.tcp.allow-anonymous=true
                listeners.tcp-1883.allow-anonymous=false
                listeners.tcp-1883.password-file=DIR/passwd
                listeners.tcp-1883.access-file=DIR/acl
                listeners.tcp-1883.user-name-as-client-id=true
                listeners.unix.socket-file=DIR/mqtt.sock
                """);
    }

    @Test
    void queueingOfQos0CarriesOver() throws IOException {
        assertKeys(imported("queue_qos0_messages true"), "mqtt.queue.qos0=true");
    }

    @Test
    void anEdgeGatewayWithMutualTlsAndABridge() throws IOException {
        assertKeys(imported("""
                listener 8883
                certfile listener.crt
                keyfile unencrypted.key
                cafile listener.crt
                require_certificate true
                use_subject_as_username true
                ciphers ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-RSA-CAMELLIA128-SHA256
                ciphers_tls1.3 TLS_AES_256_GCM_SHA384
                connection Edge_To_Cloud
                address cloud.example fd00::1:8883
                bridge_cafile listener.crt
                remote_clientid gw-7
                remote_username gw
                remote_password it's #1: ~
                notifications_local_only true
                notification_topic gw/link
                restart_timeout 20
                topic # out 1 # everything
                topic cmd/# in 2 "" gw-7/
                topic alarms/#
                topic time in
                topic "hall 1/#" both
                topic "a in b"
                """), """
                listeners.tcp.enabled=false
                listeners.tls.client-ca-file=DIR/listener.crt
                listeners.tls.certificate-identity-field=subject
                listeners.tls.cipher-suites=TLS_AES_256_GCM_SHA384,TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256
                bridges.edge-to-cloud.address=cloud.example:1883,[fd00::1]:8883
                bridges.edge-to-cloud.tls=true
                bridges.edge-to-cloud.protocol=mqttv311
                bridges.edge-to-cloud.password=it's #1: ~
                bridges.edge-to-cloud.notifications=local
                bridges.edge-to-cloud.notification-topic=gw/link
                bridges.edge-to-cloud.retry-max=20
                bridges.edge-to-cloud.topics=# out 1; cmd/# in 2 "" gw-7/; alarms/# out 0; time in 0; "hall 1/#" both 0; "a in b" out 0
                """);
        assertThat(err.toString()).contains("CAMELLIA").doesNotContain("it's");
    }

    @Test
    void aCaFileAloneDoesNotRequireClientCertificates() throws IOException {
        assertKeys(
                imported(
                        "port 8883\ncafile listener.crt\ncertfile listener.crt\nkeyfile unencrypted.key\ntls_version tlsv1.3\nallow_anonymous true"),
                "listeners.tls.chain-file=DIR/listener.crt\n"
                        + "listeners.tls.client-ca-file=\nlisteners.tls.tls-versions=1.3\nlisteners.tls.host=0.0.0.0");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '>', textBlock = """
            listener 1883|mount_point a/b|listener 1884|mount_point a-b > line 4: mount_point
            listener 1883|psk_hint h > line 2: psk_hint
            plugin /usr/lib/go-auth.so > line 1: plugin
            only_from_lan true > line 1: only_from_lan: unknown option
            clientid_prefixes secure- > line 1: clientid_prefixes
            allow_zero_length_clientid false > line 1: allow_zero_length_clientid
            retain_available false > line 1: retain_available
            max_packet_size 100 > line 1: max_packet_size
            acl_file empty > line 1: acl_file
            allow_anonymous yes > expected true or false
            persistent_client_expiration 2 > m (months)
            password_file missing > auth.password-file
            include_dir missing > line 1: include_dir
            listener 1883 > the listener on port 1883 accepts no client
            listener 70000 > line 1: listener
            listener 1883|max_qos 1 > line 2: max_qos
            listener 1883|socket_domain unix > line 2: socket_domain
            listener 1883|use_identity_as_username true > line 2: use_identity_as_username
            listener 1883|require_certificate true > line 2: require_certificate
            require_certificate true|listener 1883 > line 1: require_certificate
            per_listener_settings true|acl_file acl|listener 1883 > line 2: acl_file
            acl_file acl|per_listener_settings true > line 2: per_listener_settings
            listener 8883|certfile listener.crt|ciphers HIGH:!ALL > line 3: ciphers
                    listener 8883|certfile listener.crt|ciphers HIGH@SECLEVEL=3 > line 3: ciphers
                    global_plugin /usr/lib/other.so > line 1: global_plugin
                    plugin_load a other.so|listener 1|plugin_use a > line 1: plugin_load
                    listener 1|plugin_use a > line 2: plugin_use
                    acl_file acl|plugin mosquitto_acl_file.so|plugin_opt_acl_file empty > cannot be combined
                    password_file passwd|listener 1 ::|listener_allow_anonymous true|listener 1 0.0.0.0 > port 1 differ
                    password_file /in/a/container > add --volume
            topic a out > belongs to no bridge
            connection c|address h|topic a|bridge_psk 00 > line 4: bridge_psk
            connection c|address h|topic a;b > line 3: topic
            """)
    void whatWouldBeMorePermissiveOrInvalidFailsWithoutOutput(String lines, String error) throws IOException {
        assertThat(runImport(lines.replace('|', '\n'))).isEqualTo(2);

        assertThat(out.toString()).isEmpty();
        assertThat(err.toString()).contains(error);
    }

    @Test
    void anIgnoredOptionIsReported() throws IOException {
        imported("listener 1883\nallow_anonymous true\nmax_qos 1", "--ignore", "max_qos");

        assertThat(err.toString()).contains("line 3: max_qos: left out");
    }

    private static String client(String name, String more) {
        return "{'username':'" + name + "','password':'" + HASH + "','salt':'" + SALT + "','iterations':101" + more
                + "}";
    }

    private void writeDynamicSecurity(String... clients) throws IOException {
        write("dynsec.json", ("{'clients':[" + String.join(",", clients) + "]," + """
                'defaultACLAccess':{'publishClientSend':false,'publishClientReceive':false,'subscribe':false},
                'anonymousGroup':'guests',
                'groups':[{'groupname':'guests','roles':[{'rolename':'news'}]},
                  {'groupname':'staff','roles':[{'rolename':'home'}],'clients':[{'username':'ann'}]}],
                'roles':[{'rolename':'news','acls':[
                    {'acltype':'subscribeLiteral','topic':'news/#','allow':true},
                    {'acltype':'publishClientReceive','topic':'#','allow':true}]},
                  {'rolename':'home','acls':[
                    {'acltype':'publishClientSend','topic':'home/#','allow':true},
                    {'acltype':'publishClientSend','topic':'home/lock','priority':5,'allow':false},
                    {'acltype':'subscribePattern','topic':'home/#','allow':true},
                    {'acltype':'publishClientReceive','topic':'+/+/state','allow':true}]}]}
                """).replace('\'', '"'));
    }

    private boolean allows(String request) {
        List<String> arguments = new ArrayList<>(
                List.of("access", "--config", directory.resolve("covey.yaml").toString()));
        arguments.addAll(List.of(request.split(" ")));
        int status = covey(arguments.toArray(String[]::new));
        assertThat(status).as(err::toString).isIn(0, 1);
        return status == 0;
    }

    @Test
    void dynamicSecurityBecomesAPasswordFileAndAnAcl() throws IOException {
        writeDynamicSecurity(client("ann", ""), client("bob", ""), client("old", ",'disabled':true"));
        String text =
                "listener 1883\nplugin /usr/lib/mosquitto_dynamic_security.so\nplugin_opt_config_file dynsec.json";
        assertThat(runImport(text)).isEqualTo(2);
        assertThat(err.toString()).contains("--output-directory");

        imported(text, "--output-directory", directory.resolve("out").toString());

        assertThat(Files.readAllLines(directory.resolve("out/dynamic-security.passwd")))
                .containsExactly("ann:$7$101$" + SALT + "$" + HASH, "bob:$7$101$" + SALT + "$" + HASH);
        assertThat(List.of("publish home/lamp --user ann", "subscribe home/+/state --user ann", "subscribe news/#"))
                .allMatch(this::allows);
        assertThat(List.of(
                        "publish home/lock --user ann",
                        "subscribe home/lamp/set --user ann",
                        "subscribe news/# --user bob",
                        "subscribe news/a",
                        "publish news/a"))
                .noneMatch(this::allows);
    }

    @Test
    void aUserThatIsBoundToAClientIdFailsTheImport() throws IOException {
        writeDynamicSecurity(client("ann", ",'clientid':'panel'"));
        Path output = directory.resolve("out");

        assertThat(covey(
                        "import", directory.resolve("dynsec.json").toString(), "--output-directory", output.toString()))
                .isEqualTo(2);

        assertThat(err.toString()).contains("ann is bound to a client id");
        assertThat(output).doesNotExist();
    }

    @Test
    void theFilePluginsOfMosquitto21AreImportedAndItsHttpListenerIsSkipped() throws IOException {
        Configuration configuration = imported("""
                global_plugin /usr/lib/mosquitto_password_file.so
                plugin_opt_password_file passwd
                plugin_load rules /usr/lib/mosquitto_acl_file.so
                plugin_opt_acl_file acl
                listener 1883
                plugin_use rules
                listener 1884
                listener 9883
                protocol http_api
                http_dir /usr/share/mosquitto/dashboard
                """);

        assertKeys(configuration, """
                listeners.tcp.password-file=DIR/passwd
                listeners.tcp.access-file=DIR/acl
                listeners.tcp-1884.password-file=DIR/passwd
                listeners.tcp-1884.access-file=
                """);
        assertThat(configuration.listeners()).hasSize(2);
        assertThat(err.toString()).contains("line 9: protocol: this HTTP listener is skipped");
    }

    @Test
    void onePortForBothIpVersionsBecomesOneListener() throws IOException {
        Configuration configuration =
                imported("retained_persistence true\nallow_anonymous true\nlistener 1883 0.0.0.0\nlistener 1883 ::");

        assertThat(configuration.listeners()).hasSize(1);
        assertKeys(configuration, "listeners.tcp.address-family=any");
    }

    @Test
    void containerPathsAreFoundBesideTheFileOrThroughAVolume() throws IOException {
        Files.createDirectory(directory.resolve("data"));

        assertKeys(
                imported(
                        "password_file /mosquitto/config/passwd\nacl_file /rules/acl\npersistence_location /mosquitto/data/",
                        "--volume",
                        directory + ":/rules:ro"),
                "auth.password-file=DIR/passwd\naccess.file=DIR/acl\nstorage.directory=DIR/data/covey");
    }

    @Test
    void aComposeFileSuppliesTheMountsAndKeepsUnpublishedPortsClosed() throws IOException {
        write(".env", "IMPORTED_PORT=11883");
        write("compose.yaml", """
                services:
                  backup: {image: restic, volumes: ['.:/source']}
                  mqtt:
                    image: eclipse-mosquitto
                    ports: ['${IMPORTED_PORT:-1}:1883', {host_ip: 127.0.0.1, published: 1884, target: 1884}]
                    volumes:
                      - ./mosquitto.conf:/mosquitto/config/mosquitto.conf:ro
                      - {type: bind, source: ./passwd, target: /auth/users}
                """);

        assertKeys(imported("password_file /auth/users\nlistener 1883\nlistener 1884\nlistener 1885"), """
                auth.password-file=DIR/passwd
                listeners.tcp.host=0.0.0.0
                listeners.tcp.port=11883
                listeners.tcp-1884.host=127.0.0.1
                listeners.tcp-1885.host=localhost
                """);
    }

    @Test
    void theOutputFileIsWrittenOnlyOnSuccess() throws IOException {
        Path output = write("covey.yaml", "previous");

        assertThat(runImport("password_file missing", "--output", output.toString()))
                .isEqualTo(2);
        assertThat(output).hasContent("previous");
        assertThat(runImport("", "--output", directory + "/./mosquitto.conf")).isEqualTo(2);
        assertThat(runImport("# nothing", "--output", output.toString())).isZero();
        assertThat(output).content().contains("host: localhost");
        assertThat(out.toString()).isEmpty();
        assertThat(err.toString()).contains("sets no options");
    }

    @Test
    void aContainersLogFileNeedNotExistYet() throws IOException {
        Files.createDirectory(directory.resolve("log"));
        assertKeys(imported("log_dest file /mosquitto/log/mosquitto.log"), "log.file=DIR/log/covey.log");
    }
}
