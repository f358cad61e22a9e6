package io.covey.it.messaging;

import io.covey.it.NodeProcess;
import io.covey.it.Wire;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A fleet that is offline with a firmware command between other commands, both as a broadcast and in each device's own
 * queue. The devices must get exactly the others after a recall.
 */
@NullMarked
public record FirmwareRollout(PreparedFleet fleet, int every) {
    private String broadcast(String name) {
        return fleet.prefix() + "all/" + name;
    }

    private String own(int device, String name) {
        return "cmd/" + fleet.clientId(device) + "/" + name;
    }

    /** Returns the number of devices with messages of their own. */
    public int commanded() {
        return Math.ceilDiv(fleet.size(), every);
    }

    /** Returns the command line that recalls the broadcast, or the devices' own commands. */
    public List<String> recall(NodeProcess node, boolean ofBroadcast, String... options) {
        List<String> line =
                new ArrayList<>(List.of("recall", "--management", "http://127.0.0.1:" + node.managementPort()));
        line.addAll(List.of("--filter", filter(ofBroadcast)));
        line.addAll(List.of(options));
        return line;
    }

    public String filter(boolean ofBroadcast) {
        return ofBroadcast ? broadcast("firmware") : "cmd/+/firmware";
    }

    /** Creates the sessions, and returns whether all exist. */
    public boolean prepare(NodeProcess node) {
        JsonObject result = fleet.importThrough(node, List.of("cmd/${clientid}/#", broadcast("+")));
        return result.getInteger("created", 0) + result.getInteger("skipped", 0) == fleet.size();
    }

    public void publish(Wire backend) throws IOException {
        for (String name : List.of("before", "firmware", "after")) {
            backend.publish(broadcast(name), name, 1);
            for (int i = 0; i < fleet.size(); i += every) {
                backend.publish(own(i, name), name, 1);
            }
        }
    }

    /** Checks that a device gets the other commands in order, and nothing else. */
    public void receiveOthers(int device, Wire wire) throws IOException {
        for (String name : List.of("before", "after")) {
            wire.receive(broadcast(name), name);
            wire.receive(own(device, name), name);
        }
        wire.quiet();
    }
}
