package io.covey.connection.delivery;

import java.util.HashMap;
import java.util.Map;

/**
 * The Topic Aliases that the broker assigns when sending to a client. The first topics each get a permanent alias,
 * within the client's Topic Alias Maximum [MQTT-3.1.2-26] and the configured limits on count and total length.
 * Allocated lazily.
 */
final class OutboundAliases {
    /** Topic Names up to this length get no alias, since an alias itself takes three bytes. */
    private static final int TOPIC_CHARACTERS_WITHOUT_GAIN = 3;

    /** The encoded size of the Topic Alias property. */
    static final int PROPERTY_BYTES = 3;

    private static final Map<String, Integer> NONE = Map.of();

    private final int aliasMaximum;
    private final int charactersMax;
    private Map<String, Integer> aliases = NONE;

    private int characters;

    /** The immutable instance shared by all connections that have aliases disabled. */
    private static final OutboundAliases OFF = new OutboundAliases(0, 0);

    static OutboundAliases of(int aliasMaximum, int charactersMax) {
        return aliasMaximum == 0 ? OFF : new OutboundAliases(aliasMaximum, charactersMax);
    }

    private OutboundAliases(int aliasMaximum, int charactersMax) {
        this.aliasMaximum = aliasMaximum;
        this.charactersMax = charactersMax;
    }

    /** Returns whether aliases are disabled for this client. */
    boolean isOff() {
        return aliasMaximum == 0; // [MQTT-3.1.2-27]
    }

    /**
     * Returns the alias argument for {@code PacketOutput.sendPublish}: 0 for none, negative for an established alias,
     * positive for a new one.
     */
    int aliasOf(String topic, boolean mayBeNew) {
        if (topic.length() <= TOPIC_CHARACTERS_WITHOUT_GAIN) {
            return 0;
        }
        Integer known = aliases.get(topic);
        if (known != null) {
            return -known;
        }
        if (!mayBeNew || aliases.size() >= aliasMaximum) { // [MQTT-3.3.2-11]
            return 0;
        }
        if (topic.length() > charactersMax - characters) {
            return 0;
        }
        characters += topic.length();
        if (aliases == NONE) {
            aliases = new HashMap<>();
        }
        int alias = aliases.size() + 1;
        aliases.put(topic, alias);
        return alias;
    }
}
