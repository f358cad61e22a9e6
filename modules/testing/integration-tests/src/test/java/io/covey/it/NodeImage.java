package io.covey.it;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.testcontainers.DockerClientFactory;

/**
 * The container image of the distribution that the build made, built by {@code scripts/image} when the first test asks for it. Without a Docker
 * engine, or without a base for the image, the test is skipped, unless {@code COVEY_REQUIRE_TOOLS=true}: there it fails.
 */
public final class NodeImage {
    private static final long BUILD_MINUTES_MAX = 5;

    private static @Nullable String built;

    private NodeImage() {}

    /** The directory of this repository. */
    static Path root() {
        return Path.of(System.getProperty("covey.root"));
    }

    /** The image's name. */
    public static synchronized String name() throws IOException, InterruptedException {
        if (built == null) {
            ExternalTools.missing(
                    DockerClientFactory.instance().isDockerAvailable() ? null : "no Docker engine answers");
            built = buildOncePerMavenRun();
        }
        return built;
    }

    /** Shares one image between the test JVMs of a Maven run, because building it takes over a minute. */
    private static String buildOncePerMavenRun() throws IOException, InterruptedException {
        // Several checkouts on one machine do not build each other's image.
        String tag = "covey-it:" + Integer.toHexString(root().hashCode());
        String run = System.getProperty("covey.build");
        Path work = Files.createDirectories(Path.of(System.getProperty("covey.work")));
        Path marker = work.resolveSibling("image.built");
        try (FileChannel lock = FileChannel.open(work.resolveSibling("image.lock"), CREATE, WRITE)) {
            lock.lock(); // released when the channel closes
            if (!Files.exists(marker) || !Files.readString(marker).equals(run)) {
                build(tag);
                Files.writeString(marker, run);
            }
        }
        return tag;
    }

    private static void build(String tag) throws IOException, InterruptedException {
        Path log = Files.createTempFile("covey-image-", ".log");
        try {
            Process process = new ProcessBuilder(List.of(
                            root().resolve("scripts/image").toString(),
                            "--tag",
                            tag,
                            "--dist",
                            Path.of(System.getProperty("covey.dist"))
                                    .getParent()
                                    .toString()))
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            boolean inTime = process.waitFor(BUILD_MINUTES_MAX, TimeUnit.MINUTES);
            if (!inTime) {
                process.destroyForcibly();
            }
            String told = Files.readString(log);
            ExternalTools.missing(inTime && process.exitValue() == 0 ? null : "scripts/image failed: " + told);
            System.out.print(told);
        } finally {
            Files.delete(log);
        }
    }
}
