package io.covey.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.ConfigurationApi.SettingsChanged;
import io.covey.api.binding.Default;
import io.covey.api.binding.Doc;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.OmitIfNull;
import io.covey.api.binding.OneOf;
import io.covey.api.binding.OnlyWith;
import io.covey.api.binding.Range;
import io.covey.api.confirm.Confirmation;
import io.covey.api.confirm.Effect;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The routes that list, suspend and delete tenants. */
public final class TenantsApi {
    private static final String OFF = "Tenants are not enabled";

    public static final Endpoint<TenantQuery, TenantList> LIST = Endpoint.get("/api/v1/tenants")
            .id("getTenants")
            .summary("List the tenants with their usage and quotas, those nearest to a quota first")
            .build(TenantQuery.class, TenantList.class);

    public static final Endpoint<TenantPath, TenantView> SHOW = Endpoint.get("/api/v1/tenants/{name}")
            .id("getTenantsName")
            .summary("Show the usage and quotas of a tenant")
            .error(404, "The tenant has no clients, data or settings")
            .error(409, OFF)
            .build(TenantPath.class, TenantView.class);

    public static final Endpoint<TenantPath, SettingsChanged> SUSPEND = Endpoint.post("/api/v1/tenants/{name}/suspend")
            .id("postTenantsNameSuspend")
            .summary("Disconnect and refuse the clients of a tenant")
            .error(409, OFF)
            .build(TenantPath.class, SettingsChanged.class);

    public static final Endpoint<TenantPath, SettingsChanged> RESUME = Endpoint.post("/api/v1/tenants/{name}/resume")
            .id("postTenantsNameResume")
            .summary("Let the clients of a suspended tenant connect again")
            .error(409, OFF)
            .build(TenantPath.class, SettingsChanged.class);

    public static final Endpoint<DeletionRequest, TenantDeleted> DELETE = Endpoint.delete("/api/v1/tenants/{name}")
            .id("deleteTenantsName")
            .summary("Delete the sessions, queues, delayed messages and retained messages of a suspended tenant")
            .error(
                    409,
                    "The tenant is not suspended, tenants are not enabled, or a confirmed request finds its messages in a shared queue")
            .error(412, Confirmation.OUTDATED)
            .build(DeletionRequest.class, TenantDeleted.class);

    public static final Endpoint<AdoptionRequest, SessionsAdopted> ADOPT = Endpoint.post("/api/v1/tenants/{name}/adopt")
            .id("postTenantsNameAdopt")
            .summary("Move offline sessions into a tenant")
            .error(409, "The tenant is deleted, tenants are not enabled, or an upgrade is incomplete")
            .build(AdoptionRequest.class, SessionsAdopted.class);

    private TenantsApi() {}

    /** The request of {@link #LIST}. */
    public record TenantQuery(
            @Doc("only tenants whose name contains this text") @Nullable
            String contains,

            @Doc("the maximum number of results") @Range(min = 0, max = 100_000) @Default("100")
            int limit) {}

    /** The request of the routes for one tenant. */
    public record TenantPath(String name) {}

    /** The response of {@link #LIST}. */
    public record TenantList(
            @Doc("whether clients can have a tenant") boolean enabled,

            @Doc("the tenants that have clients, data or settings")
            List<TenantView> tenants,

            @Doc("the number of matches") int total,
            Missing missing) {}

    /** An element of {@link TenantList#tenants}. */
    public record TenantView(
            String name,
            boolean suspended,

            @Doc("what happens above queued-bytes") @OneOf({"reject", "evict"})
            String overflow,

            List<QuotaUsage> quotas,

            @Doc("the messages that wait for its quota or share") @Default("0")
            long deferredMessages,

            @Doc("the nearly full queue of which it has more than its fair share") @OmitIfNull @Nullable
            String aboveShareOf) {}

    /** An element of {@link TenantView#quotas}. */
    public record QuotaUsage(
            @OneOf({
                "connections",
                "sessions",
                "subscriptions",
                "retained-bytes",
                "queued-bytes",
                "message-rate",
                "byte-rate"
            })
            String quota,

            @Doc("in the whole cluster, about a second ago; rates are per second")
            long used,

            @Doc("0 if there is no limit") long limit,

            @Doc("whether the quota is used up, or was enforced in the last seconds")
            boolean reached) {}

    /** The response of {@link #DELETE}. */
    public record TenantDeleted(
            @Doc("the number of sessions, messages, users and tokens that this request has deleted")
            int deleted,

            @Doc("whether no data is left, and with purge no user; repeat the request until it is true")
            boolean complete,

            @Doc(
                    "the backends, groups, bridges and sinks that must still consume its messages; nothing is deleted until they have")
            List<String> queues,

            @Doc("up to 1,000 of its remaining users; listed once its data is deleted")
            List<String> users,

            @Doc("the remaining tokens for its topics; listed once its data is deleted")
            List<String> tokens,

            @Doc("its groups that remain in the configuration")
            List<String> groups,

            Missing missing,
            Effect effect) {}

    /** The request of {@link #DELETE}. */
    public record DeletionRequest(
            String name,

            @Doc("also deletes its users, tokens and groups") @Default("false")
            boolean purge,

            @JsonUnwrapped Confirmation confirmation,

            @Doc(Confirmation.WITH_NEW_MESSAGES) @OnlyWith(field = "confirm") @Default("false")
            boolean withNewMessages) {}

    /** The request of {@link #ADOPT}. */
    public record AdoptionRequest(
            String name,

            @Doc("the client ids without a tenant; * matches any characters")
            String clients,

            @Doc("the next of the previous response") @Nullable
            String after) {}

    /** The response of {@link #ADOPT}. */
    public record SessionsAdopted(
            int moved,

            @Doc("why sessions were not moved, by client id")
            Map<String, String> failed,

            @Doc("repeat the request with this as after, until it is null") @Nullable
            String next,

            Missing missing) {}
}
