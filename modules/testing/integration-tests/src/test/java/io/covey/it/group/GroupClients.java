package io.covey.it.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.ConnectBytes;
import io.covey.it.CoveyCommand;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The workers and the operator of a declared group. */
@NullMarked
public final class GroupClients {
    public static final String JOBS = "$share/jobs/jobs/#";

    private GroupClients() {}

    public static String covey(int status, NodeProcess node, String line) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(line.split(" ")));
        arguments.addAll(List.of("--management", "http://127.0.0.1:" + node.managementPort()));
        return CoveyCommand.run(status, "", arguments);
    }

    public static Wire connect(NodeProcess node, Mqtt mqtt, ConnectBytes connect) throws IOException {
        Wire wire =
                new Wire(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.mqttPort()), mqtt, "c", false);
        assertThat(wire.send(connect.bytes()).next(Packet.CONNACK).code()).isZero();
        return wire;
    }

    public static Wire connect(NodeProcess node, Mqtt mqtt, String clientId) throws IOException {
        return connect(node, mqtt, new ConnectBytes(mqtt, clientId));
    }

    /** Subscribes without waiting for the SUBACK, which the first jobs may precede. */
    public static Wire join(Wire worker, String filter) throws IOException {
        return worker.send(worker.make.subscribe(worker.nextId(), filter, 1));
    }

    private static Packet nextJob(Wire worker) throws IOException {
        Packet packet = worker.next();
        return packet.type() == Packet.SUBACK ? worker.next(Packet.PUBLISH) : packet;
    }

    /** Processes jobs until it has seen this many, and acknowledges all except "bad". */
    public static List<String> work(Wire worker, int count) throws IOException {
        List<String> payloads = new ArrayList<>();
        while (payloads.size() < count) {
            Packet job = nextJob(worker);
            payloads.add(job.text());
            if (!job.text().equals("bad")) {
                worker.accept(job);
            }
        }
        return payloads;
    }

    public static void awaitCounts(NodeProcess node, String group, int queued, int deadLetters) throws Exception {
        Waiting.untilDone("the group has settled", () -> {
            JsonObject status = new JsonObject(node.get("/api/v1/groups/" + group));
            assertThat(status.getMap())
                    .containsEntry("queued", queued)
                    .containsEntry("leased", 0)
                    .containsEntry("deadLetters", deadLetters);
        });
    }
}
