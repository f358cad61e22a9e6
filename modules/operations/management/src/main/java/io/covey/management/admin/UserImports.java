package io.covey.management.admin;

import io.covey.admin.UserFile;
import io.covey.admin.UserImportPlan;
import io.covey.admin.UserImportPlan.Item;
import io.covey.admin.UserImportPlan.Outcome;
import io.covey.admin.Users;
import io.covey.api.ChangeStatus;
import io.covey.api.UsersApi.ImportChange;
import io.covey.api.UsersApi.ImportTally;
import io.covey.api.UsersApi.UserImport;
import io.covey.api.UsersApi.UserImportRequest;
import io.covey.api.UsersApi.UsersImported;
import io.covey.api.confirm.Effect;
import io.covey.auth.Tenancy;
import io.covey.auth.provider.AuthThreadPool;
import io.covey.config.TenantKeys;
import io.covey.management.audit.AuditNotes;
import io.covey.management.confirm.Counts;
import io.covey.management.confirm.Removal;
import io.covey.management.http.ApiException;
import io.covey.management.http.Reply;
import io.vertx.core.Future;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Imports a file of users and roles, and reports what differs from the stored ones. */
final class UserImports {
    /** An import must finish before the management port closes its idle connection. */
    private static final long HASHING_NANOS_MAX = TimeUnit.SECONDS.toNanos(45);

    private static final int EMQX_ITERATIONS = 4_096;
    private static final int AUDITED_NAMES_MAX = 100;
    private static final int LISTED_MAX = 1_000;

    private final AdminRequests requests;
    private final AccessScope scope;
    private final Users users;
    private final UserDeletions deletions;

    /** Hashes imported passwords, which would delay bans on the administration's thread. Its thread exits when idle. */
    private final Executor importer = new ThreadPoolExecutor(
            0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), AuthThreadPool.named("covey-import"));

    UserImports(AdminRequests requests, AccessScope scope, UserDeletions deletions) {
        this.deletions = deletions;
        this.requests = requests;
        this.scope = scope;
        this.users = requests.state.users();
    }

    void handle(UserImportRequest request, Reply<UsersImported> reply) {
        UserFile.Options options = options(request);
        if (!request.prune() && request.confirmation().confirm() != null) {
            throw new ApiException("confirm applies only with prune=true; nothing was changed");
        }
        // The file is no part of the selection, because the token is audited and would let its passwords be guessed.
        Removal removal = new Removal(
                reply,
                request.confirmation(),
                List.of("prune"),
                "imports users",
                System.currentTimeMillis(),
                Effect.USERS,
                Effect.ROLES);
        removal.allowNewMessages(request.withNewMessages());
        long deadline = System.nanoTime() + HASHING_NANOS_MAX;
        // The first task updates this node's cache, with whose hashes the passwords are compared.
        CompletableFuture<UserFile> parsed = requests.state
                .run(() -> request.file().passwordFile())
                .thenApplyAsync(
                        text -> users.readImport(text, options, () -> System.nanoTime() - deadline > 0), importer);
        requests.await(reply.context(), parsed, file -> {
            if (removal.isDryRun()) {
                preview(file, request.prune() ? removal : null, reply);
            } else {
                removal.survey(counts -> recount(file, counts, reply))
                        .onComplete(_ -> apply(file, request.prune(), removal, reply), reply::fail);
            }
        });
    }

    /** Counts what a confirmed import would delete now. Its failure ends the request. */
    private Future<?> recount(UserFile file, Counts counts, Reply<UsersImported> reply) {
        return Future.<UserImportPlan>future(
                        planned -> requests.run(reply.context(), () -> plan(file, new AuditNotes()), planned::complete))
                .compose(plan -> {
                    countDeletions(plan, counts);
                    return deletions.count(plan.users(Outcome.DELETED), counts, _ -> {});
                });
    }

    private void apply(UserFile file, boolean prunes, Removal removal, Reply<UsersImported> reply) {
        requests.changeThen(reply, notes -> store(file, removal, notes), (plan, status) -> {
            Counts counts = deletions(plan);
            deletions
                    .complete(plan.users(Outcome.DELETED), status, counts)
                    .onComplete(
                            done -> reply.send(response(
                                    file, plan, false, prunes ? new Effect(counts.toMap(), null, null) : null, status)),
                            reply::fail);
        });
    }

    private static UserFile.Options options(UserImportRequest request) {
        UserImport file = request.file();
        if (file.passwordFile().isBlank()) {
            throw new ApiException("passwordFile must have one line user:hash per user, CSV, JSON or YAML");
        }
        String algorithm = Objects.requireNonNullElse(file.hashAlgorithm(), "auto");
        if (file.iterations() != null && !algorithm.startsWith("pbkdf2")) {
            throw new ApiException("iterations must be omitted, unless the hash algorithm is PBKDF2");
        }
        return new UserFile.Options(
                algorithm,
                Objects.requireNonNullElse(file.iterations(), EMQX_ITERATIONS),
                request.prune(),
                request.confirmation().dryRun());
    }

    private void preview(UserFile file, @Nullable Removal pruning, Reply<UsersImported> reply) {
        AuditNotes notes = new AuditNotes();
        requests.run(reply.context(), () -> plan(file, notes), plan -> {
            if (pruning == null) {
                reply.send(response(file, plan, true, null, ChangeStatus.ofDryRun(notes.warnings())));
                return;
            }
            countDeletions(plan, pruning.counts());
            deletions
                    .count(plan.users(Outcome.DELETED), pruning.counts(), data -> notes.warn(List.of(data)))
                    .onComplete(
                            sessions -> reply.send(response(
                                    file, plan, true, pruning.finish(), ChangeStatus.ofDryRun(notes.warnings()))),
                            reply::fail);
        });
    }

    private static Counts deletions(UserImportPlan plan) {
        Counts counts = new Counts(List.of(Effect.USERS, Effect.ROLES));
        countDeletions(plan, counts);
        return counts;
    }

    private static void countDeletions(UserImportPlan plan, Counts counts) {
        plan.items().stream().filter(item -> item.outcome() == Outcome.DELETED).forEach(item -> {
            String kind = item.isRole() ? Effect.ROLES : Effect.USERS;
            counts.add(kind, 1);
            counts.bind(kind + "/" + item.name());
        });
    }

    private UserImportPlan plan(UserFile file, AuditNotes notes) {
        UserImportPlan plan = users.planImport(file, deletions.policy(scope::isInFile));
        notes.warn(file.warnings());
        if (file.hasNamespaces() && !Tenancy.readsImports(requests.started.get(TenantKeys.ATTRIBUTE))) {
            notes.warn(List.of("the namespaces of these users are not isolated; set tenancy.attribute=tns"));
        }
        notes.warn(scope.ofFirstPasswords(plan.firstPasswords()));
        List<String> deleted = plan.users(Outcome.DELETED);
        users.describeAll(deleted).forEach(user -> notes.warn(scope.ofDeletion(user)));
        notes.warn(deleted.isEmpty() ? List.of() : deletions.warnings());
        notes.warn(plan.widening());
        return plan;
    }

    private UserImportPlan store(UserFile file, Removal removal, AuditNotes notes) {
        UserImportPlan plan = plan(file, notes);
        removal.requireCovered(deletions(plan));
        plan.apply();
        List<String> written = Stream.concat(plan.users(Outcome.CREATED).stream(), plan.users(Outcome.CHANGED).stream())
                .toList();
        int count = file.names().size();
        notes.setWhat("imports " + count + (count == 1 ? " user" : " users")
                + (differences(plan).findAny().isEmpty() ? ", and changes nothing" : ""));
        audit(notes, "users", written);
        audit(notes, "deleted users", plan.users(Outcome.DELETED));
        audit(
                notes,
                "roles",
                differences(plan)
                        .filter(Item::isRole)
                        .map(role -> role.name() + " " + word(role.outcome()))
                        .toList());
        notes.warn(scope.ofImport(written));
        return plan;
    }

    private static void audit(AuditNotes notes, String name, List<String> names) {
        if (!names.isEmpty()) {
            notes.addValue(name, null, String.join("; ", names.subList(0, Math.min(names.size(), AUDITED_NAMES_MAX))));
        }
    }

    private static UsersImported response(
            UserFile file, UserImportPlan plan, boolean isDryRun, @Nullable Effect effect, ChangeStatus status) {
        List<ImportChange> changes = differences(plan)
                .limit(LISTED_MAX)
                .map(item -> new ImportChange(
                        item.isRole() ? "role" : "user", item.name(), word(item.outcome()), item.fields()))
                .toList();
        return new UsersImported(
                file.names().size(), tally(plan, false), tally(plan, true), changes, isDryRun, effect, status);
    }

    private static Stream<Item> differences(UserImportPlan plan) {
        return plan.items().stream().filter(item -> item.outcome() != Outcome.UNCHANGED);
    }

    private static ImportTally tally(UserImportPlan plan, boolean ofRoles) {
        return new ImportTally(
                count(plan, ofRoles, Outcome.CREATED),
                count(plan, ofRoles, Outcome.CHANGED),
                count(plan, ofRoles, Outcome.UNCHANGED),
                count(plan, ofRoles, Outcome.DELETED));
    }

    private static long count(UserImportPlan plan, boolean ofRoles, Outcome outcome) {
        return plan.items().stream()
                .filter(item -> item.isRole() == ofRoles && item.outcome() == outcome)
                .count();
    }

    private static String word(Outcome outcome) {
        return outcome.name().toLowerCase(Locale.ROOT);
    }
}
