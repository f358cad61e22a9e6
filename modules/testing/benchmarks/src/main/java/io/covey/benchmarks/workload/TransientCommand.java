package io.covey.benchmarks.workload;

import io.covey.benchmarks.report.Options;
import io.covey.benchmarks.report.Report;
import picocli.CommandLine.Command;

/** The {@code transient} command: the dense load on one node, with clean sessions only. */
@Command(
        name = "transient",
        mixinStandardHelpOptions = true,
        description = "Like dense, but on one node and with clean sessions only.")
public final class TransientCommand extends DenseCommand {

    @Override
    void check() {
        super.check();
        Options.require(!persistent, "transient does not support --persistent; use dense");
        Options.require(target.nodes.size() == 1, "transient supports only one node; use dense for several");
    }

    @Override
    Report run() throws InterruptedException {
        return run("transient");
    }
}
