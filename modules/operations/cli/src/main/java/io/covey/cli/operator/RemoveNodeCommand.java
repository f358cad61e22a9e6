package io.covey.cli.operator;

import io.covey.api.ClusterApi;
import io.covey.api.ClusterApi.NodeRemoved;
import io.covey.api.ClusterApi.RemoveNodeRequest;
import io.covey.cli.rest.ApiResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code covey remove-node}. */
@Command(
        name = "remove-node",
        description = "Removes a dead node from the cluster size. For a running node, use covey drain.")
public final class RemoveNodeCommand extends OperatorCommand {
    @Parameters(paramLabel = "NODE", description = "the node's name")
    String name = "";

    @Option(
            names = "--confirm-dead",
            required = true,
            description = "confirm that the node has stopped, and will never start with its old data directory")
    boolean confirmDead;

    @Override
    public Integer call() throws InterruptedException {
        ApiResponse<NodeRemoved> response =
                client().send(ClusterApi.REMOVE_NODE, new RemoveNodeRequest(name, confirmDead));
        print(
                response,
                "removed " + name + "; the cluster size is " + response.value().clusterSize()
                        + "; delete the node from cluster.members too, if it is listed");
        return 0;
    }
}
