package io.covey.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.binding.Body;
import io.covey.api.binding.Default;
import io.covey.api.binding.Doc;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.MaxLength;
import io.covey.api.binding.OneOf;
import io.covey.api.binding.Range;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The routes for bans. */
public final class BansApi {
    /** The duration of the longest temporary ban: 100 years. */
    public static final long SECONDS_MAX = 36_500L * 86_400;

    public static final Endpoint<Void, BanList> LIST = Endpoint.get("/api/v1/bans")
            .id("getBans")
            .summary("List the active bans")
            .build(Void.class, BanList.class);

    public static final Endpoint<BanRequest, BanAdded> ADD = Endpoint.post("/api/v1/bans")
            .id("postBans")
            .allowsSupportRole()
            .summary("Ban and disconnect a client id, user, address, network or certificate")
            .error(409, "A longer ban exists, and replace is false")
            .build(BanRequest.class, BanAdded.class);

    public static final Endpoint<BanKey, ChangeStatus> LIFT = Endpoint.delete("/api/v1/bans")
            .id("deleteBans")
            .allowsSupportRole()
            .summary("Lift a ban")
            .error(404, "There is no such ban")
            .build(BanKey.class, ChangeStatus.class);

    private BansApi() {}

    /** The response of {@link #LIST}. */
    public record BanList(List<Ban> bans) {}

    /** An element of {@link BanList#bans}. */
    public record Ban(
            @OneOf({"client", "user", "address", "certificate"})
            String type,

            @Doc("the client id, user name, address, network or SHA-256 fingerprint")
            String value,

            String reason,
            @Doc("who has added it") String by,
            Instant at,
            @Doc("null for a permanent ban") @Nullable Instant until) {}

    /** The request of {@link #ADD}. */
    @Body
    public record BanRequest(
            @OneOf({"client", "user", "address", "certificate"})
            String type,

            String value,
            @MaxLength(500) @Default("") String reason,

            @Doc("the duration; permanent if omitted or 0") @Range(min = 0, max = SECONDS_MAX) @Default("0")
            long seconds,

            @Doc("if true, replace an existing ban even if that shortens it") @Default("false")
            boolean replace) {}

    /** The response of {@link #ADD}. */
    public record BanAdded(Ban ban, @JsonUnwrapped ChangeStatus status) {}

    /** The request of {@link #LIFT}. */
    public record BanKey(
            @Doc("what is banned") @OneOf({"client", "user", "address", "certificate"})
            String type,

            @Doc("the client id, user name, address, network or SHA-256 fingerprint")
            String value) {}
}
