package io.covey.management.access;

import io.covey.auth.grant.Grant;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * An authenticated user or token.
 *
 * @param recheck checks the credentials again, and completes with whether they still give the same rights
 */
record Caller(String user, Grant grant, Supplier<CompletableFuture<Boolean>> recheck) {}
