package io.covey.it.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Prop;
import io.covey.it.Wire;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Sends tracked commands, kills a node while devices acknowledge or lose them, and expects one true outcome for each. */
@NullMarked
final class SoakReceipts {
    static final String SETTING = "mqtt.receipt-topics=tracked/#";
    private static final int DEVICES = 8;
    private static final int COMMANDS = 10;

    private SoakReceipts() {}

    static void trackCommands(SoakSite site) throws IOException, InterruptedException {
        if (site.options.distribution != null) {
            site.log("  skipped, because the run has its own distribution");
            return;
        }
        site.cluster.configure("access.rules", "allow subscribe $events/#; " + SoakSite.OPEN_ACL);
        try (Wire observer = connect(site, "observer")) {
            observer.subscribe("$events/message_acked", 2)
                    .subscribe("$events/delivery_dropped", 2)
                    .disconnect();
        }
        Set<String> expected = queueCommands(site);
        for (int i = 0; i < DEVICES; i++) {
            if (i == DEVICES / 2) {
                SoakNodeActions.kill(site, 1);
                site.cluster.awaitHealthy();
            }
            if (i % 2 == 0) {
                try (Wire device = connect(site, "" + i)) {
                    for (int n = 0; n < COMMANDS; n++) {
                        device.receive("tracked/" + i, "run");
                    }
                    device.disconnect();
                }
            } else {
                site.ledger.purging(COMMANDS);
            }
            delete(site, "" + i);
        }
        try (Wire observer = connect(site, "observer")) {
            while (!expected.isEmpty()) {
                Packet event = observer.next(Packet.PUBLISH);
                observer.accept(event);
                JsonObject receipt = new JsonObject(event.text());
                assertThat(expected.remove(receipt.getString("id") + " " + receipt.getString("outcome")))
                        .as("whether %s is true and new", receipt)
                        .isTrue();
            }
            observer.quiet().disconnect();
        }
        delete(site, "*");
        site.cluster.configure("access.rules", SoakSite.OPEN_ACL);
    }

    private static Set<String> queueCommands(SoakSite site) throws IOException {
        Set<String> outcomes = new HashSet<>();
        try (Wire backend = connect(site, "backend")) {
            for (int i = 0; i < DEVICES; i++) {
                try (Wire device = connect(site, "" + i)) {
                    device.subscribe("tracked/" + i, 2).disconnect();
                }
                for (int n = 0; n < COMMANDS; n++) {
                    backend.publish("tracked/" + i, "run", 2, Prop.user("message-id", i + "-" + n));
                    outcomes.add(i + "-" + n + (i % 2 == 0 ? " acknowledged" : " dropped"));
                }
            }
            backend.disconnect();
        }
        return outcomes;
    }

    private static Wire connect(SoakSite site, String name) throws IOException {
        return SoakPreparedSessions.connect(site, site.drawNode(), "tracked-" + name);
    }

    private static void delete(SoakSite site, String name) throws InterruptedException {
        NodeProcess node = site.cluster.node(site.drawNode());
        String path = "/api/v1/sessions?match=tracked-" + name;
        site.tasks.await("the tracked sessions are deleted", () -> {
            node.delete(path);
            return new JsonObject(node.get(path)).getInteger("selected", -1) == 0;
        });
    }
}
