package io.covey.cli.operator;

import io.covey.api.TokensApi;
import io.covey.api.TokensApi.Token;
import io.covey.api.TokensApi.TokenCreated;
import io.covey.api.TokensApi.TokenList;
import io.covey.api.TokensApi.TokenPath;
import io.covey.api.TokensApi.TokenRequest;
import io.covey.cli.rest.ApiResponse;
import io.covey.cli.terminal.Table;
import io.covey.cli.terminal.TimeArgument;
import io.covey.config.ConfigurationException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code covey tokens}. */
@Command(
        name = "tokens",
        description = {
            "Lists, creates or deletes the named tokens of the REST API. A token is printed only once.",
            "Example: covey tokens create deploy --operate"
        })
public final class TokensCommand extends AdminCommand {

    /** What to do with the tokens. */
    enum Action {
        LIST,
        CREATE,
        DELETE
    }

    @Parameters(index = "0", arity = "0..1", paramLabel = "ACTION", description = "list (default), create or delete")
    Action action = Action.LIST;

    @Parameters(index = "1", arity = "0..1", paramLabel = "NAME", description = "the token's name")
    @Nullable
    String name;

    @Option(names = "--operate", description = "with create: allow changes, not only reads")
    boolean operates;

    @Option(names = "--monitor", description = "with create: allow reads, but hide all payloads")
    boolean monitors;

    @Option(
            names = "--support",
            description = "with create: like --monitor, and allow disconnecting and banning clients")
    boolean supports;

    @Option(
            names = "--expires",
            paramLabel = "TIME",
            description = "with create: the lifetime, such as 12h or 90d (default: unlimited)")
    @Nullable
    String lifetime;

    @Option(
            names = "--publish",
            paramLabel = "FILTER",
            description = "with create: allow nothing but publishing to this Topic Filter; repeat it for several")
    @Nullable
    List<String> topics;

    @Override
    public Integer call() throws InterruptedException {
        String role = role();
        if (!role.equals("read") && action != Action.CREATE) {
            throw new ConfigurationException("--" + role + " requires the action create");
        }
        if (lifetime != null && action != Action.CREATE) {
            throw new ConfigurationException("--expires requires the action create");
        }
        if (action == Action.LIST) {
            ApiResponse<TokenList> tokens = client().send(TokensApi.LIST);
            print(
                    tokens,
                    new Table<>(tokens.value().tokens())
                            .column("NAME", Token::name)
                            .column("ROLE", Token::role)
                            .column("TOPICS", Token::topics)
                            .column("CREATED AT", Token::createdAt)
                            .column("EXPIRES AT", TokensCommand::expiry)
                            .column("LAST USED AT", Token::lastUsedAt));
            return 0;
        }
        String token = required(name, "the name of a token");
        if (action == Action.DELETE) {
            return report(client().send(TokensApi.REVOKE, new TokenPath(token)), "deleted the token " + token);
        }
        ApiResponse<TokenCreated> response =
                client().send(TokensApi.CREATE, new TokenRequest(token, role, topics, lifetimeSeconds()));
        return report(response, response.value().status(), response.value().token());
    }

    private static @Nullable Object expiry(Token token) {
        Instant at = token.expiresAt();
        return at == null || at.isAfter(Instant.now()) ? at : "expired";
    }

    private @Nullable Long lifetimeSeconds() {
        Long seconds = lifetime == null ? null : TimeArgument.seconds("--expires", lifetime);
        if (seconds != null && seconds == 0) {
            throw new ConfigurationException("--expires: '" + lifetime + "' is not allowed; expected at least 1s");
        }
        return seconds;
    }

    private String role() {
        List<String> given = Map.of(
                        "operate", operates, "monitor", monitors, "support", supports, "publish", topics != null)
                .entrySet()
                .stream()
                .filter(Map.Entry::getValue)
                .map(Map.Entry::getKey)
                .toList();
        if (given.size() > 1) {
            throw new ConfigurationException("--operate, --monitor, --support and --publish cannot be combined");
        }
        return given.isEmpty() ? "read" : given.getFirst();
    }
}
