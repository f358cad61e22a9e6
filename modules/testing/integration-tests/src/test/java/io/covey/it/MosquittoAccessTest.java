package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A random acl_file lets the same clients publish and receive the same here and at Mosquitto. */
@Timeout(300)
@BesideOthers
class MosquittoAccessTest {
    private static final int FILES = 4;
    private static final String[] LEVELS = {"a", "b", "c1", "ann", "+", "%c", "%u", "x y"};
    private static final List<String> TOPICS = List.of(
            "a", "b", "c1", "a/b", "a/a", "b/a", "a/c1", "b/ann", "ann/b", "c1/x y", "a/b/c1", "b/ann/a", "x y");

    /** The client ids with their User Names. */
    private static final Map<String, @Nullable String> CLIENTS = clients();

    @TempDir
    Path directory;

    private static Map<String, @Nullable String> clients() {
        Map<String, @Nullable String> clients = new LinkedHashMap<>();
        clients.put("c1", "ann");
        clients.put("c2", "bob");
        clients.put("b", null);
        return clients;
    }

    private static String rules(Random random) {
        StringBuilder file = new StringBuilder("# rules\n");
        for (String part : new String[] {"", "user ann", "user bob", "user ann"}) {
            file.append(part).append('\n');
            for (int i = random.nextInt(4); i >= 0; i--) {
                file.append(random.nextInt(3) == 0 ? "pattern" : "topic");
                String filter = filter(random);
                String[] access = {" read ", " write ", " deny ", " readwrite ", " "};
                // Without a word for the access, a topic must not have blanks.
                file.append(access[random.nextInt(filter.contains(" ") ? 4 : 5)]);
                file.append(filter).append('\n');
            }
        }
        // No wildcard includes these, so that each client can be told the end.
        return file + "pattern read $end/%c\nuser admin\ntopic readwrite #\ntopic readwrite $end/#\n";
    }

    private static String filter(Random random) {
        List<String> levels = new ArrayList<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            levels.add(LEVELS[random.nextInt(LEVELS.length - (i == 0 && levels.isEmpty() ? 1 : 0))]);
        }
        return String.join("/", levels) + (random.nextInt(3) == 0 ? "/#" : "");
    }

    /** What each client receives of all topics, and which of them it can write to. */
    private static Map<String, List<String>> access(int port) throws InterruptedException {
        Map<String, List<String>> access = new TreeMap<>();
        try (NamedClient admin = NamedClient.connect(port, "admin", "admin", false)) {
            admin.subscribe("#");
            admin.subscribe("$end/#");
            for (Map.Entry<String, @Nullable String> named : CLIENTS.entrySet()) {
                String end = "$end/" + named.getKey();
                try (NamedClient client = NamedClient.connect(port, named.getKey(), named.getValue(), false)) {
                    client.subscribe("#");
                    client.subscribe(end);
                    TOPICS.forEach(topic -> admin.publish(topic, false));
                    admin.publish(end, false);
                    access.put(named.getKey() + " reads", client.topicsUntil(end));
                    admin.topicsUntil(end);
                    TOPICS.forEach(topic -> client.publish(topic, false));
                    admin.publish(end, false);
                    access.put(named.getKey() + " writes", admin.topicsUntil(end));
                }
            }
        }
        return access;
    }

    private static Process startMosquitto(int port, Path configuration) throws Exception {
        Process mosquitto = new ProcessBuilder("mosquitto", "-c", configuration.toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            Waiting.until("Mosquitto listens", () -> isOpen(port));
            return mosquitto;
        } catch (AssertionError | InterruptedException notYet) {
            mosquitto.destroyForcibly();
            throw notYet;
        }
    }

    private static boolean isOpen(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    @Test
    void theSameFileMeansTheSame() throws Exception {
        ExternalTools.require("mosquitto");
        int[] ports = LoopbackPorts.free(3);
        Path passwords = NamedClient.passwords(directory.resolve("passwords"), "ann", "bob", "admin");
        Path configuration = Files.writeString(
                directory.resolve("mosquitto.conf"),
                "listener " + ports[2] + " 127.0.0.1\nallow_anonymous true\nacl_file " + directory.resolve("acl")
                        + "\npassword_file " + passwords + "\nuser " + System.getProperty("user.name") + "\n");
        for (int seed = 0; seed < FILES; seed++) {
            String rules = rules(new Random(seed));
            Path file = Files.writeString(directory.resolve("acl"), rules);
            NodeProcess covey = NodeProcess.start(
                    "access",
                    ports[0],
                    ports[1],
                    List.of("access.file=" + file, "auth.password-file=" + passwords, "auth.allow-anonymous=true"));
            try {
                Process mosquitto = startMosquitto(ports[2], configuration);
                try {
                    covey.awaitReady();
                    assertThat(access(ports[0])).as(rules).isEqualTo(access(ports[2]));
                } finally {
                    mosquitto.destroyForcibly().waitFor();
                }
            } finally {
                covey.kill();
            }
        }
    }
}
