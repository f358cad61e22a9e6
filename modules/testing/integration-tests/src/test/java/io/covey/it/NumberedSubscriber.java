package io.covey.it;

import io.covey.it.ledger.MessageLedger;
import io.covey.it.ledger.MessageStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Receives the messages of all {@link NumberedPublisher}s, and records them in the ledger. */
final class NumberedSubscriber extends RoamingClient {

    private final int qos;
    private final MessageLedger ledger;
    private final Map<String, MessageStream> streams;
    /** Messages at QoS 2 that were received and not yet released, by Packet Identifier. */
    private final Map<Integer, String> unreleased = new HashMap<>();

    private boolean subscribed;

    /** @param streams by the client id of their publisher */
    NumberedSubscriber(
            String clientId,
            Mqtt mqtt,
            int qos,
            List<Integer> ports,
            MessageLedger ledger,
            Map<String, MessageStream> streams) {
        super(clientId, mqtt, ports);
        this.qos = qos;
        this.ledger = ledger;
        this.streams = streams;
    }

    @Override
    public synchronized void connected(Wire connection, boolean sessionPresent) throws IOException {
        if (!sessionPresent) {
            unreleased.clear();
            subscribed = false;
        }
        if (!subscribed) {
            send(connection, connection.make.subscribe(1, NumberedTraffic.TOPICS + "/#", qos));
        }
    }

    @Override
    public synchronized void received(Wire connection, Packet packet) throws IOException {
        switch (packet.type()) {
            case Packet.SUBACK -> {
                subscribed = packet.code() == qos;
                hasBegun();
            }
            case Packet.PUBLISH -> message(connection, packet);
            case Packet.PUBREL -> {
                unreleased.remove(packet.id());
                send(connection, connection.make.acknowledge(Packet.PUBCOMP, packet.id()));
            }
            default -> {}
        }
    }

    private void message(Wire connection, Packet packet) throws IOException {
        if (packet.qos() == 2) {
            String before = unreleased.putIfAbsent(packet.id(), packet.text());
            if (before == null) {
                note(packet);
            } else if (!before.equals(packet.text()) || !packet.dup()) {
                fault("uses the identifier of '" + before + "', which is not released, for " + packet);
            }
            send(connection, connection.make.acknowledge(Packet.PUBREC, packet.id()));
        } else {
            note(packet);
            send(connection, connection.make.acknowledge(Packet.PUBACK, packet.id()));
        }
    }

    private void note(Packet packet) {
        String[] parts = packet.text().split(" ", 2);
        ledger.received(clientId, streams.get(parts[0]), Integer.parseInt(parts[1]));
    }
}
