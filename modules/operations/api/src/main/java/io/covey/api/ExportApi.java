package io.covey.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.BansApi.Ban;
import io.covey.api.TokensApi.Token;
import io.covey.api.binding.Body;
import io.covey.api.binding.Default;
import io.covey.api.binding.Doc;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.OmitIfNull;
import io.covey.api.binding.OneOf;
import io.covey.api.binding.Range;
import io.covey.api.confirm.ChangeConfirmation;
import io.covey.api.confirm.Confirmation;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The routes that export and import the administrative state. */
public final class ExportApi {
    public static final Endpoint<ExportQuery, ExportedState> EXPORT = Endpoint.get("/api/v1/export")
            .id("getExport")
            .summary("Export the overrides, users, roles, bans and token digests, with secrets")
            .requiresOperateRole()
            .build(ExportQuery.class, ExportedState.class);

    public static final Endpoint<StateImportRequest, StateImported> IMPORT = Endpoint.post("/api/v1/import")
            .id("postImport")
            .summary("Import an export: overrides, users, roles, bans and tokens")
            .description("The body may have 32 MiB. Each entry replaces the one of the same name; other entries "
                    + "stay. If an entry is invalid, nothing is imported. Expired bans are skipped.")
            .error(409, ChangeConfirmation.REQUIRED + "; or a node cannot apply it, so it was reverted")
            .error(412, Confirmation.OUTDATED)
            .build(StateImportRequest.class, StateImported.class);

    private ExportApi() {}

    /** The response of {@link #EXPORT}. */
    public record ExportedState(
            Map<String, String> settings,

            @Doc("the stored users in the format of a password file")
            String passwordFile,

            @Doc("the users that have rules or roles, or are hidden")
            List<ExportedUser> users,

            @Doc("the ACL rules of each role, in the syntax of access.rules")
            Map<String, List<String>> roles,

            List<Ban> bans,
            List<ExportedToken> tokens,

            @Doc("the value of after for the next page; absent on the last one") @OmitIfNull @Nullable
            String next) {}

    /** The request of {@link #EXPORT}. */
    public record ExportQuery(
            @Doc(
                    "the maximum number of users per page; required if there are more than 250,000, or too many for the heap")
            @Range(min = 1, max = UsersApi.USERS_PER_RESPONSE_MAX)
            @Nullable
            Integer limit,

            @Doc("next of the previous page") @Nullable String after) {}

    /** An element of {@link ExportedState#users}. */
    public record ExportedUser(
            String name,
            boolean deleted,

            @Doc("true for a user that was deleted and created again; listeners' own password files ignore it")
            @OmitIfNull
            @Nullable
            Boolean recreated,

            @Doc("true for a user that authenticates without a password, such as by certificate or JWT")
            @OmitIfNull
            @Nullable
            Boolean noPassword,

            List<String> roles,
            @Doc("ACL rules in the syntax of access.rules") List<String> rules,
            @OmitIfNull @Nullable Map<String, String> attributes) {}

    /** An element of {@link ExportedState#tokens}. */
    public record ExportedToken(
            @JsonUnwrapped Token token,

            @Doc("the hexadecimal SHA-256 digest of the secret")
            String sha256) {}

    /** The request of {@link #IMPORT}. */
    public record StateImportRequest(
            @JsonUnwrapped ChangeConfirmation confirmation,
            @Body ImportRequest document) {}

    /** The value of {@link StateImportRequest#document}. */
    public record ImportRequest(
            @Default("{}") Map<String, String> settings,

            @Doc("the stored users in the format of a password file") @Default("")
            String passwordFile,

            @Doc("the users that have rules or roles, or are hidden") @Default("[]")
            List<ImportedUser> users,

            @Doc("the ACL rules of each role, in the syntax of access.rules") @Default("{}")
            Map<String, List<String>> roles,

            @Default("[]") List<ImportedBan> bans,
            @Default("[]") List<ImportedToken> tokens) {}

    /** An element of {@link ImportRequest#users}. */
    public record ImportedUser(
            String name,
            @Default("false") boolean deleted,

            @Doc("true for a user that was deleted and created again; listeners' own password files ignore it")
            @Default("false")
            boolean recreated,

            @Doc("true for a user that authenticates without a password, such as by certificate or JWT")
            @Default("false")
            boolean noPassword,

            @Default("[]") List<String> roles,

            @Doc("ACL rules in the syntax of access.rules") @Default("[]")
            List<String> rules,

            @Default("{}") Map<String, String> attributes) {}

    /** An element of {@link ImportRequest#bans}. */
    public record ImportedBan(
            @OneOf({"client", "user", "address", "certificate"})
            String type,

            @Doc("the client id, user name, address or network")
            String value,

            @Default("") String reason,
            @Doc("who has added it") @OmitIfNull @Nullable String by,

            @Doc("ignored; the ban gets the time of the import") @OmitIfNull @Nullable
            Instant at,

            @Doc("null for a permanent ban") @Default("null") @Nullable
            Instant until) {}

    /** An element of {@link ImportRequest#tokens}. */
    public record ImportedToken(
            String name,

            @OneOf({"read", "operate", "monitor", "support", "publish"}) @Default("read")
            String role,

            @Default("[]") List<String> topics,
            @OmitIfNull @Nullable Instant createdAt,
            @OmitIfNull @Nullable Instant expiresAt,

            @Doc("the hexadecimal SHA-256 digest of the secret")
            String sha256) {}

    /** The response of {@link #IMPORT}. */
    public record StateImported(
            @Doc("the number of imported entries of each kind")
            ImportCounts imported,

            @Doc("the stored settings that have no effect, because their bridge or sink is not configured")
            @OmitIfNull
            @Nullable
            List<String> ignored,

            @JsonUnwrapped ChangeStatus status) {}

    /** The value of {@link StateImported#imported}. */
    public record ImportCounts(long settings, long roles, long users, long bans, long tokens) {}
}
