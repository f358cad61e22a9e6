package io.covey.it.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the conventions for packages that CONTRIBUTING.md lists. {@code ArchitectureTest} rejects cycles. */
@Tag("smoke")
@BesideOthers
class PackageLayoutTest {
    private static final int FLAT_MODULE_CLASSES_MAX = 44;
    private static final int PACKAGE_CLASSES_MAX = 28;
    private static final String PACKAGE_INFO = "package-info.java";
    private static final Pattern LOGGER =
            Pattern.compile("getLogger\\((\\w+\\.class|\"io\\.covey[\\w.]*\\.[A-Z]\\w*\")\\)");

    @Test
    void everyPackageIsSmallAndSaysWhatItOwns() throws IOException {
        Map<Path, Long> sizes =
                classes().stream().collect(Collectors.groupingBy(Path::getParent, Collectors.counting()));

        assertThat(sizes).isNotEmpty().allSatisfy((directory, size) -> {
            boolean flat = sizes.keySet().stream()
                            .filter(other -> other.startsWith(moduleRoot(directory)))
                            .count()
                    == 1;
            assertThat(size)
                    .as("classes in %s", directory)
                    .isLessThanOrEqualTo(flat ? FLAT_MODULE_CLASSES_MAX : PACKAGE_CLASSES_MAX);
            assertThat(directory.resolve(PACKAGE_INFO)).content().startsWith("/**");
        });
    }

    /** Logging settings name loggers, so a name must not change when its class moves within a module. */
    @Test
    void loggerNamesOmitTheFeaturePackage() throws IOException {
        int checked = 0;
        for (Path file : classes()) {
            Path root = moduleRoot(file);
            Matcher logger = LOGGER.matcher(Files.readString(file));
            while (!file.getParent().equals(root) && logger.find()) {
                assertThat(logger.group(1))
                        .as("logger of %s", file)
                        .matches("\"io\\.covey\\." + root.getFileName() + "\\.\\w+\"");
                checked++;
            }
        }
        assertThat(checked).isPositive();
    }

    /** Returns Covey's own classes. The examples are separate projects. */
    private static List<Path> classes() throws IOException {
        return RepositoryFiles.all().stream()
                .filter(file -> !file.toString().matches(".*docs/\\w+-example/.*"))
                .filter(file -> file.toString().endsWith(".java") && !file.endsWith(PACKAGE_INFO))
                .toList();
    }

    private static Path moduleRoot(Path path) {
        return path.getParent().endsWith("io/covey") ? path : moduleRoot(path.getParent());
    }
}
