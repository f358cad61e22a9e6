package io.covey.cli.storage;

import io.covey.storage.backup.BackupContents;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Keeps backup files in object storage, through the program {@code rclone}, which prints its own errors.
 *
 * @param remote such as {@code :s3:bucket/path}
 * @param staging holds a file until it is uploaded. From a pipe, rclone would store a truncated file if this process were killed
 */
record RcloneStore(String remote, DirectoryStore staging) implements BackupStore {
    @Override
    public List<String> list() throws IOException {
        return run("lsf", "--files-only", remote).lines().toList();
    }

    @Override
    public BackupContents add(String name, Function<Path, BackupContents> writer) throws IOException {
        String staged = name + ".partial";
        Path file = staging.directory().resolve(staged).toAbsolutePath();
        file.toFile().deleteOnExit(); // for SIGINT and SIGTERM
        try {
            BackupContents contents = staging.add(staged, writer);
            run("copyto", file.toString(), pathOf(name));
            return contents;
        } finally {
            staging.delete(staged);
        }
    }

    @Override
    public void addEmpty(String name) throws IOException {
        run("touch", pathOf(name));
    }

    @Override
    public InputStream open(String name) throws IOException {
        Process process = start("cat", pathOf(name));
        return new FilterInputStream(process.getInputStream()) {
            /** Reports a failure of rclone, such as a wrong password, which would look like a truncated file. */
            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                int count = super.read(bytes, offset, length);
                if (count < 0) {
                    awaitSuccess(process, "cat");
                }
                return count;
            }

            @Override
            public void close() {
                process.destroy(); // the reader verifies that the file was complete
            }
        };
    }

    @Override
    public void delete(String name) throws IOException {
        run("deletefile", pathOf(name));
    }

    private String pathOf(String name) {
        return remote + (remote.endsWith("/") || remote.endsWith(":") ? "" : "/") + name;
    }

    private static String run(String... arguments) throws IOException {
        Process process = start(arguments);
        try (InputStream out = process.getInputStream()) {
            String output = new String(out.readAllBytes(), StandardCharsets.UTF_8);
            awaitSuccess(process, arguments[0]);
            return output;
        }
    }

    private static void awaitSuccess(Process process, String command) throws IOException {
        int status = process.onExit().join().exitValue();
        if (status != 0) {
            throw new IOException("rclone " + command + " exited with status " + status);
        }
    }

    private static Process start(String... arguments) throws IOException {
        Process process = new ProcessBuilder(
                        Stream.concat(Stream.of("rclone"), Stream.of(arguments)).toList())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        process.getOutputStream().close();
        return process;
    }
}
