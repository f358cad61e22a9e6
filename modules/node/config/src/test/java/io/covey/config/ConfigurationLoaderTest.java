package io.covey.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigurationLoaderTest {
    private static Setting secretSetting() {
        KeyGroup group = new KeyGroup();
        group.define("a.b").describe("a secret").secret();
        return group.settings().get(0);
    }

    private static final List<String> PATHS = List.of("/mqtt", "/ws", "/");

    @TempDir
    Path directory;

    @Test
    void withoutAnythingTheDefaultsServeLoopbackOnly() {
        Configuration configuration = ConfigurationLoader.load(null, Map.of(), List.of());

        assertThat(configuration.listeners())
                .containsExactly(new Configuration.Listener("tcp", "tcp", "localhost", 1883, PATHS));
        assertThat(configuration.isOn("cluster.enabled")).isFalse();
        assertThat(configuration.text("storage.directory")).isEqualTo("./data");
        assertThat(configuration.source("cluster.port")).isEqualTo("default");
    }

    @Test
    void fileThenEnvironmentThenAssignmentsFromWeakestToStrongest() throws Exception {
        Path file = write("cluster:\n  port: 1\n  event-bus-port: 1\n  name: one\n  members:\n    - a:1\n    - b:2\n");

        Configuration configuration = ConfigurationLoader.load(
                file,
                Map.of("COVEY_CLUSTER__EVENT_BUS_PORT", "2", "COVEY_CLUSTER__NAME", "two", "COVEY_HOME", "ignored"),
                List.of("cluster.name=three"));

        assertThat(configuration.integer("cluster.port")).isEqualTo(1);
        assertThat(configuration.integer("cluster.event-bus-port")).isEqualTo(2);
        assertThat(configuration.text("cluster.name")).isEqualTo("three");
        assertThat(configuration.list("cluster.members")).containsExactly("a:1", "b:2");
        assertThat(configuration.describe())
                .contains("cluster.name = three  # --set")
                .contains("cluster.event-bus-port = 2  # the variable COVEY_CLUSTER__EVENT_BUS_PORT")
                .contains("cluster.port = 1  # " + file);
    }

    @Test
    void aProgramGivesKeysAndSaysWhereTheyComeFrom() {
        Configuration configuration = ConfigurationLoader.load(Map.of("node.name", "a=b"), "the test");

        assertThat(configuration.text("node.name")).isEqualTo("a=b");
        assertThat(configuration.integer("listeners.tcp.port")).isEqualTo(1883);
        assertThatThrownBy(() -> ConfigurationLoader.load(Map.of("cluster.port", "x"), "the test"))
                .hasMessageStartingWith("cluster.port: 'x' (from the test) is not allowed");
    }

    @Test
    void anUnknownKeyNamesTheNearestKnownOne() {
        assertThatThrownBy(() -> ConfigurationLoader.load(null, Map.of(), List.of("cluster.memebers=a:1")))
                .isInstanceOf(ConfigurationException.class)
                .hasMessage("unknown key 'cluster.memebers' (from --set); the nearest known key is 'cluster.members'");
        assertThatThrownBy(() -> ConfigurationLoader.load(null, Map.of(), List.of("psk_hint=x")))
                .hasMessage("unknown key 'psk_hint' (from --set); see docs/reference/configuration.md for all keys");
    }

    @ParameterizedTest
    @CsvSource({
        "persistence_location,               storage.directory",
        "max_keepalive,                      mqtt.keep-alive-max",
        "listeners.tls.require_certificate,  listeners.tls.client-certificates",
        "listeners.tcp.password_file,        auth.password-file",
        "mqtt.max_mqueue_len,                mqtt.queue.messages",
        "listeners.tcp.default.bind,         listeners.tcp.host",
        "max_offline_messages,               mqtt.queue.messages",
        "mqtt.max_offline_messages,          mqtt.queue.messages",
        "mqtt.max-offline-messages,          mqtt.queue.messages",
        "vmq_acl.acl_file,                   access.file",
        "listener.tcp.default,               listeners.tcp.host",
        "listener.ssl.certfile,              listeners.ssl.certificate-file",
        "listener.ssl.default.certfile,      listeners.ssl.certificate-file",
        "listener.tcp.proxy_protocol,        listeners.tcp.proxy-protocol",
        "vmq_bridge.tcp.br0.topic.1,         bridges.tcp.topics",
    })
    void anUnknownKeyThatAnotherBrokerHasNamesTheOneForIt(String unknown, String known) {
        assertThatThrownBy(() -> ConfigurationLoader.load(null, Map.of(), List.of(unknown + "=1")))
                .hasMessage("unknown key '" + unknown + "' (from --set); the nearest known key is '" + known + "'");
    }

    @ParameterizedTest
    @CsvSource({
        "'# local\npid_file /run/mosquitto.pid\n\n# open\nlistener 1883\nallow_anonymous true\n', mosquitto",
        "'node {\n  name = \"emqx@127.0.0.1\"\n}\nlisteners.tcp.default {\n  bind = 1883\n}\n',       emqx",
        "'node.name = emqx@127.0.0.1\nlistener.tcp.external = 0.0.0.0:1883\n',                    emqx",
        "'mqtt {\n  max_packet_size = 1KB\n}\nlisteners.tcp {\n  bind = \"0.0.0.0:1883\"\n}\n',       nanomq",
        "'<?xml version=\"1.0\"?>\n<hivemq>\n  <listeners/>\n</hivemq>\n',                           hivemq",
        "'## Default: off\nallow_anonymous = off\n\n## Name\nnodename = VerneMQ@127.0.0.1\n',       vernemq",
        "'listener.tcp.default = 0.0.0.0:1883\nplugins.vmq_passwd = on\n',                       vernemq",
        "'mqtt:\n  connections: 9\nmax_offline_messages = 10000\n',                               vernemq",
    })
    void theFileOfAnotherBrokerIsRecognised(String text, String broker) throws Exception {
        Path file = write(text);

        assertThatThrownBy(() -> ConfigurationLoader.load(file, Map.of(), List.of()))
                .hasMessageStartingWith(file + " line ")
                .hasMessageEndingWith("; see docs/guides/migrate/from-" + broker + ".md for the equivalent keys");
    }

    @Test
    void aMistakeIsNotTakenForTheFileOfAnotherBroker() throws Exception {
        Path neither = write("listener:\n  - a\n  b: c\n");

        assertThatThrownBy(() -> ConfigurationLoader.load(neither, Map.of(), List.of()))
                .hasMessageNotContaining("looks like");
    }

    @ParameterizedTest
    @CsvSource({"* in 1, 1", "a/* both, 1", "'a/# out; \"b/*\" out', 1", "a* out, 0", "a/# out, 0"})
    void aStarInTheTopicsOfABridgeIsToldOf(String topics, int warnings) {
        assertThat(ConfigurationLoader.load(null, Map.of(), List.of("bridges.br0.topics=" + topics))
                        .warnings())
                .hasSize(warnings)
                .allMatch(warning -> warning.startsWith("bridges.br0.topics: * (from --set) is a literal topic level"));
    }

    /** DOCKER_VERNEMQ_ and EMQX_ were replaced by COVEY_, and the rest was kept. */
    @Test
    void aVariableWithAnotherBrokersKeyNamesTheOneForIt() {
        assertThat(ConfigurationLoader.load(null, Map.of("COVEY_MAX_OFFLINE_MESSAGES", "1"), List.of())
                        .warnings())
                .containsExactly("the variable COVEY_MAX_OFFLINE_MESSAGES is unknown and ignored; did you mean"
                        + " COVEY_MQTT__QUEUE__MESSAGES?");
        assertThatThrownBy(() -> ConfigurationLoader.load(null, Map.of("COVEY_MQTT__MAX_MQUEUE_LEN", "1"), List.of()))
                .hasMessageEndingWith("; the nearest known key is 'mqtt.queue.messages'");
        assertThatThrownBy(() -> ConfigurationLoader.load(null, Map.of("COVEY_VMQ_ACL__ACL_FILE", "a"), List.of()))
                .hasMessageEndingWith("; the nearest known key is 'access.file'");
    }

    /** Somebody has put Covey's image in the place of another one and kept the variables. */
    @Test
    void variablesOfAnotherBrokersContainerAreToldOf() {
        Map<String, String> variables = Map.of(
                "DOCKER_VERNEMQ_MAX_OFFLINE_MESSAGES",
                "10000",
                "DOCKER_VERNEMQ_ACCEPT_EULA",
                "yes",
                "EMQX_MQTT__MAX_INFLIGHT",
                "9",
                "EMQX_SERVICE_HOST",
                "10.0.0.1");

        assertThat(ConfigurationLoader.load(null, variables, List.of()).warnings())
                .containsExactly(
                        "the variable EMQX_MQTT__MAX_INFLIGHT is meant for EMQX and is ignored; see docs/guides/migrate/from-emqx.md for the equivalent keys",
                        "the variable DOCKER_VERNEMQ_ACCEPT_EULA (one of 2) is meant for VerneMQ and is ignored; see docs/guides/migrate/from-vernemq.md for the equivalent keys");
    }

    @Test
    void aWrongValueNamesKeyValueSourceAndWhatIsAllowed() {
        assertThatThrownBy(() -> ConfigurationLoader.load(null, Map.of(), List.of("listeners.tcp.port=70000")))
                .hasMessage(
                        "listeners.tcp.port: '70000' (from --set) is not allowed; expected a whole number from 0 to 65535");
        assertThatThrownBy(() -> ConfigurationLoader.load(null, Map.of(), List.of("cluster.enabled=perhaps")))
                .hasMessageContaining("true or false");
        assertThatThrownBy(() -> ConfigurationLoader.load(null, Map.of(), List.of("listeners.a.type=udp")))
                .hasMessageContaining("one of tcp, tls, websocket, secure-websocket");
    }

    @Test
    void aListenerOfAnotherNameNeedsAPort() {
        assertThatThrownBy(() -> ConfigurationLoader.load(null, Map.of(), List.of("listeners.ws.type=websocket")))
                .hasMessage(
                        "listeners.ws.port: missing (listeners.ws.type is from --set); expected a whole number from 0"
                                + " to 65535");

        Configuration configuration = ConfigurationLoader.load(
                null, Map.of(), List.of("listeners.ws.type=websocket", "listeners.ws.port=8083"));
        assertThat(configuration.listeners())
                .contains(new Configuration.Listener("ws", "websocket", "localhost", 8083, PATHS));
    }

    @Test
    void anUnreadableOrMalformedFileIsOneLine() throws Exception {
        Path missing = directory.resolve("missing.yaml");
        assertThatThrownBy(() -> ConfigurationLoader.load(missing, Map.of(), List.of()))
                .hasMessage("cannot read the configuration file " + missing + ": no such file");

        Path malformed = write("cluster:\n  name: [a\n");
        assertThatThrownBy(() -> ConfigurationLoader.load(malformed, Map.of(), List.of()))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("line")
                .hasMessageNotContaining("\n");
        Path scalar = write("just text");
        assertThatThrownBy(() -> ConfigurationLoader.load(scalar, Map.of(), List.of()))
                .hasMessageContaining("keys and values");
    }

    @Test
    void aTypingErrorInAListenersPropertyKeepsTheListenersName() {
        assertThatThrownBy(() -> ConfigurationLoader.load(null, Map.of(), List.of("listeners.ws.prot=8083")))
                .hasMessage(
                        "unknown key 'listeners.ws.prot' (from --set); the nearest known key is 'listeners.ws.port'");
    }

    @Test
    void everyMistakeInAFileIsToldWithItsLine() throws Exception {
        Path wrong = write("cluster:\n  # the port\n  port: 70000\n");
        assertThatThrownBy(() -> ConfigurationLoader.load(wrong, Map.of(), List.of()))
                .hasMessage("cluster.port: '70000' (from " + wrong
                        + " line 3) is not allowed; expected a whole number from 0 to 65535");
        Path unknown = write("cluster:\n  prot: 1\n");
        assertThatThrownBy(() -> ConfigurationLoader.load(unknown, Map.of(), List.of()))
                .hasMessage("unknown key 'cluster.prot' (from " + unknown
                        + " line 2); the nearest known key is 'cluster.port'");
        Path tab = write("cluster:\n\tport: 1\n");
        assertThatThrownBy(() -> ConfigurationLoader.load(tab, Map.of(), List.of()))
                .hasMessage(tab + " line 2: not valid YAML: the line is indented with a tab; use spaces");
        Path noBlank = write("listeners:\n  tcp:\n    port:1884\n");
        assertThatThrownBy(() -> ConfigurationLoader.load(noBlank, Map.of(), List.of()))
                .hasMessageStartingWith("listeners.tcp: 'port:1884' (from " + noBlank + " line 2)")
                .hasMessageContaining("a space after the colon");
    }

    @ParameterizedTest
    @CsvSource({
        "cluster.name, 1.10, 1.10",
        "cluster.name, 1e3, 1e3",
        "cluster.name, 0x10, 0x10",
        "cluster.name, 007, 007",
        "cluster.name, True, True",
        "cluster.name, 2024-01-02, 2024-01-02",
        "cluster.name, ~, covey",
        "cluster.name, null, covey",
        "cluster.name, '', covey",
        "cluster.name, '\"\"', ''",
        "cluster.name, '\"~\"', ~",
        "cluster.name, “Küche”, Küche",
        "cluster.port, 010, 10",
        "cluster.port, 1_000, 1000",
        "cluster.port, ~, 5701",
        "cluster.enabled, True, true",
        "cluster.enabled, YES, true",
        "cluster.enabled, on, true",
        "cluster.enabled, Off, false",
        "storage.durability, FSYNC, fsync",
        "mqtt.queue.overflow, Drop_Oldest, drop-oldest",
        "listeners.tcp.type, WebSocket, websocket",
        "listeners.tcp.host, “127.0.0.1”, 127.0.0.1",
        "listeners.tcp.host, '::1', [::1]",
        "listeners.tcp.host, '\"[::1]\"', [::1]",
        "cluster.host, 'fe80::1%eth0', [fe80::1%eth0]",
        "cluster.host, '::ffff:10.0.0.1', [::ffff:10.0.0.1]",
    })
    void aValueIsTheTextThatTheOperatorWrote(String key, String written, String meant) throws Exception {
        Path file = write(key + ": " + written + "\n");

        assertThat(ConfigurationLoader.load(file, Map.of(), List.of()).text(key))
                .isEqualTo(meant);
    }

    /** The loader also runs after SIGHUP, when a running node reads its file again. */
    @Test
    @Tag("slow")
    void aFileThatStandsForMoreThanMemoryHoldsIsRefused() throws Exception {
        StringBuilder laughs = new StringBuilder("a0: &a0 {x: 1}\n");
        for (int i = 1; i < 40; i++) {
            laughs.append("a%d: &a%d {p: *a%d, q: *a%d}\n".formatted(i, i, i - 1, i - 1));
        }
        String text =
                "node:\n  name: &a " + "x".repeat(20_000) + "\ncluster:\n  members: [" + "*a, ".repeat(20_000) + "]\n";
        String section = "k".repeat(900) + ":\n" + "  a: 1\n".repeat(10);
        for (String each : List.of("[".repeat(100_000), "{a: ".repeat(100_000), laughs.toString(), text, section)) {
            Path file = write(each);
            assertThatThrownBy(() -> ConfigurationLoader.load(file, Map.of(), List.of()))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageStartingWith(file + " line ");
        }
        Path blanks = write("node:\n  name" + " ".repeat(500_000) + "x\n");
        assertThatThrownBy(() -> ConfigurationLoader.load(blanks, Map.of(), List.of()))
                .isInstanceOf(ConfigurationException.class);
        Path few = write("node: &n\n  name: &name x\ncluster:\n  name: *name\n");
        assertThat(ConfigurationLoader.load(few, Map.of(), List.of()).text("cluster.name"))
                .isEqualTo("x");
    }

    @Test
    void aHostTakesNoPort() {
        for (String host : List.of("127.0.0.1:1883", "broker:1883", "[::1]:1883", "[::1", "::1]", "[broker]", ":")) {
            assertThatThrownBy(() -> ConfigurationLoader.load(null, Map.of(), List.of("listeners.tcp.host=" + host)))
                    .hasMessage("listeners.tcp.host: '" + host
                            + "' (from --set) is not allowed; expected a host name or" + " address, without a port");
        }
    }

    @Test
    void numbersOfOtherKindsAreRefusedRatherThanGuessed() {
        for (String number : List.of("0x10", "1e3", "1.0", "1,000", "1__0", "10 000", "99999999999999999999")) {
            assertThatThrownBy(() -> ConfigurationLoader.load(null, Map.of(), List.of("cluster.port=" + number)))
                    .hasMessageStartingWith("cluster.port: '" + number + "' (from --set) is not allowed");
        }
    }

    @Test
    void aTildeIsTheHomeDirectory() throws Exception {
        Map<String, String> environment = Map.of("HOME", "/home/anna");
        Path file = write("storage:\n  directory: ~/covey\n");

        assertThat(ConfigurationLoader.load(file, environment, List.of()).text("storage.directory"))
                .isEqualTo("/home/anna/covey");
        assertThat(ConfigurationLoader.load(null, environment, List.of("auth.password-file=~/a~b"))
                        .text("auth.password-file"))
                .isEqualTo("/home/anna/a~b");
        assertThat(ConfigurationLoader.load(null, environment, List.of("storage.directory=./~/covey"))
                        .text("storage.directory"))
                .isEqualTo("./~/covey");
    }

    @Test
    void theListenerNamedTcpCanBeTurnedOff() {
        List<String> webSocketOnly = List.of(
                "listeners.tcp.enabled=false",
                "listeners.ws.type=websocket",
                "listeners.ws.port=8083",
                "listeners.old.enabled=false");

        assertThat(ConfigurationLoader.load(null, Map.of(), webSocketOnly).listeners())
                .containsExactly(new Configuration.Listener("ws", "websocket", "localhost", 8083, PATHS));
    }

    @Test
    void aPasswordFileTurnsAnonymousClientsAwayUnlessTheyAreAllowed() {
        List<String> file = List.of("auth.password-file=/etc/covey/passwords");
        List<String> both = List.of("auth.password-file=/etc/covey/passwords", "auth.allow-anonymous=true");

        assertThat(ConfigurationLoader.load(null, Map.of(), List.of()).isOn("auth.allow-anonymous"))
                .isTrue();
        assertThat(ConfigurationLoader.load(null, Map.of(), file).isOn("auth.allow-anonymous"))
                .isFalse();
        assertThat(ConfigurationLoader.load(null, Map.of(), file).source("auth.allow-anonymous"))
                .isEqualTo("default with auth.password-file");
        assertThat(ConfigurationLoader.load(null, Map.of(), both).isOn("auth.allow-anonymous"))
                .isTrue();
    }

    @Test
    void aSectionOfWhichEverythingIsCommentedOutIsNoMistake() throws Exception {
        Path file = write("cluster:\n  # port: 1\nlisteners:\n  tcp:\n    # port: 1\nmqtt:\n");

        assertThat(ConfigurationLoader.load(file, Map.of(), List.of()).integer("cluster.port"))
                .isEqualTo(5701);
    }

    @Test
    void aListOrATreeWhereAValueBelongsIsToldWithItsKey() throws Exception {
        Path list = write("node:\n  name: [a, b]\n");
        assertThatThrownBy(() -> ConfigurationLoader.load(list, Map.of(), List.of()))
                .hasMessage("node.name: a list (from " + list + " line 2) is not allowed; expected a string");
        Path tree = write("cluster:\n  members:\n    - host: a\n");
        assertThatThrownBy(() -> ConfigurationLoader.load(tree, Map.of(), List.of()))
                .hasMessageStartingWith("cluster.members: item 1 of the list (from " + tree + " line 3)")
                .hasMessageContaining("a list of strings");
        Path section = write("listeners:\n  - port: 1\n");
        assertThatThrownBy(() -> ConfigurationLoader.load(section, Map.of(), List.of()))
                .hasMessage("listeners: item 1 of the list (from " + section
                        + " line 2) is not allowed; expected nested keys, one per line as 'key: value'");
        Path deeper = write("cluster:\n  name:\n    first: a\n");
        assertThatThrownBy(() -> ConfigurationLoader.load(deeper, Map.of(), List.of()))
                .hasMessageContaining("unknown key 'cluster.name.first'");
    }

    @Test
    void aFileThatHoldsAKeyTwiceOrIsNoTextIsRefused() throws Exception {
        Path twice = write("cluster:\n  port: 1\n  name: a\n  port: 2\n");
        assertThatThrownBy(() -> ConfigurationLoader.load(twice, Map.of(), List.of()))
                .hasMessage(twice + " line 4: the key 'cluster.port' is already set in line 2; remove one of them");
        Path twoWays = write("cluster.port: 1\ncluster:\n  port: 2\n");
        assertThatThrownBy(() -> ConfigurationLoader.load(twoWays, Map.of(), List.of()))
                .hasMessageStartingWith(twoWays + " line 3: the key 'cluster.port' is already set in line 1");
        Path binary = Files.write(directory.resolve("binary"), new byte[] {'a', '\n', (byte) 0xC3, 0x28});
        assertThatThrownBy(() -> ConfigurationLoader.load(binary, Map.of(), List.of()))
                .hasMessage("cannot read the configuration file " + binary
                        + ": line 2 is not UTF-8 text; save the file as UTF-8");
        assertThatThrownBy(() -> ConfigurationLoader.load(directory, Map.of(), List.of()))
                .hasMessageStartingWith("cannot read the configuration file " + directory + ": ");
    }

    /** A full disk or a failed export can leave an empty file. */
    @Test
    void aFileThatSetsNothingIsToldOf() throws Exception {
        Path empty = write("# nothing yet\n");

        assertThat(ConfigurationLoader.load(empty, Map.of(), List.of()).warnings())
                .containsExactly("the configuration file " + empty + " sets no keys");
    }

    /** Docker Compose sets an empty variable when its own variable is missing. Here that would let everybody connect. */
    @Test
    void anEmptyVariableThatTakesAValueAwayIsToldOf() throws Exception {
        Path file = write("auth:\n  password-file: passwords\n");

        assertThat(ConfigurationLoader.load(file, Map.of("COVEY_AUTH__PASSWORD_FILE", ""), List.of())
                        .warnings())
                .containsExactly("the variable COVEY_AUTH__PASSWORD_FILE is empty and clears 'passwords' from " + file
                        + " line 2");
    }

    @Test
    void anAssignmentWithoutAKeyIsRefused() {
        assertThatThrownBy(() -> ConfigurationLoader.load(null, Map.of(), List.of("=1")))
                .hasMessage("--set: '=1' is not allowed; expected key=value");
    }

    @Test
    void secretsAreMaskedInMessagesToo() {
        Setting secret = secretSetting();

        assertThat(secret.check("a.b", "hidden", "--set")).isEqualTo("hidden");
        assertThat(secret.isSecret()).isTrue();
        assertThat(Configuration.line(secret, "a.b", new Configuration.Value("hidden", "--set")))
                .isEqualTo("a.b = ****  # --set");
        assertThat(Configuration.line(secret, "a.b", new Configuration.Value("", "default")))
                .isEqualTo("a.b =   # default");
    }

    @Test
    void aVariableNamesTheFileOfASecret() throws Exception {
        Path file = write("\uFEFFthe hidden one\r\n");
        String variable = "COVEY_CLUSTER__SECRET_FILE";

        Configuration read = ConfigurationLoader.load(null, Map.of(variable, file.toString()), List.of());
        assertThat(read.text("cluster.secret")).isEqualTo("the hidden one");
        assertThat(read.source("cluster.secret")).isEqualTo("the file " + file + " in the variable " + variable);
        assertThat(read.describe()).contains("cluster.secret = ****").doesNotContain("hidden one");
        assertThat(ConfigurationLoader.load(
                                null,
                                Map.of(
                                        "COVEY_LISTENERS__WEB__PORT",
                                        "1",
                                        "COVEY_LISTENERS_WEB_KEY_PASSWORD_FILE",
                                        file.toString()),
                                List.of())
                        .text("listeners.web.key-password"))
                .isEqualTo("the hidden one");

        assertThatThrownBy(() -> ConfigurationLoader.load(null, Map.of(variable, "/none"), List.of()))
                .hasMessage("cluster.secret: cannot read the file '/none' (from the variable " + variable
                        + "): no such file");
        Path two = write("hidden\nhidden too\n");
        assertThatThrownBy(() -> ConfigurationLoader.load(null, Map.of(variable, two.toString()), List.of()))
                .hasMessageContaining("has 2 lines")
                .hasMessageNotContaining("hidden");
    }

    @Test
    void aSecretIsInNoWarningAndWarnedOfOnTheCommandLine() throws Exception {
        Path file = write("cluster:\n  secret: hidden\n");

        assertThat(ConfigurationLoader.load(
                                file, Map.of("COVEY_CLUSTER__SECRET", ""), List.of("cluster.secret=hid\uFFFDden"))
                        .warnings())
                .hasSize(3)
                .noneMatch(warning -> warning.contains("hid"))
                .last()
                .asString()
                .contains("process list", "COVEY_CLUSTER__SECRET_FILE");
    }

    private Path write(String yaml) throws Exception {
        Path file = Files.createTempFile(directory, "covey", ".yaml");
        return Files.writeString(file, yaml);
    }

    @Test
    void passwordsInAddressesAreHidden() {
        Configuration read = ConfigurationLoader.load(
                null,
                Map.of(),
                List.of(
                        "auth.http.url=http://covey:hidden@host/",
                        "auth.sql.url=jdbc:postgresql://host/a?user=covey&password=hidden&sslpassword=hidden&ssl=true"));

        assertThat(read.describe())
                .contains("http://****@host/", "?user=covey&password=****&sslpassword=****&ssl=true")
                .doesNotContain("hidden");
    }
}
