package io.covey.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.binding.Body;
import io.covey.api.binding.Default;
import io.covey.api.binding.Doc;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.OmitIfNull;
import io.covey.api.binding.OneOf;
import io.covey.api.binding.Range;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The routes for named API tokens. */
public final class TokensApi {
    public static final Endpoint<Void, TokenList> LIST = Endpoint.get("/api/v1/tokens")
            .id("getTokens")
            .summary("List the named API tokens")
            .build(Void.class, TokenList.class);

    public static final Endpoint<TokenRequest, TokenCreated> CREATE = Endpoint.post("/api/v1/tokens")
            .id("postTokens")
            .summary("Create an API token")
            .error(409, "A token with this name exists")
            .build(TokenRequest.class, TokenCreated.class);

    public static final Endpoint<TokenPath, ChangeStatus> REVOKE = Endpoint.delete("/api/v1/tokens/{name}")
            .id("deleteTokensName")
            .summary("Revoke an API token")
            .error(404, "There is no such token")
            .build(TokenPath.class, ChangeStatus.class);

    public static final Endpoint<Void, SignInLink> CREATE_LINK = Endpoint.post("/api/v1/sign-in-links")
            .id("postSignInLinks")
            .summary("Create a single-use link that signs a browser in to this node's dashboard with the caller's role")
            .build(Void.class, SignInLink.class);

    /** The request header by which a command on the node's host, instead of being denied, requests the token file's path. */
    public static final String FIND_TOKEN_HEADER = "x-covey-find-token";

    /** The response header with the URL-encoded path of the node's token file. */
    public static final String TOKEN_FILE_HEADER = "x-covey-token-file";

    private TokensApi() {}

    /** The response of {@link #CREATE_LINK}. */
    public record SignInLink(
            @Doc("the path and query to append to the URL of this node's management port")
            String path,

            Instant expiresAt) {}

    /** The response of {@link #LIST}. */
    public record TokenList(List<Token> tokens) {}

    /** An element of {@link TokenList#tokens}. */
    public record Token(
            String name,

            @OneOf({"read", "operate", "monitor", "support", "publish"})
            String role,

            @Doc("the Topic Filters of the role publish") @OmitIfNull @Nullable
            List<String> topics,

            Instant createdAt,

            @Doc("absent if the token never expires. An expired token is listed until it is deleted")
            @OmitIfNull
            @Nullable
            Instant expiresAt,

            @Doc("when any node last accepted the token, to within a minute; absent if none has") @OmitIfNull @Nullable
            Instant lastUsedAt) {}

    /** The request of {@link #CREATE}. */
    @Body
    public record TokenRequest(
            String name,

            @Doc(
                    "monitor reads everything except payloads; support can also disconnect and ban clients; publish only publishes")
            @OneOf({"read", "operate", "monitor", "support", "publish"})
            @Default("read")
            String role,

            @Doc("the Topic Filters to which the role publish may publish") @OmitIfNull @Nullable
            List<String> topics,

            @Doc("the lifetime; the token never expires if this is omitted")
            @Range(min = 1, max = BansApi.SECONDS_MAX)
            @OmitIfNull
            @Nullable
            Long expiresInSeconds) {}

    /** The response of {@link #CREATE}. */
    public record TokenCreated(
            @JsonUnwrapped Token metadata,
            @Doc("the secret, which is shown only once") String token,
            @JsonUnwrapped ChangeStatus status) {}

    /** The request of {@link #REVOKE}. */
    public record TokenPath(String name) {}
}
