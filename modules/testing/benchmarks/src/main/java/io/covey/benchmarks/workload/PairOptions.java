package io.covey.benchmarks.workload;

import io.covey.benchmarks.client.PublishTemplate;
import io.covey.benchmarks.report.Options;
import java.util.Arrays;
import picocli.CommandLine.Option;

/** The options common to all loads with publisher/subscriber pairs. */
final class PairOptions {

    @Option(
            names = "--qos",
            paramLabel = "0|1|2",
            description = "QoS of publishes and subscriptions (default: ${DEFAULT-VALUE})",
            defaultValue = "1")
    int qos = 1;

    @Option(
            names = "--payload",
            paramLabel = "BYTES",
            description = "payload size, from 20 to 1000000 (default: ${DEFAULT-VALUE})",
            defaultValue = "64")
    int payloadBytes = 64;

    void check() {
        Options.requireQos(qos);
        Options.requireRange("--payload", payloadBytes, PublishTemplate.PAYLOAD_HEAD_BYTES, 1_000_000);
    }

    byte[] padding() {
        byte[] padding = new byte[payloadBytes - PublishTemplate.PAYLOAD_HEAD_BYTES];
        Arrays.fill(padding, (byte) 'x');
        return padding;
    }
}
