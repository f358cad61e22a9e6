package io.covey.management;

import io.covey.admin.Users;
import io.covey.auth.AuthenticatorChain;
import io.covey.auth.PasswordFile;
import io.covey.rpc.ClusterRpc;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The routes for MQTT users and their roles. */
public final class UserRoutes implements Routes {
    static final String IMPORT = "/api/v1/users/import";

    /** The body limit of an import: the longest string that the JSON parser accepts, and about 150,000 users. */
    static final int IMPORT_BYTES_MAX = 19 << 20;

    private static final String USER = "user";
    private static final String RULES = "rules";
    private static final String ROLES = "roles";
    private static final String PASSWORD = "password";
    private static final String IN_FILE = "inFile";
    private static final String HAS_USER = "has-user";
    private static final int LISTED_MAX = 1_000_000;

    private final AdminRequests requests;
    private final ClusterRpc clusterRpc;
    private final AuthenticatorChain chain;
    private final Users users;

    public UserRoutes(AdminRequests requests, ClusterRpc clusterRpc, AuthenticatorChain chain) {
        this.requests = requests;
        this.clusterRpc = clusterRpc;
        this.chain = chain;
        this.users = requests.state.users();
        clusterRpc.on(
                HAS_USER,
                (request, reply) -> reply.accept(
                        new JsonObject().put(IN_FILE, chain.passwordFile().has(request.getString(USER)))));
    }

    @Override
    public void mount(Router router) {
        router.get("/api/v1/users").handler(this::list);
        router.post(IMPORT).handler(this::importAll);
        router.put("/api/v1/users/:user").handler(this::put);
        router.delete("/api/v1/users/:user").handler(this::delete);
        router.delete("/api/v1/users/:user/override").handler(this::reset);
        router.get("/api/v1/roles").handler(context -> requests.read(context, this::roles));
        router.put("/api/v1/roles/:role").handler(this::putRole);
        router.delete("/api/v1/roles/:role").handler(this::deleteRole);
    }

    private void list(RoutingContext context) {
        Parameters parameters = Parameters.of(context);
        String contains = Objects.requireNonNullElse(parameters.text("contains"), "");
        String after = Objects.requireNonNullElse(parameters.text("after"), "");
        int max = (int) parameters.number("limit", LISTED_MAX, 1, LISTED_MAX);
        requests.read(context, () -> {
            PasswordFile file = chain.passwordFile();
            List<String> matching = users.names(file).stream()
                    .filter(name -> name.contains(contains))
                    .toList();
            List<String> rest =
                    matching.stream().filter(name -> name.compareTo(after) > 0).toList();
            List<Users.Entry> page = rest.stream()
                    .limit(max)
                    .map(name -> users.describe(name, file))
                    .toList();
            return new JsonObject()
                    .put(
                            "users",
                            new JsonArray(page.stream()
                                    .filter(user -> !user.isDeleted())
                                    .map(Users.Entry::name)
                                    .toList()))
                    .put(
                            "entries",
                            new JsonArray(page.stream().map(UserRoutes::json).toList()))
                    .put("total", matching.size())
                    .put("next", rest.size() > max ? rest.get(max - 1) : null)
                    .put("anonymousAllowed", chain.allowsAnonymous());
        });
    }

    private static JsonObject json(Users.Entry user) {
        return new JsonObject()
                .put("name", user.name())
                .put("source", user.isStored() ? "cluster" : "file")
                .put(IN_FILE, user.isInFile())
                .put("deleted", user.isDeleted())
                .put(ROLES, new JsonArray(user.roles()))
                .put(RULES, new JsonArray(user.rules()));
    }

    private void put(RoutingContext context) {
        String name = AdminRequests.pathParameter(context, USER);
        JsonObject body = AdminRequests.body(context);
        List<String> rules = AdminRequests.texts(body, RULES);
        List<String> roles = AdminRequests.texts(body, ROLES);
        String password = body.getValue(PASSWORD) == null ? null : MessageJson.text(body, PASSWORD, "");
        if (rules == null && roles == null && !requests.state.isSupported()) {
            context.next();
            return;
        }
        if (password == null ? rules == null && roles == null : password.isEmpty()) {
            throw new ApiException("the body must be a JSON object with the password, such as {\"password\": \"...\"}");
        }
        requests.change(context, notes -> {
            Users.Entry before = users.describe(name, chain.passwordFile());
            users.put(name, password == null ? null : Users.hash(name, password), rules, roles, chain.passwordFile());
            if (password != null) {
                notes.addValue(PASSWORD, exists(before) ? "****" : null, "****");
            }
            audit(notes, RULES, before.rules(), rules);
            audit(notes, ROLES, before.roles(), roles);
            return new JsonObject().put("anonymousAllowed", chain.allowsAnonymous());
        });
    }

    private static boolean exists(Users.Entry user) {
        return !user.isDeleted() && (user.isStored() || user.isInFile());
    }

    private static void audit(
            AuditNotes notes, String name, @Nullable List<String> before, @Nullable List<String> after) {
        if (after != null && !after.equals(before)) {
            notes.addValue(name, before == null ? null : String.join("; ", before), String.join("; ", after));
        }
    }

    private void delete(RoutingContext context) {
        if (!requests.state.isSupported()) {
            context.next();
            return;
        }
        String name = AdminRequests.pathParameter(context, USER);
        clusterRpc.ask(HAS_USER, new JsonObject().put(USER, name), answers -> {
            boolean isInAFile = answers.all().stream().anyMatch(reply -> reply.getBoolean(IN_FILE));
            try {
                requests.change(context, notes -> {
                    Users.Entry before = users.describe(name, chain.passwordFile());
                    if (!isInAFile && !before.isInFile() && !before.isStored()) {
                        throw new ApiException(AdminRequests.CONFLICT, "there is no user '" + name + "'");
                    }
                    users.delete(name, isInAFile || before.isInFile());
                    audit(notes, RULES, before.rules(), List.of());
                    audit(notes, ROLES, before.roles(), List.of());
                    return new JsonObject();
                });
            } catch (ApiException olderReleaseJoined) {
                context.fail(olderReleaseJoined);
            }
        });
    }

    private void reset(RoutingContext context) {
        String name = AdminRequests.pathParameter(context, USER);
        requests.change(context, notes -> {
            Users.Entry before = users.describe(name, chain.passwordFile());
            if (!before.isStored()) {
                throw new ApiException(
                        AdminRequests.NOT_FOUND, "the cluster stores nothing about the user '" + name + "'");
            }
            users.delete(name, false);
            notes.addValue("source", "cluster", before.isInFile() ? "file" : null);
            return new JsonObject();
        });
    }

    private void importAll(RoutingContext context) {
        String passwordFile = MessageJson.text(AdminRequests.body(context), "passwordFile", "");
        if (passwordFile.isBlank()) {
            throw new ApiException("passwordFile must have one line user:hash per user");
        }
        requests.change(context, notes -> {
            int count = users.importAll(passwordFile);
            notes.setWhat("imports " + count + " users");
            return new JsonObject().put("imported", count);
        });
    }

    private JsonObject roles() {
        JsonArray all = new JsonArray();
        users.roles()
                .forEach((name, rules) ->
                        all.add(new JsonObject().put("name", name).put(RULES, new JsonArray(rules))));
        return new JsonObject().put(ROLES, all);
    }

    private void putRole(RoutingContext context) {
        String name = AdminRequests.pathParameter(context, "role");
        List<String> rules = AdminRequests.texts(AdminRequests.body(context), RULES);
        if (rules == null) {
            throw new ApiException(
                    "the body must have the rules, such as {\"rules\": [\"allow publish meters/%u/#\"]}");
        }
        requests.change(context, notes -> {
            List<String> before = users.roles().get(name);
            users.putRole(name, rules);
            audit(notes, RULES, before, rules);
            return new JsonObject();
        });
    }

    private void deleteRole(RoutingContext context) {
        String name = AdminRequests.pathParameter(context, "role");
        requests.change(context, notes -> {
            List<String> before = users.roles().get(name);
            if (before == null) {
                throw new ApiException(AdminRequests.NOT_FOUND, "there is no role '" + name + "'");
            }
            users.deleteRole(name);
            notes.addValue(RULES, String.join("; ", before), null);
            return new JsonObject();
        });
    }
}
