package io.covey.cli;

import io.vertx.core.json.JsonObject;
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
final class DrainCommand implements Callable<Integer> {
    private static final int NOT_DRAINED = 1;
    private static final long POLL_MILLIS = 250;
    private static final String PATH = "/api/v1/node/drain";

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
        ManagementClient client = node.client();
        JsonObject progress = client.send("POST", PATH + "?deadline=" + deadlineSeconds);
        long limit =
                System.nanoTime() + TimeUnit.SECONDS.toNanos(deadlineSeconds + ManagementClient.TIMEOUT.toSeconds());
        while (true) {
            show(progress);
            String state = progress.getString("state", "");
            if (state.equals("drained")) {
                return 0;
            }
            if (state.equals("failed") || System.nanoTime() > limit) {
                return NOT_DRAINED;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            progress = client.send("GET", PATH);
        }
    }

    private void show(JsonObject progress) {
        String line = progress.getString("state") + ": " + progress.getString("detail") + "; connections="
                + progress.getInteger("connections") + " partitions=" + progress.getInteger("partitions");
        if (!line.equals(shown)) {
            shown = line;
            System.out.println(line);
        }
    }
}
