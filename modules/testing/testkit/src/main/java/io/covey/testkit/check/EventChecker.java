package io.covey.testkit.check;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks that one subscription receives the events of each client id once and in order [ordered events]. */
public final class EventChecker {
    private static final Pattern EVENT = Pattern.compile(
            "\\{\"event\":\"([a-z.]+)\",\"clientid\":\"([^\"]+)\".*\"epoch\":(\\d+|null),\"timestamp\":(-?\\d+)}");

    private final String reader;
    private final long fromMillis;
    private final Map<String, Client> clients = new HashMap<>();

    /** The last event about a client id's connection or session. */
    private enum State {
        UNKNOWN,
        CONNECTED,
        DISCONNECTED,
        EXPIRED
    }

    private static final class Client {
        private State state = State.UNKNOWN;
        private long epoch;
        private long timeMillis;
        private int connects;
    }

    /** @param fromMillis the cluster time of the SUBACK. Earlier events may have gaps, so only their order is checked */
    public EventChecker(String reader, long fromMillis) {
        this.reader = reader;
        this.fromMillis = fromMillis;
    }

    public void received(String json) {
        if (json.contains("\"outcome\":")) {
            return; // delivery receipts have no order, and their own check
        }
        Matcher fields = EVENT.matcher(json);
        if (!fields.matches()) {
            throw new History.InvariantViolated(reader + " received a malformed event: " + json);
        }
        if (fields.group(1).equals("message.dropped")) {
            return; // may concern a session that has ended
        }
        Client client = clients.computeIfAbsent(fields.group(2), id -> new Client());
        long epoch = Long.parseLong(fields.group(3));
        boolean same = epoch == client.epoch;
        boolean wasConnected = client.state == State.CONNECTED;
        boolean valid = switch (fields.group(1)) {
            case "client.connected" -> {
                client.connects++;
                yield advance(client, epoch > client.epoch && client.state != State.CONNECTED, State.CONNECTED);
            }
            case "client.disconnected" -> advance(client, same && client.state == State.CONNECTED, State.DISCONNECTED);
            case "session.expired" -> advance(client, same && client.state == State.DISCONNECTED, State.EXPIRED);
            default -> client.state == State.UNKNOWN || same && client.state == State.CONNECTED;
        };
        // The bucket has no details of a connection whose CONNECT preceded the subscription, and may lack its event.
        boolean early = client.timeMillis < fromMillis || !wasConnected && json.contains("\"connected_at\":null");
        if (!valid && !(early && epoch > client.epoch)) {
            throw new History.InvariantViolated(
                    "[ordered events] " + reader + " received after an event of epoch " + client.epoch + ": " + json);
        }
        client.epoch = epoch;
        client.timeMillis = Long.parseLong(fields.group(4));
    }

    /** Returns whether the transition is valid. The first event of a client may be of any kind. */
    private static boolean advance(Client client, boolean expected, State next) {
        boolean valid = expected || client.state == State.UNKNOWN;
        client.state = next;
        return valid;
    }

    public int connects(String clientId) {
        Client client = clients.get(clientId);
        return client == null ? 0 : client.connects;
    }

    /** Returns whether the events say that the client is connected. */
    public boolean isConnected(String clientId) {
        Client client = clients.get(clientId);
        return client != null && client.state == State.CONNECTED;
    }
}
