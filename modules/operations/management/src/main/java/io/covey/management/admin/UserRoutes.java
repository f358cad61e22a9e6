package io.covey.management.admin;

import io.covey.admin.Users;
import io.covey.api.ChangeStatus;
import io.covey.api.ConfigurationApi.ProposedChange;
import io.covey.api.ConfigurationApi.ProposedRole;
import io.covey.api.ConfigurationApi.ProposedUser;
import io.covey.api.UsersApi;
import io.covey.api.UsersApi.AuthenticationChains;
import io.covey.api.UsersApi.ListenerChain;
import io.covey.api.UsersApi.Role;
import io.covey.api.UsersApi.RoleList;
import io.covey.api.UsersApi.RolePath;
import io.covey.api.UsersApi.RoleUpdate;
import io.covey.api.UsersApi.User;
import io.covey.api.UsersApi.UserDeleted;
import io.covey.api.UsersApi.UserDeletion;
import io.covey.api.UsersApi.UserFields;
import io.covey.api.UsersApi.UserList;
import io.covey.api.UsersApi.UserPath;
import io.covey.api.UsersApi.UserQuery;
import io.covey.api.UsersApi.UserSaved;
import io.covey.api.UsersApi.UserUpdate;
import io.covey.api.confirm.Effect;
import io.covey.auth.AuthenticatorChain;
import io.covey.config.Configuration;
import io.covey.management.audit.AuditNotes;
import io.covey.management.confirm.Counts;
import io.covey.management.confirm.Removal;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.redaction.SecretAttributes;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.RpcMethod;
import io.vertx.core.Future;
import io.vertx.ext.web.Router;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The routes for MQTT users and their roles. */
public final class UserRoutes implements Routes {

    /** The body limit of an import: the longest string that the JSON parser accepts, and about 150,000 users. */
    public static final int IMPORT_BYTES_MAX = 19 << 20;

    private static final String RULES = "rules";
    private static final String ROLES = "roles";
    private static final String PASSWORD = "password";
    private static final RpcMethod<UserLookup, UserFound> HAS_USER =
            new RpcMethod<>("has-user", UserLookup.class, UserFound.class);

    private final AdminRequests requests;
    private final ClusterRpc clusterRpc;
    private final AuthenticatorChain chain;
    private final Users users;
    private final AccessScope scope;
    private final UserDeletions deletions;
    private final ChangeGuard guard;

    private record UserLookup(String user) {}

    private record UserFound(boolean inFile) {}

    public UserRoutes(
            AdminRequests requests,
            ClusterRpc clusterRpc,
            AuthenticatorChain chain,
            UserDeletions deletions,
            ChangeGuard guard) {
        this.guard = guard;
        this.deletions = deletions;
        this.requests = requests;
        this.clusterRpc = clusterRpc;
        this.chain = chain;
        this.users = requests.state.users();
        this.scope = new AccessScope(chain, users);
        clusterRpc.on(HAS_USER, (request, reply) -> reply.accept(new UserFound(scope.isInFile(request.user()))));
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router)
                .on(UsersApi.LIST, this::list)
                .on(UsersApi.IMPORT, new UserImports(requests, scope, deletions)::handle)
                .on(UsersApi.AUTHENTICATION, reply -> reply.send(chains()))
                .on(UsersApi.SHOW, this::show)
                .on(UsersApi.SAVE, this::put)
                .on(UsersApi.DELETE, this::delete)
                .on(UsersApi.RESET, this::reset)
                .on(UsersApi.LIST_ROLES, reply -> requests.read(reply, this::roles))
                .on(UsersApi.SHOW_ROLE, this::showRole)
                .on(UsersApi.SAVE_ROLE, this::putRole)
                .on(UsersApi.DELETE_ROLE, this::deleteRole);
    }

    private AuthenticationChains chains() {
        return new AuthenticationChains(
                chain.configuration().listeners().stream()
                        .map(Configuration.Listener::name)
                        .map(name -> new ListenerChain(
                                name,
                                chain.methods(name),
                                chain.admitsAnonymous(name),
                                chain.allowsAnonymous(name) && chain.refusesWithoutRules(name, "")))
                        .toList(),
                chain.methodsAfterStoredUsers());
    }

    private void list(UserQuery query, Reply<UserList> reply) {
        BooleanSupplier isAbandoned = reply.context().response()::closed;
        requests.await(
                reply.context(),
                requests.state.run(() -> query).thenApplyAsync(synced -> page(query, isAbandoned), requests.lister),
                reply::send);
    }

    /** Reads only one page, unless it must count the users that match a search. */
    private UserList page(UserQuery query, BooleanSupplier isAbandoned) {
        String contains = Objects.requireNonNullElse(query.contains(), "");
        String after = Objects.requireNonNullElse(query.after(), "");
        NavigableSet<String> inFiles = users.notStored(scope.files()
                .flatMap(file -> file.names().stream())
                .filter(name -> name.contains(contains))
                .toList());
        int max = Math.min(
                Objects.requireNonNullElse(query.limit(), Integer.MAX_VALUE),
                UsersApi.USERS_PER_RESPONSE_MAX + inFiles.size());
        UserPageLimit budget = new UserPageLimit();
        List<User> page = new ArrayList<>();
        long matching = 0;
        String next = null;
        boolean searches = !contains.isEmpty() || query.role() != null;
        Iterator<Users.Stored> all = users.scan(searches ? "" : after, inFiles);
        while (all.hasNext() && (next == null || searches) && !isAbandoned.getAsBoolean()) {
            Users.Stored user = all.next();
            if (user.name().contains(contains) && (query.role() == null || user.hasRole(query.role()))) {
                matching++;
                if (page.size() == max || budget.isSpent()) {
                    next = page.get(page.size() - 1).name();
                } else if (user.name().compareTo(after) > 0) {
                    Users.Entry entry = user.describe(scope.fileOf(user.name()));
                    budget.add(entry);
                    page.add(view(entry));
                }
            }
        }
        return new UserList(
                page.stream().filter(user -> !user.deleted()).map(User::name).toList(),
                page,
                searches ? matching : users.count() + inFiles.size(),
                next,
                chain.admitsAnonymous(),
                chain.refusesUsersWithoutRules());
    }

    private User view(Users.Entry user) {
        return new User(
                user.name(),
                user.isStored() ? "cluster" : "file",
                user.isInFile(),
                user.isDeleted(),
                user.isBeingDeleted() ? true : null,
                user.roles(),
                user.rules(),
                user.exists() && !user.hasPassword() && !user.isInFile(),
                SecretAttributes.masked(user.attributes()),
                EntityTags.ofUser(user));
    }

    private Users.Entry describe(String name) {
        return users.describe(name, scope.fileOf(name));
    }

    /** Describes a user that a request is about to change. */
    private Users.Entry describe(String name, EntityTags.IfMatch condition) {
        Users.Entry user = describe(name);
        condition.require(
                user.isStored() || user.isInFile() ? EntityTags.ofUser(user) : null, "the user '" + name + "'");
        return user;
    }

    private void show(UserPath path, Reply<User> reply) {
        requests.run(
                reply.context(),
                () -> {
                    Users.Entry user = describe(path.user());
                    if (!user.isStored() && !user.isInFile()) {
                        throw new ApiException(AdminRequests.NOT_FOUND, "there is no user '" + path.user() + "'");
                    }
                    return view(user);
                },
                user -> {
                    EntityTags.send(reply.context(), user.version());
                    reply.send(user);
                });
    }

    private void put(UserUpdate request, Reply<UserSaved> reply) {
        UserFields fields = request.fields();
        String password = fields.password();
        if (Boolean.TRUE.equals(fields.noPassword())) {
            if (password != null) {
                throw new ApiException("password and noPassword cannot be combined");
            }
        } else if (password == null
                ? fields.rules() == null && fields.roles() == null && fields.attributes() == null
                : password.isEmpty()) {
            throw new ApiException("the body must be a JSON object with the password, such as {\"password\": \"...\"}");
        }
        EntityTags.IfMatch condition = EntityTags.ifMatch(reply.context());
        boolean createsOnly = EntityTags.createsOnly(reply.context());
        Function<AuditNotes, Boolean> change = notes -> {
            Users.Entry before = describe(request.user(), condition);
            EntityTags.requireAbsent(createsOnly && before.exists(), "the user '" + request.user() + "'");
            save(before, fields, notes);
            return chain.admitsAnonymous();
        };
        ProposedUser proposed = new ProposedUser(request.user(), fields.rules(), fields.roles(), fields.attributes());
        guard.check(ProposedChange.of(proposed), false, request.confirmation())
                .onComplete(_ -> requests.change(reply, change, UserSaved::new), reply::fail);
    }

    private void save(Users.Entry before, UserFields fields, AuditNotes notes) {
        String name = before.name();
        String hash = fields.password() == null ? null : Users.hash(name, fields.password());
        Users.Profile profile = new Users.Profile(fields.rules(), fields.roles(), fields.attributes());
        notes.warn(
                Boolean.TRUE.equals(fields.noPassword())
                        ? users.putWithoutPassword(name, profile, scope.fileOf(name))
                        : users.put(name, hash, profile, scope.fileOf(name)));
        Users.Entry after = describe(name);
        if (hash != null || before.hasPassword() != after.hasPassword()) {
            boolean hadPassword = before.exists() && (before.hasPassword() || before.isInFile());
            notes.addValue(PASSWORD, hadPassword ? "****" : null, hash == null ? null : "****");
            notes.warn(scope.ofPasswords(List.of(name)));
            notes.warn(scope.ofFirstPasswords(hash != null && !before.hasPassword() ? List.of(name) : List.of()));
        }
        if (!after.rules().equals(before.rules()) || !after.roles().equals(before.roles())) {
            notes.warn(scope.ofUserRules());
        }
        notes.warn(scope.ofMissingRules(List.of(after)));
        notes.addList(RULES, before.rules(), after.rules());
        notes.addList(ROLES, before.roles(), after.roles());
        notes.addList("attributes", pairs(before), pairs(after));
        after.attributes().forEach((attribute, value) -> {
            String old = before.attributes().getOrDefault(attribute, value);
            String shown = SecretAttributes.masked(attribute, value);
            if (!old.equals(value) && SecretAttributes.masked(attribute, old).equals(shown)) {
                notes.addValue("attribute " + attribute, shown, shown);
            }
        });
    }

    private static List<String> pairs(Users.Entry user) {
        return SecretAttributes.masked(user.attributes()).entrySet().stream()
                .map(Object::toString)
                .toList();
    }

    private void delete(UserDeletion request, Reply<UserDeleted> reply) {
        String name = request.user();
        EntityTags.IfMatch condition = EntityTags.ifMatch(reply.context());
        Removal removal = new Removal(
                reply,
                request.confirmation(),
                List.of("user", name),
                "deletes the user " + name,
                System.currentTimeMillis(),
                Effect.USERS);
        removal.allowNewMessages(request.withNewMessages());
        clusterRpc.ask(HAS_USER, new UserLookup(name), answers -> {
            boolean isInAFile = answers.all().stream().anyMatch(UserFound::inFile);
            requests.run(reply.context(), () -> describe(name, condition), user -> {
                boolean isKnown = isInAFile || user.isInFile() || user.isStored();
                List<String> sessions = new ArrayList<>();
                List<String> warnings = new ArrayList<>(scope.ofDeletion(user));
                if (removal.isDryRun() || removal.isConfirmed()) {
                    removal.keepAlive();
                }
                requireKnown(name, isKnown)
                        .compose(known -> removal.survey(counts -> {
                            counts.add(Effect.USERS, 1);
                            return deletions
                                    .count(List.of(name), counts, warnings::add)
                                    .onSuccess(sessions::addAll);
                        }))
                        .onComplete(
                                covered -> {
                                    if (removal.isDryRun()) {
                                        warnings.addAll(deletions.warnings());
                                        reply.send(new UserDeleted(
                                                sessions, removal.finish(), ChangeStatus.ofDryRun(warnings)));
                                    } else {
                                        delete(name, isInAFile, condition, removal, reply);
                                    }
                                },
                                removal::fail);
            });
        });
    }

    /** A name that has data counts as a user, such as one that was removed from a password file. */
    private Future<?> requireKnown(String name, boolean isKnown) {
        Counts found = new Counts(List.of());
        return isKnown
                ? Future.succeededFuture()
                : deletions.count(List.of(name), found, _ -> {}).map(sessions -> {
                    if (found.toMap().values().stream().allMatch(count -> count == 0)) {
                        throw new ApiException(AdminRequests.CONFLICT, "there is no user '" + name + "'");
                    }
                    return sessions;
                });
    }

    private void delete(
            String name, boolean isInAFile, EntityTags.IfMatch condition, Removal removal, Reply<UserDeleted> reply) {
        requests.changeThen(
                reply,
                notes -> {
                    beginDeletion(describe(name, condition), isInAFile, notes);
                    return name;
                },
                (deleted, status) -> {
                    removal.counts().add(Effect.USERS, 1);
                    deletions
                            .complete(List.of(name), status, removal.counts())
                            .onComplete(
                                    done -> reply.send(new UserDeleted(null, removal.finish(), status)), removal::fail);
                });
    }

    private void beginDeletion(Users.Entry before, boolean isInAFile, AuditNotes notes) {
        users.delete(List.of(before.name()), deletions.policy(name -> isInAFile || before.isInFile()));
        notes.warn(scope.ofDeletion(before));
        notes.warn(deletions.warnings());
        notes.addList(RULES, before.rules(), List.of());
        notes.addList(ROLES, before.roles(), List.of());
    }

    private void reset(UserPath path, Reply<ChangeStatus> reply) {
        String name = path.user();
        EntityTags.IfMatch condition = EntityTags.ifMatch(reply.context());
        clusterRpc.ask(
                HAS_USER,
                new UserLookup(name),
                answers -> requests.changeThen(
                        reply,
                        notes -> reset(
                                describe(name, condition),
                                answers.all().stream().anyMatch(UserFound::inFile),
                                notes),
                        (deleted, status) -> deletions
                                .complete(deleted ? List.of(name) : List.of(), status, new Counts(List.of()))
                                .onComplete(done -> reply.send(status), reply::fail)));
    }

    /** Returns whether the reset deletes the user, because nothing else knows it. */
    private boolean reset(Users.Entry before, boolean isInAFile, AuditNotes notes) {
        String name = before.name();
        if (!before.isStored()) {
            throw new ApiException(AdminRequests.NOT_FOUND, "the cluster stores nothing about the user '" + name + "'");
        }
        notes.addValue("source", "cluster", before.isInFile() ? "file" : null);
        if (!before.isDeleted() && !before.isInFile() && !isInAFile && !scope.hasExternalUsers()) {
            beginDeletion(before, false, notes);
            return true;
        }
        notes.warn(users.reset(name));
        if (before.isInFile() && (before.isDeleted() || before.hasPassword())) {
            notes.warn(List.of("'" + name + "' can connect with the password in the password file again"));
        } else if (!before.isInFile() && scope.hasExternalUsers()) {
            notes.warn(List.of(
                    "'" + name + "' keeps its sessions, and can connect if another authentication method knows it"));
        }
        notes.addList(RULES, before.rules(), List.of());
        notes.addList(ROLES, before.roles(), List.of());
        return false;
    }

    private RoleList roles() {
        return new RoleList(users.roles().entrySet().stream()
                .map(role -> new Role(role.getKey(), role.getValue(), EntityTags.ofRole(role.getValue())))
                .toList());
    }

    private void showRole(RolePath path, Reply<Role> reply) {
        requests.run(
                reply.context(),
                () -> roles().roles().stream()
                        .filter(role -> role.name().equals(path.role()))
                        .findFirst()
                        .orElseThrow(() ->
                                new ApiException(AdminRequests.NOT_FOUND, "there is no role '" + path.role() + "'")),
                role -> {
                    EntityTags.send(reply.context(), role.version());
                    reply.send(role);
                });
    }

    /** Returns the rules of a role that a request is about to change, or null if there is no such role. */
    private @Nullable List<String> rulesOfRole(String name, EntityTags.IfMatch condition) {
        List<String> rules = users.roles().get(name);
        condition.require(rules == null ? null : EntityTags.ofRole(rules), "the role '" + name + "'");
        return rules;
    }

    private void putRole(RoleUpdate request, Reply<ChangeStatus> reply) {
        String name = request.role();
        EntityTags.IfMatch condition = EntityTags.ifMatch(reply.context());
        boolean createsOnly = EntityTags.createsOnly(reply.context());
        List<String> rules = request.fields().rules();
        Consumer<AuditNotes> change = notes -> {
            List<String> before = rulesOfRole(name, condition);
            EntityTags.requireAbsent(createsOnly && before != null, "the role '" + name + "'");
            notes.warn(users.putRole(name, rules));
            notes.warn(scope.ofUserRules());
            notes.addList(RULES, before, rules);
        };
        guard.check(ProposedChange.of(new ProposedRole(name, rules)), false, request.confirmation())
                .onComplete(_ -> requests.change(reply, change), reply::fail);
    }

    private void deleteRole(RolePath path, Reply<ChangeStatus> reply) {
        String name = path.role();
        EntityTags.IfMatch condition = EntityTags.ifMatch(reply.context());
        requests.change(reply, notes -> {
            List<String> before = rulesOfRole(name, condition);
            if (before == null) {
                throw new ApiException(AdminRequests.NOT_FOUND, "there is no role '" + name + "'");
            }
            users.deleteRole(name);
            notes.addList(RULES, before, null);
        });
    }
}
