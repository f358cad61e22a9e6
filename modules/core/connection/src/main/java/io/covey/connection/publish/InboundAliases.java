package io.covey.connection.publish;

import io.covey.protocol.Property;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Publish;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The Topic Aliases that a client has defined on its connection [MQTT-3.3.2-7]. Allocated lazily. The total length of
 * their Topic Names is bounded, because 64 maximum-length names would pin 4 MiB per connection.
 */
final class InboundAliases {
    private static final int CAPACITY_MIN = 4;

    private static final @Nullable String[] NONE = {};

    private final int aliasMaximum;
    private final int charactersMax;
    private @Nullable String[] topics = NONE;

    /** The total length of the Topic Names of all aliases. */
    private int characters;

    /** The immutable instance shared by all connections that have aliases disabled. */
    private static final InboundAliases OFF = new InboundAliases(0, 0);

    static InboundAliases of(int aliasMaximum, int charactersMax) {
        return aliasMaximum == 0 ? OFF : new InboundAliases(aliasMaximum, charactersMax);
    }

    /** Estimates the heap of the aliased topics. */
    int bytes() {
        return characters;
    }

    private InboundAliases(int aliasMaximum, int charactersMax) {
        this.aliasMaximum = aliasMaximum;
        this.charactersMax = charactersMax;
    }

    /**
     * Resolves the Topic Name of a PUBLISH, and records its alias if it defines one.
     *
     * @throws ProtocolViolation if the alias is out of range or unknown, or the total length limit is exceeded
     */
    String topic(Publish packet) {
        if (packet.properties().isEmpty()) {
            return packet.topic();
        }
        long alias = packet.properties().number(Property.TOPIC_ALIAS, -1);
        if (alias < 0) {
            return packet.topic();
        }
        if (alias == 0 || alias > aliasMaximum) { // [MQTT-3.3.2-8] [MQTT-3.3.2-9]
            throw new ProtocolViolation(
                    ReasonCode.TOPIC_ALIAS_INVALID,
                    "MQTT-3.3.2-9",
                    "Topic Alias " + alias + " exceeds the Topic Alias Maximum of " + aliasMaximum);
        }
        int index = (int) alias - 1;
        String known = index < topics.length ? topics[index] : null;
        if (packet.topic().isEmpty()) {
            if (known == null) {
                throw new ProtocolViolation(ReasonCode.PROTOCOL_ERROR, "3.3.2.3.4", "unknown Topic Alias");
            }
            return known; // [MQTT-3.3.2-12]
        }
        int more = packet.topic().length() - (known == null ? 0 : known.length());
        if (characters + more > charactersMax) {
            throw new ProtocolViolation(
                    ReasonCode.QUOTA_EXCEEDED,
                    "MQTT 5.0, 4.13",
                    "aliased Topic Names exceed " + charactersMax + " characters in total");
        }
        characters += more;
        if (index >= topics.length) {
            topics = Arrays.copyOf(topics, Math.min(aliasMaximum, Math.max(CAPACITY_MIN, 2 * index + 1)));
        }
        topics[index] = packet.topic();
        return packet.topic();
    }
}
