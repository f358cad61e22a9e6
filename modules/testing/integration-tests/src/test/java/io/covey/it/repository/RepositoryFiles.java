package io.covey.it.repository;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Lists the project's text files for tests of the documentation. Works without a Git history. */
public final class RepositoryFiles {
    public static final Path ROOT =
            Path.of(System.getProperty("covey.root")).toAbsolutePath().normalize();

    private static final List<String> DIRECTORIES = List.of("docs", "deploy", "helm", "modules", "scripts");
    private static final List<String> TOP_LEVEL = List.of(
            "README.md",
            "README.zh-CN.md",
            "ARCHITECTURE.md",
            "CHANGELOG.md",
            "CONTRIBUTING.md",
            "SECURITY.md",
            "docker-compose.yml");
    private static final Set<String> EXCLUDED = Set.of("target", "test", "tests", "images");

    private RepositoryFiles() {}

    /** Returns documentation, main sources, scripts and deployment files, but no tests or build output. */
    static List<Path> all() throws IOException {
        List<Path> files = new ArrayList<>(TOP_LEVEL.stream().map(ROOT::resolve).toList());
        for (String directory : DIRECTORIES) {
            Files.walkFileTree(ROOT.resolve(directory), new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult preVisitDirectory(Path path, BasicFileAttributes attributes) {
                    return EXCLUDED.contains(path.getFileName().toString())
                            ? FileVisitResult.SKIP_SUBTREE
                            : FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFile(Path path, BasicFileAttributes attributes) {
                    if (attributes.isRegularFile()
                            && !path.getFileName().toString().startsWith(".")) {
                        files.add(path);
                    }
                    return FileVisitResult.CONTINUE;
                }
            });
        }
        return files;
    }

    static boolean isMarkdown(Path file) {
        return file.toString().endsWith(".md");
    }
}
