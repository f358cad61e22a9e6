package io.covey.auth;

import io.covey.config.UnusableFileException;
import io.covey.config.WatchedFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates clients against the password file. Changes apply within seconds, also to connected clients: removing a
 * user or changing the hash revokes the credential.
 *
 * <p>If this is the last provider, an unknown user name takes as long to refuse as a wrong password, which prevents
 * user enumeration.
 */
final class PasswordFileAuthProvider implements AuthProvider {
    private final WatchedFile<Users> file;
    private final AuthThreadPool threads;
    private final boolean isLast;
    private final VerifiedPasswordCache verified;
    private final SecretMac saltsOfUnknown = new SecretMac();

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
            WatchedFile<Users> file, AuthThreadPool threads, VerifiedPasswordCache verified, boolean isLast) {
        this.file = file;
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
    static PasswordFileAuthProvider open(
            Path path, AuthThreadPool threads, VerifiedPasswordCache verified, boolean isLast)
            throws UnusableFileException {
        return new PasswordFileAuthProvider(
                WatchedFile.open(path, "password file", PasswordFile.BYTES_MAX, Users::parse),
                threads,
                verified,
                isLast);
    }

    @Override
    public void check(AuthRequest client, Consumer<AuthResult> answer) {
        String user = client.userName();
        Users users = file.content();
        String hash = user == null ? null : users.file.hashOf(user);
        byte[] given = client.password();
        if (client.isAnonymous() || hash == null && !isLast) {
            answer.accept(AuthResult.unknown());
        } else if (hash != null && verified.isKnown(given, hash)) {
            answer.accept(accepted(user, hash));
        } else {
            threads.find(() -> compare(user, given, hash, users.slowest), answer);
        }
    }

    /**
     * Verifies a password. Every refusal costs as much as the slowest hash, so its timing does not reveal whether the
     * user exists.
     */
    private AuthResult compare(@Nullable String user, byte[] password, @Nullable String hash, String slowest) {
        // Another client with the same credentials may have been verified while this one was queued.
        if (hash != null && verified.isKnown(password, hash)) {
            return accepted(user, hash);
        }
        if (hash == null || !PasswordHash.matches(password, hash)) {
            if (hash == null || PasswordHash.duration(hash) < PasswordHash.duration(slowest)) {
                PasswordHash.matches(password, slowest);
            }
            return AuthResult.refused("");
        }
        verified.add(password, hash);
        return accepted(user, hash);
    }

    private AuthResult accepted(@Nullable String user, @Nullable String hash) {
        String name = Objects.requireNonNull(user, "a password hash requires a user name");
        return AuthResult.accepted(name, () -> {
            String current = file.content().file.hashOf(name);
            if (current == null) {
                return "the user was deleted from the password file";
            }
            return current.equals(hash) ? null : "the user's password has changed";
        });
    }

    @Override
    public @Nullable AuthExchange dialogue(String method, AuthRequest client) {
        Users users = file.content();
        if (!method.equals(ScramExchange.METHOD) || !users.hasScram) {
            return null;
        }
        AuthExchange scram = new ScramExchange(user -> scramHash(users.file, user));
        return (data, answer) -> scram.next(data, reply -> answer.accept(revocable(reply, users.file)));
    }

    private AuthExchange.Reply revocable(AuthExchange.Reply reply, PasswordFile users) {
        String user = reply.verdict() instanceof AuthResult.Accepted accepted ? accepted.userName() : null;
        return user == null ? reply : new AuthExchange.Reply(accepted(user, users.hashOf(user)), reply.data());
    }

    private ScramHash scramHash(PasswordFile users, String user) {
        String hash = users.hashOf(user);
        ScramHash scram = hash == null ? null : ScramHash.parse(hash);
        return scram == null ? ScramHash.ofNobody(user, saltsOfUnknown) : scram;
    }

    @Override
    public void refresh() {
        file.refresh();
    }

    @Override
    public int revision() {
        return file.revision();
    }
}
