package io.covey.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Authority;
import io.covey.it.CoveyCommand;
import io.covey.it.ExternalTools;
import io.covey.it.manual.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each configuration in the manual of 0.6.0 passes {@code covey check}, or fails with an error that names its step. */
@Tag("search")
class ReleasedManualTest {
    private static final Release RELEASE = new Release("0.6.0");
    private static final Pattern HERE_DOCUMENT = Pattern.compile("(?ms)covey\\w*\\.yaml <<'EOF'\n(.*?)^EOF$");
    private static final Pattern FILE = Pattern.compile("([\\w-]*file): [^\\s,}]+");

    /** YAML for other programs, single keys without their section, and examples that need a plugin or a keystore. */
    private static final Set<String> NOT_CHECKED = Set.of(
            "administration.md 1",
            "bridges.md 2",
            "from-hivemq.md 1",
            "home-assistant.md 2",
            "kafka-source.md 2",
            "monitoring.md 1",
            "plugins.md 1",
            "plugins.md 2",
            "runtime-settings.md 1",
            "runtime-settings.md 2",
            "single-sign-on.md 2",
            "single-sign-on.md 4",
            "sink-kafka.md 3",
            "tls.md 3");

    /** The setting that an example leaves to the text around it. */
    private static final Map<String, String> COMPLETIONS = Map.of(
            "load-balancers.md 1", "auth.allow-anonymous=false",
            "management-access.md 1", "management.operators=",
            "sink-kafka.md 2", "sinks.archive.password=secret");

    @Test
    void everyConfigurationIsAcceptedOrGetsItsStep(@TempDir Path directory) throws Exception {
        ExternalTools.require("git");
        ExternalTools.missing(Files.exists(Release.ROOT.resolve(".git")) ? null : "the Git history is missing");
        Authority files = new Authority(directory);
        files.sign("node", "/CN=localhost", "DNS:localhost");
        Files.writeString(directory.resolve("empty"), "");
        Files.writeString(directory.resolve("secret"), "0123456789abcdef".repeat(4));
        Map<String, String> errors = new TreeMap<>();

        Map<String, String> examples = examples();
        examples.keySet().removeAll(NOT_CHECKED);
        for (Map.Entry<String, String> example : examples.entrySet()) {
            Path file = Files.writeString(directory.resolve("covey.yaml"), withFiles(example.getValue(), files));
            String completion = COMPLETIONS.getOrDefault(example.getKey(), "log.level=info");
            CoveyCommand.Result result =
                    CoveyCommand.attempt("", List.of("check", "--config=" + file, "--set=" + completion));
            if (result.status() != 0) {
                errors.put(example.getKey(), result.output());
            }
        }

        assertThat(examples).hasSizeGreaterThan(45);
        assertThat(errors).containsOnlyKeys("upgrading.md 1");
        assertThat(errors.get("upgrading.md 1")).contains("first set it to auto on the nodes with Covey 0.6");
    }

    /** Returns the YAML of the tutorials and guides, by the name of the page and a number. */
    private static Map<String, String> examples() throws IOException, InterruptedException {
        String commit = Files.readString(RELEASE.file("commit")).strip();
        Map<String, String> examples = new TreeMap<>();
        for (String path : git("ls-tree", "-r", "--name-only", commit, "docs/start", "docs/guides", "docs/concepts")
                .split("\n")) {
            if (!path.contains("kubernetes")) {
                Page page = new Page(git("show", commit + ":" + path));
                List<String> blocks = new ArrayList<>(page.blocks("yaml"));
                HERE_DOCUMENT.matcher(page.markdown()).results().forEach(found -> blocks.add(found.group(1)));
                for (int i = 0; i < blocks.size(); i++) {
                    examples.put(Path.of(path).getFileName() + " " + (i + 1), blocks.get(i));
                }
            }
        }
        return examples;
    }

    private static String git(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("git", "-C", Release.ROOT.toString()));
        command.addAll(List.of(arguments));
        return Authority.run(command);
    }

    /** Replaces the placeholder of the cluster secret, and the paths with those of files that exist. */
    private static String withFiles(String yaml, Authority files) {
        String key = yaml.contains("jwt:") ? "node.crt" : "node.key";
        return FILE.matcher(yaml.replace(": SECRET", ": " + "0123456789abcdef".repeat(4)))
                .replaceAll(found -> {
                    String name = switch (found.group(1)) {
                        case "certificate-file" -> "node.crt";
                        case "key-file" -> key;
                        case "ca-file", "client-ca-file" -> "ca.crt";
                        case "socket-file" -> "mqtt.sock";
                        case "secret-file", "authorization-file" -> "secret";
                        default -> "empty";
                    };
                    return Matcher.quoteReplacement(found.group(1) + ": " + files.file(name));
                });
    }
}
