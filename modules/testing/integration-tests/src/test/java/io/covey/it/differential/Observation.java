package io.covey.it.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.UnsubAck;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What the clients received in one step, as sequences whose order is promised: one for each client and topic. */
@NullMarked
final class Observation {
    private static final int SHOWN_MAX = 4;

    private final Map<String, List<String>> sequences = new TreeMap<>();

    /**
     * Adds the packets of one client.
     *
     * @param window the client's Receive Maximum. In both brokers, QoS 0 overtakes the messages that wait for it
     * @param windowBytes Covey's limit on the size of that window
     */
    void add(String client, List<ControlPacket> packets, int window, long windowBytes) {
        // Half, because acknowledgements of the previous step may still occupy the window.
        boolean backlog = packets.stream()
                                .filter(packet -> packet instanceof Publish publish && publish.packetId() != 0)
                                .count()
                        > window / 2
                || inFlightBytes(packets) > windowBytes;
        for (ControlPacket packet : packets) {
            if (packet instanceof Publish publish) {
                String topic = publish.topic().substring(publish.topic().indexOf('/') + 1);
                add(
                        client + " on " + topic + (backlog && publish.packetId() == 0 ? " at QoS 0" : ""),
                        describe(publish));
            } else if (packet instanceof ConnAck accepted) {
                add(client + " CONNACK", accepted.reason() + " sessionPresent=" + accepted.sessionPresent());
            } else if (packet instanceof SubAck granted) {
                add(client + " SUBACK " + granted.packetId(), granted.reasons().toString());
            } else if (packet instanceof UnsubAck removed) {
                add(
                        client + " UNSUBACK " + removed.packetId(),
                        removed.reasons().toString());
            } else {
                add(client + " rejections", packet.toString());
            }
        }
    }

    /** Returns the most payload that these packets can have had in flight. */
    static long inFlightBytes(List<ControlPacket> packets) {
        return packets.stream()
                .mapToLong(packet ->
                        packet instanceof Publish publish && publish.packetId() != 0 ? publish.payload().length : 0)
                .sum();
    }

    private static String describe(Publish publish) {
        return "'" + new String(publish.payload(), UTF_8).stripTrailing() + "' " + publish.payload().length + "B q"
                + publish.qos().value() + (publish.retain() ? " retained" : "");
    }

    private void add(String key, String value) {
        sequences.computeIfAbsent(key, first -> new ArrayList<>()).add(value);
    }

    int size() {
        return sequences.values().stream().mapToInt(List::size).sum();
    }

    /** Describes the first difference from Mosquitto's observation, or returns null. */
    @Nullable
    String differenceFrom(Observation reference) {
        Set<String> keys = new TreeSet<>(sequences.keySet());
        keys.addAll(reference.sequences.keySet());
        for (String key : keys) {
            List<String> expected = reference.sequences.getOrDefault(key, List.of());
            List<String> actual = sequences.getOrDefault(key, List.of());
            int index = Arrays.mismatch(expected.toArray(), actual.toArray());
            if (index >= 0) {
                return "%s, from index %d: Mosquitto sent %s, Covey %s"
                        .formatted(key, index, excerpt(expected, index), excerpt(actual, index));
            }
        }
        return null;
    }

    private static String excerpt(List<String> values, int from) {
        return values.subList(from, Math.min(values.size(), from + SHOWN_MAX)) + " of " + values.size();
    }
}
