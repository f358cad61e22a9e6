package io.covey.server.reload;

import io.covey.config.ConfigurationException;
import io.covey.config.TextFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates the configuration file from {@code node.config-source}, such as a mounted ConfigMap. An invalid version is
 * never copied, so the node can always restart from its own file.
 */
public final class ConfigSource {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.ConfigSource");

    private final Path source;
    private final Path own;
    private final Consumer<Path> check;
    private final Runnable reload;

    /** Whether the node has applied its file only in part, so that the next update reloads it again. */
    private boolean isPartial;

    /**
     * @param check throws a {@link ConfigurationException} for a file with which the node would not start
     * @param reload applies the node's own file, or throws a {@link ConfigurationException}
     */
    public ConfigSource(Path source, Path own, Consumer<Path> check, Runnable reload) {
        this.source = source;
        this.own = own;
        this.check = check;
        this.reload = reload;
    }

    /**
     * Applies the source if it exists and has changed. Blocks.
     *
     * @throws ConfigurationException if it is invalid; the node's file then has the settings that the node runs with
     */
    public void update() {
        try {
            byte[] next = Files.readAllBytes(source);
            byte[] previous = Files.readAllBytes(own);
            if (Arrays.equals(next, previous) && !isPartial) {
                return;
            }
            check.accept(source);
            if (Arrays.equals(next, Files.readAllBytes(source))) { // otherwise the check may have read another version
                apply(next, previous);
            }
        } catch (NoSuchFileException missing) {
            LOG.debug("no configuration update; file={}", missing.getFile());
        } catch (IOException failure) {
            throw new ConfigurationException(
                    "node.config-source: cannot copy " + source + " to " + own + ": " + TextFile.reason(failure));
        }
    }

    private void apply(byte[] next, byte[] previous) throws IOException {
        try {
            overwrite(next);
            reload.run();
            isPartial = false;
        } catch (PartialReloadException partial) {
            isPartial = true;
            throw partial;
        } catch (ConfigurationException | IOException failure) {
            overwrite(previous);
            throw failure;
        }
        LOG.info("configuration updated; source={}", source);
    }

    /** Writes in place, because a file that is a bind mount cannot be replaced. */
    private void overwrite(byte[] content) throws IOException {
        try (FileChannel file = FileChannel.open(own, StandardOpenOption.WRITE)) {
            ByteBuffer rest = ByteBuffer.wrap(content);
            while (rest.hasRemaining()) {
                file.write(rest);
            }
            file.truncate(content.length);
            file.force(false);
        }
    }
}
