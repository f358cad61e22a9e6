package io.covey.bridge.runtime;

import io.covey.bridge.settings.BridgeSettings;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.UserProperty;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Detects forwarding loops in a ring of bridges. Each forwarded message carries a trail: a User Property that lists the
 * bridges it has passed, and in which direction. Brokers preserve User Properties, but MQTT 3.1.1 messages have none.
 *
 * <p>Rules and services copy the trail into new messages, so each mark is followed by a fingerprint of the local topic
 * and the payload. It is a separate element, because Covey 0.1 compares whole elements with its marks.
 */
public final class LoopDetector {
    /** Stops a loop that changes the topic or the payload in each round. */
    public static final int PASSES_MAX = 8;

    private static final String FINGERPRINT = "#";
    private static final String NAME = "bridged-by";
    private static final String SEPARATOR = ",";
    private static final int DIGITS = 16;

    /** A longer trail (over 500 bridges) is reset, because an MQTT string is limited to 65,535 bytes. */
    private static final int PASSED_CHARACTERS_MAX = 20_000;

    private final String out;
    private final String in;
    private final Set<String> ownMarks;

    /** @param all the bridges of this cluster, this one included */
    public LoopDetector(BridgeSettings bridge, List<BridgeSettings> all) {
        out = mark(bridge, true);
        in = mark(bridge, false);
        ownMarks = all.stream()
                .flatMap(own -> Stream.of(mark(own, true), mark(own, false)))
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Returns a unique mark for a bridge and direction. Client id and remote address identify a bridge, because two
     * bridges that shared both would take over each other's session.
     */
    private static String mark(BridgeSettings bridge, boolean out) {
        String identity = bridge.session().clientId() + " " + bridge.remote().addresses() + (out ? "" : " in");
        return UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8))
                .toString()
                .replace("-", "")
                .substring(0, DIGITS);
    }

    /** Returns a predicate for messages that have left the cluster through one of these bridges. */
    public static Predicate<Message> hasLeftThrough(List<BridgeSettings> all) {
        Set<String> marks = all.stream().map(bridge -> mark(bridge, true)).collect(Collectors.toUnmodifiableSet());
        return message ->
                !marks.isEmpty() && hasPassed(message.properties(), message.topic(), message.payload(), marks);
    }

    /** Returns whether a message with this local topic has already passed one of this cluster's bridges. */
    public boolean isLoop(Properties properties, String topic, byte[] payload) {
        return hasPassed(properties, topic, payload, ownMarks);
    }

    private static boolean hasPassed(Properties properties, String topic, byte[] payload, Set<String> marks) {
        String passed = passed(properties);
        if (passed == null) {
            return false;
        }
        List<String> trail = Arrays.asList(passed.split(SEPARATOR, -1));
        String fingerprint = null;
        for (int i = 0; i < trail.size(); i++) {
            if (marks.contains(trail.get(i))) {
                fingerprint = fingerprint == null ? fingerprint(topic, payload) : fingerprint;
                String recorded = i + 1 < trail.size() ? trail.get(i + 1) : "";
                if (!recorded.startsWith(FINGERPRINT)
                        || recorded.equals(fingerprint)
                        || Collections.frequency(trail, trail.get(i)) >= PASSES_MAX) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Uses two hardware-accelerated checksums, because a collision would drop a message. */
    private static String fingerprint(String topic, byte[] payload) {
        CRC32C high = new CRC32C();
        CRC32 low = new CRC32();
        high.update(payload);
        low.update(payload);
        return FINGERPRINT + Long.toHexString(Digests.key(topic) ^ (high.getValue() << 32 | low.getValue()));
    }

    private static @Nullable String passed(Properties properties) {
        List<Properties.Entry> entries = properties.entries();
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i).value() instanceof UserProperty user
                    && user.name().equals(NAME)) {
                return user.value();
            }
        }
        return null;
    }

    /** Adds this bridge's outgoing mark to a message's properties. */
    public Properties markOutgoing(Properties properties, String topic, byte[] payload) {
        return extended(properties, out + SEPARATOR + fingerprint(topic, payload));
    }

    /** Adds this bridge's incoming mark to a message's properties. */
    public Properties markIncoming(Properties properties, String topic, byte[] payload) {
        return extended(properties, in + SEPARATOR + fingerprint(topic, payload));
    }

    /**
     * Returns the properties for restoring a retained message that this cluster has lost. The trail is reset, because
     * the message may have originated here.
     */
    public Properties markRestored(Properties properties, String topic, byte[] payload) {
        return extended(withoutTrail(properties), in + SEPARATOR + fingerprint(topic, payload));
    }

    public static Properties withoutTrail(Properties properties) {
        return passed(properties) == null ? properties : Properties.of(otherEntries(properties));
    }

    private static List<Properties.Entry> otherEntries(Properties properties) {
        List<Properties.Entry> entries = new ArrayList<>(properties.entries());
        entries.removeIf(entry ->
                entry.value() instanceof UserProperty user && user.name().equals(NAME));
        return entries;
    }

    private static Properties extended(Properties properties, String stamp) {
        String passed = passed(properties);
        List<Properties.Entry> entries = otherEntries(properties);
        String extended =
                passed == null || passed.length() > PASSED_CHARACTERS_MAX ? stamp : passed + SEPARATOR + stamp;
        entries.add(new Properties.Entry(Property.USER_PROPERTY, new UserProperty(NAME, extended)));
        return Properties.of(entries);
    }
}
