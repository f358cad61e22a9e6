package io.covey.cli.operator;

import io.covey.api.ClusterApi;
import io.covey.api.ClusterApi.DrainProgress;
import io.covey.api.ClusterApi.DrainRequest;
import io.covey.cli.rest.ManagementAddress;
import io.covey.cli.rest.ManagementClient;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code covey drain}: drains the node on this host and waits for completion. Intended for pre-stop hooks. */
@Command(
        name = "drain",
        description = {
            "Drains a running node: disconnects its clients, migrates its data to the other nodes"
                    + " and removes it from the cluster size. The process keeps running until SIGTERM.",
            "Exit status 0: drained; 1: failed or timed out; 2: the node is unreachable."
        })
public final class DrainCommand implements Callable<Integer> {
    private static final int NOT_DRAINED = 1;
    private static final long POLL_MILLIS = 250;

    @CommandLine.Mixin
    ManagementAddress node = new ManagementAddress();

    @Option(
            names = "--deadline",
            paramLabel = "SECONDS",
            description = "the timeout of the drain, including the copy of queues on disk (default: ${DEFAULT-VALUE})")
    int deadlineSeconds = 60;

    private String shown = "";

    @Override
    public Integer call() throws InterruptedException {
        ManagementClient client = node.client(ManagementClient.TIMEOUT);
        DrainProgress progress =
                client.send(ClusterApi.DRAIN, new DrainRequest(deadlineSeconds)).value();
        long limit =
                System.nanoTime() + TimeUnit.SECONDS.toNanos(deadlineSeconds + ManagementClient.TIMEOUT.toSeconds());
        while (true) {
            show(progress);
            String state = progress.state();
            if (state.equals("drained")) {
                return 0;
            }
            if (state.equals("failed") || System.nanoTime() > limit) {
                return NOT_DRAINED;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            progress = client.send(ClusterApi.DRAIN_PROGRESS).value();
        }
    }

    private void show(DrainProgress progress) {
        String line = progress.state() + ": " + progress.detail() + "; connections=" + progress.connections()
                + " partitions=" + progress.partitions();
        if (!line.equals(shown)) {
            shown = line;
            System.out.println(line);
        }
    }
}
