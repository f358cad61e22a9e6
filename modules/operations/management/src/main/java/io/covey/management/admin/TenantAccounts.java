package io.covey.management.admin;

import io.covey.admin.ApiTokens;
import io.covey.admin.Users;
import io.covey.api.confirm.Effect;
import io.covey.auth.AuthenticatorChain;
import io.covey.auth.Tenancy;
import io.covey.config.TenantKeys;
import io.covey.management.confirm.Counts;
import io.covey.protocol.topic.Namespace;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.ext.web.RoutingContext;
import java.util.Iterator;
import java.util.List;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** Finds and deletes the users and API tokens of a tenant. */
public final class TenantAccounts {
    /** The number of users that one request lists or deletes. */
    private static final int USERS_MAX = 1_000;

    private final AdminRequests requests;
    private final Users users;
    private final AccessScope scope;
    private final String attribute;

    /** @param tokens those with a Topic Filter in the tenant */
    public record Remaining(List<String> users, List<String> tokens, int deleted) {}

    public TenantAccounts(AdminRequests requests, AuthenticatorChain chain) {
        this.requests = requests;
        this.users = requests.state.users();
        this.scope = new AccessScope(chain, users);
        this.attribute = requests.started.get(TenantKeys.ATTRIBUTE);
    }

    /** Lists the accounts, and continues unless that has failed the request. */
    public void list(RoutingContext context, Namespace tenant, Consumer<Remaining> then) {
        scan(
                context,
                tenant,
                found -> then.accept(remaining(tenant, found.stream().limit(USERS_MAX), 0)));
    }

    /** Counts what {@link #delete} removes in all. The future stays incomplete if that has failed the request. */
    public Future<Void> count(RoutingContext context, Namespace tenant, Counts counts) {
        Promise<Void> done = Promise.promise();
        requests.await(
                context,
                requests.state
                        .run(() -> tenant)
                        .thenApplyAsync(own -> usersOf(own).count(), requests.lister),
                found -> {
                    counts.add(Effect.USERS, found);
                    counts.add(
                            Effect.TOKENS,
                            tokensOf(tenant)
                                    .filter(token ->
                                            token.grant().topics().stream().allMatch(tenant::owns))
                                    .count());
                    done.complete();
                });
        return done.future();
    }

    /** Deletes some users, and the tokens that are for this tenant only. Continues unless that has failed the request. */
    public void delete(RoutingContext context, Namespace tenant, Consumer<Remaining> then) {
        scan(
                context,
                tenant,
                found -> requests.runExclusively(
                        context,
                        () -> {
                            List<Users.Entry> first =
                                    found.stream().limit(USERS_MAX).toList();
                            // The tenant's data is gone already.
                            users.delete(
                                    first.stream().map(Users.Entry::name).toList(),
                                    scope.deletionPolicy(scope::isInFile, false));
                            List<ApiTokens.Token> own = tokensOf(tenant)
                                    .filter(token ->
                                            token.grant().topics().stream().allMatch(tenant::owns))
                                    .toList();
                            own.forEach(token -> requests.state.tokens().delete(token.name()));
                            return remaining(tenant, found.stream().skip(USERS_MAX), first.size() + own.size());
                        },
                        left -> requests.applyEverywhere(result -> then.accept(left))));
    }

    private Remaining remaining(Namespace tenant, Stream<Users.Entry> left, int deleted) {
        return new Remaining(
                left.map(Users.Entry::name).toList(),
                tokensOf(tenant).map(ApiTokens.Token::name).toList(),
                deleted);
    }

    private Stream<ApiTokens.Token> tokensOf(Namespace tenant) {
        return requests.state.tokens().list().stream()
                .filter(token -> token.grant().topics().stream().anyMatch(tenant::owns));
    }

    private void scan(RoutingContext context, Namespace tenant, Consumer<List<Users.Entry>> then) {
        requests.await(
                context, requests.state.run(() -> tenant).thenApplyAsync(this::firstUsers, requests.lister), then);
    }

    private List<Users.Entry> firstUsers(Namespace tenant) {
        return usersOf(tenant).limit(2L * USERS_MAX).toList();
    }

    private Stream<Users.Entry> usersOf(Namespace tenant) {
        List<String> inFiles = scope.files()
                .flatMap(file -> file.names().stream())
                .filter(tenant::owns)
                .toList();
        Iterator<Users.Stored> all = users.scan("", users.notStored(inFiles));
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(all, Spliterator.ORDERED), false)
                .map(stored -> stored.describe(scope.fileOf(stored.name())))
                .filter(user -> user.exists() && tenant.tenant().equals(tenantOf(user)));
    }

    private @Nullable String tenantOf(Users.Entry user) {
        return Namespace.isScoped(user.name())
                ? Namespace.tenantOf(user.name())
                : Tenancy.tenantIn(user.attributes(), attribute);
    }
}
