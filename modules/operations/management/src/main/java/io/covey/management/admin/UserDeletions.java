package io.covey.management.admin;

import io.covey.admin.Administration;
import io.covey.admin.DeletionPolicy;
import io.covey.admin.Users;
import io.covey.api.ChangeStatus;
import io.covey.auth.AuthenticatorChain;
import io.covey.bucket.model.FormatVersion;
import io.covey.management.confirm.Counts;
import io.covey.management.http.ApiException;
import io.covey.management.query.RunningBroker;
import io.covey.protocol.topic.Namespace;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Gatherers;

/**
 * Deletes the data of deleted users. A deletion first stores a tombstone, which disconnects the user and discards its due
 * messages. It then runs each {@link UserDataStep} until nothing is left, and only then releases the name. After an
 * interruption, the user therefore stays harmless until the deletion is repeated. Confined to the management event loop,
 * except for {@link #policy}.
 */
public final class UserDeletions {
    /** Each slice of a scan carries the names, and each batch of them needs its own scan. */
    private static final int BATCH_USERS_MAX = 10_000;

    /** How long a step waits for data that is in use. A failed node's connections end within this time. */
    private static final long IN_USE_NANOS_MAX = TimeUnit.SECONDS.toNanos(25);

    private static final long RETRY_MILLIS_MIN = 20;
    private static final long RETRY_MILLIS_MAX = 1_000;

    private final AdminRequests requests;
    private final AuthenticatorChain chain;
    private final AccessScope scope;
    private final Users users;
    private final List<UserDataStep> steps;

    public UserDeletions(AdminRequests requests, AuthenticatorChain chain, List<UserDataStep> steps) {
        this.requests = requests;
        this.chain = chain;
        this.users = requests.state.users();
        this.scope = new AccessScope(chain, users);
        this.steps = steps;
    }

    private boolean deletesData() {
        return requests.state.formatVersion() >= FormatVersion.USER_DELETIONS;
    }

    /** Returns the policy for deletions that {@link #complete} follows. */
    DeletionPolicy policy(Predicate<String> isInFile) {
        return scope.deletionPolicy(isInFile, deletesData());
    }

    /** Returns the warnings of any deletion. */
    List<String> warnings() {
        return deletesData()
                ? List.of()
                : List.of("the sessions and delayed messages of deleted users are kept before format version "
                        + FormatVersion.USER_DELETIONS + "; repeat the deletion after the upgrade");
    }

    /**
     * Counts the data of users, and returns the client ids of some of their sessions.
     *
     * @param uncounted receives the descriptions of data that would also be deleted
     */
    Future<List<String>> count(List<String> names, Counts counts, Consumer<String> uncounted) {
        List<String> sessions = new ArrayList<>();
        Future<?> done = Future.succeededFuture();
        for (List<String> batch : deletesData() ? batches(names) : List.<List<String>>of()) {
            done = done.compose(previous -> onLoop(requests.state.run(() -> ownersOf(users.describeAll(batch)))))
                    .compose(owners -> {
                        Future<?> counted = Future.succeededFuture();
                        for (UserDataStep step : steps) {
                            counted = counted.compose(previous -> step.run(owners, false, counts))
                                    .onSuccess(pass -> {
                                        sessions.addAll(pass.sessions());
                                        pass.uncounted().forEach(uncounted);
                                    });
                        }
                        return counted;
                    });
        }
        return done.map(counted -> sessions.stream().sorted().toList());
    }

    /**
     * Deletes the data of those users whose deletion has begun, and releases their names. It continues if the caller
     * closes its request.
     *
     * @param begun where the tombstones have taken effect
     */
    Future<?> complete(List<String> names, ChangeStatus begun, Counts counts) {
        if (names.isEmpty() || !deletesData()) {
            return Future.succeededFuture();
        }
        // A node that has missed the notification accepts the users until it polls.
        boolean isEverywhere =
                begun.missing().nodes().isEmpty() && begun.failed().isEmpty();
        Future<?> done = isEverywhere ? Future.succeededFuture() : pause(Administration.POLL_MILLIS + RETRY_MILLIS_MAX);
        for (List<String> batch : batches(names)) {
            for (UserDataStep step : steps) {
                done = done.compose(previous ->
                        repeat(step, batch, counts, System.nanoTime() + IN_USE_NANOS_MAX, RETRY_MILLIS_MIN));
            }
            done = done.compose(previous -> onLoop(requests.state.change(() -> {
                users.finishDeletions(batch);
                return true;
            })));
        }
        return done.compose(
                        finished -> Future.<ChangeResult>future(applied -> requests.applyEverywhere(applied::complete)))
                .recover(UserDeletions::incomplete);
    }

    private static <T> Future<T> incomplete(Throwable failure) {
        return Future.failedFuture(
                failure instanceof ApiException cause
                        ? new ApiException(
                                RunningBroker.UNAVAILABLE,
                                "the deletion is incomplete: " + cause.why()
                                        + "; deleted users can no longer connect or publish, but some of their data remains; repeat the request")
                        : failure);
    }

    /** Reads the users again for each pass, because another request may have finished, and a name may be in use again. */
    private Future<?> repeat(
            UserDataStep step, List<String> names, Counts counts, long deadlineNanos, long pauseMillis) {
        return onLoop(requests.state.run(() -> ownersOf(users.describeAll(names).stream()
                        .filter(Users.Entry::isBeingDeleted)
                        .toList())))
                .compose(owners -> owners.isEmpty()
                        ? Future.succeededFuture(true)
                        : step.run(owners, true, counts).map(UserDataStep.Pass::complete))
                .compose(complete -> {
                    if (complete) {
                        return Future.succeededFuture();
                    }
                    if (System.nanoTime() - deadlineNanos > 0) {
                        throw new ApiException(RunningBroker.UNAVAILABLE, "a session or a message is still in use");
                    }
                    return pause(pauseMillis)
                            .compose(due -> repeat(
                                    step, names, counts, deadlineNanos, Math.min(2 * pauseMillis, RETRY_MILLIS_MAX)));
                });
    }

    /** Returns the names under which users have data. In a tenant that has its own user of the same name, they have none. */
    private NavigableSet<String> ownersOf(List<Users.Entry> deleted) {
        NavigableSet<String> owners = new TreeSet<>();
        List<String> inTenants = new ArrayList<>();
        for (Users.Entry user : deleted) {
            for (Namespace namespace : chain.namespacesOf(user.name(), user.attributes())) {
                String owner = namespace.owns(user.name()) ? user.name() : namespace.id(user.name());
                (owner.equals(user.name()) ? owners : inTenants).add(owner);
            }
        }
        users.notStored(inTenants).stream()
                .filter(owner -> !scope.isInFile(owner))
                .forEach(owners::add);
        return owners;
    }

    private static List<List<String>> batches(List<String> names) {
        return names.stream().gather(Gatherers.windowFixed(BATCH_USERS_MAX)).toList();
    }

    private static Future<?> pause(long millis) {
        return Objects.requireNonNull(Vertx.currentContext()).owner().timer(millis);
    }

    private <T> Future<T> onLoop(CompletableFuture<T> task) {
        return Future.fromCompletionStage(task, Objects.requireNonNull(Vertx.currentContext()))
                .recover(failure -> Future.failedFuture(requests.errorOf(failure)));
    }
}
