package io.covey.cli.mosquittodb;

import io.covey.bucket.command.SessionSelection;
import io.covey.cli.mosquittodb.ItemConverter.Owners;
import io.covey.cli.operator.OperatorCommand;
import io.covey.cli.rest.ManagementAddress;
import io.covey.cli.rest.ManagementClient;
import io.covey.config.ConfigurationException;
import io.covey.config.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The part of {@code covey import} that loads a mosquitto.db into a running cluster, with its options. */
public final class DatabaseImport {
    /** A node responds within 30 s, even during a failover. */
    private static final Duration TIMEOUT = Duration.ofSeconds(45);

    private static final int HASH_BLOCK_BYTES = 64 << 10;

    @Option(
            names = "--dry-run",
            description = "for a mosquitto.db: check the file and count its data, without a change")
    boolean dryRun;

    @Option(
            names = "--exclude",
            paramLabel = "CLIENT-ID",
            description = "for a mosquitto.db: leave out these sessions; * matches any characters")
    List<String> excluded = new ArrayList<>();

    @Option(
            names = "--partial",
            description = "for a mosquitto.db: import the rest even if some data cannot be imported")
    boolean partial;

    @Option(
            names = "--no-owner",
            description =
                    "for a mosquitto.db: give each session to the next user who connects, instead of its last user")
    boolean noOwner;

    @Option(
            names = "--first-user",
            description = "for a mosquitto.db: give each session without a user to the first user who connects")
    boolean firstUser;

    @Mixin
    ManagementAddress node = new ManagementAddress();

    /** Returns whether a file is meant to be a mosquitto.db, even a damaged one. */
    public static boolean isDatabase(Path file) {
        if (file.toString().endsWith(".db")) {
            return true;
        }
        if (!Files.isRegularFile(file)) { // reading the start of a pipe would consume it
            return false;
        }
        try (InputStream in = Files.newInputStream(file)) {
            return MosquittoDatabase.hasMagic(in.readNBytes(MosquittoDatabase.MAGIC_BYTES));
        } catch (IOException e) {
            throw new ConfigurationException("cannot read " + file + ": " + TextFile.reason(e));
        }
    }

    /** Returns whether the command line has an option that applies only to a mosquitto.db. */
    public boolean hasOptions() {
        return dryRun || partial || noOwner || firstUser || !excluded.isEmpty() || node.hasExplicitOptions();
    }

    /**
     * Imports a file, and returns the exit status.
     *
     * @param bridges selects the local client ids of Mosquitto's bridges
     */
    public int run(Path file, Predicate<String> bridges) throws InterruptedException {
        try (FileChannel channel = FileChannel.open(file);
                Arena arena = Arena.ofConfined()) {
            MemorySegment content = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
            return run(new MosquittoDatabase(content), bridges, importId(content));
        } catch (IOException e) {
            throw new ConfigurationException("cannot read " + file + ": " + TextFile.reason(e));
        } catch (DamagedDatabaseException damaged) {
            throw new ConfigurationException("nothing was imported from " + file + ": " + damaged.getMessage());
        }
    }

    private int run(MosquittoDatabase database, Predicate<String> bridges, String importId)
            throws InterruptedException {
        ManagementClient client = node.client(TIMEOUT);
        ImportPass result = convert(database, bridges, new ImportPass(client, importId, true));
        boolean stops = result.hasProblems() && !partial;
        if (!dryRun && !stops) {
            try {
                result = convert(database, bridges, new ImportPass(client, importId, false));
            } catch (ConfigurationException failed) {
                throw new ConfigurationException(
                        failed.getMessage() + "; the import is incomplete, and it is safe to run again");
            }
        }
        result.print();
        if (!database.isOld()) {
            System.err.println("covey: Mosquitto does not save the MQTT 5 sessions whose last connection had Clean"
                    + " Start, so they and their messages are not in the file");
        }
        if (stops) {
            throw new ConfigurationException(
                    "nothing was imported; resolve the problems above, leave sessions out with --exclude, or accept the loss with --partial");
        }
        if (dryRun) {
            System.out.println("dry run; nothing was changed");
        }
        return result.hasProblems() ? OperatorCommand.INCOMPLETE : 0;
    }

    private ImportPass convert(MosquittoDatabase database, Predicate<String> bridges, ImportPass pass)
            throws InterruptedException {
        List<SessionSelection> patterns = excluded.stream()
                .map(each -> new SessionSelection(each, true, 0))
                .toList();
        new ItemConverter(
                        database,
                        id -> patterns.stream().anyMatch(each -> each.matchesClientId(id)),
                        bridges,
                        noOwner ? Owners.FIRST_USER : firstUser ? Owners.LAST_OR_FIRST_USER : Owners.LAST_USER,
                        Instant.now().getEpochSecond(),
                        pass)
                .convert();
        pass.flush();
        return pass;
    }

    /** Hashes all that determines the numbers of the items. */
    private String importId(MemorySegment content) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update((ItemConverter.NUMBERING + "\0" + String.join("\0", new TreeSet<>(excluded)))
                    .getBytes(StandardCharsets.UTF_8));
            byte[] block = new byte[HASH_BLOCK_BYTES];
            for (long offset = 0; offset < content.byteSize(); offset += block.length) {
                int length = (int) Math.min(block.length, content.byteSize() - offset);
                content.asSlice(offset, length).asByteBuffer().get(block, 0, length);
                digest.update(block, 0, length);
            }
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every Java platform has SHA-256", missing);
        }
    }
}
