package io.covey.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.QoS;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** An operator who follows the log's advice keeps a valid file, and admits the client to the group and to nothing else. */
@NullMarked
class AclSyntaxTest {
    private static final List<String> FILES = List.of(
            "# own\nallow subscribe jobs/#\ndeny #",
            "# Mosquitto\npattern read jobs/#\nuser ann\ntopic write jobs/#",
            "%% EMQX\n{allow, all, subscribe, [\"jobs/#\"]}.\n{deny, all}.");

    private final List<String> logged = new ArrayList<>();

    static Stream<Arguments> cases() {
        return FILES.stream()
                .flatMap(file -> Stream.of("ann", "Ben Lee", "CN=a,O=b", "matching", "publish", "机器", "#1", null)
                        .flatMap(user -> Stream.of("pool", "my pool,2").map(share -> Arguments.of(file, user, share))));
    }

    private static Configuration configuration(String setting) {
        return ConfigurationLoader.load(null, Map.of(), List.of(setting));
    }

    private Permissions permissions(String setting, @Nullable String user, String clientId) {
        AtomicReference<Permissions> found = new AtomicReference<>(Permissions.ALL);
        AccessRules.open(configuration(setting), (client, action, topic, rule) -> logged.add(rule))
                .permit(new ClientIdentity(clientId, user, "127.0.0.1", Map.of()), acl -> {
                    if (acl != null) {
                        found.set(acl);
                    }
                });
        return found.get();
    }

    private List<String> advisedLines() {
        return Pattern.compile("'([^']*)'")
                .matcher(logged.getLast())
                .results()
                .map(line -> line.group(1))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("cases")
    void theAdviceForAGroupFitsTheFile(String text, @Nullable String user, String share, @TempDir Path directory)
            throws IOException {
        String group = "$share/" + share + "/jobs/#";
        Path file = Files.writeString(directory.resolve("acl"), text);
        String setting = "access.file=" + file;
        Permissions before = permissions(setting, user, "worker 2");
        assertThat(before.mayJoinForeign(group, QoS.AT_LEAST_ONCE)).isFalse();
        before.reportForeignGroup(group);
        assertThat(logged.getLast()).endsWith(file.toString());

        List<String> lines = new ArrayList<>(text.lines().toList());
        lines.addAll(logged.getLast().contains("as the first line") ? 0 : lines.size(), advisedLines());
        Files.write(file, lines);

        Permissions after = permissions(setting, user, "worker 2");
        assertThat(after.mayJoinForeign(group, QoS.AT_LEAST_ONCE))
                .as("%s", lines)
                .isTrue();
        assertThat(after.mayReceive("jobs/1")).isEqualTo(before.mayReceive("jobs/1"));
        assertThat(after.mayReceive("other")).isFalse();
        assertThat(permissions(setting, "eve", "eve").mayJoinForeign(group, QoS.AT_LEAST_ONCE))
                .isFalse();
    }

    @Test
    void withoutAFileTheAdviceIsACommandThatNoNameCanEscapeFrom() {
        permissions("access.rules=allow jobs/#", "ben", "c").reportForeignGroup("$share/pool/jobs/#");
        assertThat(logged.getLast()).endsWith("run covey acl add 'allow user ben subscribe $share/pool/#'");

        permissions("access.rules=allow jobs/#", "a'; b", "c").reportForeignGroup("$share/%c/jobs/#");
        assertThat(advisedLines()).containsExactly("allow user USER subscribe $share/NAME/#");
    }
}
