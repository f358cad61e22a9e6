package io.covey.broker.rejection;

import io.covey.broker.spi.MessageSource;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import org.jspecify.annotations.NullMarked;

/** The kinds of publishers. */
@NullMarked
enum Sender {
    V3_QOS0(MessageSource.CLIENT, 0),
    V3_QOS1(MessageSource.CLIENT, 1),
    V3_QOS2(MessageSource.CLIENT, 2),
    V5_QOS0(MessageSource.CLIENT, 0),
    V5_QOS1(MessageSource.CLIENT, 1),
    V5_QOS2(MessageSource.CLIENT, 2),
    REST(MessageSource.REST, 1),
    PLUGIN(MessageSource.PLUGIN, 1),
    BRIDGE(MessageSource.BRIDGE, 2),
    KAFKA(MessageSource.KAFKA, 1),
    REPUBLISH(MessageSource.REPUBLISH, 1),
    /** A tenant's deferred queue, which a republish sink has filled before. */
    DEFERRED(MessageSource.REPUBLISH, 1),
    /** Messages that were accepted before the obstacle, and become due during it. */
    DELAYED(MessageSource.DELAYED, 1),
    /** The wills of four connections of one client. */
    WILL(MessageSource.WILL, 1),
    /** The events of four subscriptions. */
    EVENT(MessageSource.EVENT, 2),
    /** The certificates of four Sparkplug births, which nothing else subscribes to. */
    CERTIFICATE(MessageSource.CERTIFICATE, 1);

    final MessageSource source;
    final QoS qos;

    Sender(MessageSource source, int qos) {
        this.source = source;
        this.qos = QoS.of(qos);
    }

    ProtocolVersion version() {
        return name().startsWith("V3") ? ProtocolVersion.V3_1_1 : ProtocolVersion.V5;
    }
}
