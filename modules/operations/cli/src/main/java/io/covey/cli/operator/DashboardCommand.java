package io.covey.cli.operator;

import io.covey.api.TokensApi;
import io.covey.api.TokensApi.SignInLink;
import io.covey.cli.rest.ApiResponse;
import picocli.CommandLine.Command;

/** Implements {@code covey dashboard}. */
@Command(
        name = "dashboard",
        description = "Prints a link that signs a browser in to a node's dashboard, with the role of this command. The"
                + " link works once, within 5 minutes.")
public final class DashboardCommand extends OperatorCommand {
    @Override
    public Integer call() throws InterruptedException {
        ApiResponse<SignInLink> link = client().send(TokensApi.CREATE_LINK);
        print(link, client().address() + link.value().path());
        return 0;
    }
}
