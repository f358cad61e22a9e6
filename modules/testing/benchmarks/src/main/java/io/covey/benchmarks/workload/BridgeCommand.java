package io.covey.benchmarks.workload;

import io.covey.benchmarks.report.Options;
import io.covey.benchmarks.report.Report;
import picocli.CommandLine.Command;

/** The {@code bridge} command: the dense load with a bridge between publishers and subscribers. */
@Command(
        name = "bridge",
        mixinStandardHelpOptions = true,
        description = "Like dense, but across a bridge: publishers on the first broker, subscribers on the second.")
public final class BridgeCommand extends DenseCommand {

    @Override
    void check() {
        super.check();
        Options.require(target.nodes.size() == 2, "bridge needs exactly two brokers in --nodes");
    }

    @Override
    Report run() throws InterruptedException {
        return run("bridge");
    }

    @Override
    boolean isOneWay() {
        return true;
    }
}
