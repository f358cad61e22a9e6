package io.covey.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * Translates the restrictions in the shipped files into options of {@code docker run}. A setting without a translation
 * fails the test, so that no new restriction goes untested.
 */
@NullMarked
final class Restrictions {
    /** An emptyDir and a private /tmp are directories on a disk, like this anonymous volume. */
    private static final String TMP_ON_DISK = "--volume=/tmp";

    private static final String NO_NEW_PRIVILEGES = "--security-opt=no-new-privileges:true";

    /** Settings that restrict nothing, or only what the image lacks: it has no home directories. */
    private static final Set<String> NEUTRAL_IN_UNIT = Set.of(("Type NotifyAccess TimeoutStartSec TimeoutStopSec"
                    + " User Group StateDirectory StateDirectoryMode LogsDirectory LogsDirectoryMode WorkingDirectory"
                    + " ExecStart ExecReload EnvironmentFile Restart RestartSec RestartPreventExitStatus LimitNOFILE"
                    + " AmbientCapabilities ProtectHome")
            .split(" "));

    private Restrictions() {}

    static List<String> ofCompose() throws IOException {
        List<String> options = new ArrayList<>();
        yaml("docker-compose.yml").getJsonObject("x-broker").forEach(setting -> {
            Object value = setting.getValue();
            switch (setting.getKey()) {
                case "read_only" -> options.add("--read-only=" + value);
                case "mem_limit" -> options.add("--memory=" + value);
                case "tmpfs", "cap_drop", "security_opt" ->
                    ((JsonArray) value)
                            .forEach(each -> options.add("--" + setting.getKey().replace('_', '-') + "=" + each));
                default ->
                    assertThat(setting.getKey())
                            .isIn("image", "entrypoint", "command", "restart", "depends_on", "stop_grace_period");
            }
        });
        return options;
    }

    static List<String> ofChart() throws IOException {
        JsonObject values = yaml("helm/covey/values.yaml");
        JsonObject pod = values.getJsonObject("podSecurityContext");
        JsonObject container = values.getJsonObject("securityContext");
        assertThat(pod.fieldNames())
                .isSubsetOf(
                        "runAsNonRoot", "runAsUser", "runAsGroup", "fsGroup", "fsGroupChangePolicy", "seccompProfile");
        assertThat(pod.getJsonObject("seccompProfile").getString("type")).isEqualTo("RuntimeDefault");
        assertThat(container.fieldNames())
                .isSubsetOf("allowPrivilegeEscalation", "readOnlyRootFilesystem", "capabilities");
        assertThat(Commands.ROOT.resolve("helm/covey/templates/_pod.tpl"))
                .content()
                .contains("{name: tmp, mountPath: /tmp}", "{name: tmp, emptyDir: {}}");
        List<String> options = new ArrayList<>(List.of(
                TMP_ON_DISK,
                "--user=" + pod.getValue("runAsUser") + ":" + pod.getValue("runAsGroup"),
                "--read-only=" + container.getBoolean("readOnlyRootFilesystem"),
                "--security-opt=no-new-privileges:" + !container.getBoolean("allowPrivilegeEscalation")));
        container.getJsonObject("capabilities").getJsonArray("drop").forEach(each -> options.add("--cap-drop=" + each));
        return options;
    }

    /** @param noexec whether the host mounts /tmp {@code noexec}, which the unit's private /tmp inherits */
    static List<String> ofSystemd(boolean noexec) throws IOException {
        List<String> options = new ArrayList<>();
        Files.readAllLines(Commands.ROOT.resolve("deploy/systemd/covey.service")).stream()
                .dropWhile(line -> !line.equals("[Service]"))
                .takeWhile(line -> !line.equals("[Install]"))
                .filter(line -> line.matches("\\w+=.*"))
                .forEach(line -> {
                    switch (line) {
                        case "ProtectSystem=strict" -> options.add("--read-only");
                        case "PrivateTmp=yes" -> options.add(noexec ? "--tmpfs=/tmp:noexec" : TMP_ON_DISK);
                        case "NoNewPrivileges=yes" -> options.add(NO_NEW_PRIVILEGES);
                        case "CapabilityBoundingSet=CAP_NET_BIND_SERVICE" ->
                            options.addAll(List.of("--cap-drop=ALL", "--cap-add=NET_BIND_SERVICE"));
                        default ->
                            assertThat(line.substring(0, line.indexOf('='))).isIn(NEUTRAL_IN_UNIT);
                    }
                });
        return options;
    }

    @SuppressWarnings("unchecked") // both files are maps with string keys
    private static JsonObject yaml(String file) throws IOException {
        Object parsed =
                new Load(LoadSettings.builder().build()).loadFromString(Files.readString(Commands.ROOT.resolve(file)));
        return new JsonObject((Map<String, Object>) parsed);
    }
}
