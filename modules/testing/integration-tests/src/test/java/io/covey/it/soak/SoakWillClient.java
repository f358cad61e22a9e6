package io.covey.it.soak;

import io.covey.it.Bytes;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.Packet;
import io.covey.it.RoamingClient;
import io.covey.it.Wire;
import io.covey.it.ledger.MessageLedger;
import io.covey.it.ledger.MessageStream;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Connects with the next message of a stream as its will. The message is due when an accepted connection breaks. */
@NullMarked
final class SoakWillClient extends RoamingClient {
    private final MessageStream stream;
    private final MessageLedger ledger;
    private int number;
    private boolean sent;
    private boolean accepted;

    SoakWillClient(String clientId, MessageStream stream, List<Integer> ports, MessageLedger ledger) {
        super(clientId, Mqtt.V5, ports);
        this.stream = stream;
        this.ledger = ledger;
    }

    @Override
    public ConnectBytes connect(ConnectBytes packet) {
        number = ledger.nextNumber(stream);
        sent = true;
        return super.connect(packet)
                .will(
                        Bytes.utf8(stream.topic()),
                        stream.payload(number),
                        stream.shape().qos(),
                        false);
    }

    @Override
    public void connected(Wire connection, boolean sessionPresent) {
        accepted = true;
        hasBegun();
    }

    @Override
    public void received(Wire connection, Packet packet) {
        if (packet.type() == Packet.PUBLISH) {
            fault("received a message without a subscription: " + packet);
        }
    }

    @Override
    public void disconnected() {
        if (accepted) {
            ledger.acknowledged(stream, number);
        } else if (sent) {
            ledger.unacceptedWill(stream, number);
        }
        sent = false;
        accepted = false;
    }
}
