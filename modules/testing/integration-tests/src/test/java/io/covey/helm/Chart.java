package io.covey.helm;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import com.marcnuri.helm.TemplateCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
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

    /** Renders with these values (YAML) for the newest version of Kubernetes. */
    static Manifests render(String values) {
        return render(values, NEWEST);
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
            template(SOURCE, values, NEWEST);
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
