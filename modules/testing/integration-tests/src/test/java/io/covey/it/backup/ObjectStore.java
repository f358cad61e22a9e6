package io.covey.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Waiting;
import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/** A real S3 server, SeaweedFS, behind a proxy that can stall uploads. */
@NullMarked
final class ObjectStore implements AutoCloseable {
    static final String LOCATION = ":s3:backups/mqtt";

    private static final List<String> SERVERS = List.of("s3", "master", "volume", "filer");

    private final int[] ports = LoopbackPorts.free(2 * SERVERS.size());
    private final ServerSocket proxy = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicLong allowedBytes = new AtomicLong(Long.MAX_VALUE);
    private final Process server;

    ObjectStore(Path directory) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "weed",
                "-logtostderr",
                "server",
                "-s3",
                "-ip=127.0.0.1",
                "-dir=" + directory,
                "-s3.port.iceberg=0",
                "-master.telemetry=false",
                "-volume.max=50",
                "-volume.minFreeSpace=0"));
        for (int i = 0; i < SERVERS.size(); i++) {
            command.add("-" + SERVERS.get(i) + ".port=" + ports[2 * i]);
            command.add("-" + SERVERS.get(i) + ".port.grpc=" + ports[2 * i + 1]);
        }
        server = command(command)
                .directory(directory.toFile())
                .redirectOutput(directory.resolve("weed.log").toFile())
                .start();
        var unused = threads.submit(this::accept);
    }

    /** Prepares a command with the address and the credentials of this server. */
    ProcessBuilder command(List<String> words) {
        ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("AWS_") || name.startsWith("RCLONE_"));
        builder.environment()
                .putAll(Map.of(
                        "AWS_ACCESS_KEY_ID",
                        "covey",
                        "AWS_SECRET_ACCESS_KEY",
                        "test-secret",
                        "AWS_EC2_METADATA_DISABLED",
                        "true",
                        "RCLONE_CONFIG",
                        "/dev/null",
                        "RCLONE_S3_ENV_AUTH",
                        "true",
                        "RCLONE_S3_PROVIDER",
                        "Other",
                        "RCLONE_S3_ENDPOINT",
                        "http://127.0.0.1:" + proxy.getLocalPort(),
                        "RCLONE_RETRIES",
                        "1",
                        "RCLONE_LOW_LEVEL_RETRIES",
                        "1"));
        return builder;
    }

    /** Runs a command, asserts its exit status, and returns its output. */
    static String run(int status, ProcessBuilder command) throws IOException, InterruptedException {
        Process process = command.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(status);
        return output;
    }

    void createBucket() throws InterruptedException {
        Waiting.untilDone("the bucket is created", () -> run(0, command(List.of("rclone", "mkdir", LOCATION))));
    }

    List<String> list() throws IOException, InterruptedException {
        return run(0, command(List.of("rclone", "lsf", LOCATION))).lines().toList();
    }

    /** Discards all traffic after this many further bytes. */
    void stallAfter(long bytes) {
        allowedBytes.set(bytes);
    }

    boolean isStalled() {
        return allowedBytes.get() < 0;
    }

    private Void accept() throws IOException {
        while (true) {
            Socket client = proxy.accept();
            var unused = threads.submit(() -> {
                try (client;
                        Socket backend = new Socket(InetAddress.getLoopbackAddress(), ports[0])) {
                    var unusedResponses =
                            threads.submit(() -> backend.getInputStream().transferTo(client.getOutputStream()));
                    return forward(client.getInputStream(), backend.getOutputStream());
                }
            });
        }
    }

    private long forward(InputStream in, OutputStream out) throws IOException {
        byte[] buffer = new byte[8192];
        for (int length = in.read(buffer);
                length > 0 && allowedBytes.addAndGet(-length) >= 0;
                length = in.read(buffer)) {
            out.write(buffer, 0, length);
        }
        return in.transferTo(OutputStream.nullOutputStream());
    }

    @Override
    public void close() throws IOException {
        proxy.close();
        server.destroyForcibly().onExit().join();
        threads.shutdownNow();
    }
}
