package io.covey.auth.password;

import io.covey.auth.provider.AuthResult;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.topic.Namespace;
import java.lang.ref.Reference;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The loading of the stored users that a name can stand for. They stay available while this object is referenced. */
public final class UserLookup {
    public static final String UNAVAILABLE = "a partition that stores users is not responding";

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.auth.UserLookup");
    private static final UserLookup NOBODY = new UserLookup(CompletableFuture.completedFuture(""));

    private final CompletableFuture<?> held;

    private UserLookup(CompletableFuture<?> held) {
        this.held = held;
    }

    /** Starts loading a user, with and without the prefix of a tenant. */
    public static UserLookup of(ClusterAccounts accounts, @Nullable String name, Namespace namespace) {
        if (name == null) {
            return NOBODY;
        }
        CompletableFuture<?> common = accounts.hold(name);
        return new UserLookup(
                namespace.isTenant()
                        ? common.thenCombine(accounts.hold(namespace.id(name)), (one, other) -> List.of(one, other))
                        : common);
    }

    public boolean isLoaded() {
        return held.isDone() && !hasFailed();
    }

    public boolean hasFailed() {
        return held.isCompletedExceptionally();
    }

    /** Runs a task that needs the users, or else reports a refusal. Either may happen on any thread. */
    public void then(Runnable task, Consumer<AuthResult.Refused> refuse) {
        if (isLoaded()) {
            run(task);
            return;
        }
        var unused = held.whenComplete((users, failure) -> {
            try {
                if (failure == null) {
                    run(task);
                } else {
                    refuse.accept(new AuthResult.Refused(ReasonCode.SERVER_UNAVAILABLE, UNAVAILABLE));
                }
            } catch (RuntimeException bug) {
                LOG.error("internal error after reading a user; refusing the client", bug);
                refuse.accept(new AuthResult.Refused(ReasonCode.UNSPECIFIED_ERROR, ""));
            }
        });
    }

    /** Runs a task, and keeps the users available until it has returned. */
    public void run(Runnable task) {
        try {
            task.run();
        } finally {
            Reference.reachabilityFence(this);
        }
    }
}
