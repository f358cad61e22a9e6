package io.covey.server;

import io.covey.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses where libraries unpack their native code. Their default, the temporary directory, is often mounted
 * {@code noexec}. Netty would then silently lose epoll and BoringSSL, and Kafka's client would fail at the first snappy
 * or zstd record. LZ4 has no such setting and falls back to Java, and RocksDB prefers the data directory anyway.
 */
final class NativeLibraries {
    private static final Logger LOG = LoggerFactory.getLogger(NativeLibraries.class);
    private static final String DIRECTORY = "native";
    private static final List<String> PROPERTIES =
            List.of("io.netty.native.workdir", "org.xerial.snappy.tempdir", "ZstdTempFolder");

    private NativeLibraries() {}

    /** Uses the data directory if the temporary one cannot hold executable files. Call it before Netty is loaded. */
    static void chooseDirectory(Path data) {
        Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
        List<String> unset = PROPERTIES.stream()
                .filter(name -> System.getProperty(name) == null)
                .toList();
        if (unset.isEmpty() || allowsExecution(temporary)) {
            return;
        }
        Path directory = data.toAbsolutePath().resolve(DIRECTORY);
        try {
            prepare(directory);
            if (!allowsExecution(directory)) {
                throw new IOException(directory + " is read-only or mounted noexec");
            }
            unset.forEach(name -> System.setProperty(name, directory.toString()));
            LOG.info(
                    "the temporary directory cannot hold native libraries; directory={} using={}",
                    temporary,
                    directory);
        } catch (IOException unusable) {
            LOG.warn(
                    "cannot load native libraries, so Kafka's snappy and zstd fail, and TLS is slower; directory={}"
                            + " reason={}; make it writable, and mount it without noexec",
                    temporary,
                    unusable.toString());
        }
    }

    /** Creates the directory, and deletes the copy that snappy leaves under a new name at each start. */
    private static void prepare(Path directory) throws IOException {
        Files.createDirectories(directory, PrivateFiles.directory());
        try (DirectoryStream<Path> stale = Files.newDirectoryStream(directory, "snappy-*")) {
            for (Path file : stale) {
                Files.deleteIfExists(file);
            }
        }
    }

    private static boolean allowsExecution(Path directory) {
        try {
            Path probe = Files.createTempFile(directory, "covey-probe-", ".so");
            try {
                return probe.toFile().setExecutable(true) && Files.isExecutable(probe);
            } finally {
                Files.deleteIfExists(probe);
            }
        } catch (IOException notWritable) {
            return false;
        }
    }
}
