package io.covey.helm;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import com.marcnuri.helm.TemplateCommand;
import io.covey.cli.kubernetes.UpgradeCheck;
import io.covey.server.kubernetes.KubernetesApi;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The chart, and Helm itself (its library, within this process) to render it. */
final class Chart {
    /** The newest version of Kubernetes that is looked at. */
    static final String NEWEST = "1.36.0";

    static final String RELEASE = "demo";
    static final String NAMESPACE = "mq";
    static final String NAME = "demo-covey";

    private static final Path ROOT = Path.of(System.getProperty("covey.root", "../../.."));
    private static final Path SOURCE =
            ROOT.resolve("helm/covey").toAbsolutePath().normalize();

    private Chart() {}

    /** A file of the repository. */
    static Path repository(String path) {
        return ROOT.resolve(path);
    }

    static Path file(String name) {
        return SOURCE.resolve(name);
    }

    static String text(String name) {
        try {
            return Files.readString(file(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static LintResult lint() {
        return new Helm(SOURCE).lint().strict().call();
    }

    /** Renders with these values (YAML) for the newest version of Kubernetes. An upgrade must pass its hook. */
    static Manifests render(String values) {
        if (FakeCluster.hasRelease()) {
            List<String> problems = checkUpgrade(renderWithHooks(values), FakeCluster.api(), warning -> {});
            if (!problems.isEmpty()) {
                throw new IllegalStateException(String.join("\n", problems));
            }
        }
        return render(values, NEWEST);
    }

    /** Runs the hook's comparison with the installed release, and returns its reasons against the upgrade. */
    static List<String> checkUpgrade(Manifests withHooks, KubernetesApi api, Consumer<String> warn) {
        Map<String, Object> files =
                Manifests.map(withHooks.get("ConfigMap", NAME + "-check").get("data"));
        JsonObject release = new JsonObject((String) files.get("release.json"));
        release.getJsonObject("nodes").put("host", "127.0.0.1").put("port", FakeCluster.port());
        return UpgradeCheck.problems(release.encode(), (String) files.get("covey.yaml"), api, warn);
    }

    static Manifests render(String values, String kubernetes) {
        return Manifests.parse(template(SOURCE, values, kubernetes));
    }

    /** Renders what Helm runs as hooks, too: by itself the library leaves them out. */
    static Manifests renderWithHooks(String values) {
        return Manifests.parse(template(HooksAsManifests.DIRECTORY, values, NEWEST));
    }

    /** Renders another copy of the chart, an archive of it, or a chart that depends on it. */
    static Manifests renderFrom(Path chart, String values) {
        return Manifests.parse(Objects.requireNonNullElse(template(chart, values, NEWEST), "")); // null if empty
    }

    /** Copies the chart into a new directory. */
    static Path copyTo(Path target) throws IOException {
        try (Stream<Path> files = Files.walk(SOURCE, FileVisitOption.FOLLOW_LINKS)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = target.resolve(SOURCE.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
        }
        return target;
    }

    /** The message with which these values are refused; fails where they are not. */
    static String refusal(String values) {
        try {
            render(values);
        } catch (IllegalStateException refused) {
            return String.valueOf(refused.getMessage());
        }
        throw new AssertionError("not refused: " + values);
    }

    private static String template(Path chart, String values, String kubernetes) {
        FakeCluster.start();
        try {
            Path file = Files.createTempFile("values", ".yaml");
            try {
                Files.writeString(file, values);
                TemplateCommand command = new Helm(chart)
                        .template()
                        .withName(RELEASE)
                        .withNamespace(NAMESPACE)
                        .withKubeVersion(kubernetes)
                        .withValuesFile(file);
                return command.call();
            } finally {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A copy of the chart whose hooks are plain manifests. */
    private static final class HooksAsManifests {
        private static final String HOOK = "helm.sh/hook";
        static final Path DIRECTORY = copy();

        private static Path copy() {
            // One for each test JVM, so that none reads a file that another is writing.
            String name = "chart-without-hooks-" + ProcessHandle.current().pid();
            Path target = Path.of("target", name, "covey").toAbsolutePath();
            try (Stream<Path> files = Files.walk(SOURCE, FileVisitOption.FOLLOW_LINKS)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    Path copy = target.resolve(SOURCE.relativize(file));
                    Files.createDirectories(copy.getParent());
                    Files.writeString(copy, Files.readString(file).replace(HOOK, "covey.test/hook"));
                }
                return target;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
