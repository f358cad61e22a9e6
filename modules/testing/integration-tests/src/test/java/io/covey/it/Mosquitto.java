package io.covey.it;

import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;

/** A Mosquitto that listens on this machine only. */
public final class Mosquitto implements AutoCloseable {
    private final Path configuration;
    private final int port;
    private Process process;

    private Mosquitto(Path configuration, int port) throws Exception {
        this.configuration = configuration;
        this.port = port;
        process = launch();
    }

    /**
     * Starts it on a free port, for everybody.
     *
     * @param directory has the configuration and what Mosquitto keeps
     * @param lines more configuration
     */
    public static Mosquitto start(Path directory, String... lines) throws Exception {
        ExternalTools.require("mosquitto");
        int port = LoopbackPorts.free(1)[0];
        Path configuration = Files.writeString(
                directory.resolve("mosquitto.conf"),
                "listener " + port + " 127.0.0.1\nallow_anonymous true\nuser " + System.getProperty("user.name")
                        + "\npersistence_location " + directory + "/\n" + String.join("\n", lines) + "\n");
        return new Mosquitto(configuration, port);
    }

    /** Starts it with a complete configuration file, and waits for the listener on this port. */
    public static Mosquitto startWith(Path configuration, int port) throws Exception {
        ExternalTools.require("mosquitto");
        return new Mosquitto(configuration, port);
    }

    private Process launch() throws Exception {
        Process launched = new ProcessBuilder("mosquitto", "-c", configuration.toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            Waiting.until("Mosquitto listens", this::isOpen);
            return launched;
        } catch (AssertionError | InterruptedException notYet) {
            launched.destroyForcibly();
            throw notYet;
        }
    }

    private boolean isOpen() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    public int port() {
        return port;
    }

    /** Stops it in order, so that it writes what it keeps, and starts it again. */
    public void restart() throws Exception {
        stop();
        process = launch();
    }

    public void stop() throws InterruptedException {
        process.destroy();
        process.waitFor();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
