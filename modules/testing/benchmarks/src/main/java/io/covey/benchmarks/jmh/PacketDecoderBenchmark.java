package io.covey.benchmarks.jmh;

import io.covey.benchmarks.client.PublishTemplate;
import io.covey.benchmarks.client.WireFormat;
import io.covey.protocol.codec.PacketDecoder;
import io.covey.protocol.packet.ControlPacket;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Measures decoding one packet from a direct buffer, as the network layer provides it. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class PacketDecoderBenchmark {

    private static final int PACKET_BYTES_MAX = 1 << 20;
    private static final int PAYLOAD_BYTES = 64;

    /** 4 for MQTT 3.1.1, 5 for 5.0. */
    @Param({"4", "5"})
    private int version;

    private final PacketDecoder decoder = new PacketDecoder(PACKET_BYTES_MAX);
    private ByteBuffer publish = ByteBuffer.allocate(0);
    private ByteBuffer pubAck = ByteBuffer.allocate(0);

    /** Sets the decoder's protocol version by decoding a CONNECT. */
    @Setup
    public void connect() {
        if (decoder.decode(ByteBuffer.wrap(WireFormat.connect("client", true, false, 0, version))) == null) {
            throw new IllegalStateException("CONNECT is incomplete");
        }
        byte[] padding = new byte[PAYLOAD_BYTES - PublishTemplate.PAYLOAD_HEAD_BYTES];
        PublishTemplate template =
                new PublishTemplate("site/7/line/12/sensor/4711/temperature", 1, 1, padding, version);
        publish = ByteBuffer.allocateDirect(template.bytes());
        template.write(publish, 17, 0, 0);
        pubAck = ByteBuffer.allocateDirect(WireFormat.ACK_BYTES);
        WireFormat.writeAck(pubAck, WireFormat.PUBACK, 17);
    }

    /** Decodes a QoS 1 PUBLISH with a 64-byte payload and no properties. */
    @Benchmark
    public @Nullable ControlPacket publish() {
        return decoder.decode(publish.rewind());
    }

    /** Decodes a PUBACK in its short form, with reason code 0. */
    @Benchmark
    public @Nullable ControlPacket pubAck() {
        return decoder.decode(pubAck.rewind());
    }
}
