package io.covey.it.receipts;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.Packet;
import io.covey.it.Prop;
import io.covey.it.Wire;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A rule for EMQX's delivery events gets the sender, the receiver and the node. */
@NullMarked
@Timeout(120)
@BesideOthers
@Tag("integrations")
class EmqxFieldsTest {
    private static ReceiptNode node;
    private static Wire rows;

    @BeforeAll
    static void start() throws Exception {
        node = new ReceiptNode(List.of(
                "node.name=n1",
                "sinks.emqx.type=republish",
                "sinks.emqx.topic=rows",
                "sinks.emqx.sql=SELECT from_clientid, from_username, clientid, username, peerhost, node, pub_props"
                        + " FROM \"$events/message/acked\", \"$events/delivery_dropped\""));
        rows = node.connect("backend", "rows").subscribe("rows", 0);
    }

    @AfterAll
    static void stop() throws Exception {
        node.stop();
    }

    private static String nextRow() throws IOException {
        return new JsonObject(rows.next(Packet.PUBLISH).text())
                .getMap()
                .values()
                .toString();
    }

    @Test
    void aReceiverIsNamedWithItsConnection() throws Exception {
        Wire backend = node.connect("backend", "app");
        for (boolean persistent : List.of(true, false)) {
            String name = "pump-" + persistent;
            ConnectBytes connect = new ConnectBytes(Mqtt.V5, name);
            Wire device = node.connect("device", Mqtt.V5, persistent ? connect.persistent() : connect)
                    .subscribe("cmd/" + name, 1);
            backend.publish("cmd/" + name, "stop", 1, Prop.user("sender-client-id", "forged"));
            device.receive("cmd/" + name, "stop");
            assertThat(nextRow()).isEqualTo("[app, backend, " + name + ", device, 127.0.0.1, n1, null]");
        }
    }

    @Test
    void everyKindOfSenderIsNamed() throws Exception {
        String noReceiver = ", null, null, null, n1, null]";
        Wire backend = node.connect("backend", "scheduler").publish("$delayed/1/cmd/nobody", "x", 1);
        assertThat(nextRow()).isEqualTo("[scheduler, backend" + noReceiver);
        backend.publish("cmd/nobody", "x", 1);
        assertThat(nextRow()).isEqualTo("[scheduler, backend" + noReceiver);
        node.connect("device", Mqtt.V5, new ConnectBytes(Mqtt.V5, "lost").will("cmd/nobody", "x", 1, false))
                .drop();
        assertThat(nextRow()).isEqualTo("[lost, device" + noReceiver);
        node.await("{'topic': 'cmd/nobody', 'qos': 1}").get();
        assertThat(nextRow()).isEqualTo("[$operator, null" + noReceiver);
    }

    @Test
    void theLogNamesAFieldThatCoveyLacks() throws Exception {
        assertThat(node.process.log()).containsPattern("'pub_props' .* never has a value");
    }
}
