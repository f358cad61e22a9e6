package io.covey.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/**
 * docs/configuration.md agrees with {@link Settings}. This command writes it anew:
 *
 * <pre>mvn -pl modules/config -Dtest=ConfigurationReferenceTest -Dcovey.write.reference=true verify</pre>
 */
class ConfigurationReferenceTest {
    private static final Path FILE = Path.of("..", "..", "docs", "configuration.md");

    @Test
    void theReferenceIsWrittenFromTheTable() throws Exception {
        if (Boolean.getBoolean("covey.write.reference")) {
            Files.writeString(FILE, reference());
        }
        assertThat(Files.readString(FILE))
                .as("docs/configuration.md is stale; write it anew with: mvn -pl modules/config "
                        + "-Dtest=ConfigurationReferenceTest -Dcovey.write.reference=true verify")
                .isEqualTo(reference());
    }

    private static String reference() {
        StringBuilder text = new StringBuilder(
                """
                # Configuration

                Written from the table in `modules/config` by its `ConfigurationReferenceTest`; a change by hand does not last.

                Weakest to strongest: defaults, one YAML file, environment variables, `--set key=value`. The file is the one that `--config FILE` (`-c`)
                names; without that, the first of `covey.yaml` in the working directory, `covey.yaml` in the installation (the checkout, or the
                directory that has `bin/covey`) and `/etc/covey/covey.yaml` that is there. The log says at the start which file was read.
                `scripts/covey check` takes the same options as `start`, prints every key that is in force with the source of its value, and masks
                secrets. A mistake is one line that names file, line, key, value and what is allowed; the exit status is then 2.

                The variable of `cluster.event-bus-port` is `COVEY_CLUSTER__EVENT_BUS_PORT`: two underscores between levels, one for a dash. With single
                underscores throughout (`COVEY_CLUSTER_EVENT_BUS_PORT`) it is understood, too; where both are set, the former counts. A variable that
                begins with `COVEY_` and is neither a key's nor one of Covey's others, as `COVEY_JAVA_OPTS`, is warned of. Variables that Kubernetes makes of
                Services (`COVEY_PORT=tcp://...`) are passed over.

                A secret, such as `cluster.secret`, may also be in a file of its own, which `COVEY_CLUSTER__SECRET_FILE` names. It should not be in `--set`,
                since everybody on the machine can read the list of processes.

                A running node takes changes of keys that are marked ↻: from its file after `covey reload` or SIGHUP, and by
                `scripts/covey configuration KEY=VALUE` at all nodes until they start again. Limits then hold for connections that begin after the change.

                Values are the text that is written: `cluster.name: 1.10` is 1.10. `true`, `yes`, `on` and `1` are the same, and so are `false`, `no`, `off`
                and `0`; capital letters make no difference there nor in choices. Numbers are decimal (010 is 10) and may be grouped (1_000_000). A key
                without a value, or with `~` or `null`, is not set. A path that begins with `~/` is in the home directory. The file may be in UTF-8 or
                UTF-16.

                The last four columns tell what the same, or nearly the same, is called in EMQX (path in its configuration), HiveMQ (path in
                its config.xml; `cluster` and `control-center` are not in the community edition), Mosquitto (option in mosquitto.conf) and VerneMQ
                (key in vernemq.conf).
                """);
        String section = "";
        for (Setting setting : Settings.ALL) {
            String of = setting.key().substring(0, setting.key().indexOf('.'));
            if (!of.equals(section)) {
                section = of;
                text.append("\n## ").append(section).append("\n\n");
                text.append("| key | default | unit | takes | meaning | EMQX | HiveMQ | Mosquitto | VerneMQ |\n");
                text.append("|---|---|---|---|---|---|---|---|---|\n");
            }
            text.append("| ").append(code(setting.key().replace("*", "<name>")));
            text.append(" | ").append(code(setting.defaultValue() == null ? "" : setting.defaultValue()));
            text.append(" | ").append(setting.unit());
            text.append(" | ").append(setting.allowedValues().replace(" (" + setting.unit() + ")", ""));
            text.append(" | ").append(setting.description());
            text.append(Settings.isChangeable(setting.key()) ? " ↻" : "");
            text.append(" | ").append(names(setting.peers().emqx()));
            text.append(" | ").append(names(setting.peers().hivemq()));
            text.append(" | ").append(names(setting.peers().mosquitto()));
            text.append(" | ").append(names(setting.peers().verneMq())).append(" |\n");
        }
        return text.toString();
    }

    private static String names(String names) {
        return String.join(
                ", ",
                Arrays.stream(names.split(", "))
                        .map(ConfigurationReferenceTest::code)
                        .toList());
    }

    private static String code(String text) {
        return text.isEmpty() ? "" : "`" + text + "`";
    }
}
