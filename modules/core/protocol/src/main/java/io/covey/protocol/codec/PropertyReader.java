package io.covey.protocol.codec;

import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.topic.TopicFilters;

/** Reads and checks a property list from a peer [MQTT 5.0, 2.2.2]. */
final class PropertyReader {
    private PropertyReader() {}

    /**
     * Reads Property Length and the properties.
     *
     * @param contents the properties that this packet may have
     */
    static Properties read(PacketReader in, PacketRules contents) {
        int length = in.varInt();
        if (length == 0) {
            return Properties.EMPTY;
        }
        int outer = in.enter(length);
        Properties.Builder builder = Properties.builder();
        long seen = 0; // one bit for each identifier; they go up to 0x2A
        int userProperties = 0;
        while (in.hasRemaining()) {
            Property property = Property.of(in.varInt());
            if (property == null || !contents.allows(property)) {
                throw ProtocolViolation.malformed("2.2.2.2", "property not allowed in this packet");
            }
            checkSender(property, contents);
            long bit = 1L << property.id();
            if ((seen & bit) != 0 && !mayRepeat(property, contents)) {
                throw ProtocolViolation.protocolError(contents.section(), "duplicate property " + property);
            }
            seen |= bit;
            if (property == Property.USER_PROPERTY && ++userProperties > in.userPropertiesMax()) {
                throw new ProtocolViolation(
                        ReasonCode.QUOTA_EXCEEDED,
                        contents.section(),
                        "too many User Properties; the limit is " + in.userPropertiesMax());
            }
            readValue(property, in, contents, builder);
        }
        in.leave(outer);
        checkAuthentication(seen, contents);
        return builder.build();
    }

    private static boolean mayRepeat(Property property, PacketRules contents) {
        return property == Property.USER_PROPERTY
                || property == Property.SUBSCRIPTION_IDENTIFIER && contents == PacketRules.PUBLISH_FROM_SERVER;
    }

    /** Rejects properties that only the other side may send in this packet. */
    private static void checkSender(Property property, PacketRules contents) {
        if (contents == PacketRules.PUBLISH_FROM_CLIENT && property == Property.SUBSCRIPTION_IDENTIFIER) {
            // [MQTT-3.3.4-6]
            throw ProtocolViolation.protocolError("MQTT-3.3.4-6", "Subscription Identifier in a client's PUBLISH");
        }
        if (contents == PacketRules.DISCONNECT_FROM_CLIENT && property == Property.SERVER_REFERENCE) {
            throw ProtocolViolation.protocolError("3.14.2.2.5", "Server Reference from a client");
        }
        if (contents == PacketRules.DISCONNECT_FROM_SERVER && property == Property.SESSION_EXPIRY_INTERVAL) {
            // [MQTT-3.14.2-2]
            throw ProtocolViolation.protocolError("MQTT-3.14.2-2", "Session Expiry Interval in a server's DISCONNECT");
        }
    }

    private static void readValue(
            Property property, PacketReader in, PacketRules contents, Properties.Builder builder) {
        switch (property.type()) {
            case BYTE -> {
                int value = in.u8();
                if (value > 1) { // all one-byte properties are booleans
                    throw ProtocolViolation.protocolError(
                            contents.section(), "property " + property + " must be 0 or 1");
                }
                builder.add(property, value);
            }
            case TWO_BYTES -> builder.add(property, checkedNumber(property, in.u16(), contents));
            case FOUR_BYTES -> builder.add(property, checkedNumber(property, in.u32(), contents));
            case VARIABLE -> builder.add(property, checkedNumber(property, in.varInt(), contents));
            case STRING -> builder.add(property, checkedString(property, in.string()));
            case STRING_PAIR -> builder.addUserProperty(in.string(), in.string()); // [MQTT-1.5.7-1]
            case BINARY -> builder.add(property, in.binary());
        }
    }

    private static long checkedNumber(Property property, long value, PacketRules contents) {
        if (value != 0) {
            return value;
        }
        if (property == Property.TOPIC_ALIAS) {
            // [MQTT-3.3.2-8]
            throw new ProtocolViolation(ReasonCode.TOPIC_ALIAS_INVALID, "MQTT-3.3.2-8", "Topic Alias must not be 0");
        }
        if (property == Property.RECEIVE_MAXIMUM
                || property == Property.MAXIMUM_PACKET_SIZE
                || property == Property.SUBSCRIPTION_IDENTIFIER) {
            throw ProtocolViolation.protocolError(contents.section(), "property " + property + " must not be 0");
        }
        return value;
    }

    private static String checkedString(Property property, String value) {
        if (property == Property.RESPONSE_TOPIC) {
            if (TopicFilters.hasWildcard(value)) { // [MQTT-3.3.2-14]
                throw ProtocolViolation.protocolError("MQTT-3.3.2-14", "Response Topic must not contain wildcards");
            }
            checkTopicName(value, "MQTT-3.3.2-2");
        }
        return value;
    }

    /**
     * Rejects a malformed Topic Name with 0x81. Reason code 0x90 is only for well-formed names that a server does not
     * accept.
     */
    static void checkTopicName(String name, String wildcardClause) {
        if (name.isEmpty()) {
            throw ProtocolViolation.malformed("MQTT-4.7.3-1", "Topic Name must not be empty"); // [MQTT-4.7.3-1]
        }
        if (TopicFilters.hasWildcard(name)) {
            throw ProtocolViolation.malformed(wildcardClause, "Topic Name must not contain wildcards");
        }
    }

    private static void checkAuthentication(long seen, PacketRules contents) {
        boolean method = (seen >>> Property.AUTHENTICATION_METHOD.id() & 1) != 0;
        boolean data = (seen >>> Property.AUTHENTICATION_DATA.id() & 1) != 0;
        if (data && !method) {
            throw ProtocolViolation.protocolError(contents.section(), "Authentication Data without a method");
        }
    }
}
