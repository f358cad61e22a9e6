package io.covey.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.binding.Body;
import io.covey.api.binding.Default;
import io.covey.api.binding.Doc;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.OmitIfNull;
import io.covey.api.binding.OneOf;
import io.covey.api.binding.Range;
import io.covey.api.confirm.ChangeConfirmation;
import io.covey.api.confirm.Confirmation;
import io.covey.api.confirm.Effect;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The routes for MQTT users and their roles. */
public final class UsersApi {
    /** The maximum number of stored users in a response. */
    public static final int USERS_PER_RESPONSE_MAX = 250_000;

    public static final Endpoint<UserQuery, UserList> LIST = Endpoint.get("/api/v1/users")
            .id("getUsers")
            .summary("List the MQTT users of the cluster and of the password file")
            .build(UserQuery.class, UserList.class);

    public static final Endpoint<UserPath, User> SHOW = Endpoint.get("/api/v1/users/{user}")
            .id("getUsersUser")
            .summary("Get a user and its ETag")
            .returnsEntityTag()
            .error(404, "There is no such user")
            .build(UserPath.class, User.class);

    public static final Endpoint<UserUpdate, UserSaved> SAVE = Endpoint.put("/api/v1/users/{user}")
            .id("putUsersUser")
            .summary("Create a user, or change its password, rules, roles or attributes")
            .description(
                    "Omitted fields keep their values. With the header If-None-Match: *, an existing user is not changed. Connected clients get the new rules, and are disconnected only if they may no longer connect.")
            .error(412, ChangeConfirmation.OUTDATED + ", or the user exists despite If-None-Match")
            .build(UserUpdate.class, UserSaved.class);

    public static final Endpoint<UserDeletion, UserDeleted> DELETE = Endpoint.delete("/api/v1/users/{user}")
            .id("deleteUsersUser")
            .summary("Delete a user with its sessions, delayed messages and denied messages")
            .description("A user of a password file is hidden. After status 503, repeat the request.")
            .error(409, "There is no such user")
            .error(412, "If-Match does not have the current version, or the dry run is outdated")
            .build(UserDeletion.class, UserDeleted.class);

    public static final Endpoint<UserPath, ChangeStatus> RESET = Endpoint.delete("/api/v1/users/{user}/override")
            .id("deleteUsersUserOverride")
            .summary("Discard what the cluster stores about a user, so that the password file applies")
            .error(404, "The cluster stores nothing about the user")
            .error(412, "If-Match does not have the current version")
            .build(UserPath.class, ChangeStatus.class);

    public static final Endpoint<UserImportRequest, UsersImported> IMPORT = Endpoint.post("/api/v1/users/import")
            .id("postUsersImport")
            .summary("Import the users of a password, CSV, JSON or YAML file")
            .description("The body may have 19 MiB. If a line is invalid, no user is imported. Clients of unchanged"
                    + " users stay connected.")
            .error(412, Confirmation.OUTDATED)
            .build(UserImportRequest.class, UsersImported.class);

    public static final Endpoint<Void, RoleList> LIST_ROLES = Endpoint.get("/api/v1/roles")
            .id("getRoles")
            .summary("List the roles")
            .build(Void.class, RoleList.class);

    public static final Endpoint<RolePath, Role> SHOW_ROLE = Endpoint.get("/api/v1/roles/{role}")
            .id("getRolesRole")
            .summary("Get a role and its ETag")
            .returnsEntityTag()
            .error(404, "There is no such role")
            .build(RolePath.class, Role.class);

    public static final Endpoint<RoleUpdate, ChangeStatus> SAVE_ROLE = Endpoint.put("/api/v1/roles/{role}")
            .id("putRolesRole")
            .summary("Create a role or replace its rules")
            .description("With the header If-None-Match: *, an existing role is not replaced.")
            .error(412, ChangeConfirmation.OUTDATED + ", or the role exists despite If-None-Match")
            .build(RoleUpdate.class, ChangeStatus.class);

    public static final Endpoint<RolePath, ChangeStatus> DELETE_ROLE = Endpoint.delete("/api/v1/roles/{role}")
            .id("deleteRolesRole")
            .summary("Delete a role that no user has")
            .error(404, "There is no such role")
            .error(412, "If-Match does not have the current version")
            .build(RolePath.class, ChangeStatus.class);

    public static final Endpoint<Void, AuthenticationChains> AUTHENTICATION = Endpoint.get("/api/v1/authentication")
            .id("getAuthentication")
            .summary("List the authentication methods of this node's listeners")
            .build(Void.class, AuthenticationChains.class);

    private UsersApi() {}

    /** The request of {@link #LIST}. */
    public record UserQuery(
            @Doc("a part of the name") @Nullable String contains,

            @Doc("the maximum number of results; a response has up to 250,000 stored users, and fewer on a small heap")
            @Range(min = 1, max = 1_000_000)
            @Nullable
            Integer limit,

            @Doc("the last name of the previous page") @Nullable
            String after,

            @Doc("a role that the users have") @Nullable String role) {}

    /** The response of {@link #LIST}. */
    public record UserList(
            @Doc("the names of the users who can authenticate")
            List<String> users,

            List<User> entries,
            @Doc("the number of matching entries") long total,

            @Doc("the value of after for the next page") @Nullable
            String next,

            @Doc("whether clients can connect without credentials")
            boolean anonymousAllowed,

            @Doc(
                    "whether every listener refuses a user without a role or rules, unless its authentication supplies rules")
            boolean refusesWithoutRules) {}

    /** An element of {@link UserList#entries}. */
    public record User(
            String name,

            @Doc("cluster if a stored record takes precedence over the password file") @OneOf({"cluster", "file"})
            String source,

            @Doc("whether a password file of this node has the user")
            boolean inFile,

            @Doc("whether the user is deleted, and cannot authenticate by any method")
            boolean deleted,

            @Doc("true if the data of a deleted user may still exist, so that the deletion must be repeated")
            @OmitIfNull
            @Nullable
            Boolean deletionIncomplete,

            List<String> roles,
            @Doc("ACL rules in the syntax of access.rules") List<String> rules,

            @Doc("true for a user that authenticates without a password, such as by certificate or JWT")
            boolean noPassword,

            @Doc("values for ACL placeholders and the column client_attrs of rules, with secrets masked")
            Map<String, String> attributes,

            @Doc("the ETag without its quotes, for If-Match")
            String version) {}

    /** The request of {@link #SHOW} and {@link #RESET}. */
    public record UserPath(String user) {}

    /** The request of {@link #DELETE}. */
    public record UserDeletion(
            String user,
            @JsonUnwrapped Confirmation confirmation,

            @Doc(Confirmation.WITH_NEW_MESSAGES) @Default("false")
            boolean withNewMessages) {}

    /** The response of {@link #DELETE}. */
    public record UserDeleted(
            @Doc("in a dry run, the client ids of up to 20 of the user's sessions") @OmitIfNull @Nullable
            List<String> sessions,

            @OmitIfNull @Nullable Effect effect,
            @JsonUnwrapped ChangeStatus status) {}

    /** The request of {@link #SAVE}. */
    public record UserUpdate(
            String user,
            @Body UserFields fields,
            @JsonUnwrapped ChangeConfirmation confirmation) {}

    /** The fields of a user to change. An absent field keeps its value. */
    public record UserFields(
            @Doc("required for a new user, unless noPassword is true") @OmitIfNull @Nullable
            String password,

            @Doc("ACL rules in the syntax of access.rules") @OmitIfNull @Nullable
            List<String> rules,

            @OmitIfNull @Nullable List<String> roles,

            @Doc("true for a user that authenticates without a password, such as by certificate or JWT")
            @OmitIfNull
            @Nullable
            Boolean noPassword,

            @Doc("replaces all attributes of the user; a masked value that is sent back keeps its secret")
            @OmitIfNull
            @Nullable
            Map<String, String> attributes) {}

    /** The response of {@link #SAVE}. */
    public record UserSaved(
            @Doc("whether clients can connect without credentials")
            boolean anonymousAllowed,

            @JsonUnwrapped ChangeStatus status) {}

    /** The request of {@link #IMPORT}. */
    public record UserImportRequest(
            @JsonUnwrapped Confirmation confirmation,

            @Doc("if true, delete the stored users that the file lacks, and the roles if it defines roles")
            @Default("false")
            boolean prune,

            @Doc(Confirmation.WITH_NEW_MESSAGES) @Default("false")
            boolean withNewMessages,

            @Body UserImport file) {}

    /** The value of {@link UserImportRequest#file}. */
    public record UserImport(
            @Doc(
                    "the text of the file: one line user:hash per user, or CSV or JSON with the fields user_id, password or"
                            + " password_hash and salt, is_superuser, roles, rules and attributes, or YAML"
                            + " with the sections users and roles")
            String passwordFile,

            @Doc("how password_hash was made; by default, the form of the hash decides")
            @OneOf({"auto", "plain", "pbkdf2-sha1", "pbkdf2-sha256", "pbkdf2-sha512"})
            @OmitIfNull
            @Nullable
            String hashAlgorithm,

            @Doc("the iteration count of PBKDF2; 4096 by default")
            @Range(min = 1, max = 1_000_000)
            @OmitIfNull
            @Nullable
            Integer iterations) {}

    /** The response of {@link #IMPORT}. */
    public record UsersImported(
            @Doc("the number of users in the file") long imported,
            ImportTally users,
            ImportTally roles,

            @Doc("the first 1,000 users and roles that differ")
            List<ImportChange> changes,

            boolean dryRun,
            @OmitIfNull @Nullable Effect effect,
            @JsonUnwrapped ChangeStatus status) {}

    /** How many users or roles an import has affected. */
    public record ImportTally(long created, long changed, long unchanged, long deleted) {}

    /** An element of {@link UsersImported#changes}. */
    public record ImportChange(
            @OneOf({"user", "role"}) String kind,
            String name,
            @OneOf({"created", "changed", "deleted"}) String change,

            @Doc("what has changed: password, roles, rules or attributes")
            List<String> fields) {}

    /** The response of {@link #AUTHENTICATION}. */
    public record AuthenticationChains(
            List<ListenerChain> listeners,

            @Doc("the methods that are not asked about a user who has a stored password")
            List<String> shadowed) {}

    /** An element of {@link AuthenticationChains#listeners}. */
    public record ListenerChain(
            String listener,

            @Doc("the authentication methods in order; the first that knows a client decides")
            List<String> methods,

            @Doc("whether clients can connect without credentials")
            boolean anonymousAllowed,

            @Doc("whether authentication accepts such clients, but they are refused because no ACL rule applies")
            boolean anonymousLacksRules) {}

    /** The response of {@link #LIST_ROLES}. */
    public record RoleList(List<Role> roles) {}

    /** An element of {@link RoleList#roles}. */
    public record Role(
            String name,
            @Doc("ACL rules in the syntax of access.rules") List<String> rules,

            @Doc("the ETag without its quotes, for If-Match")
            String version) {}

    /** The request of {@link #DELETE_ROLE}. */
    public record RolePath(String role) {}

    /** The request of {@link #SAVE_ROLE}. */
    public record RoleUpdate(
            String role,
            @Body RoleFields fields,
            @JsonUnwrapped ChangeConfirmation confirmation) {}

    /** The value of {@link RoleUpdate#fields}. */
    public record RoleFields(
            @Doc("ACL rules in the syntax of access.rules") List<String> rules) {}
}
