package io.covey.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.ClusterProcesses;
import io.covey.it.NumberedPublisher;
import io.covey.it.NumberedTraffic;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Numbered publishers on topics that only one feature's sinks select. */
@NullMarked
final class SinkLoad {

    final NumberedTraffic traffic;

    private final ClusterProcesses cluster;
    private final String name;

    SinkLoad(FailoverSite site, String name) {
        this.traffic = site.keep(new NumberedTraffic());
        this.cluster = site.cluster;
        this.name = name;
    }

    String filter() {
        return NumberedTraffic.TOPICS + "/" + name + "/#";
    }

    /** Starts one publisher for each QoS in the list, on the nodes in turn. */
    void start(int... qos) throws InterruptedException {
        for (int i = 0; i < qos.length; i++) {
            traffic.publish(name + "/writer-" + i, qos[i], cluster.portsFrom(i));
        }
    }

    /** Returns, for every publisher, the payload of a message that it has not sent yet. */
    List<String> nextPayloads() {
        return traffic.publishers().stream()
                .map(each -> each.clientId + " " + (each.acknowledged().length() + NumberedPublisher.WINDOW))
                .toList();
    }

    /** Checks that a target has every acknowledged message in order. */
    void verifyAtLeastOnce(List<String> payloads) {
        traffic.publishers().forEach(publisher -> verify(publisher, payloads, false));
    }

    /** Checks that a target has every acknowledged message in order, and each QoS 2 message once. */
    void verifyExactlyOnce(List<String> payloads) {
        traffic.publishers().forEach(publisher -> verify(publisher, payloads, publisher.qos == 2));
    }

    private static void verify(NumberedPublisher publisher, List<String> payloads, boolean once) {
        String prefix = publisher.clientId + " ";
        List<Integer> numbers = payloads.stream()
                .filter(payload -> payload.startsWith(prefix))
                .map(payload -> Integer.valueOf(payload.substring(prefix.length())))
                .toList();
        BitSet missing = publisher.acknowledged();
        numbers.forEach(missing::clear);
        assertThat(missing.cardinality()).as("lost of " + prefix).isZero();
        assertThat(numbers.stream().distinct().toList())
                .as("order of " + prefix)
                .isSorted();
        if (once) {
            assertThat(numbers).as("rows of " + prefix).doesNotHaveDuplicates();
        }
    }
}
