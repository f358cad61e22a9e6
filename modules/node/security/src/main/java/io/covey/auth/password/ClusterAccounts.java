package io.covey.auth.password;

import io.covey.auth.rehash.StoredPassword;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The users and bans that are stored in the cluster. Called on the event loops, so no method may block. */
public interface ClusterAccounts {
    /** Has no users and no bans. */
    ClusterAccounts NONE = new ClusterAccounts() {
        @Override
        public @Nullable User user(String name) {
            return null;
        }

        @Override
        public boolean hasScram() {
            return false;
        }

        @Override
        public @Nullable String ban(String clientId, @Nullable String user, String address) {
            return null;
        }
    };

    /**
     * A stored user, which takes precedence over a user of the same name in the password file.
     *
     * @param hash the password hash, or null to use that of the password file
     * @param isDeleted whether the user of the password file is hidden
     * @param rules the value of {@link io.covey.access.ClientIdentity#RULES}, or null if the user has neither rules nor
     *     roles
     * @param isRecreated whether the user was created again after a deletion, which still hides it in the listeners' files
     * @param attributes they replace those of the same name from the authentication method
     */
    record User(
            @Nullable String hash,
            boolean isDeleted,
            @Nullable String rules,
            boolean isRecreated,
            Map<String, String> attributes,
            List<String> roles) {
        private static final User DELETED = new User(null, true, null);

        public User(@Nullable String hash, boolean isDeleted, @Nullable String rules) {
            this(hash, isDeleted, rules, false, Map.of(), List.of());
        }

        /** Returns whether an operator has deleted the user. One that is not loaded has {@link #isDeleted}, and no rule. */
        public boolean isTombstone() {
            return isDeleted && !"".equals(rules);
        }
    }

    /**
     * Loads a user that this node may not have. {@link #user} then returns its current state for as long as the result
     * is referenced. The result fails if the user cannot be read in time.
     */
    default CompletableFuture<?> hold(String name) {
        return CompletableFuture.completedFuture(name);
    }

    /** Returns a stored user, or null. The caller must {@link #hold} it. */
    @Nullable
    User user(String name);

    /** Returns the {@link User#rules} of an authenticated user. Returns null for an anonymous client. */
    default @Nullable String rules(@Nullable String name) {
        User stored = name == null ? null : user(name);
        return stored == null ? null : stored.rules();
    }

    /** Returns the password of a stored user, or null. The caller must {@link #hold} the user. */
    default @Nullable StoredPassword password(String name) {
        return null;
    }

    /** Reports the password that has matched a weak hash, so that a stronger one can replace it later. */
    default void rehash(String name, String hash, byte[] password) {}

    /** Returns the view of a listener with its own password file: stored users can only hide those of the file. */
    default ClusterAccounts deletionsOnly() {
        ClusterAccounts all = this;
        return new ClusterAccounts() {
            @Override
            public @Nullable User user(String name) {
                User stored = all.user(name);
                return stored != null && (stored.isDeleted() || stored.isRecreated()) ? User.DELETED : null;
            }

            @Override
            public CompletableFuture<?> hold(String name) {
                return all.hold(name);
            }

            @Override
            public boolean hasPasswords() {
                return false;
            }

            @Override
            public boolean hasScram() {
                return false;
            }

            @Override
            public @Nullable String ban(String clientId, @Nullable String user, String address) {
                return all.ban(clientId, user, address);
            }
        };
    }

    /** Returns whether stored users can have a password in this view. */
    default boolean hasPasswords() {
        return true;
    }

    /** Returns whether the stored rules of any role or user have the placeholder for the client id. */
    default boolean hasClientIdRules() {
        return false;
    }

    /** Returns whether any stored user can authenticate with SCRAM. */
    boolean hasScram();

    /** Describes the ban that applies to a client, or returns null if there is none. */
    @Nullable
    String ban(String clientId, @Nullable String user, String address);

    /** Describes the ban of a client certificate, or returns null if there is none. */
    default @Nullable String ban(X509Certificate certificate) {
        return null;
    }
}
