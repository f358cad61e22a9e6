package io.covey.protocol.packet;

import io.covey.protocol.PacketType;
import io.covey.protocol.Properties;
import java.util.List;

/** UNSUBSCRIBE with its Topic Filters, at least one [MQTT-3.10.3-2]. */
public record Unsubscribe(int packetId, Properties properties, List<String> filters) implements ControlPacket {
    @Override
    public PacketType type() {
        return PacketType.UNSUBSCRIBE;
    }
}
