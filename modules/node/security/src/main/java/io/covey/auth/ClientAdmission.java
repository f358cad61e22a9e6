package io.covey.auth;

import io.covey.access.AccessControl;
import io.covey.access.AclHistory;
import io.covey.access.CertificateAttributes;
import io.covey.access.ClientIdentity;
import io.covey.auth.AuthenticatorChain.AnonymousAccess;
import io.covey.auth.AuthenticatorChain.Policy;
import io.covey.auth.password.ClusterAccounts;
import io.covey.auth.password.PasswordFileAuthProvider;
import io.covey.auth.password.UserLookup;
import io.covey.auth.provider.AuthExchange;
import io.covey.auth.provider.AuthProvider;
import io.covey.auth.provider.AuthRequest;
import io.covey.auth.provider.AuthResult;
import io.covey.broker.spi.Peer;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.Credential;
import io.covey.connection.spi.IsolatedPermissions;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.Identity;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.topic.Namespace;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Completes a provider's result with the client's tenant, stored user, bans and permissions. Thread-safe. */
final class ClientAdmission {
    private final ClusterAccounts accounts;
    private final Tenancy tenancy;
    private final AccessControl access;
    private final OwnerNames owners;
    private final Supplier<AuthProviders> providers;

    /**
     * An authenticated client.
     *
     * @param subject its identity as the ACL sees it, without the tenant's prefix
     * @param banName the user name that bans apply to
     * @param lookup keeps its stored user available
     */
    private record Verified(
            ClientIdentity subject,
            Namespace namespace,
            @Nullable String banName,
            Map<String, String> storedAttributes,
            UserLookup lookup) {}

    private record Attempt(
            AuthExchange.Reply reply,
            AuthResult.Accepted accepted,
            @Nullable AuthProvider provider,
            AuthRequest client,
            Policy policy) {}

    ClientAdmission(
            ClusterAccounts accounts,
            Tenancy tenancy,
            AccessControl access,
            OwnerNames owners,
            Supplier<AuthProviders> providers) {
        this.accounts = accounts;
        this.tenancy = tenancy;
        this.access = access;
        this.owners = owners;
        this.providers = providers;
    }

    /** @param provider the one that has decided, or null if none knows the client */
    void decide(
            AuthExchange.Reply reply,
            @Nullable AuthProvider provider,
            AuthRequest client,
            Policy policy,
            Consumer<AuthenticationStep> answer) {
        if (reply.verdict() instanceof AuthResult.Accepted accepted) {
            ClientIdentity claimed = subject(client, accepted);
            Consumer<AuthResult.Refused> refuse =
                    refused -> decide(AuthExchange.Reply.end(refused), provider, client, policy, answer);
            Attempt attempt = new Attempt(reply, accepted, provider, client, policy);
            UserLookup.of(accounts, claimed.userName(), Namespace.GLOBAL)
                    .then(
                            () -> {
                                Tenancy.Assignment assigned = tenancy.assign(
                                        claimed,
                                        client.peer().listener(),
                                        provider instanceof PasswordFileAuthProvider,
                                        accounts);
                                UserLookup lookup = lookUp(claimed, assigned.namespace());
                                lookup.then(
                                        () -> conclude(
                                                attempt,
                                                assigned,
                                                verified(claimed, assigned.namespace(), client.userName(), lookup),
                                                answer),
                                        refuse);
                            },
                            refuse);
        } else if (reply.verdict() instanceof AuthResult.Refused refused) {
            String method = provider == null ? "" : provider.nameFor(client.userName());
            answer.accept(AuthenticationStep.refused(refused.reason(), refused.why())
                    .withIdentity(ReportedIdentity.refused(client, method)));
        }
    }

    private void conclude(
            Attempt attempt, Tenancy.Assignment assigned, Verified verified, Consumer<AuthenticationStep> answer) {
        AuthProvider provider = attempt.provider;
        Identity identity = provider == null && providers.get().isOpen()
                ? ReportedIdentity.unchecked(verified.subject, attempt.client)
                : ReportedIdentity.verified(
                        verified.subject,
                        attempt.client,
                        provider == null ? "" : provider.nameFor(attempt.accepted.userName()));
        AdmittedCredential credential = new AdmittedCredential(attempt, verified, identity.method());
        AuthenticationStep refusal = assigned.refusal() == null
                ? refusal(credential, attempt.policy)
                : AuthenticationStep.refused(ReasonCode.NOT_AUTHORIZED, assigned.refusal());
        if (refusal == null) {
            afterRulesRecorded(attempt, credential, step -> answer.accept(step.withIdentity(identity)));
        } else {
            answer.accept(refusal.withIdentity(identity));
        }
    }

    /** See {@link AuthenticatorChain#lookUp}. */
    UserLookup lookUp(ClientIdentity client) {
        return lookUp(client, namespaceOf(client));
    }

    private UserLookup lookUp(ClientIdentity client, Namespace namespace) {
        return UserLookup.of(accounts, localUser(client, namespace), namespace);
    }

    private static @Nullable String localUser(ClientIdentity client, Namespace namespace) {
        String user = client.userName();
        return user != null && namespace.owns(user) ? Namespace.local(user) : user;
    }

    private static ClientIdentity subject(AuthRequest client, AuthResult.Accepted accepted) {
        Map<String, String> attributes =
                new HashMap<>(CertificateAttributes.of(client.peer().certificate()));
        CertificateAttributes.addOthers(attributes, accepted.attributes());
        return new ClientIdentity(client.clientId(), accepted.userName(), client.host(), attributes);
    }

    private Verified verified(
            ClientIdentity client, Namespace namespace, @Nullable String claimedUser, UserLookup lookup) {
        String user = localUser(client, namespace);
        ClusterAccounts.User stored = tenancy.storedUser(user, namespace, accounts::user);
        String rules = stored == null ? null : stored.rules();
        Map<String, String> attributes = new HashMap<>(client.attributes());
        CertificateAttributes.addOthers(attributes, attributesOf(stored));
        attributes.compute(ClientIdentity.RULES, (name, previous) -> rules);
        if (namespace.isTenant()) {
            attributes.put(Tenancy.TENANT, namespace.tenant());
        }
        return new Verified(
                new ClientIdentity(Namespace.local(client.clientId()), user, client.address(), attributes),
                namespace,
                user == null ? claimedUser : user,
                attributesOf(stored),
                lookup);
    }

    /** See {@link AuthenticatorChain#withStoredRules}. */
    ClientIdentity withStoredRules(ClientIdentity client) {
        return verified(client, namespaceOf(client), null, lookUp(client)).subject;
    }

    /** See {@link AuthenticatorChain#isDeleted}. */
    boolean isDeleted(ClientIdentity client) {
        Namespace namespace = namespaceOf(client);
        return isDeleted(localUser(client, namespace), namespace);
    }

    /** [tenant isolation] A tombstone does not concern the users of the same name in other namespaces. */
    private boolean isDeleted(@Nullable String user, Namespace namespace) {
        ClusterAccounts.User stored = tenancy.storedUser(user, namespace, accounts::user);
        if (user == null || stored == null || !stored.isTombstone()) {
            return false;
        }
        if (namespace.isTenant() && accounts.user(namespace.id(user)) != null) {
            return true;
        }
        return tenancy.namespacesOf(user, stored.attributes())
                        .contains(namespace.isTenant() ? namespace : Namespace.GLOBAL)
                && !(namespace.isTenant()
                        && providers.get().all().stream()
                                .anyMatch(each -> each instanceof PasswordFileAuthProvider passwords
                                        && passwords.knows(namespace.id(user))));
    }

    private static Namespace namespaceOf(ClientIdentity client) {
        String user = Objects.requireNonNullElse(client.userName(), "");
        return Namespace.containing(Namespace.isScoped(user) ? user : client.clientId());
    }

    private static Map<String, String> attributesOf(ClusterAccounts.@Nullable User stored) {
        return stored == null ? Map.of() : stored.attributes();
    }

    private @Nullable AuthenticationStep refusal(AdmittedCredential credential, Policy policy) {
        Verified client = credential.client;
        if (claimsOtherUsersId(client.subject, policy)) {
            return AuthenticationStep.refused(
                    ReasonCode.NOT_AUTHORIZED,
                    "the user name in CONNECT is not the authenticated user, which user-name-as-client-id requires");
        }
        String ban = credential.ban();
        if (ban != null) {
            return AuthenticationStep.refused(ReasonCode.BANNED, ban);
        }
        if (isDeleted(client.subject.userName(), client.namespace)) {
            return AuthenticationStep.refused(ReasonCode.NOT_AUTHORIZED, PasswordFileAuthProvider.DELETED);
        }
        String noRules = credential.lackOfRules();
        return noRules == null ? null : AuthenticationStep.refused(ReasonCode.NOT_AUTHORIZED, noRules);
    }

    /**
     * Returns whether the client id comes from a user name that the credentials do not prove. A token or a SCRAM
     * exchange names its user independently of the User Name in CONNECT.
     */
    private static boolean claimsOtherUsersId(ClientIdentity client, Policy policy) {
        boolean isUnchecked = client.userName() == null && policy.anonymous() == AnonymousAccess.ALL;
        return policy.userNameIsClientId() && !isUnchecked && !client.clientId().equals(client.userName());
    }

    /** Describes a client's ban or suspension, or returns null. */
    private @Nullable String ban(Verified client) {
        String ban = listedBan(client);
        return ban == null ? tenancy.revocation(client.namespace, client.subject.userName()) : ban;
    }

    /** Describes a client's ban, or returns null. A ban without a prefix applies in all tenants. */
    private @Nullable String listedBan(Verified client) {
        ClientIdentity subject = client.subject;
        Namespace namespace = client.namespace;
        String ban = accounts.ban(subject.clientId(), client.banName, subject.address());
        if (ban == null && namespace.isTenant()) {
            String user = client.banName == null ? null : namespace.id(client.banName);
            ban = accounts.ban(namespace.id(subject.clientId()), user, subject.address());
        }
        return ban;
    }

    private void afterRulesRecorded(
            Attempt attempt, AdmittedCredential credential, Consumer<AuthenticationStep> answer) {
        CompletableFuture<?> recorded = access.ofListener(credential.listener)
                .recordSuppliedRules(credential.client.subject, credential.method);
        if (recorded.state() == Future.State.SUCCESS) {
            admit(attempt, credential, answer);
            return;
        }
        var unused = recorded.whenComplete((done, failure) -> {
            if (failure == null) {
                admit(attempt, credential, answer);
            } else {
                answer.accept(AuthenticationStep.refused(
                        ReasonCode.SERVER_UNAVAILABLE,
                        "the cluster cannot store that authentication supplies ACL rules"));
            }
        });
    }

    private void admit(Attempt attempt, AdmittedCredential credential, Consumer<AuthenticationStep> answer) {
        Verified verified = credential.client;
        access.ofListener(credential.listener).permit(verified.subject, acl -> {
            if (acl == null) {
                answer.accept(AuthenticationStep.refused(
                        ReasonCode.SERVER_UNAVAILABLE,
                        "the authorization service (access.http.url) did not return the client's rules"));
            } else {
                credential.acl = acl;
                Permissions permissions = new IsolatedPermissions(acl, verified.namespace);
                answer.accept(
                        AuthenticationStep.success(attempt.reply.data(), permissions, attempt.accepted.validMillis())
                                .identifiedBy(credential, credential.sessionUser()));
            }
        });
    }

    /**
     * Decides again about a connected client. Its provider is not asked, unless that has revoked the client's password.
     *
     * @param authenticate runs the whole chain
     */
    void renew(
            AdmittedCredential credential,
            Peer peer,
            Consumer<AuthenticationStep> answer,
            BiConsumer<Connect, Consumer<AuthenticationStep>> authenticate) {
        Connect connect = new Connect(
                ProtocolVersion.V5,
                false,
                false,
                0,
                Properties.EMPTY,
                credential.clientId,
                null,
                credential.claimedUser,
                credential.password);
        AuthResult.Accepted accepted = credential.accepted;
        if (accepted.credential().revocation() != null) {
            authenticate.accept(
                    connect,
                    step -> answer.accept(
                            step.credential() instanceof AdmittedCredential next
                                            && !Objects.equals(
                                                    next.client.subject.userName(),
                                                    credential.client.subject.userName())
                                    ? AuthenticationStep.of(ReasonCode.NOT_AUTHORIZED)
                                    : step));
            return;
        }
        if (credential.provider instanceof PasswordFileAuthProvider) { // its attributes depend on the user's rules
            accepted = new AuthResult.Accepted(
                    accepted.userName(),
                    PasswordFileAuthProvider.attributesOf(accepted.userName(), accounts),
                    accepted.validMillis(),
                    accepted.credential());
        }
        decide(
                AuthExchange.Reply.end(accepted),
                credential.provider,
                new AuthRequest(connect, peer, tenancy.ofListener(peer.listener())),
                providers.get().policy(peer.listener()),
                answer);
    }

    /** Extends a provider's credential, so that a ban also revokes it, and a change of the stored user outdates it. */
    final class AdmittedCredential implements Credential {
        private final AuthResult.Accepted accepted;
        private final @Nullable AuthProvider provider;
        private final Verified client;
        private final String clientId;
        private final @Nullable String claimedUser;

        /** Kept only if a change of a stored password or a password file can revoke it. */
        private final byte @Nullable [] password;

        private final @Nullable X509Certificate certificate;
        private final String listener;
        private final String method;
        private final List<String> sessionNames;

        /** Set before the connection gets this credential. */
        private Permissions acl = Permissions.ALL;

        private AdmittedCredential(Attempt attempt, Verified client, String method) {
            this.accepted = attempt.accepted;
            this.provider = attempt.provider;
            this.client = client;
            this.clientId = attempt.client.clientId();
            this.claimedUser = attempt.client.userName();
            this.password = provider instanceof PasswordFileAuthProvider
                    ? attempt.client.connect().password()
                    : null;
            this.certificate = attempt.client.peer().certificate();
            this.listener = attempt.client.peer().listener();
            this.method = method;
            this.sessionNames =
                    owners.ofSession(client.subject, attempt.client.peer().certificate());
        }

        /** Returns what a preview of a change needs. Call it on the client's event loop. */
        AccessPreview.Client describe() {
            return new AccessPreview.Client(client.subject, client.namespace, listener, method, acl);
        }

        @Nullable
        String ban() {
            String ban = certificate == null ? null : accounts.ban(certificate);
            return ban == null ? ClientAdmission.this.ban(client) : ban;
        }

        @Nullable
        String lackOfRules() {
            String refusal = access.ofListener(listener).refusal(client.subject, listener, method);
            return refusal != null && provider == null && claimedUser != null
                    ? "the user is unknown, and no ACL rule applies to anonymous clients"
                    : refusal;
        }

        @Nullable
        String sessionUser() {
            if (!owners.bindsSessions()) {
                return null;
            }
            return sessionNames.isEmpty() ? "" : sessionNames.get(0);
        }

        private ClusterAccounts.@Nullable User stored() {
            return tenancy.storedUser(client.subject.userName(), client.namespace, accounts::user);
        }

        @Override
        public @Nullable String revocation() {
            String ban = ban();
            String reason = ban == null ? accepted.credential().revocation() : ban;
            if (reason != null) {
                return reason;
            }
            if (isDeleted(client.subject.userName(), client.namespace)) {
                return PasswordFileAuthProvider.DELETED;
            }
            String noRules = lackOfRules();
            return noRules == null || isOutdated() ? null : noRules; // the user may just have got its first rules
        }

        @Override
        public boolean isBanned() {
            return listedBan(client) != null || (certificate != null && accounts.ban(certificate) != null);
        }

        @Override
        public boolean isOutdated() {
            ClusterAccounts.User stored = stored();
            return !Objects.equals(
                            stored == null ? null : stored.rules(),
                            client.subject.attributes().get(ClientIdentity.RULES))
                    || !attributesOf(stored).equals(client.storedAttributes);
        }

        @Override
        public boolean isRenewable() {
            String revocation = accepted.credential().revocation();
            if (password == null || revocation == null || ban() != null) {
                return false;
            }
            // Refusing an unknown user is as slow as verifying a password, so it is tried only if a backend may know
            // the user.
            return !revocation.equals(PasswordFileAuthProvider.DELETED)
                    || providers.get().policy(listener).methods().stream()
                            .anyMatch(each -> each instanceof PasswordFileAuthProvider passwords
                                    ? passwords.knows(accepted.userName())
                                    : !(each instanceof CertificateAuthProvider));
        }

        @Override
        public String subject() {
            return DueMessageAcl.subjectOf(listener, client.subject);
        }

        @Override
        public boolean reservesClientId() {
            return accounts.hasClientIdRules();
        }

        @Override
        public List<String> aliases() {
            return sessionNames.size() < 2 ? List.of() : sessionNames.subList(1, sessionNames.size());
        }

        @Override
        public List<String> principals() {
            ClusterAccounts.User stored = stored();
            return owners.ofGroups(
                    client.subject,
                    client.namespace,
                    sessionNames,
                    stored == null || AclHistory.isGrantOverruled(client.subject) ? List.of() : stored.roles());
        }
    }
}
