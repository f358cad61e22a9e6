package io.covey.connection.spi;

import io.covey.bucket.model.GroupClaim;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a client authenticated with. An operator may revoke it while the client is connected. */
@FunctionalInterface
public interface Credential {
    /** A credential that is only checked when the client authenticates. */
    Credential IRREVOCABLE = () -> null;

    /**
     * Returns why the credential is no longer valid, for the log, or null while it is valid. Runs on an event loop and
     * must not block.
     */
    @Nullable
    String revocation();

    /** Returns whether a ban applies to the client. Must not block. */
    default boolean isBanned() {
        return false;
    }

    /** Returns whether the client's rules or attributes have changed, so that it needs a renewal. Must not block. */
    default boolean isOutdated() {
        return false;
    }

    /** Returns whether a revoked client may still be accepted, because another hash or backend can have its password. */
    default boolean isRenewable() {
        return false;
    }

    /** Describes the client, so that any node can authorize its will or a delayed message. Empty if no ACL applies. */
    default String subject() {
        return "";
    }

    /** Returns whether the rules of other users depend on the client id, so that they must not take this client's. */
    default boolean reservesClientId() {
        return false;
    }

    /** Returns the client's other proven names. A session that is bound to one of them is the client's too. */
    default List<String> aliases() {
        return List.of();
    }

    /** Returns the client's user, followed by whatever else makes a group its own, such as its roles. */
    default List<String> principals() {
        return GroupClaim.OPERATOR;
    }
}
