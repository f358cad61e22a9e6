package io.covey.auth.password;

import io.covey.access.ClientIdentity;
import io.covey.auth.hash.PasswordHash;
import io.covey.auth.hash.ScramHash;
import io.covey.auth.hash.SecretMac;
import io.covey.auth.provider.AuthExchange;
import io.covey.auth.provider.AuthProvider;
import io.covey.auth.provider.AuthRequest;
import io.covey.auth.provider.AuthResult;
import io.covey.auth.provider.AuthThreadPool;
import io.covey.auth.provider.VerifiedPasswordCache;
import io.covey.auth.rehash.ReplacedHash;
import io.covey.auth.rehash.StoredPassword;
import io.covey.config.UnusableFileException;
import io.covey.config.WatchedFile;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.Credential;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates clients against the users stored in the cluster and, after those, the password file. Changes also apply
 * to connected clients: removing a user or changing its hash revokes the credential.
 *
 * <p>If this is the last provider, an unknown user name takes as long to refuse as a wrong password, which prevents
 * user enumeration.
 */
public final class PasswordFileAuthProvider implements AuthProvider {
    /** The name of the method that checks the passwords that the cluster stores. */
    public static final String STORED = "stored-users";

    /** The revocation of a user who has no password any more. */
    public static final String DELETED = "the user was deleted";

    /** Its slowest hash matches no password, and costs as much as that of a stored user. */
    private static final Users NO_FILE =
            new Users(PasswordFile.empty(), "$2b$" + PasswordHash.COST + "$" + ".".repeat(53), false);

    private final @Nullable Path path;
    private final @Nullable WatchedFile<Users> file;
    private final ClusterAccounts accounts;
    private final AuthThreadPool threads;
    private final boolean isLast;
    private final VerifiedPasswordCache verified;
    private final SecretMac saltsOfUnknown = new SecretMac();

    /** The provider that has replaced this one in a reload. It decides whether this one's clients may stay. */
    private volatile @Nullable PasswordFileAuthProvider successor;

    /** The current users, and their slowest hash, against which the passwords of unknown users are verified. */
    private record Users(PasswordFile file, String slowest, boolean hasScram) {
        static Users parse(List<String> lines, String name) throws UnusableFileException {
            PasswordFile file = PasswordFile.parse(lines, name);
            file.requireCapacity(name, Runtime.getRuntime().maxMemory());
            return new Users(file, file.slowestHash(), file.hasScram());
        }

        @Override
        public String toString() {
            return file.toString();
        }
    }

    private PasswordFileAuthProvider(
            @Nullable Path path,
            @Nullable WatchedFile<Users> file,
            ClusterAccounts accounts,
            AuthThreadPool threads,
            VerifiedPasswordCache verified,
            boolean isLast) {
        this.path = path;
        this.file = file;
        this.accounts = accounts;
        this.threads = threads;
        this.verified = verified;
        this.isLast = isLast;
    }

    /**
     * Reads the file and starts watching it.
     *
     * @param isLast whether this is the last provider in the chain
     * @throws UnusableFileException if the file cannot be used
     */
    public static PasswordFileAuthProvider open(
            Path path, ClusterAccounts accounts, AuthThreadPool threads, VerifiedPasswordCache verified, boolean isLast)
            throws UnusableFileException {
        return new PasswordFileAuthProvider(
                path,
                WatchedFile.open(path, "password file", PasswordFile.BYTES_MAX, Users::parse),
                accounts,
                threads,
                verified,
                isLast);
    }

    /** Creates the provider of a node without a password file.  */
    public static PasswordFileAuthProvider withoutFile(
            ClusterAccounts accounts, AuthThreadPool threads, VerifiedPasswordCache verified, boolean isLast) {
        return new PasswordFileAuthProvider(null, null, accounts, threads, verified, isLast);
    }

    /** Returns whether this provider watches the given file. */
    public boolean watches(Path other) {
        return other.equals(path);
    }

    /** Returns whether both providers watch the same file. */
    public boolean watchesFileOf(PasswordFileAuthProvider other) {
        return path != null && other.watches(path);
    }

    /** Returns a provider for another position in the chain. It shares the file, which may have a million users. */
    public PasswordFileAuthProvider moved(boolean isLastNow) {
        return isLastNow == isLast
                ? this
                : new PasswordFileAuthProvider(path, file, accounts, threads, verified, isLastNow);
    }

    /** Keeps this provider's clients connected for as long as the other provider has their users and hashes. */
    public void replaceWith(PasswordFileAuthProvider other) {
        successor = other;
    }

    private PasswordFileAuthProvider latest() {
        PasswordFileAuthProvider latest = this;
        for (PasswordFileAuthProvider next = successor; next != null; next = next.successor) {
            latest = next;
        }
        return latest;
    }

    private Users users() {
        return file == null ? NO_FILE : file.content();
    }

    /** Returns the current content of the password file, which is empty if there is none. */
    public PasswordFile file() {
        return users().file;
    }

    /** Returns the names of the methods that this provider combines, in the order in which they are tried. */
    public List<String> names() {
        return file == null || !accounts.hasPasswords() ? List.of(name()) : List.of(STORED, name());
    }

    @Override
    public String nameFor(@Nullable String user) {
        ClusterAccounts.User stored = user == null || file == null ? null : accounts.user(user);
        return stored != null && (stored.isDeleted() || stored.hash() != null) ? STORED : name();
    }

    /** Returns the name under which a user's password is stored. On a tenant's listener, its own users come first. */
    private String account(String user, AuthRequest client) {
        String scoped = client.namespace().id(user);
        return client.namespace().isTenant() && hashOf(scoped) != null ? scoped : user;
    }

    /** Returns whether a user has a stored password, or one in the file. */
    public boolean knows(@Nullable String user) {
        return user != null && hashOf(user) != null;
    }

    /** Returns a user's effective password hash, or null for an unknown user. */
    private @Nullable String hashOf(String user) {
        ClusterAccounts.User stored = accounts.user(user);
        if (stored != null && (stored.isDeleted() || stored.hash() != null)) {
            return stored.hash();
        }
        return users().file.hashOf(user);
    }

    @Override
    public String name() {
        return file == null ? STORED : "password-file";
    }

    @Override
    public void check(AuthRequest client, Consumer<AuthResult> answer) {
        UserLookup lookup = UserLookup.of(accounts, client.userName(), client.namespace());
        lookup.then(() -> checkLoaded(client, result -> lookup.run(() -> answer.accept(result))), answer::accept);
    }

    private void checkLoaded(AuthRequest client, Consumer<AuthResult> answer) {
        String user = client.userName() == null ? null : account(client.userName(), client);
        String hash = user == null ? null : hashOf(user);
        byte[] given = client.password();
        if (client.isAnonymous() || hash == null && !isLast) {
            answer.accept(AuthResult.unknown());
            return;
        }
        PasswordCredential known = user == null || hash == null ? null : new PasswordCredential(user, hash);
        if (known != null && verified.isKnown(given, known.hash)) {
            answer.accept(matched(known, given));
        } else {
            String slowest = users().slowest;
            threads.find(() -> compare(user, given, known, slowest), answer);
        }
    }

    /**
     * Verifies a password. Every refusal costs as much as the slowest hash, so its timing does not reveal whether the
     * user exists.
     */
    private AuthResult compare(
            @Nullable String user, byte[] password, @Nullable PasswordCredential known, String slowest) {
        // Another client with the same credentials may have been verified while this one was queued.
        if (known != null && verified.isKnown(password, known.hash)) {
            return matched(known, password);
        }
        if (known == null || !PasswordHash.matches(password, known.hash)) {
            if (known == null || PasswordHash.duration(known.hash) < PasswordHash.duration(slowest)) {
                PasswordHash.matches(password, slowest);
            }
            ClusterAccounts.User stored = user == null ? null : accounts.user(user);
            return AuthResult.refused(stored != null && stored.isDeleted() ? DELETED : "");
        }
        verified.add(password, known.hash);
        return matched(known, password);
    }

    private AuthResult matched(PasswordCredential credential, byte[] password) {
        accounts.rehash(credential.user, credential.hash, password);
        return accepted(credential);
    }

    private AuthResult accepted(PasswordCredential credential) {
        return new AuthResult.Accepted(
                credential.user, attributesOf(credential.user, accounts), AuthenticationStep.NO_EXPIRY, credential);
    }

    /** The rules of a user with a password are complete, so that it connects while {@code access.http.url} is down. */
    public static Map<String, String> attributesOf(@Nullable String name, ClusterAccounts accounts) {
        return name == null || accounts.rules(name) == null
                ? Map.of()
                : Map.of(ClientIdentity.ACL, ClientIdentity.EMPTY_ACL);
    }

    /** Valid while the user has the same password, whose hash a stronger one may replace. */
    private final class PasswordCredential implements Credential {
        private final String user;
        private volatile String hash;

        /** The version of the latest record with this hash, if it has no salt by which to recognize it. */
        private volatile long version;

        PasswordCredential(String user, String hash) {
            this.user = user;
            this.hash = hash;
            followVersion(accounts);
        }

        private void followVersion(ClusterAccounts current) {
            StoredPassword stored = ReplacedHash.isSalted(hash) ? null : current.password(user);
            if (stored != null && stored.hash().equals(hash)) {
                version = stored.version();
            }
        }

        @Override
        public @Nullable String revocation() {
            PasswordFileAuthProvider provider = latest();
            String current = provider.hashOf(user);
            if (current == null) {
                return DELETED;
            }
            if (current.equals(hash)) {
                followVersion(provider.accounts);
                return null;
            }
            StoredPassword stored = provider.accounts.password(user);
            ReplacedHash replaced = stored == null ? null : stored.predecessor();
            if (stored == null || replaced == null || !replaced.is(hash, version)) {
                return "the user's password has changed";
            }
            hash = stored.hash();
            return null;
        }
    }

    @Override
    public @Nullable AuthExchange dialogue(String method, AuthRequest client) {
        if (!method.equals(ScramExchange.METHOD) || !(users().hasScram || accounts.hasScram())) {
            return null;
        }
        // The credential needs the hash that the exchange has used, so that a change meanwhile revokes it.
        AtomicReference<@Nullable String> used = new AtomicReference<>();
        ScramExchange scram = new ScramExchange(user -> {
            used.set(hashOf(account(user, client)));
            return scramHash(used.get(), user);
        });
        return (data, answer) -> UserLookup.of(accounts, scram.userOf(data), client.namespace())
                .then(
                        () -> scram.next(data, reply -> answer.accept(revocable(reply, client, used.get()))),
                        refused -> answer.accept(AuthExchange.Reply.end(refused)));
    }

    private AuthExchange.Reply revocable(AuthExchange.Reply reply, AuthRequest client, @Nullable String hash) {
        String user = reply.verdict() instanceof AuthResult.Accepted accepted ? accepted.userName() : null;
        return user == null
                ? reply
                : new AuthExchange.Reply(
                        accepted(new PasswordCredential(account(user, client), Objects.requireNonNull(hash))),
                        reply.data());
    }

    private ScramHash scramHash(@Nullable String hash, String user) {
        ScramHash scram = hash == null ? null : ScramHash.parse(hash);
        return scram == null ? ScramHash.ofNobody(user, saltsOfUnknown) : scram;
    }

    @Override
    public void refresh() {
        if (file != null) {
            file.refresh();
        }
    }

    @Override
    public int revision() {
        return file == null ? 0 : file.revision();
    }
}
